/**
 * Lists the steps that a caller can take, including those with a late reply.
 *
 * Most late replies change nothing. A command on a server commutes with all code of the callers, so it can be postponed
 * until just before its reply, unless a conflicting command of another connection runs in between. Every schedule is
 * therefore equivalent to one in which late steps come in an unbroken series that ends with a prompt, conflicting step.
 * Only those schedules are offered.
 *
 * Two replies on one connection may also arrive in one packet. The promise callbacks of both then take turns, which only
 * matters to shared variables.
 */
import { type Access, type Actor, isSameRelease, type Operation } from '../runtime/actor.ts';
import { connectionOf, type LateReplies, mayConflict } from '../runtime/late-replies.ts';
import type { Move } from './move.ts';

/**
 * What a search assumes about the callers' variables. If they are `shared`, any two pieces of the callers' code may
 * affect each other. If they are `separate`, only those of one caller may. `ignored` assumes neither, and so can find
 * races but not rule them out.
 */
export type MemoryModel = 'shared' | 'separate' | 'ignored';

export type StepMove = Extract<Move, { kind: 'step' }>;

export class StepChoices {
  readonly #actors: readonly Actor[];
  readonly #replies: LateReplies;
  readonly #memoryModel: MemoryModel;
  /** The operations of the current series of late steps. */
  #lateStepAccesses: (Access | undefined)[] = [];
  /** The operation whose reply completes a packet. A schedule has at most one such packet. */
  #packetEnd: Operation | undefined;

  constructor(actors: readonly Actor[], replies: LateReplies, memoryModel: MemoryModel) {
    this.#actors = actors;
    this.#replies = replies;
    this.#memoryModel = memoryModel;
  }

  /** Returns the steps without a fault. */
  listSteps(actor: Actor): readonly StepMove[] {
    return actor.readyOperations.flatMap((operation, operationIndex, ready): StepMove[] => {
      if (ready.slice(0, operationIndex).some((each) => isSameRelease(each, operation))) return [];
      const step = { kind: 'step', caller: actor.index, operationIndex } as const;
      return [
        ...(this.#replies.isBehindLateReply(operation) ? [] : [step]),
        ...(this.#mayBeLate(actor, operation) ? [{ ...step, isReplyLate: true }] : []),
        ...(this.#memoryModel === 'shared' && !this.#packetEnd && this.#findPacketEnd(operation)
          ? [{ ...step, sharesPacket: true }]
          : []),
      ];
    });
  }

  /** Returns the command behind this one on its connection, if their replies can arrive together. */
  #findPacketEnd(first: Operation): Operation | undefined {
    const connection = (each: Operation) => each.sharedQueuePosition?.connection ?? each.queueOwner;
    if (first.kind !== 'command' || first.name === 'multi' || this.#replies.isBehindLateReply(first))
      return undefined;
    const queue = this.#actors
      .flatMap((actor) => (actor.hasCrashed ? [] : actor.pendingOperations))
      .filter((each) => connection(each) === connection(first))
      .sort((a, b) => (a.sharedQueuePosition?.position ?? 0) - (b.sharedQueuePosition?.position ?? 0));
    const next = queue[queue.indexOf(first) + 1];
    return next && isOrdinaryRequest(first) && isOrdinaryRequest(next) ? next : undefined;
  }

  /** Returns the step that must come next, because it completes a packet or is a worker's housekeeping. */
  findForcedStep(): StepMove | undefined {
    for (const { index: caller, readyOperations } of this.#packetEnd ? this.#actors : []) {
      const operationIndex = readyOperations.indexOf(this.#packetEnd as Operation);
      if (operationIndex >= 0) return { kind: 'step', caller, operationIndex };
    }
    const isHousekeeping = (each: Operation) =>
      each.queueRole?.() === 'housekeeping' &&
      !each.sharedQueuePosition &&
      !this.#replies.isBehindLateReply(each);
    for (const { index: caller, readyOperations } of this.#actors.filter(
      (each) => each.role === 'background',
    )) {
      const operationIndex = readyOperations.findIndex(isHousekeeping);
      if (operationIndex >= 0) return { kind: 'step', caller, operationIndex, isHousekeeping: true };
    }
    return undefined;
  }

  /** Call this before each move. */
  trackLateSteps(move: Move): void {
    if (move.kind === 'step' && move.sharesPacket)
      this.#packetEnd = this.#findPacketEnd(this.#operationOf(move));
    const access =
      move.kind === 'step' && move.isReplyLate ? this.#operationOf(move).predictAccess?.() : undefined;
    const isOnServer = access !== undefined && access.store !== 'memory' && this.#memoryModel === 'shared';
    this.#lateStepAccesses = isOnServer ? [...this.#lateStepAccesses, access] : [];
  }

  /** Returns those of `steps` that continue or end a series of late steps. Empty if there is no such series. */
  continueLateSeries(steps: readonly StepMove[]): readonly StepMove[] {
    if (this.#lateStepAccesses.length === 0) return [];
    return steps.filter(
      (move) =>
        move.isReplyLate ||
        this.#lateStepAccesses.some((late) => mayConflict(late, this.#operationOf(move).predictAccess?.())),
    );
  }

  #operationOf({ caller, operationIndex }: StepMove): Operation {
    return this.#actors[caller]?.readyOperations[operationIndex] as Operation;
  }

  #mayBeLate(actor: Actor, operation: Operation): boolean {
    const access = this.#memoryModel === 'ignored' ? undefined : operation.predictAccess?.();
    // A job that reaches its worker late might as well have been fetched later.
    if (access === undefined || (operation.queueRole?.() && !this.#replies.isBehindLateReply(operation)))
      return false;
    const isElsewhere = (other: Operation) =>
      connectionOf(other) !== connectionOf(operation) && !isSameRelease(other, operation);
    // Without shared memory, a reply can only be overtaken by that of a request which the caller has sent with it.
    const mayOvertake = (other: Operation) => isElsewhere(other) && isOrdinaryRequest(other);
    if (this.#memoryModel === 'separate')
      return (
        this.#replies.isBehindLateReply(operation) ||
        (isOrdinaryRequest(operation) && actor.pendingOperations.some(mayOvertake))
      );
    const isBusy =
      actor.pendingOperations.some(isElsewhere) || actor.blockedSteps.size + actor.openCalls.size > 0;
    const others = this.#actors.filter((each) => each !== actor && !each.hasCrashed);
    if (access.store === 'memory') return isBusy || others.some((each) => !each.isFinished);
    // The operations behind this one count too, because they can't run before it.
    const pending = [actor, ...others].flatMap((each) => each.pendingOperations);
    const elsewhere = pending.filter(isElsewhere);
    return pending.some(
      (own) =>
        !isElsewhere(own) &&
        elsewhere.some((other) => mayConflict(own.predictAccess?.(), other.predictAccess?.())),
    );
  }
}

/** Whether an operation is neither a blocking command, a subscription nor a worker's command on its job queue. */
function isOrdinaryRequest(operation: Operation): boolean {
  const blocks = operation.kind === 'command' && operation.predictAccess?.()?.store === 'memory';
  return !blocks && !operation.queueRole?.();
}
