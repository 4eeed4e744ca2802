/**
 * The events of the locks. Diagnostics channels and telemetry receive the same objects. Each kind is published on the
 * channel `tidelock:redlock:<kind>`.
 */
import type { LossReason, UnavailableReason, Verdict } from '../error.ts';
import type { ReleaseVerdict } from '../failure/verdict.ts';

/** The lock that an event or a span is about. */
export interface LockSubject {
  /** The names of the lock's resources. */
  readonly resources: readonly string[];
  /** Why the lock is taken: `'job'` for `runOnce`, `'election'` for `elect`, `'probe'` for `checkHealth`, `'gate'` for the mutex under which a call gathers several permits, and otherwise `'lock'`. */
  readonly purpose: 'lock' | 'job' | 'election' | 'probe' | 'gate';
}

export type LockPurpose = LockSubject['purpose'];

/** Published after each round, which is one attempt to acquire a lock from the servers. */
export interface RoundEvent extends LockSubject {
  readonly kind: 'round';
  /** The value that this round asked the servers to store. If the round was won, it identifies the holder in Redis. */
  readonly value: string;
  /** The number of this attempt within the call, starting at 1. */
  readonly attempt: number;
  /**
   * The result of the attempt. `'won'` means that the lock was granted, `'refused'` that too few servers granted it,
   * and `'too-late'` that the replies took so long that too little of the TTL was left. A permit that was won may
   * still go to an older caller in the process, so use the `grant` event to count locks.
   */
  readonly outcome: 'won' | 'refused' | 'too-late';
  /** The lock's fencing token, or 0 if this attempt didn't acquire the lock. */
  readonly token: number;
  /** How long it took, in milliseconds. */
  readonly tookMs: number;
  /** Each server's reply. */
  readonly verdicts: readonly Verdict[];
}

/** Published when a lock is acquired. */
export interface GrantEvent extends LockSubject {
  readonly kind: 'grant';
  /** The value that identifies the holder in Redis. */
  readonly value: string;
  /** The lock's fencing token. */
  readonly token: number;
  /** How many attempts it took. */
  readonly attempts: number;
  /** The time from the call to the grant, in milliseconds. */
  readonly waitedMs: number;
  /** How long the lock is valid, after allowing for clock drift, in milliseconds. */
  readonly validityMs: number;
}

/** Published when a call doesn't get its lock. `checkHealth` never publishes it. */
export interface RefusalEvent extends LockSubject {
  readonly kind: 'refusal';
  /** Why the call failed. `'aborted'` means that it was cancelled, for example by its signal. */
  readonly reason: UnavailableReason | 'aborted';
  /** How many attempts were made. */
  readonly attempts: number;
  /** How long the call waited, in milliseconds. */
  readonly waitedMs: number;
  /** Each server's reply in the last attempt. It is empty if Redis was never asked. */
  readonly verdicts: readonly Verdict[];
}

/** Published when an extension succeeds or fails. */
export interface ExtensionEvent extends LockSubject {
  readonly kind: 'extension';
  /** The value that identifies the holder in Redis. */
  readonly value: string;
  /** The lock's fencing token. */
  readonly token: number;
  /**
   * The result of the extension. `'lost'` means that Redis no longer has the lock. After `'refused'` or `'too-late'`,
   * the lock keeps its previous deadline.
   */
  readonly outcome: 'extended' | 'lost' | 'refused' | 'too-late';
  /** How long the lock is still valid, in milliseconds, or 0 if it is lost. */
  readonly validityMs: number;
  /** How long it took, in milliseconds. */
  readonly tookMs: number;
  /** Each server's reply. */
  readonly verdicts: readonly Verdict[];
}

/** Published when a lock expires or is lost, which aborts its signal, and when a release finds that the lock was lost. */
export interface LossEvent extends LockSubject {
  readonly kind: 'loss';
  /** The value that identifies the holder in Redis. */
  readonly value: string;
  /** The lock's fencing token. */
  readonly token: number;
  /** Whether the lock expired, or Redis no longer had it. */
  readonly reason: Exclude<LossReason, 'released'>;
  /** How long the lock was held, in milliseconds. */
  readonly heldMs: number;
  /** Each server's reply. */
  readonly verdicts: readonly Verdict[];
}

/** Published when a release has completed or timed out. */
export interface ReleaseEvent extends LockSubject {
  readonly kind: 'release';
  /** The value that identifies the holder in Redis. */
  readonly value: string;
  /** The lock's fencing token. */
  readonly token: number;
  /** Whether a quorum of servers still had the lock. */
  readonly wasHeld: boolean;
  /**
   * Whether the lock had already expired or been lost before the release. If so, a `loss` event was published at that
   * time.
   */
  readonly hadEnded: boolean;
  /** How long the lock was held, in milliseconds. */
  readonly heldMs: number;
  /** Each server's reply. */
  readonly verdicts: readonly ReleaseVerdict[];
}

/** Published when a grace period, or an outage that has lasted a second, begins to hold up lock calls. */
export interface PauseEvent {
  readonly kind: 'pause';
  /** The resources of the first call that was held up. */
  readonly resources: readonly string[];
  /** The time until the grace period ends, in milliseconds. It is undefined for an outage, whose end isn't known. */
  readonly remainingMs: number | undefined;
  /** Each server's reply. */
  readonly verdicts: readonly Verdict[];
}

/** Published when Redis answers a lock call as usual again, after a {@link PauseEvent}. */
export interface ResumeEvent {
  readonly kind: 'resume';
  /** The resources of that pause event. */
  readonly resources: readonly string[];
  /** How long calls were held up, in milliseconds. */
  readonly pausedMs: number;
}

/** Any lock event. Use `kind` to tell them apart. */
export type LockEvent =
  | RoundEvent
  | GrantEvent
  | RefusalEvent
  | ExtensionEvent
  | LossEvent
  | ReleaseEvent
  | PauseEvent
  | ResumeEvent;

/** Maps each `kind` to its event type. */
export interface LockEvents {
  readonly round: RoundEvent;
  readonly grant: GrantEvent;
  readonly refusal: RefusalEvent;
  readonly extension: ExtensionEvent;
  readonly loss: LossEvent;
  readonly release: ReleaseEvent;
  readonly pause: PauseEvent;
  readonly resume: ResumeEvent;
}

/**
 * The names of the `node:diagnostics_channel` channels on which lock events are published. Events are only created for
 * channels that have subscribers.
 *
 * @example
 * ```ts
 * import { subscribe } from 'node:diagnostics_channel';
 * import { LOCK_CHANNELS, type LossEvent } from 'tidelock/redlock';
 *
 * subscribe(LOCK_CHANNELS.loss, (event) => console.warn('lock lost:', (event as LossEvent).resources));
 * ```
 */
export const LOCK_CHANNELS = {
  round: 'tidelock:redlock:round',
  grant: 'tidelock:redlock:grant',
  refusal: 'tidelock:redlock:refusal',
  extension: 'tidelock:redlock:extension',
  loss: 'tidelock:redlock:loss',
  release: 'tidelock:redlock:release',
  pause: 'tidelock:redlock:pause',
  resume: 'tidelock:redlock:resume',
} as const satisfies Readonly<Record<keyof LockEvents, string>>;
