/** Keeps track of the locks that tidelock's clients grant to the callers, and of those that a fault has taken away. */
import type { ObservedLock, ObservedRequest } from '../../../base/debug/observer.ts';
import type { Actor, Step } from './actor.ts';

export interface Grant {
  readonly actor: Actor;
  readonly lock: ObservedLock;
  /** Undefined if the acquisition wasn't a single step, as with `adopt`. */
  readonly request: ObservedRequest | undefined;
  /** The keys that stored the lock when it was granted, named as in a footprint. */
  readonly keys: readonly string[];
}

/** Whether the holders of these grants keep a request waiting. */
export function excludes(grants: readonly Grant[], { keys, options }: ObservedRequest): boolean {
  const rivals = grants.filter(
    ({ request }) =>
      request?.keys.some(({ lock }) => keys.some((key) => key.lock === lock)) &&
      !(request.options.shared && options.shared),
  );
  return rivals.length >= Math.max(1, options.permits);
}

export class GrantedLocks {
  /** Whether an acquisition is a single step (see schedule/lock-steps.ts). */
  areAtomic = false;
  /** Set while the requests of a lock client bypass the scheduler. They add their keys to the footprint of `step`. */
  protocol: { readonly step: Step; hasReturned: boolean } | undefined;
  /** Whether a caller's lock client has an `Engine` among its servers. */
  usesOwnEngine = false;
  /** The furthest that any schedule has got. */
  coverage: 'no loss' | 'no successor' | 'taken over' = 'no loss';
  /** Whether a step after a takeover has depended on who holds a lock, as `tryAcquire` does (see schedule/lock-faults.ts). */
  hasObservers = false;
  /** The fencing tokens of all schedules, because `setup` needn't reset a fence. */
  readonly tokens = new Set<string>();
  /** The keys in which a `redisFence` has stored its marks. */
  readonly fenceKeys = new Set<string>();
  /** The columns, in lower case, that a `SqlFence` has entered or in which a token has survived `setup`. */
  readonly fenceColumns = new Set<string>();
  grants: Grant[] = [];
  losses: Grant[] = [];
  /** The first grant that only a loss has made possible. */
  takeover: Grant | undefined;

  /** The locks whose holders believe that they have them. */
  get held(): readonly Grant[] {
    return this.grants.filter(({ lock }) => lock.lossRecord === undefined);
  }

  beginSchedule(): void {
    // A client that has released a contended lock lets others go first for a few milliseconds. The clock now goes back, so a
    // long-lived client would still do that in this schedule.
    for (const { lock } of this.grants) if (lock.isReleased) lock.reportReleasePublished(0);
    this.grants = [];
    this.losses = [];
    this.takeover = undefined;
    this.protocol = undefined;
  }

  recordGrant(grant: Grant): void {
    if (this.#takesOver(grant)) {
      this.takeover ??= grant;
      this.coverage = 'taken over';
    }
    this.grants.push(grant);
    this.tokens.add(String(grant.lock.token));
  }

  recordLoss(grant: Grant): void {
    this.losses.push(grant);
    if (this.coverage === 'no loss') this.coverage = 'no successor';
  }

  hasLost(actor: Actor): boolean {
    return this.losses.some((each) => each.actor === actor);
  }

  #takesOver({ actor, request, keys }: Grant): boolean {
    const inUse = this.grants.filter((each) => each.actor !== actor && !each.lock.isReleased);
    const lost = inUse.find(
      (each) => this.losses.includes(each) && each.keys.some((key) => keys.includes(key)),
    );
    return (
      lost !== undefined && (request === undefined || lost.request === undefined || excludes(inUse, request))
    );
  }
}
