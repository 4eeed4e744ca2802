/**
 * Leaves out the schedules that only differ in when a lock changes hands.
 *
 * The reductions follow Lipton (1975), and keep every order of the application's own steps:
 * - An unnoticed loss commutes with every step that doesn't touch the lock, so the holder takes no such step next.
 * - So does a pause, with every step after which the holder doesn't check its lock. That only shows once the step has run.
 * - A lock client's timers don't divide a sleep: no caller starts and no lock is lost at one that has woken nobody. The last
 *   one is an exception if callers share variables: only a loss after it is still unnoticed in the code that follows the sleep.
 * - After a takeover, a release runs as early as it can, and an acquisition right before its caller's next step. That only
 *   shortens the time for which a lock is held, so it is off once a step could tell, or if callers share variables.
 */
import type { HeldLock } from '../../../locks/redlock/hold/held-lock.ts';
import { ALL_KEYS_RESOURCE } from '../redis/server.ts';
import { type Actor, isSameRelease, type Operation, type Step } from '../runtime/actor.ts';
import type { ClientGrant, Grant } from '../runtime/granted-locks.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';
import { callerOfMove, isPlainStep, type Move, pickDefaultMove } from './move.ts';
import type { MemoryModel } from './step-choices.ts';

type LossState =
  | 'no loss'
  /** A lock has been lost unnoticed, and no step has touched it since. */
  | 'loss untouched'
  /** A lock has expired in a pause, and nobody has touched or checked it since. */
  | 'pause unseen'
  /** Another schedule, with a later pause, covers every way in which this one may continue. */
  | 'redundant'
  /** The loss may have had an effect, so it couldn't have happened later instead. */
  | 'loss seen';

type LastMove =
  /** Time has passed until a lock client's timer, which has woken nobody. */
  | { readonly kind: 'lock tick'; readonly progressBefore: number }
  | { readonly kind: 'acquisition'; readonly actor: Actor }
  | { readonly kind: 'other' };

export class LockReduction {
  readonly #runtime: RaceRuntime;
  readonly #actors: readonly Actor[];
  readonly #memoryModel: MemoryModel;
  #state: LossState = 'no loss';
  #lastMove: LastMove = { kind: 'other' };
  #takeoverStep: Step | undefined;

  constructor(runtime: RaceRuntime, actors: readonly Actor[], memoryModel: MemoryModel) {
    this.#runtime = runtime;
    this.#actors = actors;
    this.#memoryModel = memoryModel;
  }

  /** Whether a move only lets time pass until a timer of a lock client. Call this before the move. */
  isLockTick(move: Move): boolean {
    const { clock, locks } = this.#runtime;
    if (move.kind !== 'wait' || !locks.areAtomic) return false;
    const due = clock.allTimers.filter(({ dueAtMs }) => dueAtMs <= clock.elapsedMs + move.ms);
    return due.length > 0 && due.every(({ isLockTimer }) => isLockTimer);
  }

  beginMove(move: Move): void {
    this.#lastMove = this.isLockTick(move)
      ? { kind: 'lock tick', progressBefore: this.#countProgress() }
      : { kind: 'other' };
  }

  #countProgress(): number {
    return this.#runtime.locks.grants.length + this.#actors.filter(({ isFinished }) => isFinished).length;
  }

