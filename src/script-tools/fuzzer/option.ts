/** The options of `fuzzScript`. */
import type { Engine } from '../../embedded/engine/engine.ts';
import type { FuzzRule } from './finding.ts';

/** The state after one replay of a script. */
export interface FuzzOutcome<Reply> {
  /** The engine on which the script has just run. */
  readonly redis: Engine;
  /** The script's reply. */
  readonly reply: Reply;
  /** The script's `ARGV` in this replay. */
  readonly argv: readonly string[];
}

/** Options for `fuzzScript`. */
export interface FuzzScriptOptions<Args extends readonly unknown[], Reply> {
  /** The keys and arguments of a call that works. */
  readonly args: Args;
  /**
   * Creates the data for that call.
   *
   * @defaultValue The database is empty.
   */
  readonly setup?: ((redis: Engine) => unknown) | undefined;
  /**
   * Checks each replay in which the script returns a reply. Return false or throw to report an error. It must be
   * synchronous.
   *
   * @defaultValue Only the built-in rules apply.
   */
  readonly invariant?: ((outcome: FuzzOutcome<Reply>) => unknown) | undefined;
  /**
   * Whether warnings throw too, except those of `slow-at-scale`.
   *
   * @defaultValue `false`
   */
  readonly strict?: boolean | undefined;
  /**
   * The rules to skip.
   *
   * @defaultValue `[]`
   */
  readonly ignore?: readonly FuzzRule[] | undefined;
  /**
   * The number of random changes to try after the fixed ones.
   *
   * @defaultValue `100`
   */
  readonly runs?: number | undefined;
  /**
   * The seed of the random changes, and of commands such as `SPOP`.
   *
   * @defaultValue `1`
   */
  readonly seed?: number | undefined;
}
