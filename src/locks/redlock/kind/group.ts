/** The base of read locks and semaphores, whose callers in one process share a turn (see wait/caller-group.ts). */
import type { GroupMember } from '../wait/caller-group.ts';
import type { LocalQueue, TurnHolder } from '../wait/local-queue.ts';
import { ExclusiveKind } from './exclusive.ts';

export abstract class GroupKind extends ExclusiveKind {
  protected override readonly keepsTurnWhileHeld = false;
  /** Undefined for a caller that doesn't wait. */
  protected member: GroupMember | undefined;
  /** Whether another caller led the group when this one last asked. */
  protected isFollower = false;

  override awaitTurn(): boolean | Promise<boolean> {
    if (this.caller.options.waitMs === 0) return true;
    this.member ??= this.joinGroup(this.caller.services.localQueue);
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
    if (this.member?.isAdmitted) this.member.stepBack();
    this.member?.group.admitWaiting();
    return true;
  }

  override findBlocker(): TurnHolder | undefined {
    return this.isFollower ? this.caller.services.localQueue.findBlocker(this.localQueueNames) : undefined;
  }

  protected abstract joinGroup(queue: LocalQueue): GroupMember;
}
