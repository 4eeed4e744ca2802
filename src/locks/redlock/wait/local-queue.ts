/**
 * Queues the callers in this process that want the same resource, so that only one at a time asks the instances. This
 * avoids a thundering herd after a release, keeps them from splitting the votes, and serves them in order of arrival.
 * The queue only decides the order. The instances decide who holds a lock, so a waiting caller makes the local holder
 * confirm its lock, which may have been removed from them.
 *
 * Callers that don't exclude each other share one turn (see caller-group.ts).
 *
 * A caller that wants several resources gets its turn for all of them at once, because holding one while waiting for
 * another could deadlock. Callers that want fewer resources may therefore overtake it, as other processes may. After a
 * few times, it leaves this queue and competes in Redis, where it can reserve its resources (see kind/multi-resource.ts).
 *
 * Local callers always react faster than other processes. To avoid starving those, the lock is passed on locally only
 * as many times as there were waiters when this process got it. Then the process yields once.
 */
import type { Verdict } from '../error.ts';
import type { BlockingHolder } from '../failure/blocking-holder.ts';

/**
 * A caller's turn in the local queue. Until the turn ends, no other caller in this process asks the instances for the
 * same resources.
 */
export interface Turn {
  /** Whether other processes should go first before the next local caller gets its turn. */
  yieldsToOthers(): boolean;
  /** Names the acquisition that uses this turn, and then the lock that it has got. */
  setHolder(holder: TurnHolder): void;
  /** Ends the turn; calling it again has no effect. */
  leave(): void;
}

export interface TurnHolder {
  /** Asks the instances whether they still have the lock, and ends it and its turn if they don't. */
  verify?(): void;
  /** Returns the lock's holder, as far as it is known. */
  describeHolder(): BlockingHolder | undefined;
  /** Returns the instances' answers if an outage, rather than a holder, keeps this caller from the lock. */
  describeOutage?(): readonly Verdict[] | undefined;
}

/** Callers that share one place in the queue. */
interface Group {
  readonly resources: readonly string[];
}

interface QueuedCaller {
  readonly resources: readonly string[];
  readonly grantTurn: (turn: Turn) => void;
  overtakenCount: number;
}

const MAX_OVERTAKEN_COUNT = 3;
const MIN_TURNS_PER_MAP = 512;

/** The turn of a caller that isn't in the queue. */
export const NO_TURN: Turn = { yieldsToOthers: () => false, setHolder: () => {}, leave: () => {} };

export class LocalQueue {
  #turnsByResource = new Map<string, TakenTurn>();
  #turnsEndedInMap = 0;
  /** The waiting callers of each resource, in the order in which they came. */
  readonly #callersByResource = new Map<string, Set<QueuedCaller>>();
  /** The group that is last in each resource's queue. A new caller can join it without overtaking anyone. */
  readonly #openGroupsByResource = new Map<string, Group>();

