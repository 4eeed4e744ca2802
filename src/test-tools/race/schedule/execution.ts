/** One real run of the callers: lists the moves that are possible, and makes the one that is chosen. */
import { toText } from '../../../base/bytes.ts';
import { removeInternalLockKeys } from '../redis/final-data.ts';
import { type KeyLocation, resourceName } from '../redis/server.ts';
import {
  Actor,
  callerLetter,
  Footprint,
  isSameRelease,
  type Operation,
  type Reading,
  Step,
} from '../runtime/actor.ts';
import { STEPS_RESOURCE } from '../step/scheduled-call.ts';
import { BACKGROUND_GRACE_MS, releaseResources } from './clean-up.ts';
import { Latency } from './latency.ts';
import { expireKey, type LossEvent, listLosses, takeLocks } from './lock-injection.ts';
import { LockReduction } from './lock-reduction.ts';
import {
  callerOfMove,
  delaysReply,
  type Fault,
  isFault,
  isLatency,
  type Move,
  pickDefaultMove,
} from './move.ts';
import { PendingTimers } from './pending-timers.ts';
import type { Sandbox } from './sandbox.ts';
import { type MemoryModel, StepChoices, type StepMove } from './step-choices.ts';

/** A schedule with more moves than this is assumed to be infinite. */
export const MAX_MOVES = 3_000;
/**
 * After this many polls with no write in between, virtual time stops advancing and another caller must run. Otherwise a retry
 * loop would make the schedule endless. The same limit applies to a loop that doesn't sleep.
 */
const MAX_IDLE_POLLS = 10;
/**
 * The limit for a loop that doesn't sleep, under a lock that may be lost. A holder that repeats a read is more likely working than
 * waiting, and the sweep needs it to finish between two steps of the other caller.
 */
export const MAX_REPEATS_UNDER_LOCK = 100;
/** A caller that sends the same operation this often, with sleeps in between, is polling. */
const MIN_POLLS = 3;
/** How long to wait for deadlocked callers to recover. PostgreSQL detects a deadlock after 1 s. */
const DEADLOCK_WAIT_MS = 1_500;

export interface Caller {
  readonly role: 'client' | 'background';
  run(): unknown;
}

export interface ExecutionOptions {
  readonly callers: readonly Caller[];
  readonly faults: readonly Fault[];
  /** With `sharesClient`, all callers are in one process and crash together. */
  readonly isOneProcess: boolean;
}

export interface ExecutionModel {
  readonly memoryModel: MemoryModel;
  /** Whether a caller's operation may run before another's that was sent earlier on the same connection. */
  readonly mayReorderSharedConnection: boolean;
  /** If set, the callers get other random numbers, but sleep for these times, which they had in an earlier run. */
  readonly reseedWithDelaysMs?: readonly (readonly number[])[];
  /** Whether the test's faults are left out. */
  readonly isFaultFree?: boolean;
  /** Whether latency advances the clock, instead of shortening sleeps (see latency.ts). */
  readonly hasRealLatency?: boolean;
  /** How far the wall clocks move before each call but the first. */
  readonly callGapMicros?: number;
  /** How far the clocks move at each context switch (see clock-names.ts). */
  readonly turnGapMs?: number;
  /** The times and the random numbers that each caller gets (see serial-replays.ts). */
  readonly readings?: readonly (readonly Reading[])[];
}

/** An entry in the report of a schedule. */
export type TraceEvent =
  | Step
  | LossEvent
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'crash'; readonly caller: number }
  | { readonly kind: 'expiry'; readonly key: string };

