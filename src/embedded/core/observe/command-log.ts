/**
 * CommandLog: stores the slow requests that SLOWLOG shows. Valkey's COMMANDLOG also uses it for large requests and
 * large replies.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import type { Config } from '../parameter/config.ts';

/** The types of command log. */
export type CommandLogName = 'slow' | 'large-request' | 'large-reply';

/** The two settings for each log: its threshold (-1 disables logging) and its maximum length. */
const PARAMETER_NAMES_BY_LOG = {
  slow: ['slowlog-log-slower-than', 'slowlog-max-len'],
  'large-request': ['commandlog-request-larger-than', 'commandlog-large-request-max-len'],
  'large-reply': ['commandlog-reply-larger-than', 'commandlog-large-reply-max-len'],
} as const satisfies Readonly<Record<CommandLogName, readonly [least: keyof Config, length: keyof Config]>>;

export interface LoggedRequest {
  readonly argv: readonly ByteString[];
  /** The duration in microseconds, or the size of the request or reply in bytes, depending on the log. */
  readonly microsOrBytes: number;
  readonly atMs: number;
  /** The client's address. */
  readonly addr: string;
  readonly clientName: ByteString;
}

export interface LogEntry extends LoggedRequest {
  readonly id: number;
}

const EMPTY_LOG_TOTALS = { count: 0, sum: 0, max: 0 };

export class CommandLog {
  readonly #config: Config;
  readonly #name: CommandLogName;
  /** Whether a maximum length of 0 disables the log but keeps its existing entries. */
  readonly #keepsEntriesAtZeroLength: boolean;
  /** Sorted from oldest to newest. */
  #entries: LogEntry[] = [];
  #nextId = 0;
  /** The number, sum and maximum of all amounts logged since CONFIG RESETSTAT. */
  totals = EMPTY_LOG_TOTALS;

  constructor(config: Config, name: CommandLogName, keepsEntriesAtZeroLength: boolean) {
    this.#config = config;
    this.#name = name;
    this.#keepsEntriesAtZeroLength = keepsEntriesAtZeroLength;
  }

  /** The threshold at which requests are logged, or Infinity if the log is disabled. */
  get threshold(): number {
    const [min, length] = PARAMETER_NAMES_BY_LOG[this.#name];
    const isOff = this.#config[min] < 0 || (this.#keepsEntriesAtZeroLength && this.#config[length] === 0);
    return isOff ? Number.POSITIVE_INFINITY : this.#config[min];
  }

  get length(): number {
    return this.#entries.length;
  }

  add(request: LoggedRequest): void {
    this.#entries.push({ ...request, argv: truncateRequest(request.argv, this.#config), id: this.#nextId++ });
    const { count, sum, max } = this.totals;
    this.totals = {
      count: count + 1,
      sum: sum + request.microsOrBytes,
      max: Math.max(max, request.microsOrBytes),
    };
    const excess = this.#entries.length - this.#config[PARAMETER_NAMES_BY_LOG[this.#name][1]];
    if (excess === 1) this.#entries.shift();
    else if (excess > 1) this.#entries.splice(0, excess);
  }

  /** Returns the latest `count` entries, newest first. */
  newestEntries(count: number): readonly LogEntry[] {
    return count === 0 ? [] : this.#entries.slice(-count).reverse();
  }

  resetStats(): void {
    this.totals = EMPTY_LOG_TOTALS;
  }

  clear(): void {
    this.#entries = [];
  }
}

/** Truncates a request to the configured number of arguments and bytes, to keep the log small. */
function truncateRequest(argv: readonly ByteString[], config: Config): readonly ByteString[] {
  const maxArguments = config['slowlog-entry-max-argc'];
  const kept = argv.length <= maxArguments ? argv : argv.slice(0, maxArguments - 1);
  const shown = kept.map((arg) => truncateArgument(arg, config['slowlog-entry-max-string-len']));
  return kept === argv ? shown : [...shown, bytes(`... (${argv.length - shown.length} more arguments)`)];
}

/** Truncates an argument. The prefix is copied, because a V8 string slice would keep the whole string in memory. */
function truncateArgument(arg: ByteString, maxBytes: number): ByteString {
  if (arg.length <= maxBytes) return arg;
  const beginning = Buffer.from(arg.slice(0, maxBytes), 'latin1').latin1Slice();
  return bytes(`${beginning}... (${arg.length - maxBytes} more bytes)`);
}
