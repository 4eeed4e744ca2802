/**
 * The events of a run, as plain data: each event is one line of JSON. `at` is true time in microseconds since the
 * beginning of the run, an integer, and so are all other instants. Events contain no stack traces and no names of
 * this machine, so that the same seed gives the same bytes. The fields of each kind are also listed as validators in
 * `event-schema.ts`.
 */

/** The first line of a history: the library, the machines, and the declared assumptions and guarantees. */
export interface RunHeader {
  /** Distinguishes the header from events. */
  readonly kind: 'run';
  /** The version of the history format. */
  readonly version: 1;
  /** The seed of the run. */
  readonly seed: number;
  /** The replay token of the run, or an empty string if it has none. */
  readonly replay: string;
  /** The `name` of the library's adapter. */
  readonly library: string;
  /** The names of the Redis instances: `i1`, `i2` and so on. */
  readonly instances: readonly string[];
  /** The names of the clients: `c1`, `c2` and so on. */
  readonly clients: readonly string[];
  /** The assumptions that the library could rely on. */
  readonly assumptions: Assumptions;
  /** The limits for the library's guarantees. */
  readonly promises: Promises;
}

/**
 * The faults that a library is expected to tolerate. A violation counts as a bug unless a fault beyond these limits
 * could have caused it.
 */
export interface Assumptions {
  /** The maximum clock drift, as a fraction: 0.005 means that every clock runs within 0.5% of the correct speed. */
  readonly clockRateBound: number;
  /** The largest jump of a wall clock, forward or back, in microseconds. */
  readonly clockStepUs: number;
  /** How many instances may lose data in a restart, flush or failover. In options, you can call this `dataLoss`. */
  readonly amnesia: number;
  /** How many lock keys may be evicted. */
  readonly evictions: number;
  /** The longest pause or suspension of a client, in microseconds. */
  readonly pauseUs: number;
  /** The longest delay of a message, in microseconds. */
  readonly delayUs: number;
}

/** Overrides for some of the {@link Assumptions}. */
export interface AssumptionChanges extends Partial<Assumptions> {
  /** How many instances may lose data in a restart, flush or failover. Plans and histories store it as `amnesia`. */
  readonly dataLoss?: number;
  /**
   * The former name of `dataLoss`.
   *
   * @deprecated Use `dataLoss`.
   */
  readonly amnesia?: number;
}

/** The limits for the library's guarantees. A guarantee whose limit is undefined is not checked. */
export interface Promises {
  /** Every call must resolve or reject within this many microseconds, not counting pauses of the client. */
  readonly settleUs: number;
  /** After all faults have ended, a free lock must go to a waiting caller within this many microseconds. */
  readonly progressUs: number;
  /**
   * A key may outlive its TTL by this many microseconds. The TTL is counted from when the key's owner last wanted the
   * lock.
   */
  readonly orphanUs: number;
  /** The holder must be notified within this many microseconds after the lock's deadline. */
  readonly tellUs?: number;
  /** A waiting caller may be overtaken by at most this many later callers. */
  readonly bypass?: number;
  /** A lock must survive failovers, with loss of the latest writes, on this many of its instances. */
  readonly failovers?: number;
  /** Whether every grant has a fencing token, which must be unique per resource and increase from holder to holder. */
  readonly fenced: boolean;
}

interface At {
  readonly at: number;
}
interface OfClient extends At {
  readonly client: string;
}
/** `op` connects a call with its result; it is unique within the client. */
interface OfCall extends OfClient {
  readonly op: number;
}
/** `lock` is the `op` of the call that acquired the lock; together with the client it identifies the lock. */
interface OfLock extends OfClient {
  readonly lock: number;
}
interface OfInstance extends At {
  readonly instance: string;
}
/**
 * The key of a lock: `key` is the locked resource, `owner` is the `acquire` call that first sent its value, as
 * `client/op`.
 */
interface OfKey extends OfInstance {
  readonly key: string;
  readonly owner: string;
}

/**
 * A client calls its library. A lock may be extended several times, released late or released twice; each is a
 * separate call. `limit` is how many clients may hold the resource at once: 1 for a mutex, k for a semaphore with k
 * permits.
 */
export type CallEvent =
  | (OfCall & {
      readonly kind: 'acquire';
      readonly resource: string;
      /** All resources, if several are requested together; `resource` is the first. */
      readonly resources?: readonly string[];
      readonly ttlUs: number;
      readonly mode: 'exclusive' | 'shared';
      readonly limit: number;
    })
  | (OfCall & OfLock & { readonly kind: 'extend'; readonly ttlUs: number })
  | (OfCall & OfLock & { readonly kind: 'release' })
  /** The caller cancels the call `op` with its signal. */
  | (OfCall & { readonly kind: 'abort' });

