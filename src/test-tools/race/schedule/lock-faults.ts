/**
 * Takes locks from their holders in one run, and leaves out the schedules that only differ in when a lock changes hands.
 *
 * No time passes in a loss. The operation that the holder has issued still runs, so it loses its lock after any check.
 *
 * The reductions follow Lipton (1975), and keep every order of the application's own steps:
 * - An unnoticed loss commutes with every step that doesn't touch the lock, so the holder takes no such step next.
 * - So does a pause, with every step after which the holder doesn't check its lock. That only shows once the step has run.
 * - A lock client's timers don't divide a sleep: no caller starts and no lock is lost at one that has woken nobody. The last
 *   one is an exception if callers share variables: only a loss after it is still unnoticed in the code that follows the sleep.
 * - After a takeover, a release runs as early as it can, and an acquisition right before its caller's next step. That only
 *   shortens the time for which a lock is held, so it is off once a step could tell, or if callers share variables.
 */
import type { ObservedLock } from '../../../base/debug/observer.ts';
import { ALL_KEYS_RESOURCE, type KeyLocation, resourceName } from '../redis/server.ts';
import { type Actor, type Footprint, isSameRelease, type Operation, type Step } from '../runtime/actor.ts';
import type { Grant } from '../runtime/granted-locks.ts';
import { callerOfMove, isPlainStep, type Move, pickDefaultMove } from './move.ts';
import type { Sandbox } from './sandbox.ts';
import type { MemoryModel } from './step-choices.ts';

const OWN_SERVER_REASON =
  "a lock isn't stored on the explorer's server, so it couldn't be given to another caller. Pass your Redlock an ioredis or node-redis client";

export type LossMove = Extract<Move, { kind: 'lost lock' }>;

/** A loss, as a report shows it. */
export interface LossEvent extends LossMove {
  readonly resources: readonly string[];
}

export class LockFaults {
  readonly #sandbox: Sandbox;
  readonly #actors: readonly Actor[];
  readonly #memoryModel: MemoryModel;
  /** Whether a lock has been lost unnoticed, and no step has touched it since. */
  #isLossUntouched = false;
  /** Whether a lock has expired in a pause, and nobody has touched or checked it since. */
  #isPauseUnseen = false;
  /** Whether another schedule, with a later pause, covers every way in which this one may continue. */
  #isRedundant = false;
  #isTakenOver = false;
  #isAfterLockTick = false;
  #progressBeforeMove = 0;
  /** The caller that has acquired a lock in the last move. */
  #newHolder: Actor | undefined;

  constructor(sandbox: Sandbox, actors: readonly Actor[], memoryModel: MemoryModel) {
    this.#sandbox = sandbox;
    this.#actors = actors;
    this.#memoryModel = memoryModel;
  }

  listLosses(): readonly LossMove[] {
    return this.#actors
      .filter(
        (actor) => (actor.role === 'background' || !actor.isFinished) && this.#listLocks(actor).length > 0,
      )
      .flatMap(({ index }) =>
        [true, false].map((isNoticed) => ({ kind: 'lost lock', caller: index, isNoticed })),
      );
  }

