/** Lets a subcommand declare the facts that the usage checks can't read from its options. Most subcommands need none. */
import type { Command, OptionValues } from 'commander';

/** A parsed command line. */
export interface Invocation {
  readonly options: OptionValues;
  readonly operands: readonly string[];
}

/** A way to call a subcommand in which some of its options have no effect. */
export type Mode = {
  readonly when: (invocation: Invocation) => boolean;
  /** Completes the sentence "--name is ignored, because …", and says what to write instead. */
  readonly because: string;
} & (
  | { readonly ignores: readonly string[] }
  /** The only options that have an effect. The operands have none either. */
  | { readonly usesOnly: readonly string[] }
);

export interface Usage {
  /** The options for which an empty value has a meaning. */
  readonly mayBeEmpty?: readonly string[];
  /** Whether the first operand is a script, which is followed by keys and arguments. */
  readonly isScript?: (operand: string) => boolean;
  /** The arguments that are an error after the user's command, where others only cause a warning. */
  readonly refusedAfterCommand?: readonly string[];
  /** Whether the action calls `holdBackWarnings`, which then also applies to the warnings of these checks. */
  readonly holdsBackWarnings?: (options: OptionValues) => boolean;
  readonly modes?: readonly Mode[];
}

const usageByCommand = new WeakMap<Command, Usage>();

/** Adds to the command's earlier declarations, and returns the command. */
export function declareUsage(command: Command, usage: Usage): Command {
  const earlier = usageOf(command);
  const modes = [...(earlier.modes ?? []), ...(usage.modes ?? [])];
  usageByCommand.set(command, { ...earlier, ...usage, modes });
  return command;
}

export function usageOf(command: Command): Usage {
  return usageByCommand.get(command) ?? {};
}