export class Execution {
  readonly actors: readonly Actor[];
  readonly moves: Move[] = [];
  readonly events: TraceEvent[] = [];
  readonly pendingTimers: PendingTimers;
  /** The times at which any caller's clock has stood. The last one is the server's. */
  readonly clockTimesMs: number[];
  /** The indexes of the moves after which a caller had an operation waiting that another one then overtook. */
  readonly overtakenMoveIndexes = new Set<number>();
  /** Whether a caller has started while one that had returned still had a timer pending, or work that it had begun. */
  startedDuringPendingTimer = false;
  /** Whether time has passed while no caller was running. */
  hasWaitedBetweenCalls = false;
  /** Whether a worker has worked on a job while another job of the same queue was active. */
  hasOverlappingJobs = false;
  /** Whether a holder has repeated an operation so often that it had to let another caller run. */
  hasSpunUnderLock = false;
  /** How many callers had finished when one last timed out or polled again. Undefined if none has. */
  finishedCountAtTimeout: number | undefined;
  /** The names of the operations that each caller sent when it started. */
  readonly initialOperationsByCaller = new Map<number, readonly string[]>();
  /** For each caller, the index of the last move that was its own or woke it. */
  readonly #lastMoveIndexes: number[] = [];
  readonly #sandbox: Sandbox;
  readonly #options: ExecutionOptions;
  readonly #model: ExecutionModel;
  readonly #choices: StepChoices;
  readonly #latency: Latency;
  readonly #lockReduction: LockReduction;
  #hasFault = false;
  /** Whether every caller has started after the earlier ones had finished. */
  #isSerial = true;
  /** How many times in a row the callers have polled: sent commands that changed nothing, and then slept. */
  #idlePollCount = 0;
  #writeCountAtLastWait: number;
  #hasSteppedSinceWait = false;
  /** How often each operation has run since the last write, to detect loops that spin without sleeping. */
  readonly #runCountByOperation = new Map<string, number>();
  readonly #totalCountByOperation = new Map<string, number>();
  /** For each caller, whether its last operation was one that it keeps sending. */
  readonly #isPolling: boolean[] = [];
  #spinningActor: Actor | undefined;
  #lastStep: Step | undefined;
  #lastResumedActor: Actor | undefined;
  #lastClientRunAtMs: number;

  constructor(sandbox: Sandbox, options: ExecutionOptions, model: ExecutionModel) {
    this.#model = model;
    this.#sandbox = sandbox;
    this.#options = options;
    this.actors = options.callers.map(
      ({ role }, index) => new Actor(index, role, model.reseedWithDelaysMs?.[index]),
    );
    this.#choices = new StepChoices(this.actors, sandbox.runtime.lateReplies, model.memoryModel);
    this.#latency = new Latency(sandbox, this.actors);
    this.#lockReduction = new LockReduction(sandbox.runtime, this.actors, model.memoryModel);
    this.pendingTimers = new PendingTimers(sandbox, this.actors);
    this.clockTimesMs = [this.nowMs];
    this.#writeCountAtLastWait = this.#writeCount;
    this.#lastClientRunAtMs = this.nowMs;
  }

  get nowMs(): number {
    return this.#sandbox.runtime.clock.elapsedMs;
  }

  get hasSeveralActiveJobs(): boolean {
    return this.#sandbox.host.server.hasSeveralActiveJobs;
  }

  get #writeCount(): number {
    return this.actors.reduce((sum, { writes }) => sum + writes.length, this.#sandbox.host.server.writeCount);
  }

  async startBackgroundCallers(): Promise<void> {
    for (const actor of this.actors) if (actor.role === 'background') await this.#startActor(actor);
  }

  /** The callers that are in the middle of their work. */
  get runningActors(): readonly Actor[] {
    return this.actors.filter((actor) =>
      actor.role === 'client' ? actor.hasStarted && !actor.isFinished : actor.readyOperations.length > 0,
    );
  }