  #listLocks(actor: Actor): readonly Grant[] {
    return this.#sandbox.runtime.locks.held.filter((each) => each.actor === actor);
  }

  takeLocks(move: LossMove, footprint: Footprint): LossEvent {
    const { runtime, lockSteps } = this.#sandbox;
    const actor = this.#actors[move.caller]!;
    const grants = this.#listLocks(actor);
    runtime.activeActor = actor;
    for (const grant of grants) {
      runtime.locks.recordLoss(grant);
      lockSteps.removeLock(grant);
      if (grant.keys.length === 0) runtime.setAside(OWN_SERVER_REASON);
      for (const key of grant.keys) footprint.writes.add(key);
      runtime.run({ actor }, () => (move.isNoticed ? grant.lock.expire() : concealLoss(grant.lock)));
    }
    this.#isLossUntouched = !move.isNoticed;
    this.#isPauseUnseen = move.isNoticed && grants.every(isSilent);
    if (this.#isPauseUnseen)
      for (const { lock } of grants) watchChecks(lock, () => (this.#isPauseUnseen = false));
    return { ...move, resources: grants.flatMap(({ lock }) => lock.resources) };
  }

  /** If the key is a lock, its holder isn't told. */
  recordExpiry(location: KeyLocation): void {
    const { locks } = this.#sandbox.runtime;
    for (const grant of locks.held.filter(({ keys }) => keys.includes(resourceName(location)))) {
      locks.recordLoss(grant);
      grant.lock.leaveLocalQueue();
      this.#isLossUntouched = true;
    }
  }

  /** Whether a move only lets time pass until a timer of a lock client. Call this before the move. */
  isLockTick(move: Move): boolean {
    const { clock, locks } = this.#sandbox.runtime;
    if (move.kind !== 'wait' || !locks.areAtomic) return false;
    const due = clock.allTimers.filter(({ dueAtMs }) => dueAtMs <= clock.elapsedMs + move.ms);
    return due.length > 0 && due.every(({ isLockTimer }) => isLockTimer);
  }

  beginMove(move: Move): void {
    this.#isAfterLockTick = this.isLockTick(move);
    this.#progressBeforeMove = this.#countProgress();
  }

  #countProgress(): number {
    return (
      this.#sandbox.runtime.locks.grants.length + this.#actors.filter(({ isFinished }) => isFinished).length
    );
  }

  /** @param step undefined if the move wasn't a step */
  endMove(move: Move, step: Step | undefined): void {
    const { runtime } = this.#sandbox;
    const { locks } = runtime;
    this.#newHolder = undefined;
    this.#isAfterLockTick &&= this.#countProgress() === this.#progressBeforeMove;
    if (this.#isPauseUnseen && move.kind !== 'lost lock') this.#trackPause(move, step);
    if (step === undefined || locks.losses.length === 0) return;
    const role = step.operations[0]?.lockRole;
    if (touchesLocks(step, locks.losses)) this.#isLossUntouched = false;
    const observes = role === 'try' || ((role ?? 'other') === 'other' && touchesLocks(step, locks.grants));
    if (this.#isTakenOver && observes && !locks.hasObservers) {
      locks.hasObservers = true;
      runtime.needsRestart = true;
    }
    step.takesOverLock = !this.#isTakenOver && locks.takeover !== undefined;
    this.#isTakenOver ||= step.takesOverLock;
    if (role === 'acquire' || role === 'try') this.#newHolder = step.actor;
  }

  #trackPause(move: Move, step: Step | undefined): void {
    const { losses } = this.#sandbox.runtime.locks;
    const holder = losses[0]!.actor;
    const commutes =
      step === undefined
        ? move.kind === 'start'
        : isPlainStep(move) && !touchesLocks(step, losses) && !step.footprint.conflictsWithAll;
    const canPauseNow = !holder.isFinished && losses.every(({ lock }) => !lock.isReleased);
    this.#isRedundant = commutes && step?.actor === holder && canPauseNow;
    // The search of shared variables is bounded, and a pause after another caller's move would cost one more preemption.
    this.#isPauseUnseen = commutes && step?.actor !== holder && this.#memoryModel !== 'shared';
  }

  /** Returns those of the possible moves that the search has to try. */
  reduce(moves: readonly Move[]): readonly Move[] {
    const { locks } = this.#sandbox.runtime;
    if (this.#isRedundant) return [pickDefaultMove(moves, undefined) ?? []].flat();
    if (this.#isAfterLockTick && moves[0]?.kind === 'wait') {
      const keepsLoss = this.#memoryModel === 'shared' && !this.isLockTick(moves[0]);
      return moves.filter((move) => {
        if (move.kind === 'lost lock') return keepsLoss && !move.isNoticed;
        return move.kind !== 'start' || move.afterMs !== undefined;
      });
    }
    const findOperation = (move: Move): Operation | undefined =>
      move.kind === 'step' ? this.#actors[move.caller]?.readyOperations[move.operationIndex] : undefined;
    if (this.#isLossUntouched) {
      const others = moves.filter(
        (move) =>
          move.kind !== 'step' ||
          !locks.hasLost(this.#actors[move.caller]!) ||
          mayTouchLocks(findOperation(move)!, locks.losses),
      );
      return others.some((move) => callerOfMove(move) !== undefined) ? others : moves;
    }
    if (!this.#isTakenOver || locks.hasObservers || this.#memoryModel === 'shared') return moves;
    const forced = moves.find((move) => {
      const actor = this.#actors[callerOfMove(move) ?? -1];
      const operation = findOperation(move);
      if (
        !operation ||
        !actor?.pendingOperations.every((each) => each === operation || isSameRelease(each, operation))
      )
        return false;
      const role = operation.lockRole;
      return role === 'release' || (actor === this.#newHolder && role === undefined);
    });
    return forced === undefined ? moves : [forced];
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
function isSilent({ lock, request }: Grant): boolean {
  return !lock.announcesLoss && request !== undefined && request.retryPolicy === undefined;
}

function watchChecks(lock: ObservedLock, onCheck: () => void): void {
  const get = () => {
    onCheck();
    return Reflect.get(Object.getPrototypeOf(lock), 'remainingMs', lock);
  };
  Object.defineProperty(lock, 'remainingMs', { get });
}

/**
 * Lets even the release of a lost lock succeed, as it does on a master that has been replaced. A holder that reports no
 * error must have done its work, which reveals a write that its successor has overwritten.
 */
function concealLoss(lock: ObservedLock): void {
  const release = lock.release.bind(lock);
  lock.release = async () => ({ ...(await release()), wasHeld: true });
  lock.leaveLocalQueue();
}
