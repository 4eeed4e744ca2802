/** A log's mentions of a script, and the counting of repeated ones. */
import { findMeaning } from './meaning.ts';

/** The script that a log names. Valkey 9.1 doesn't say which script failed, so all three fields may be missing. */
export interface LoggedScript {
  readonly sha1?: string | undefined;
  readonly functionName?: string | undefined;
  /** The start of the text that was passed to EVAL. The slow log keeps 128 bytes of it. */
  readonly prefix?: string | undefined;
}

interface LoggedError {
  readonly line?: number | undefined;
  /** Set for an error of Dragonfly, some versions of which report the line after the one that failed. */
  readonly mayBeOneLineLate?: true | undefined;
  /** Set if a typed function has replaced `user_script` with a file. `line` is then a line of that file. */
  readonly file?: string | undefined;
  readonly message?: string | undefined;
}

export interface LoggedCall {
  /** The number of keys, the keys and the arguments, if the log has all of them. */
  readonly operands?: readonly string[] | undefined;
  /** Whether the log has the command, but has shortened it or left parts out. */
  readonly isTruncated?: boolean | undefined;
  /** Whether the log only separates the operands with spaces, so that their boundaries are a guess. */
  readonly isUnquoted?: boolean | undefined;
  /** How long the slowest call took, or had taken when the server logged it. */
  readonly durationMs?: number | undefined;
}

/** A log entry may contain any of these parts. For example, ioredis attaches the call to its error. */
export type Mention = LoggedScript & LoggedError & LoggedCall;
export type CountedMention = Mention & { readonly count: number };

export const MAX_MENTIONS = 1_000;

/** Counts each script, line and kind of error, in the order in which they first appear. */
export class MentionCounter {
  /** How many mentions were left out, because there were already MAX_MENTIONS different ones. */
  droppedCount = 0;
  readonly #counted = new Map<string, CountedMention>();

  get mentions(): readonly CountedMention[] {
    return [...this.#counted.values()];
  }

  add(each: Mention): void {
    const script = each.sha1 ?? each.functionName ?? each.prefix ?? each.file ?? each.message;
    // One line can fail in several ways. Their messages may also contain values, so compare what they mean.
    const id = `${script} ${each.file} ${each.line} ${findMeaning(each.message ?? '')}`;
    const known = this.#counted.get(id);
    if (known === undefined && this.#counted.size >= MAX_MENTIONS) {
      this.droppedCount++;
      return;
    }
    const isSlower = (each.durationMs ?? -1) > (known?.durationMs ?? -1);
    const example = known?.operands === undefined || isSlower ? each : known;
    const { durationMs } = isSlower ? each : (known ?? each);
    this.#counted.set(id, { ...example, durationMs, count: (known?.count ?? 0) + 1 });
  }
}

export function identify(name: string | undefined): LoggedScript {
  if (name === undefined) return {};
  return /^[\da-f]{40}$/i.test(name) ? { sha1: name.toLowerCase() } : { functionName: name };
}
