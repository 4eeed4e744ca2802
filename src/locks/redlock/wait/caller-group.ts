/**
 * Lets callers in this process that don't exclude each other, such as readers or the callers of a semaphore, share one
 * turn in the LocalQueue. The oldest one is the *leader*, and only it waits in Redis. The others ask at the same time if
 * their kind of lock expects a grant, and otherwise wait here, in the order of their calls.
 */
import type { Verdict } from '../error.ts';
import type { BlockingHolder } from '../failure/blocking-holder.ts';
import type { Waker } from '../scheduling/sleep.ts';
import type { LocalQueue, Turn, TurnHolder } from './local-queue.ts';

export class CallerGroup implements TurnHolder {
  readonly resources: readonly string[];
  readonly #queue: LocalQueue;
  readonly #members = new Set<GroupMember>();
  readonly #emptied = Promise.withResolvers<void>();
  #turn: Turn | undefined;
  #joinCount = 0;
  /** How many members are waiting here. */
  waitingCount = 0;

  /** Takes a place in the queue. The first member must join in the same tick. */
  constructor(queue: LocalQueue, resources: readonly string[]) {
    this.#queue = queue;
    this.resources = resources;
    const turn = queue.tryTakeTurn(resources);
    if (turn !== undefined) this.#startTurn(turn);
    else
      void queue.waitForTurn(resources, this.#emptied.promise).then((later) => {
        if (later !== undefined && this.#members.size > 0) this.#startTurn(later);
        else later?.leave();
      });
    queue.openGroup(this);
  }

  get leader(): GroupMember | undefined {
    return this.#members.values().next().value;
  }

  /** @param tryAdmit returns whether the member may ask now. If it refuses the leader, it must call `admitWaiting` later */
  join(tryAdmit: (isLeader: boolean) => boolean): GroupMember {
    const member = new GroupMember(this, this.#joinCount++, tryAdmit);
    this.#members.add(member);
    // A new member doesn't overtake those that are waiting.
    if (this.waitingCount++ === 0) this.#admit(member, this.#members.size === 1);
    return member;
  }

  /** Admits the waiting members in order, up to the first that has nothing to ask for. */
  admitWaiting(): void {
    const { leader } = this;
    for (const member of this.#members)
      if (this.waitingCount === 0 || !(member.isAdmitted || this.#admit(member, member === leader))) return;
  }

  remove(member: GroupMember): void {
    if (!this.#members.delete(member)) return;
    if (!member.isAdmitted) this.waitingCount--;
    const { leader } = this;
    if (leader !== undefined) {
      if (leader.isAdmitted && leader.rank > member.rank) leader.wake();
      this.admitWaiting();
      return;
    }
    this.#queue.closeGroup(this);
    this.#emptied.resolve();
    this.#turn?.leave();
  }

  describeHolder(): BlockingHolder | undefined {
    return this.leader?.holder?.describeHolder();
  }

  describeOutage(): readonly Verdict[] | undefined {
    return this.leader?.holder?.describeOutage?.();
  }

  #startTurn(turn: Turn): void {
    this.#turn = turn;
    turn.setHolder(this);
    this.admitWaiting();
  }

  #admit(member: GroupMember, isLeader: boolean): boolean {
    if (this.#turn === undefined || !member.tryAdmit(isLeader)) return false;
    this.waitingCount--;
    member.admit();
    return true;
  }
}

/** One caller's share of its group's turn. As a Waker, it fires when the caller is admitted, becomes the leader, or is offered a permit. */
export class GroupMember implements Turn, Waker {
  readonly group: CallerGroup;
  /** Older members have lower ranks. */
  readonly rank: number;
  readonly tryAdmit: (isLeader: boolean) => boolean;
  /** Whether the caller may send requests. */
  isAdmitted = false;
  holder: TurnHolder | undefined;
  readonly #listeners = new Set<() => void>();

  constructor(group: CallerGroup, rank: number, tryAdmit: GroupMember['tryAdmit']) {
    this.group = group;
    this.rank = rank;
    this.tryAdmit = tryAdmit;
  }

  get isLeader(): boolean {
    return this.group.leader === this;
  }

  admit(): void {
    this.isAdmitted = true;
    this.wake();
  }

  wake(): void {
    for (const listener of this.#listeners) listener();
  }

  /** Makes a caller that has no grant wait again, in its original place. */
  stepBack(): void {
    this.isAdmitted = false;
    this.group.waitingCount++;
  }

  onWake(wake: () => void): () => void {
    this.#listeners.add(wake);
    return () => this.#listeners.delete(wake);
  }

  yieldsToOthers(): boolean {
    return false;
  }

  setHolder(holder: TurnHolder): void {
    this.holder = holder;
  }

  leave(): void {
    this.group.remove(this);
  }
}
