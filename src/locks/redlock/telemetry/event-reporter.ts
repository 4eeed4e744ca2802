/**
 * Reports what happens to the locks of one quorum: events are counted, published and passed to telemetry. Without
 * listeners, reporting an event only increments a counter.
 *
 * An observer can't change a call's outcome. It gets copies, nothing waits for it, and its errors become a warning.
 */
import { type Channel, channel } from 'node:diagnostics_channel';
import { isError, tryOrUndefined } from '../../../base/error.ts';
import { warnOnce } from '../../../base/input/warning.ts';
import type { World } from '../../../base/world.ts';
import { LOCK_CHANNELS, type LockEvent, type LockEvents, type LockSubject } from './event.ts';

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
  /** The number of calls that are waiting for their lock right now. */
  readonly waiting: number;
  /** The time for which grace periods and outages have held up lock calls, in milliseconds. It includes a pause that hasn't ended. */
  readonly pausedMs: number;
}

/** Describes an operation to trace as a span. */
export interface LockSpan<T> extends LockSubject {
  readonly operation: 'acquire' | 'round' | 'extend' | 'release';
  /**
   * Returns the span attributes for the operation's result, such as the outcome, fencing token and number of attempts.
   */
  readonly describe: (result: T) => Readonly<Record<string, string | number | boolean>>;
}

/**
 * Receives the spans and events of a `Redlock`. Use {@link openTelemetry}, or implement it for another monitoring
 * system. If a method throws or rejects, the locks carry on and emit a warning. They don't wait for either method.
 */
export interface LockTelemetry {
  /** Calls `run` inside a span. If you don't call it right away, the operation starts without your span. */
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
    const event = copyEvent(make());
    this.#channel.publish(event);
    try {
      // An async method has the type of `record` too.
      const pending: unknown = this.#telemetry?.record(event);
      if (pending !== undefined)
        Promise.resolve(pending).catch((error) => warnOfTelemetryError('record', error));
    } catch (error) {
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
  readonly pauses: EventChannel<LockEvents['pause']>;
  readonly resumptions: EventChannel<LockEvents['resume']>;
  readonly #telemetry: LockTelemetry | undefined;
  readonly #world: World;

  constructor(telemetry: LockTelemetry | undefined, world: World) {
    this.#world = world;
    this.hasSpans = telemetry !== undefined;
    this.#telemetry = telemetry;
    this.rounds = new EventChannel('round', telemetry);
    this.grants = new EventChannel('grant', telemetry);
    this.refusals = new EventChannel('refusal', telemetry);
    this.extensions = new EventChannel('extension', telemetry);
    this.losses = new EventChannel('loss', telemetry);
    this.releases = new EventChannel('release', telemetry);
    this.pauses = new EventChannel('pause', telemetry);
    this.resumptions = new EventChannel('resume', telemetry);
  }

  counters(current: Pick<LockCounters, 'held' | 'waiting' | 'pausedMs'>): LockCounters {
    return {
      rounds: this.rounds.count,
      grants: this.grants.count,
      refusals: this.refusals.count,
      extensions: this.extensions.count,
      losses: this.losses.count,
      releases: this.releases.count,
      ...current,
    };
  }

  /** Runs an operation exactly once, inside a span if there is telemetry, and passes on the operation's own outcome. */
  span<T>(span: LockSpan<T>, run: () => Promise<T>): Promise<T> {
    const telemetry = this.#telemetry;
    if (telemetry === undefined) return run();
    return new Promise((resolve) => {
      let outcome: Promise<T> | undefined;
      const runOnce = () => {
        if (outcome === undefined) resolve((outcome = run()));
        return outcome;
      };
      // A span that rejects with a failed operation has done its job.
      const onError = (error: unknown) =>
        runOnce().then(
          () => warnOfTelemetryError('span', error),
          () => {},
        );
      try {
        const traced = telemetry.span({ ...span, resources: [...span.resources] }, runOnce);
        Promise.resolve(traced).then(() => void runOnce(), onError);
      } catch (error) {
        void onError(error);
      }
      if (outcome === undefined) this.#world.defer(runOnce);
    });
  }
}

/** A fence reads the lock's own `resources`, so a listener that sorts or truncates them must get a copy. */
function copyEvent<Event extends LockEvent>(event: Event): Event {
  const verdicts = 'verdicts' in event && { verdicts: event.verdicts.map((verdict) => ({ ...verdict })) };
  return { ...event, resources: [...event.resources], ...verdicts };
}

/** Only the first error is shown, because one for each lock would flood the log. */
function warnOfTelemetryError(method: keyof LockTelemetry, error: unknown): void {
  warnOnce(
    'TIDELOCK_TELEMETRY',
    `Your telemetry.${method} threw, so some lock telemetry is missing. The locks aren't affected.`,
    isError(error) ? error.stack : tryOrUndefined(() => String(error)),
  );
}
