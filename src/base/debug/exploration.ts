/** Tells code from any copy of this package, including a standalone bundle, that the race explorer is running. */

/** A property of `globalThis`, which is true during an exploration. */
export const EXPLORING_KEY = Symbol.for('tidelock.exploring');

/**
 * A property of `globalThis`, which is a `LockCallObserver` during an exploration. The locks may come from another version
 * of the package, so only add to the types below.
 */
export const LOCK_CALL_KEY = Symbol.for('tidelock.exploring.lock-call');

/** A function on `globalThis` during an exploration, which implements `isLostInExploration`. */
export const LOST_LOCK_KEY = Symbol.for('tidelock.exploring.lost-lock');

/** Whether the explorer has taken away the lock with this value. A request that only finds that out would multiply its schedules. */
export function isLostInExploration(value: string): boolean {
  return Reflect.get(globalThis, LOST_LOCK_KEY)?.(value) === true;
}

/** A function on `globalThis` during an exploration, to which a `SqlFence` passes its column, as it is written in SQL. */
export const FENCE_COLUMN_KEY = Symbol.for('tidelock.exploring.fence-column');

/** A function on `globalThis` during an exploration, which is called for each script that an instance runs directly on an `Engine`. */
export const ENGINE_SCRIPT_KEY = Symbol.for('tidelock.exploring.engine-script');

/** @param realWorld the prototype through which the calling copy of the package reads real time */
export type LockCallObserver = (realWorld: object) => ExploredCall;

/** The explorer's side of one call that asks for a lock. */
export interface ExploredCall {
  /** Returns true if the explorer will pass the request to the client again later, as a step of its schedule. */
  defer<Request extends ExploredRequest, Lock>(
    client: ExploredClient<Request, Lock>,
    request: Request,
    resolve: (lock: Promise<Lock>) => void,
  ): boolean;
  onGrant(lock: ExploredLock): void;
}

export interface ExploredClient<Request, Lock> {
  readonly context: {
    readonly settings: { readonly world: { monotonicMs(): number } };
    readonly tokenHints: { recordToken(token: number): void };
    readonly cancellations: { readonly isClosed: boolean };
  };
  acquireValidated(request: Request): Promise<Lock>;
}

export interface ExploredRequest {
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

/** A granted lock, which the explorer can take from its holder. */
export interface ExploredLock {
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
