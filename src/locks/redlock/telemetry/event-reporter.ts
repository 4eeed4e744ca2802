/**
 * Reports what happens to the locks of one quorum: events are counted, published and passed to telemetry. Without
 * listeners, reporting an event only increments a counter.
 */
import { type Channel, channel } from 'node:diagnostics_channel';
import { warnOnce } from '../../../base/input/warning.ts';
import { toError } from '../core/call.ts';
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
 * system. If a method throws, the locks carry on and emit a warning. Only `release` rejects if `record` throws.
 */
export interface LockTelemetry {
  /** Calls `run` inside a span, and passes on its result or error. */
  span<T>(span: LockSpan<T>, run: () => Promise<T>): Promise<T>;
  /**
   * Records an event. It is called after the event, in the async context of the call that caused it. For a loss or an
   * automatic renewal, that is the call that acquired the lock.
   */
  record(event: LockEvent): void;
}

/** Counts and reports the events of one kind. */
class EventChannel<Event extends LockEvent> {
  count = 0;
  readonly #channel: Channel;
  readonly #telemetry: LockTelemetry | undefined;

  constructor(kind: Event['kind'], telemetry: LockTelemetry | undefined) {
    this.#channel = channel(LOCK_CHANNELS[kind]);
    this.#telemetry = telemetry;
  }

  /**
   * Whether there is a listener. An event with a listener must be reported in the caller's async context, which costs
   * extra promises.
   */
  get hasListeners(): boolean {
    return this.#telemetry !== undefined || this.#channel.hasSubscribers;
  }

  /** Reports an event. The event object is only created if there is a listener. */
  report(make: () => Event): void {
    this.count++;
    if (!this.hasListeners) return;
    const event = make();
    this.#channel.publish(event);
    try {
      this.#telemetry?.record(event);
    } catch (error) {
      // A release is complete by now. Other events are reported in the middle of an operation, or from a timer.
      if (event.kind === 'release') throw error;
      warnOfTelemetryError('record', error);
    }
  }
}

export class EventReporter {
  readonly hasSpans: boolean;
  readonly rounds: EventChannel<LockEvents['round']>;
  readonly grants: EventChannel<LockEvents['grant']>;
  readonly refusals: EventChannel<LockEvents['refusal']>;
  readonly extensions: EventChannel<LockEvents['extension']>;
  readonly losses: EventChannel<LockEvents['loss']>;
  readonly releases: EventChannel<LockEvents['release']>;
  readonly #telemetry: LockTelemetry | undefined;

  constructor(telemetry: LockTelemetry | undefined) {
    this.hasSpans = telemetry !== undefined;
    this.#telemetry = telemetry;
    this.rounds = new EventChannel('round', telemetry);
    this.grants = new EventChannel('grant', telemetry);
    this.refusals = new EventChannel('refusal', telemetry);
    this.extensions = new EventChannel('extension', telemetry);
    this.losses = new EventChannel('loss', telemetry);
    this.releases = new EventChannel('release', telemetry);
  }

  counters(held: number): LockCounters {
    return {
      rounds: this.rounds.count,
      grants: this.grants.count,
      refusals: this.refusals.count,
      extensions: this.extensions.count,
      losses: this.losses.count,
      releases: this.releases.count,
      held,
    };
  }

  /** Runs an operation, inside a span if there is telemetry. */
  span<T>(span: LockSpan<T>, run: () => Promise<T>): Promise<T> {
    return this.#telemetry === undefined ? run() : runInSpan(this.#telemetry, span, run);
  }
}

/** Runs an operation exactly once, and passes on its own outcome, even if the telemetry throws before or after it. */
async function runInSpan<T>(telemetry: LockTelemetry, span: LockSpan<T>, run: () => Promise<T>): Promise<T> {
  let outcome: Promise<T> | undefined;
  const runOnce = () => (outcome ??= run());
  try {
    await telemetry.span(span, runOnce);
  } catch (error) {
    await runOnce();
    warnOfTelemetryError('span', error);
  }
  return runOnce();
}

/** Only the first error is shown, because one for each lock would flood the log. */
function warnOfTelemetryError(method: keyof LockTelemetry, error: unknown): void {
  warnOnce(
    'TIDELOCK_TELEMETRY',
    `Your telemetry.${method} threw, so some lock telemetry is missing. The locks aren't affected.`,
    toError(error).stack,
  );
}
