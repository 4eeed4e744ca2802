/**
 * Lets callers in this process that don't exclude each other, such as readers or the callers of a semaphore, share one
 * turn in the LocalQueue. The oldest one is the *leader*, and only it waits in Redis. The others ask at the same time if
 * their kind of lock expects a grant, and otherwise wait here, in the order of their calls.
 *
 * Permits are limited, so a caller that is granted one must not use it before the older callers have theirs. The group
 * *holds back* that grant until its caller leads, and *recalls* it if the leader finds no other permit.
 */
import type { BlockingHolder } from '../failure/holder.ts';
import type { RoundRunner } from '../quorum/round-runner.ts';
import { Latch } from './latch.ts';
import type { LocalQueue, Turn, TurnHolder } from './local-queue.ts';
import type { Waker } from './sleep.ts';

export class CallerGroup implements TurnHolder {
  readonly resources: readonly string[];
  /** The members' shared knowledge of the lock, which their LockKind maintains. */
  readonly state: object;
  readonly #queue: LocalQueue;
  readonly #members = new Set<GroupMember>();
  readonly #emptied = new Latch();
  readonly #heldBack = new Map<GroupMember, RoundRunner>();
  #turn: Turn | undefined;
  #isLeaderBlocked = false;
  /** How many members are waiting here. */
  waitingCount = 0;

  /** Takes a place in the queue. The first member must join in the same tick. */
  constructor(queue: LocalQueue, resources: readonly string[], state: object) {
    this.#queue = queue;
    this.resources = resources;
    this.state = state;
    const turn = queue.tryTakeTurn(resources);
    if (turn !== undefined) this.#startTurn(turn);
    else
      void queue.waitForTurn(resources, this.#emptied.whenOpen).then((later) => {
        if (later !== undefined && this.#members.size > 0) this.#startTurn(later);
        else later?.leave();
      });
    queue.openGroup(this);
  }

  /** Returns the group that a new caller for these resources can join without overtaking anyone. */
  static findOpen(queue: LocalQueue, resources: readonly string[]): CallerGroup | undefined {
    const group = queue.findOpenGroup(resources);
    return group instanceof CallerGroup ? group : undefined;
  }

  get leader(): GroupMember | undefined {
    return this.#members.values().next().value;
  }

  /** @param tryAdmit returns whether a request is worth sending now. The leader is admitted whatever it returns */
  join(tryAdmit: (isLeader: boolean) => boolean): GroupMember {
    const member = new GroupMember(this, tryAdmit);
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

  /** Keeps a member's grant. The member is woken when it becomes the leader, or when it is admitted again after a recall. */
  holdBack(member: GroupMember, grant: RoundRunner): void {
    this.#heldBack.set(member, grant);
    if (this.#isLeaderBlocked && !member.isLeader) this.recall(member);
  }

  /** Lets a member use its grant, which can't be recalled after this. Returns false if it already has been. */
  stopHoldingBack(member: GroupMember): boolean {
    return this.#heldBack.delete(member);
  }

  /** Releases a member's grant if it is held back, and makes the member wait again in its original place. */
  recall(member: GroupMember): void {
    const grant = this.#heldBack.get(member);
    if (grant === undefined) return;
    this.#heldBack.delete(member);
    grant.decline();
    member.stepBack();
  }

  /** Recalls all grants that are held back, and returns their permits. */
  recallAll(): number[] {
    const permits = [...this.#heldBack.values()].flatMap(({ claim }) => claim.slot ?? []);
    for (const member of this.#heldBack.keys()) this.recall(member);
    return permits;
  }

  /** While the leader waits for a release, no other member may keep a grant. */
  setLeaderBlocked(isBlocked: boolean): void {
    this.#isLeaderBlocked = isBlocked;
    if (isBlocked) this.recallAll();
  }

  remove(member: GroupMember): void {
    const wasLeader = member.isLeader;
    if (!this.#members.delete(member)) return;
    if (!member.isAdmitted) this.waitingCount--;
    const { leader } = this;
    if (leader !== undefined) {
      if (wasLeader) this.#isLeaderBlocked = false;
      if (this.#heldBack.has(leader)) leader.wake();
      this.admitWaiting();
      return;
    }
    this.#queue.closeGroup(this);
    this.#emptied.open();
    this.#turn?.leave();
  }

  describeHolder(): BlockingHolder | undefined {
    return this.leader?.holder?.describeHolder();
  }

  #startTurn(turn: Turn): void {
    this.#turn = turn;
    turn.setHolder(this);
    this.admitWaiting();
  }

  #admit(member: GroupMember, isLeader: boolean): boolean {
    if (this.#turn === undefined || !(member.tryAdmit(isLeader) || isLeader)) return false;
    this.waitingCount--;
    member.admit();
    return true;
  }
}

/** One caller's share of its group's turn. As a Waker, it fires when the caller is admitted. */
export class GroupMember implements Turn, Waker {
  readonly group: CallerGroup;
  readonly tryAdmit: (isLeader: boolean) => boolean;
  /** Whether the caller may send requests. */
  isAdmitted = false;
  holder: TurnHolder | undefined;
  #wake: (() => void) | undefined;

  constructor(group: CallerGroup, tryAdmit: GroupMember['tryAdmit']) {
    this.group = group;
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
    this.#wake?.();
  }

  /** Makes a caller that has no grant wait again, in its original place. */
  stepBack(): void {
    this.isAdmitted = false;
    this.group.waitingCount++;
    this.group.admitWaiting();
  }

  onWake(wake: () => void): () => void {
    this.#wake = wake;
    return () => {
      this.#wake = undefined;
    };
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
