/**
 * CommandLog: stores the slow requests that SLOWLOG shows. Valkey's COMMANDLOG also uses it for large requests and
 * large replies.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import type { Config } from '../parameter/config.ts';

/** The types of command log. */
export type LogName = 'slow' | 'large-request' | 'large-reply';

/** The two settings for each log: its threshold (-1 disables logging) and its maximum length. */
const PARAMETERS = {
  slow: ['slowlog-log-slower-than', 'slowlog-max-len'],
  'large-request': ['commandlog-request-larger-than', 'commandlog-large-request-max-len'],
  'large-reply': ['commandlog-reply-larger-than', 'commandlog-large-reply-max-len'],
} as const satisfies Readonly<Record<LogName, readonly [least: keyof Config, length: keyof Config]>>;

export interface LoggedRequest {
  readonly argv: readonly ByteString[];
  /** The duration in microseconds, or the size of the request or reply in bytes, depending on the log. */
  readonly amount: number;
  readonly atMs: number;
  /** The client's address. */
  readonly addr: string;
  readonly clientName: ByteString;
}

export interface LogEntry extends LoggedRequest {
  readonly id: number;
}

/** Logged requests are truncated to this many arguments, and each argument to MOST_BYTES, to keep the log small. */
const MOST_WORDS = 32;
const MOST_BYTES = 128;

export class CommandLog {
  readonly #config: Config;
  readonly #name: LogName;
  /** Whether a maximum length of 0 disables the log but keeps its existing entries. */
  readonly #keepsLast: boolean;
  /** Sorted from oldest to newest. */
  #entries: LogEntry[] = [];
  #nextId = 0;

  constructor(config: Config, name: LogName, keepsLast: boolean) {
    this.#config = config;
    this.#name = name;
    this.#keepsLast = keepsLast;
  }

  /** The threshold at which requests are logged, or Infinity if the log is disabled. */
  get least(): number {
    const [least, length] = PARAMETERS[this.#name];
    const isOff = this.#config[least] < 0 || (this.#keepsLast && this.#config[length] === 0);
    return isOff ? Number.POSITIVE_INFINITY : this.#config[least];
  }

  get length(): number {
    return this.#entries.length;
  }

  add(request: LoggedRequest): void {
    this.#entries.push({ ...request, argv: shortened(request.argv), id: this.#nextId++ });
    const excess = this.#entries.length - this.#config[PARAMETERS[this.#name][1]];
    if (excess === 1) this.#entries.shift();
    else if (excess > 1) this.#entries.splice(0, excess);
  }

  /** Returns the latest `count` entries, newest first. */
  newest(count: number): readonly LogEntry[] {
    return count === 0 ? [] : this.#entries.slice(-count).reverse();
  }

  clear(): void {
    this.#entries = [];
  }
}

function shortened(argv: readonly ByteString[]): readonly ByteString[] {
  if (argv.length <= MOST_WORDS) return argv.map(shortenedWord);
  const shown = argv.slice(0, MOST_WORDS - 1).map(shortenedWord);
  return [...shown, bytes(`... (${argv.length - shown.length} more arguments)`)];
}

/** Truncates an argument. The prefix is copied, because a V8 string slice would keep the whole string in memory. */
function shortenedWord(word: ByteString): ByteString {
  if (word.length <= MOST_BYTES) return word;
  const beginning = Buffer.from(word.slice(0, MOST_BYTES), 'latin1').latin1Slice();
  return bytes(`${beginning}... (${word.length - MOST_BYTES} more bytes)`);
}