  /** How many resources are taken or waited for. */
  get size(): number {
    return new Set([...this.#turnsByResource.keys(), ...this.#callersByResource.keys()]).size;
  }

  /** Takes a turn immediately if all resources are free. Otherwise returns undefined. */
  tryTakeTurn(resources: readonly string[]): Turn | undefined {
    if (this.#turnsByResource.size > 0 && !this.#isFree(resources)) return undefined;
    if (this.#callersByResource.size > 0) for (const resource of resources) this.#recordOvertake(resource);
    return this.#takeTurn(resources, undefined);
  }

  /** Waits for a turn at all resources. Resolves to undefined if `stop` resolves first. */
  waitForTurn(resources: readonly string[], stop: Promise<void>): Promise<Turn | undefined> {
    const now = this.tryTakeTurn(resources);
    if (now !== undefined) return Promise.resolve(now);
    return new Promise((resolve) => {
      const caller: QueuedCaller = { resources, grantTurn: resolve, overtakenCount: 0 };
      for (const resource of resources) {
        this.#openGroupsByResource.delete(resource);
        const places = this.#callersByResource.get(resource);
        if (places === undefined) this.#callersByResource.set(resource, new Set([caller]));
        else places.add(caller);
      }
      void stop.then(() => {
        this.#remove(caller);
        resolve(undefined);
      });
    });
  }

  /** Returns the group for exactly these resources, unless another caller has queued behind it. */
  findOpenGroup(resources: readonly string[]): Group | undefined {
    const group = this.#openGroupsByResource.get(resources[0]!);
    const isLast = (resource: string) => this.#openGroupsByResource.get(resource) === group;
    return group?.resources.length === resources.length && resources.every(isLast) ? group : undefined;
  }

  openGroup(group: Group): void {
    for (const resource of group.resources) this.#openGroupsByResource.set(resource, group);
  }

  closeGroup(group: Group): void {
    for (const resource of group.resources)
      if (this.#openGroupsByResource.get(resource) === group) this.#openGroupsByResource.delete(resource);
  }

  /**
   * Marks the resources as taken, and returns the Turn for them.
   * @param handoverLimit how many more local callers may get a turn before this process lets other processes go first, or
   * undefined if that isn't decided yet
   */
  #takeTurn(resources: readonly string[], handoverLimit: number | undefined): Turn {
    const turn = new TakenTurn(this, resources, handoverLimit);
    for (let i = 0; i < resources.length; i++) this.#turnsByResource.set(resources[i]!, turn);
    return turn;
  }

  /** Makes the local holders of these resources check that they still hold them. */
  verifyHolders(resources: readonly string[]): void {
    for (const resource of resources) this.#turnsByResource.get(resource)?.holder?.verify?.();
  }

  /** Returns a caller whose turn it is at one of these resources, and who knows why they are unavailable. */
  findBlocker(resources: readonly string[]): TurnHolder | undefined {
    return resources
      .map((resource) => this.#turnsByResource.get(resource)?.holder)
      .find((holder) => holder?.describeHolder() ?? holder?.describeOutage?.());
  }

  /**
   * Ends a turn and passes its resources to the next callers.
   * @param handoverLimit how many more local callers may get a turn before this process lets other processes go first
   */
  endTurn(resources: readonly string[], handoverLimit: number): void {
    for (let i = 0; i < resources.length; i++) this.#turnsByResource.delete(resources[i]!);
    this.#replaceMapIfDue();
    if (this.#callersByResource.size === 0) return;
    for (const resource of resources)
      this.#grantNextTurn(resource, handoverLimit < 1 ? undefined : handoverLimit - 1);
  }

  /**
   * As entries come and go, V8 replaces a Map's table, and links the old table to the new one. Once one table is in the old
   * generation, that chain keeps every later table and its entries alive until the next full collection, which makes each
   * scavenge many times longer. A new Map ends the chain.
   */
  #replaceMapIfDue(): void {
    if (++this.#turnsEndedInMap < MIN_TURNS_PER_MAP + 4 * this.#turnsByResource.size) return;
    this.#turnsEndedInMap = 0;
    this.#turnsByResource = new Map(this.#turnsByResource);
  }

  /** Gives the turn to the first caller that can have all its resources. */
  #grantNextTurn(resource: string, handoverLimit: number | undefined): void {
    if (this.#turnsByResource.has(resource)) return;
    for (const caller of this.#callersByResource.get(resource) ?? []) {
      if (!this.#isFree(caller.resources)) continue;
      this.#recordOvertake(resource, caller);
      this.#remove(caller);
      caller.grantTurn(this.#takeTurn(caller.resources, handoverLimit));
      return;
    }
  }

  /** Counts a turn that goes to someone other than the first caller that waits for a resource. */
  #recordOvertake(resource: string, caller?: QueuedCaller): void {
    const [first] = this.#callersByResource.get(resource) ?? [];
    if (first === undefined || first === caller || ++first.overtakenCount < MAX_OVERTAKEN_COUNT) return;
    this.#remove(first);
    first.grantTurn(NO_TURN);
  }

  #isFree(resources: readonly string[]): boolean {
    for (let i = 0; i < resources.length; i++) if (this.#turnsByResource.has(resources[i]!)) return false;
    return true;
  }

  /** Returns the length of the longest queue among these resources, which is usually 0. */
  countWaiting(resources: readonly string[]): number {
    if (this.#callersByResource.size === 0) return 0;
    let max = 0;
    for (const resource of resources) max = Math.max(max, this.#callersByResource.get(resource)?.size ?? 0);
    return max;
  }

  #remove(caller: QueuedCaller): void {
    for (const resource of caller.resources) {
      const places = this.#callersByResource.get(resource);
      places?.delete(caller);
      if (places?.size === 0) this.#callersByResource.delete(resource);
    }
  }
}

class TakenTurn implements Turn {
  holder: TurnHolder | undefined;
  readonly #queue: LocalQueue;
  readonly #resources: readonly string[];
  readonly #handoverLimit: number | undefined;
  #hasLeft = false;

  constructor(queue: LocalQueue, resources: readonly string[], handoverLimit: number | undefined) {
    this.#queue = queue;
    this.#resources = resources;
    this.#handoverLimit = handoverLimit;
  }

  yieldsToOthers(): boolean {
    return !this.#hasLeft && this.#handoversLeft() <= 0;
  }

  setHolder(holder: TurnHolder): void {
    this.holder = holder;
  }

  leave(): void {
    if (this.#hasLeft) return;
    this.#hasLeft = true;
    this.holder = undefined;
    this.#queue.endTurn(this.#resources, this.#handoversLeft());
  }

  /** Returns how many more local callers may get a turn before this process lets other processes go first. */
  #handoversLeft(): number {
    return this.#handoverLimit ?? this.#queue.countWaiting(this.#resources);
  }
}
