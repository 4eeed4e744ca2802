/** The entries of ACL LOG, newest first. Identical denials within a minute are merged into one entry with a count. */
import type { ByteString } from '../../../base/bytes.ts';

export interface DeniedAttempt {
  readonly reason: 'database' | 'command' | 'key' | 'channel' | 'auth';
  readonly context: 'toplevel' | 'multi' | 'lua';
  /** The command, key or channel that was denied. */
  readonly object: ByteString;
  readonly username: ByteString;
  /** The client's description, in the format of CLIENT LIST. */
  readonly client: ByteString;
  readonly atMs: number;
}

export interface DenialLogEntry extends DeniedAttempt {
  readonly count: number;
  /** A sequence number that starts at 0 when the server starts. */
  readonly id: number;
  readonly firstDeniedAtMs: number;
}

const MERGE_WINDOW_MS = 60_000;
/** How many recent entries are searched for a duplicate of a new denial. */
const DUPLICATE_SEARCH_DEPTH = 10;

export class DenialLog {
  /** The number of denials for each reason. */
  readonly countsByReason: Record<DeniedAttempt['reason'], number> = {
    database: 0,
    command: 0,
    key: 0,
    channel: 0,
    auth: 0,
  };
  #entries: readonly DenialLogEntry[] = [];
  #nextId = 0;

  get entries(): readonly DenialLogEntry[] {
    return this.#entries;
  }

  /** Logs a denial, keeping at most `maxEntries` entries (`acllog-max-len`). */
  add(attempt: DeniedAttempt, maxEntries: number): void {
    this.countsByReason[attempt.reason]++;
    const same = this.#entries.slice(0, DUPLICATE_SEARCH_DEPTH).find((entry) => isSameDenial(entry, attempt));
    const others = this.#entries.filter((entry) => entry !== same);
    const { id, firstDeniedAtMs, count } = same ?? {
      id: this.#nextId++,
      firstDeniedAtMs: attempt.atMs,
      count: 0,
    };
    this.#entries = [{ ...attempt, id, firstDeniedAtMs, count: count + 1 }, ...others].slice(0, maxEntries);
  }

  clear(): void {
    this.#entries = [];
  }
}

function isSameDenial(entry: DeniedAttempt, attempt: DeniedAttempt): boolean {
  return (
    entry.reason === attempt.reason &&
    entry.context === attempt.context &&
    entry.object === attempt.object &&
    entry.username === attempt.username &&
    attempt.atMs - entry.atMs <= MERGE_WINDOW_MS
  );
}