  /** Call this right after a fault that may have removed locks, before the holder's code goes on. */
  recordLoss({ isNoticed }: { readonly isNoticed: boolean }): void {
    const { losses } = this.#runtime.locks;
    if (losses.length === 0) return;
    this.#state = isNoticed ? 'loss seen' : 'loss untouched';
    if (!isNoticed || !losses.every(isSilent)) return;
    this.#state = 'pause unseen';
    for (const { lock } of losses)
      watchChecks(lock, () => {
        if (this.#state === 'pause unseen') this.#state = 'loss seen';
      });
  }

  /** @param step undefined if the move wasn't a step */
  endMove(move: Move, step: Step | undefined): void {
    if (this.#lastMove.kind === 'lock tick' && this.#lastMove.progressBefore !== this.#countProgress())
      this.#lastMove = { kind: 'other' };
    if (this.#state === 'pause unseen' && move.kind !== 'lost lock')
      this.#state = this.#advancePause(move, step);
    if (step !== undefined && this.#state !== 'no loss') this.#recordStepAfterLoss(step);
  }

  #recordStepAfterLoss(step: Step): void {
    const { locks } = this.#runtime;
    const role = step.operations[0]?.lockRole;
    if (this.#state === 'loss untouched' && touchesLocks(step, locks.losses)) this.#state = 'loss seen';
    const observes =
      role === 'try' || ((role ?? 'other') === 'other' && touchesLocks(step, locks.clientGrants));
    if (this.#takeoverStep && observes && !locks.hasObservers) {
      locks.hasObservers = true;
      this.#runtime.needsRestart = true;
    }
    if (locks.takeover !== undefined) this.#takeoverStep ??= step;
    step.takesOverLock = step === this.#takeoverStep;
    if (role === 'acquire' || role === 'try') this.#lastMove = { kind: 'acquisition', actor: step.actor };
  }

  #advancePause(move: Move, step: Step | undefined): LossState {
    const { losses } = this.#runtime.locks;
    const holder = losses[0]!.actor;
    const commutes =
      step === undefined
        ? move.kind === 'start'
        : isPlainStep(move) && !touchesLocks(step, losses) && !step.footprint.conflictsWithAll;
    if (!commutes) return 'loss seen';
    // The search of shared variables is bounded, and a pause after another caller's move would cost one more preemption.
    if (step?.actor !== holder) return this.#memoryModel === 'shared' ? 'loss seen' : 'pause unseen';
    const canPauseNow = !holder.isFinished && losses.every(({ lock }) => !lock.isReleased);
    return canPauseNow ? 'redundant' : 'loss seen';
  }

  /** Returns those of the possible moves that the search has to try. */
  reduce(moves: readonly Move[]): readonly Move[] {
    if (this.#state === 'redundant') return [pickDefaultMove(moves, undefined) ?? []].flat();
    if (this.#lastMove.kind === 'lock tick' && moves[0]?.kind === 'wait') return this.#keepSleeping(moves);
    if (this.#state === 'loss untouched') return this.#holdBackLoser(moves);
    const mayShortenHolds =
      this.#takeoverStep && !this.#runtime.locks.hasObservers && this.#memoryModel !== 'shared';
    const forced = mayShortenHolds ? moves.find((move) => this.#shortensHold(move)) : undefined;
    return forced === undefined ? moves : [forced];
  }

  #keepSleeping(moves: readonly Move[]): readonly Move[] {
    const keepsLoss = this.#memoryModel === 'shared' && !this.isLockTick(moves[0]!);
    return moves.filter((move) => {
      if (move.kind === 'lost lock') return keepsLoss && !move.isNoticed;
      return move.kind !== 'start' || move.afterMs !== undefined;
    });
  }

  #holdBackLoser(moves: readonly Move[]): readonly Move[] {
    const { locks } = this.#runtime;
    const others = moves.filter((move) => {
      if (move.kind !== 'step') return true;
      const actor = this.#actors[move.caller]!;
      return (
        !locks.hasLost(actor) || mayTouchLocks(actor.readyOperations[move.operationIndex]!, locks.losses)
      );
    });
    return others.some((move) => callerOfMove(move) !== undefined) ? others : moves;
  }

  /** Whether a move is a release, or the first step after an acquisition. */
  #shortensHold(move: Move): boolean {
    if (move.kind !== 'step') return false;
    const actor = this.#actors[move.caller]!;
    const operation = actor.readyOperations[move.operationIndex]!;
    if (!actor.pendingOperations.every((each) => each === operation || isSameRelease(each, operation)))
      return false;
    const isNewHolder = this.#lastMove.kind === 'acquisition' && this.#lastMove.actor === actor;
    return operation.lockRole === 'release' || (isNewHolder && operation.lockRole === undefined);
  }
}

function touchesLocks({ footprint: { reads, writes } }: Step, grants: readonly Grant[]): boolean {
  return (
    reads.has(ALL_KEYS_RESOURCE) ||
    grants.some(({ keys }) => keys.some((key) => reads.has(key) || writes.has(key)))
  );
}

function mayTouchLocks(operation: Operation, grants: readonly Grant[]): boolean {
  const own = operation.kind === 'command' ? operation.predictAccess?.()?.keys : [];
  return own?.some((key) => grants.some(({ keys }) => keys.some((name) => name.endsWith(key)))) ?? true;
}

/** Whether a holder only learns of a loss by checking its lock. The drop-in has a signal of its own. */
function isSilent(grant: Grant): grant is ClientGrant {
  if (grant.kind !== 'client') return false;
  const { lock, request } = grant;
  return !lock.announcesLoss && request !== undefined && request.retryPolicy === undefined;
}

function watchChecks(lock: HeldLock, onCheck: () => void): void {
  const get = () => {
    onCheck();
    return Reflect.get(Object.getPrototypeOf(lock), 'remainingMs', lock);
  };
  Object.defineProperty(lock, 'remainingMs', { get });
}
