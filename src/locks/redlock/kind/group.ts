/** The base of read locks and semaphores, whose callers in one process share a turn (see wait/caller-group.ts). */
import type { RoundRunner } from '../voting/round-runner.ts';
import type { Caller } from '../wait/caller.ts';
import type { CallerGroup, GroupMember } from '../wait/caller-group.ts';
import type { TurnHolder } from '../wait/local-queue.ts';
import { ExclusiveKind, type ExclusiveParams } from './exclusive.ts';
import type { Share } from './shared-state.ts';

export abstract class GroupKind extends ExclusiveKind {
  protected override readonly keepsTurnWhileHeld = false;
  /** Undefined for a caller that doesn't wait. */
  protected member: GroupMember | undefined;
  /** Whether another caller led the group when this one last asked. */
  protected isFollower = false;
  readonly #share: Share<unknown>;

  constructor(caller: Caller, share: Share<unknown>, params?: ExclusiveParams) {
    super(caller, params);
    this.#share = share;
  }

  override awaitTurn(): boolean | Promise<boolean> {
    const { group } = this.#share;
    if (group === undefined) return true;
    this.member ??= this.joinGroup(group);
    const member = this.member;
    const start = () => {
      this.caller.cancellation.throwIfCancelled();
      this.isFollower = !(member.isAdmitted && member.isLeader);
      if (!this.isFollower) this.waiter.reuseSubscription();
      return member.isAdmitted;
    };
    this.setTurn(member);
    return member.isAdmitted ? start() : this.waitInProcess(() => member.isAdmitted, member).then(start);
  }

  /** Only the group's leader waits in Redis. The others wait to be admitted again. */
  override async awaitRetry(): Promise<boolean> {
    if (!this.isFollower) return super.awaitRetry();
    if (this.caller.remainingWaitMs() <= 0) return false;
    // From now on, only the leader can tell whether the outage lasts.
    if (this.caller.describeOutage() !== undefined) this.caller.unavailableReason = 'queued';
    if (this.member?.isAdmitted) this.member.stepBack();
    this.member?.group.admitWaiting();
    return true;
  }

  protected override findLocalBlocker(): TurnHolder | undefined {
    return this.isFollower ? this.caller.services.localQueue.findBlocker(this.localQueueNames) : undefined;
  }

  override onFinished(acquired: RoundRunner | undefined): void {
    super.onFinished(acquired);
    if (this.#share.leave()) this.onLastCallerFinished?.(acquired !== undefined);
  }

  protected abstract joinGroup(group: CallerGroup): GroupMember;

  /** Called if no other caller is using the shared state any more. */
  protected onLastCallerFinished?(isAcquired: boolean): void;
}