  get #isClientRunning(): boolean {
    return this.runningActors.some(({ role }) => role === 'client');
  }

  /** The clients that have a timer pending, even if they have returned. */
  get #sleepingActors(): readonly Actor[] {
    const { timerPolicy } = this.#sandbox;
    return this.actors.filter(
      (actor) => actor.role === 'client' && Number.isFinite(timerPolicy.wakesAtMs(actor)),
    );
  }

  /** Whether a caller that has returned still has a timer pending. */
  get hasTrailingTimer(): boolean {
    return (
      this.#sandbox.timerPolicy.exploresTrailingWork && this.#sleepingActors.some((each) => each.isFinished)
    );
  }

  /**
   * The caller that must run next, because it has just started. Unless the callers share memory, it doesn't matter when
   * a caller runs the code before its first operation.
   */
  get forcedNextCaller(): number | undefined {
    const move = this.moves.at(-1);
    if (move?.kind !== 'start' || this.#model.memoryModel === 'shared') return undefined;
    return this.#actorAt(move.caller).readyOperations.length > 0 ? move.caller : undefined;
  }

  /** Returns the possible moves. Only callers that `startable` accepts may be started. */
  possibleMoves(startable: (caller: number) => boolean): readonly Move[] {
    const moves = this.#lockReduction.reduce(this.#listMoves(startable));
    if (!this.#latency.isRedundant) return moves;
    const move = pickDefaultMove(moves, undefined);
    return move === undefined ? [] : [move];
  }

  #listMoves(startable: (caller: number) => boolean): readonly Move[] {
    const { forcedNextCaller } = this;
    if (forcedNextCaller !== undefined) return this.#stepsOf(this.#actorAt(forcedNextCaller));
    const forced = this.#choices.findForcedStep();
    if (forced !== undefined && this.#actorAt(forced.caller) !== this.#spinningActor) return [forced];
    const starts = this.actors
      .filter(({ hasStarted, hasCrashed, index }) => !hasStarted && !hasCrashed && startable(index))
      .map(({ index }) => ({ kind: 'start' as const, caller: index }));
    const steps = this.actors.flatMap((actor) => (actor === this.#spinningActor ? [] : this.#stepsOf(actor)));
    const series = this.#choices.continueLateSeries(steps);
    if (series.length > 0) return series;
    const latencies = steps.length > 0 ? this.#latency.listMoves() : [];
    // Unless callers share memory, a sleeper that doesn't act right away might as well have woken later.
    const woken = steps.filter(({ caller }) => this.#latency.hasJustWoken(caller));
    if (woken.length > 0 && this.#model.memoryModel !== 'shared') return [...woken, ...latencies];
    const wait = steps.length > 0 ? undefined : this.#findWaitMove(starts.length > 0);
    if (wait !== undefined && this.#isWorkerStartUp(wait.ms)) return [wait];
    // While a caller is polling, don't offer to start another caller, because starting it has the same result in every
    // iteration of the polling loop.
    const isPolling = this.#idlePollCount > 0 && this.#writeCountAtLastWait === this.#writeCount;
    const align = ({ caller }: { caller: number }) =>
      this.#sandbox.timerPolicy.listAlignedStarts(caller, this.#sleepingActors, wait?.ms ?? 0);
    const moves =
      wait === undefined
        ? [...steps, ...starts, ...latencies]
        : [wait, ...(isPolling ? [] : [...starts, ...starts.flatMap(align)])];
    if (moves.length === 0 && this.#spinningActor !== undefined)
      moves.push(...this.#stepsOf(this.#spinningActor));
    return moves.length === 0 ? moves : [...moves, ...this.#listFaultMoves()];
  }

  /** A BullMQ worker sets a timer of 1 ms when it starts. Letting callers start before it would triple the search. */
  #isWorkerStartUp(waitMs: number): boolean {
    const isWaiting = ({ role, hasStarted, isIdle }: Actor) => (role === 'client' ? !hasStarted : !isIdle);
    return (
      this.nowMs + waitMs === 1 && this.#sandbox.host.server.queues.size > 0 && this.actors.every(isWaiting)
    );
  }

  #stepsOf(actor: Actor): readonly StepMove[] {
    const faults = (['lost reply', 'lag'] as const).filter((fault) => this.#allowsFault(fault));
    const { mayReorderSharedConnection } = this.#model;
    return this.#choices.listSteps(actor).flatMap((move) => {
      const { operationIndex } = move;
      if (!mayReorderSharedConnection && this.#findOvertakenActors(actor, operationIndex).length > 0)
        return [];
      const own = faults.filter((fault) => actor.readyOperations[operationIndex]?.allowsFault?.(fault));
      return delaysReply(move) ? move : [move, ...own.map((fault) => ({ ...move, fault }))];
    });
  }

  /** Returns the other callers that are ahead of an operation on its connection. */
  #findOvertakenActors(actor: Actor, operationIndex: number): readonly Actor[] {
    const own = actor.readyOperations[operationIndex]?.sharedQueuePosition;
    if (own === undefined) return [];
    const isAhead = ({ sharedQueuePosition }: Operation) =>
      sharedQueuePosition?.connection === own.connection && sharedQueuePosition.position < own.position;
    return this.actors.filter(
      (other) => other !== actor && !other.hasCrashed && other.pendingOperations.some(isAhead),
    );
  }

  /** Whether this fault can still be injected. A schedule has at most one. */
  #allowsFault(fault: Fault): boolean {
    return !this.#hasFault && !this.#model.isFaultFree && this.#options.faults.includes(fault);
  }

  #listFaultMoves(): readonly Move[] {
    // A late reply makes no difference to a caller that crashes.
    const crashes =
      this.#allowsFault('crash') && this.#sandbox.runtime.lateReplies.isEmpty ? this.runningActors : [];
    const expiries = this.#allowsFault('expiry') ? this.#listExpiringKeys() : [];
    return [
      ...crashes.map(({ index }): Move => ({ kind: 'crash', caller: index })),
      ...expiries.map((place): Move => ({ kind: 'expiry', ...place })),
      ...(this.#allowsFault('lost lock') ? listLosses(this.#sandbox, this.actors) : []),
    ];
  }

  #listExpiringKeys(): readonly KeyLocation[] {
    const { server } = this.#sandbox.host;
    const usesLocks = this.#sandbox.runtime.locks.grants.length > 0;
    const keys = server.findKeysWithTtl();
    return usesLocks ? removeInternalLockKeys(server, keys) : keys;
  }

  /** Returns the move that advances time to the next timer or timeout, unless waiting can't lead to progress. */
  #findWaitMove(canStart: boolean): (Move & { kind: 'wait' }) | undefined {
    const { host, timerPolicy, lockSteps } = this.#sandbox;
    let atMs = Math.min(
      host.nextTimeoutAtMs,
      lockSteps.nextWakeUpAtMs,
      ...this.actors.map((actor) => timerPolicy.wakesAtMs(actor)),
    );
    const isIdle = this.#idlePollCount >= MAX_IDLE_POLLS;
    if (!this.#isClientRunning) {
      const hasBackground = this.actors.some(({ role, hasCrashed }) => role === 'background' && !hasCrashed);
      const isOver = !hasBackground || isIdle || atMs > this.#lastClientRunAtMs + BACKGROUND_GRACE_MS;
      if (isOver && !this.hasTrailingTimer) return undefined;
    } else if (canStart) {
      if ((isIdle && !host.server.hasUsedKeyWithTtl) || this.moves.length > MAX_MOVES / 2) return undefined;
    } else if (!Number.isFinite(atMs)) atMs = this.#findLastResortTimerMs();
    return Number.isFinite(atMs) ? { kind: 'wait', ms: atMs - this.nowMs } : undefined;
  }

  /** Returns when a timer next fires that wakes nobody as a rule, such as an unreferenced one beside a subscription. */
  #findLastResortTimerMs(): number {
    const { clock } = this.#sandbox.runtime;
    const isTicking = this.moves.slice(-MAX_IDLE_POLLS).every(({ kind }) => kind === 'wait');
    const owners = this.actors.filter(
      (each) => !each.hasCrashed && (each.role === 'background' || !each.isFinished),
    );
    const own = isTicking ? [] : owners.flatMap((actor) => clock.findNextTimer(actor)?.dueAtMs ?? []);
    return Number.isFinite(clock.nextTimerAtMs) ? clock.nextTimerAtMs : Math.min(...own);
  }

  /** Makes a move, waits for quiescence, and returns the resources that the move touched. */
  async makeMove(move: Move): Promise<Footprint> {
    const before = this.actors.map(({ activityCount }) => activityCount);
    const writes = this.#writeCount;
    this.moves.push(move);
    this.#choices.trackLateSteps(move);
    this.#hasFault ||= isFault(move);
    this.#latency.beginMove();
    this.#lockReduction.beginMove(move);
    const waiting = move.kind === 'wait' && !move.isLatency ? this.#listWaitingCallers() : [];
    const finished = this.actors.filter(({ role, isFinished }) => role === 'client' && isFinished);
    const footprint = await this.#dispatch(move);
    // The rest of a packet is missing if a replay code no longer fits the callers.
    const hasOpenPacket = delaysReply(move) && this.#choices.findForcedStep() !== undefined;
    if (!hasOpenPacket && this.#sandbox.runtime.lateReplies.sendPacket()) await this.#settle();
    for (const actor of this.actors) {
      const hasWoken = move.kind === 'wait' && actor.activityCount !== before[actor.index];
      if (hasWoken && waiting.includes(actor)) this.finishedCountAtTimeout = finished.length;
      if (hasWoken || callerOfMove(move) === actor.index)
        this.#lastMoveIndexes[actor.index] = this.moves.length - 1;
    }
    this.#sandbox.keyLocks.endMove();
    this.#lockReduction.endMove(move, move.kind === 'step' ? this.#lastStep : undefined);
    await this.#awaitBlockedCallers();
    this.#latency.endMove(move, this.#lastStep);
    const mover = 'caller' in move ? this.#actorAt(move.caller) : undefined;
    const sent = mover?.pendingOperations.map(({ name }) => name) ?? [];
    if (move.kind === 'start') this.initialOperationsByCaller.set(move.caller, sent);
    // A crashed caller's last query may finish at any time, but can't affect its code any more.
    footprint.conflictsWithAll ||= this.actors.some(
      (actor) => actor !== mover && !actor.hasCrashed && actor.activityCount !== before[actor.index],
    );
    if (mover?.role === 'client' || this.#isClientRunning) this.#lastClientRunAtMs = this.nowMs;
    this.#detectLoops(move.kind === 'step' ? this.#lastStep : undefined, this.#writeCount !== writes);
    return footprint;
  }

  /** Lists the callers that aren't just asleep, but wait for a message, a blocking command or the data that they poll. */
  #listWaitingCallers(): readonly Actor[] {
    const { timerPolicy } = this.#sandbox;
    return this.runningActors.filter(
      (actor) => actor.role === 'client' && (this.#isPolling[actor.index] || !timerPolicy.findSleep(actor)),
    );
  }

  async #dispatch(move: Move): Promise<Footprint> {
    if (move.kind === 'step') return this.#runStep(move);
    const footprint = new Footprint();
    if (move.kind === 'start') {
      footprint.conflictsWithAll = move.afterMs !== undefined;
      if (move.afterMs !== undefined) await this.#advanceTime(move.afterMs);
      this.startedDuringPendingTimer ||=
        this.hasTrailingTimer ||
        this.runningActors.some(({ role, callOutcome }) => role === 'client' && callOutcome);
      this.#isSerial &&= !this.startedDuringPendingTimer && !this.#isClientRunning;
      if (this.actors.some(({ role, hasStarted }) => role === 'client' && hasStarted))
        this.#sandbox.runtime.clock.gapMicros += this.#model.callGapMicros ?? 0;
      await this.#startActor(this.#actorAt(move.caller));
      return footprint;
    }
    footprint.conflictsWithAll = move.kind !== 'lost lock';
    if (move.kind === 'wait') {
      const { timerPolicy } = this.#sandbox;
      const sleepers = this.#lockReduction.isLockTick(move) ? [] : this.#sleepingActors;
      const woken = sleepers.find((each) => timerPolicy.wakesAtMs(each) === this.nowMs + move.ms);
      if (move.isReplyDeferred) this.#deferTimers(move.ms);
      await this.#advanceTime(move.ms, isLatency(move) && !this.#model.hasRealLatency);
      this.#isSerial &&= !isLatency(move);
      if (woken !== undefined && this.#isSerial && !this.#hasFault) timerPolicy.recordWakeUp(woken);
    } else if (move.kind === 'crash') await this.#crashCaller(move.caller);
    else if (move.kind === 'lost lock') {
      this.events.push(takeLocks(this.#sandbox, move, footprint));
      this.#lockReduction.recordLoss(move);
    } else {
      this.events.push({ kind: 'expiry', key: toText(move.key) });
      footprint.writes.add(resourceName(move));
      expireKey(this.#sandbox, move);
      this.#lockReduction.recordLoss({ isNoticed: false });
    }
    await this.#settle();
    return footprint;
  }

  #deferTimers(ms: number): void {
    const { clock, lateReplies } = this.#sandbox.runtime;
    for (const actor of this.actors)
      for (const timer of clock.listTimers(actor).filter(({ dueAtMs }) => dueAtMs <= this.nowMs + ms)) {
        const { callback } = timer;
        timer.callback = () =>
          lateReplies.hold(Object.assign(new Step(actor), { isReplyDeferred: true }), callback);
      }
  }

  /** Sets and records the clock with which an actor starts, or runs the operation of this name. */
  #takeReading(actor: Actor, name: string): void {
    const { clock } = this.#sandbox.runtime;
    const { turnGapMs = 0, readings } = this.#model;
    if ((this.#lastResumedActor ?? actor) !== actor) clock.shiftMs += turnGapMs;
    this.#lastResumedActor = actor;
    clock.takeReading(actor, name, readings?.[actor.index]);
  }

  async #startActor(actor: Actor): Promise<void> {
    this.#takeReading(actor, 'start of call');
    this.#sandbox.start(actor, this.#options.callers[actor.index]!.run);
    await this.#settle();
  }

  async #runStep(move: StepMove): Promise<Footprint> {
    const {
      caller,
      operationIndex,
      isReplyLate = false,
      isReplyDeferred = false,
      sharesPacket = false,
    } = move;
    const actor = this.#actorAt(caller);
    const step = new Step(actor, move.fault);
    const { runtime } = this.#sandbox;
    const grantCount = runtime.locks.grants.length;
    step.isUnderLock = runtime.locks.isInCriticalSection(actor);
    this.events.push(step);
    this.#lastStep = step;
    this.#hasSteppedSinceWait = true;
    let next = actor.readyOperations[operationIndex];
    this.#takeReading(actor, next?.name ?? '');
    this.pendingTimers.recordStep(actor, next?.queueRole?.() !== undefined);
    for (const { index } of this.#findOvertakenActors(actor, operationIndex))
      this.overtakenMoveIndexes.add(this.#lastMoveIndexes[index] ?? -1);
    step.sharesPacket = sharesPacket;
    step.isReplyDeferred = isReplyDeferred;
    step.isReplyLate =
      isReplyLate || isReplyDeferred || (next !== undefined && runtime.lateReplies.isBehindLateReply(next));
    for (let parts = 0; next !== undefined && parts < MAX_MOVES; parts++) {
      const { queueOwner } = next;
      const group = next.isUnordered
        ? [next]
        : this.#findAtomicGroup(actor.pendingOperations.filter((each) => each.queueOwner === queueOwner));
      // After NOSCRIPT, a client may send SCRIPT LOAD. Later schedules find the script cached and skip that command, so
      // restart the search.
      if (step.continuationReason === 'script' && next.name === 'script') runtime.needsRestart = true;
      step.operations = step.continuationReason === 'transaction' ? [...step.operations, ...group] : group;
      step.continuationReason = undefined;
      runtime.activeActor = actor;
      actor.removePending(group);
      for (const operation of group) operation.run(step);
      await this.#sandbox.quiescence.settle(this.actors, step.footprint.writes.has(STEPS_RESOURCE));
      next =
        step.continuationReason === undefined
          ? undefined
          : actor.readyOperations.find((each) => each.queueOwner === queueOwner);
      if (step.continuationReason === 'lock' && next?.lockRole === undefined) break;
    }
    if (isReplyDeferred && step.operations[0]?.releasedLock !== undefined)
      runtime.locks.leaveLocalQueues(actor);
    runtime.locks.protocol = undefined;
    step.grantedKeys = runtime.locks.grants.slice(grantCount).flatMap(({ keys }) => keys);
    if (move.fault === undefined && !delaysReply(move)) await this.#releaseOnOtherServers(step);
    step.hasWritten ||= step.operations[0]?.kind === 'command' && step.footprint.writes.size > 0;
    this.hasOverlappingJobs ||=
      actor.role === 'background' && this.#sandbox.host.server.overlapsAnotherJob(step.footprint);
    step.wasBlocked ||= step.describeReply === undefined;
    return step.footprint;
  }

  /** Makes the release of a lock one step, however many servers its client has. */
  async #releaseOnOtherServers({ actor, operations: [first], footprint }: Step): Promise<void> {
    for (let parts = 0; first?.releasedLock !== undefined && parts < MAX_MOVES; parts++) {
      const next = actor.readyOperations.find((each) => isSameRelease(each, first));
      if (next === undefined) return;
      actor.removePending([next]);
      next.run(Object.assign(new Step(actor), { footprint }));
      await this.#sandbox.quiescence.settle(this.actors, false);
    }
  }

  /** Returns the operations at the head of a connection's queue that run as one atomic step, such as MULTI to EXEC. */
  #findAtomicGroup(queue: readonly Operation[]): readonly Operation[] {
    // With `sharesClient`, all of a caller's queued commands are written to the socket together, so they form one step.
    if (this.#sandbox.host.isSharedConnection(queue[0]?.queueOwner)) return queue;
    const end = queue.findIndex(({ name }) => name === 'exec' || name === 'discard');
    return queue.slice(0, queue[0]?.name === 'multi' && end >= 0 ? end + 1 : 1);
  }

  async #advanceTime(ms: number, isOnlyForSleepers = false): Promise<void> {
    const writes = this.#writeCount;
    this.#idlePollCount =
      this.#hasSteppedSinceWait && writes === this.#writeCountAtLastWait ? this.#idlePollCount + 1 : 0;
    this.#writeCountAtLastWait = writes;
    this.#hasSteppedSinceWait = false;
    this.hasWaitedBetweenCalls ||= this.runningActors.length === 0;
    this.events.push({ kind: 'wait', ms });
    if (isOnlyForSleepers) this.#latency.shortenSleeps(ms);
    const untilMs = this.nowMs + (isOnlyForSleepers ? 0 : ms);
    this.pendingTimers.recordWait(untilMs);
    await this.#sandbox.advanceTime(untilMs);
    const ahead = this.actors.flatMap(({ skippedMs }) => (skippedMs > 0 ? this.nowMs + skippedMs : []));
    this.clockTimesMs.push(...ahead, this.nowMs);
  }

  async #crashCaller(caller: number): Promise<void> {
    this.events.push({ kind: 'crash', caller });
    for (const actor of this.#options.isOneProcess ? this.actors : [this.#actorAt(caller)]) {
      actor.hasCrashed = true;
      await releaseResources(this.#sandbox, actor);
    }
  }

  #detectLoops(step: Step | undefined, hasWritten: boolean): void {
    if (step === undefined || hasWritten) {
      this.#runCountByOperation.clear();
      this.#spinningActor = undefined;
    }
    if (step === undefined) return;
    const name = `${step.actor.index} ${step.operations[0]?.describe()}`;
    const count = (counts: Map<string, number>) => counts.set(name, (counts.get(name) ?? 0) + 1).get(name)!;
    this.#isPolling[step.actor.index] = count(this.#totalCountByOperation) >= MIN_POLLS;
    const { canBeLost, lockedOutActors } = this.#sandbox.runtime.locks;
    const isWorking = canBeLost && step.isUnderLock && !lockedOutActors.has(step.actor);
    const limit = isWorking ? MAX_REPEATS_UNDER_LOCK : MAX_IDLE_POLLS;
    if (hasWritten || count(this.#runCountByOperation) <= limit) return;
    this.#spinningActor = step.actor;
    this.hasSpunUnderLock ||= isWorking;
  }

  #settle(): Promise<void> {
    return this.#sandbox.quiescence.settle(this.actors);
  }

  /** @throws Error if a caller hangs although no other caller can be blocking it */
  async #awaitBlockedCallers(): Promise<void> {
    const { quiescence } = this.#sandbox;
    for (;;) {
      const silent = this.actors.find((actor) => quiescence.isWaitingExternally(actor));
      if (silent === undefined) return;
      if (!quiescence.mayBeBlockedByOtherCaller([silent], this.actors))
        throw this.#sandbox.createHangError(`Caller ${callerLetter(silent.index)}`, silent);
      if (this.possibleMoves(() => true).length > 0) return;
      if (!(await quiescence.awaitProgress(this.actors, DEADLOCK_WAIT_MS))) return;
      await this.#settle();
    }
  }

  #actorAt(index: number): Actor {
    return this.actors[index]!;
  }
}
