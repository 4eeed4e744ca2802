/**
 * The only seam between production code and the race explorer, which installs an observer while it runs. The two may come from
 * different versions of the package, so only add to these types.
 *
 * Don't skip a check because there is an observer: the test would pass where production throws. Use `runOutsideSchedule`.
 */

export const OBSERVER_KEY = Symbol.for('tidelock.observer');

export interface Observer {
  /** @param realWorld the prototype through which the calling copy of the package reads real time */
  observeLockCall(realWorld: object): ObservedCall;
  runOutsideSchedule<Result>(work: () => Result): Result;
  /** Whether the observer has taken away the lock with this value. */
  hasRemovedLock(value: string): boolean;
  /** Called for each script that runs directly on an `Engine`. */
  onEngineScript(): void;
}

export function findObserver(): Observer | undefined {
  return (globalThis as { [OBSERVER_KEY]?: Observer })[OBSERVER_KEY];
}

/**
 * Calls `work`. Under an observer, its requests and random numbers don't become part of the schedule, so replay codes stay valid.
 * It must change no data that the application reads.
 */
export function runOutsideSchedule<Result>(work: () => Result): Result {
  const observer = findObserver();
  return observer === undefined ? work() : observer.runOutsideSchedule(work);
}

/** The observer's side of one call that asks for a lock. */
export interface ObservedCall {
  /** Returns true if the observer will pass the request to the client again later, as a step of its schedule. */
  defer<Request extends ObservedRequest, Lock>(
    client: ObservedClient<Request, Lock>,
    request: Request,
    resolve: (lock: Promise<Lock>) => void,
  ): boolean;
  onGrant(lock: ObservedLock): void;
}

export interface ObservedClient<Request, Lock> {
  readonly context: {
    readonly settings: { readonly world: { monotonicMs(): number } };
    readonly tokenHints: { recordToken(token: number): void };
    readonly cancellations: { readonly isClosed: boolean };
  };
  acquireValidated(request: Request): Promise<Lock>;
  /** Makes later calls ignore the earlier ones in this process that still hold a lock, or wait for one. */
  resetLocalQueue?(): void;
}

export interface ObservedRequest {
  readonly resources: readonly string[];
  readonly keys: readonly { readonly lock: string }[];
  /** Only set by the drop-in. */
  readonly retryPolicy?: object | undefined;
  readonly calledAtMs?: number | undefined;
  readonly options: {
    readonly waitMs: number;
    readonly permits: number;
    readonly shared: boolean;
    readonly reentrant: boolean;
    readonly signal?: AbortSignal | undefined;
  };
}

/** A granted lock, which the observer can take from its holder. */
export interface ObservedLock {
  readonly resources: readonly string[];
  readonly value: string;
  readonly token: number;
  readonly isReleased: boolean;
  /** Every check of the lock's validity reads this. */
  readonly remainingMs: number;
  readonly announcesLoss: boolean;
  readonly lossRecord: object | undefined;
  release(): Promise<{ readonly wasHeld: boolean }>;
  leaveLocalQueue(): void;
  expire(): void;
  reportReleasePublished(listeners: number): void;
}
