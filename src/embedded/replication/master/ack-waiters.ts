/** Tracks the clients that are blocked in WAIT or WAITAOF until enough replicas or disks have their writes. */
import type { Reply } from '../../../base/reply.ts';
import type { Session } from '../../core/client/session.ts';
import { Block, type Outcome } from '../../core/command/outcome.ts';
import type { Executor } from '../../core/run/executor.ts';

/** How far a client's writes have been replicated. */
export interface WaitProgress {
  /** The reply that WAIT or WAITAOF would return if it stopped waiting now. */
  readonly reply: Reply;
  readonly isSatisfied: boolean;
}

export interface WaitCondition {
  /** How long the client waits, in milliseconds. With 0, it waits forever. */
  readonly timeoutMs: number;
  readonly checkProgress: () => WaitProgress;
}

interface PendingWait extends WaitCondition {
  readonly session: Session;
  readonly block: Block;
}

export class AckWaiters {
  readonly #executor: Executor;
  #pending: readonly PendingWait[] = [];

  constructor(executor: Executor) {
    this.#executor = executor;
  }

  get hasPending(): boolean {
    return this.#pending.length > 0;
  }

  /**
   * Returns the reply immediately if the condition is met, and otherwise blocks the client. `request` asks the replicas
   * for their offsets.
   */
  wait(session: Session, condition: WaitCondition, request: () => void): Outcome {
    const { timeoutMs, checkProgress } = condition;
    const now = checkProgress();
    if (now.isSatisfied) return now.reply;
    const block = new Block(
      [],
      timeoutMs,
      () => checkProgress().reply,
      () => undefined,
    );
    this.#pending = [...this.#filterActiveWaits(), { ...condition, session, block }];
    request();
    return block;
  }

  /** Unblocks the clients whose condition is now met. Called after a replica's acknowledgement or a local fsync. */
  unblockSatisfied(): void {
    if (this.#pending.length === 0) return;
    this.#pending = this.#filterActiveWaits();
    for (const { session, checkProgress } of this.#pending) {
      const { reply, isSatisfied } = checkProgress();
      if (isSatisfied) this.#executor.unblock(session, reply);
    }
  }

  /** Filters out clients that have been answered or have disconnected. */
  #filterActiveWaits(): readonly PendingWait[] {
    return this.#pending.filter(({ session, block }) => session.waiter?.block === block);
  }
}