/**
 * The result of a call. `granted` is for an acquire or an extend, `refused` for a lock that is taken, `failed` for
 * any other rejection, `settled` for a release. `untilUs` is the instant at which the client's clock, at its current
 * rate, will reach the promised deadline; undefined if the library does not name one.
 */
export type OutcomeEvent =
  | (OfCall & { readonly kind: 'granted'; readonly untilUs?: number; readonly token?: number })
  | (OfCall & { readonly kind: 'refused' | 'failed'; readonly error: string })
  | (OfCall & { readonly kind: 'settled' });

/** What the client learns about its lock, and what it does while holding it. */
export type HoldEvent =
  /** The library reports that the lock has ended. */
  | (OfLock & { readonly kind: 'told'; readonly cause: 'deadline' | 'lost' | 'failed' })
  /** The library was asked whether the lock is still held, and may have said until when. */
  | (OfLock & { readonly kind: 'asked'; readonly held: boolean; readonly untilUs?: number })
  /** The critical section begins and ends. */
  | (OfLock & { readonly kind: 'enter' | 'leave' })
  /** A write to the protected resource, based on the value `read` before; `value` is unique in the run. */
  | (OfLock & {
      readonly kind: 'write';
      readonly resource: string;
      readonly read: number;
      readonly value: number;
      readonly accepted: boolean;
      readonly token?: number;
    });

/** Faults of a client's process, or of the clock of a client or an instance. */
export type ProcessEvent =
  /** `suspend` also stops the monotonic clock; `resume` ends both kinds of pause. */
  | (OfClient & { readonly kind: 'pause' | 'suspend' | 'resume' | 'kill' | 'restart' })
  | (At & { readonly kind: 'clock-step'; readonly node: string; readonly byUs: number })
  | (At & { readonly kind: 'clock-rate'; readonly node: string; readonly rate: number });

/**
 * Events of an instance and its keys. A key exists from its grant until another event ends it: `key-expired` is
 * recorded at the instant of its expiry, even if the instance removes it later. `untilUs` is that instant, as far as
 * is known now. After a restart or a failover, `memory` says which data are left: all, those of an earlier time, or
 * none. `lost` has the resources whose keys were lost.
 */
export type InstanceEvent =
  | (OfKey & { readonly kind: 'key-granted' | 'key-extended'; readonly untilUs?: number })
  | (OfKey & { readonly kind: 'key-released' | 'key-expired' | 'key-evicted' })
  | (OfInstance & { readonly kind: 'crash' })
  | (OfInstance & { readonly kind: 'slow'; readonly forUs: number })
  /** What the master writes reaches its replicas this much later; 0 ends that. */
  | (OfInstance & { readonly kind: 'lag'; readonly byUs: number })
  /** The master is cut off from its replicas and sentinels, until it has rejoined them. */
  | (OfInstance & { readonly kind: 'isolated' | 'rejoined' })
  | (OfInstance & {
      readonly kind: 'back' | 'flush' | 'failover';
      readonly memory: 'kept' | 'stale' | 'empty';
      readonly lost: readonly string[];
    });

interface OfLink extends OfInstance, OfClient {}

/** Faults of the link between a client and an instance, and its messages; `to` means towards the instance. */
export type LinkEvent =
  | (OfLink & { readonly kind: 'partition'; readonly way: 'to' | 'from' | 'both' })
  | (OfLink & { readonly kind: 'heal' | 'reset' })
  | (OfLink & { readonly kind: 'delay'; readonly byUs: number })
  /** The instance ends the client's subscriptions, and refuses new ones for this time. */
  | (OfLink & { readonly kind: 'unsubscribe'; readonly forUs: number })
  | (OfLink & {
      readonly kind: 'sent' | 'delivered' | 'lost';
      /** Unique in the run. */
      readonly message: number;
      readonly way: 'to' | 'from';
      readonly text: string;
    });

/** What the simulation has observed about the library. */
export type FindingEvent = OfClient & {
  readonly kind: 'leaked-timer' | 'unhandled-rejection' | 'real-time' | 'busy-loop' | 'threw' | 'lost-error';
  readonly text: string;
};

/** `healed`: all faults end here, and progress is required from now on. `end`: the end of the recording. */
export type PhaseEvent = At & { readonly kind: 'healed' | 'end' };

/** Splits union types, so that each kind has its own event type. */
type Each<Event> = Event extends { readonly kind: infer Kind extends string }
  ? Kind extends string
    ? Omit<Event, 'kind'> & { readonly kind: Kind }
    : never
  : never;

/** An event in a history, discriminated by `kind`. Its `at` is in microseconds since the start of the run. */
export type LabEvent = Each<
  CallEvent | OutcomeEvent | HoldEvent | ProcessEvent | InstanceEvent | LinkEvent | FindingEvent | PhaseEvent
>;

/** The names of the kinds. */
export type EventKind = LabEvent['kind'];

/** The event of one kind. */
export type EventOf<Kind extends EventKind> = Extract<LabEvent, { readonly kind: Kind }>;
