/**
 * Reports what happens to the locks of one quorum: events are counted, published and passed to telemetry. Without
 * listeners, reporting an event only increments a counter.
 */
import { type Channel, channel } from 'node:diagnostics_channel';
import { LOCK_CHANNELS, type LockEvent, type LockEvents } from './event.ts';

/** Totals since the `Redlock` was created. See {@link Redlock.counters}. */
export interface LockCounters {
  /** The number of attempts to acquire a lock, successful or not. One call can make several attempts. */
  readonly rounds: number;
  /** The number of locks that were acquired. */
  readonly grants: number;
  /** The number of calls that failed to acquire their lock. */
  readonly refusals: number;
  /** The number of attempts to extend a lock, including those that failed. */
  readonly extensions: number;
  /** The number of locks that expired or were lost before they were released. */
  readonly losses: number;
  /** The number of locks that were released. */
  readonly releases: number;
  /** The number of locks that are held right now. */
  readonly held: number;
}

/** Describes an operation to trace as a span. */
export interface LockSpan<T> {
  readonly operation: 'acquire' | 'round' | 'extend' | 'release';
  readonly resources: readonly string[];
  /**
   * Returns the span attributes for the operation's result, such as the outcome, fencing token and number of attempts.
   */
  readonly describe: (result: T) => Readonly<Record<string, string | number | boolean>>;
}

/**
 * Receives the spans and events of a `Redlock`. Use {@link openTelemetry}, or implement it for another monitoring
 * system.
 */
export interface LockTelemetry {
  /** Calls `run` inside a span, and passes on its result or error. */
  span<T>(span: LockSpan<T>, run: () => Promise<T>): Promise<T>;
  /** Records an event. It is called after the event, in the async context of the call that caused it. */
  record(event: LockEvent): void;
}

type Kind = keyof LockEvents;

const PLURALS = {
  round: 'rounds',
  grant: 'grants',
  refusal: 'refusals',
  extension: 'extensions',
  loss: 'losses',
  release: 'releases',
} as const satisfies Record<Kind, keyof LockCounters>;

export class EventReporter {
  readonly hasSpans: boolean;
  readonly #telemetry: LockTelemetry | undefined;
  readonly #channels: Readonly<Record<Kind, Channel>>;
  readonly #counts = { rounds: 0, grants: 0, refusals: 0, extensions: 0, losses: 0, releases: 0 };

  constructor(telemetry: LockTelemetry | undefined) {
    this.hasSpans = telemetry !== undefined;
    this.#telemetry = telemetry;
    this.#channels = {
      round: channel(LOCK_CHANNELS.round),
      grant: channel(LOCK_CHANNELS.grant),
      refusal: channel(LOCK_CHANNELS.refusal),
      extension: channel(LOCK_CHANNELS.extension),
      loss: channel(LOCK_CHANNELS.loss),
      release: channel(LOCK_CHANNELS.release),
    };
  }

  counters(held: number): LockCounters {
    return { ...this.#counts, held };
  }

  /**
   * Whether this kind of event has a listener. An event with a listener must be reported in the caller's async context,
   * which costs extra promises.
   */
  isHeard(kind: Kind): boolean {
    return this.hasSpans || this.#channels[kind].hasSubscribers;
  }

  /** Counts an event that nobody listens to. */
  count(kind: Kind): void {
    this.#counts[PLURALS[kind]]++;
  }

  /** Reports an event. The event object is only created if there is a listener. */
  report<K extends Kind>(kind: K, make: () => LockEvents[K]): void {
    this.count(kind);
    if (!this.isHeard(kind)) return;
    const event = make();
    this.#channels[kind].publish(event);
    this.#telemetry?.record(event);
  }

  /** Runs an operation, inside a span if there is telemetry. */
  span<T>(span: LockSpan<T>, run: () => Promise<T>): Promise<T> {
    return this.#telemetry === undefined ? run() : this.#telemetry.span(span, run);
  }
}
