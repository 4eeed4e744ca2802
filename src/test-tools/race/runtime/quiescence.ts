/**
 * Detects quiescence: the point at which no caller can proceed, so that the scheduler can make its next move.
 *
 * Quiescence is certain when each caller has finished, or is waiting for an operation or a timer. A caller that waits
 * for anything else is "silent": it may be slow, or blocked by another caller on a row lock or mutex. Serial schedules
 * run first, and no caller can be blocked in them, so they show how long slow operations take. A much longer wait
 * counts as blocked. PostgreSQL is asked instead, because it can tell.
 *
 * Real time is measured by counting 1 ms sleeps instead of reading a clock, because a debugger may pause the process.
 */
import type { Actor } from './actor.ts';
import type { RaceRuntime } from './race-runtime.ts';
import type { RealIo } from './real-io.ts';

/** How long to wait before reporting that a caller hangs, if no other caller could be blocking it. */
export const HANG_TIMEOUT_MS = 5_000;
/** How long a caller may be silent before its unreferenced timer is taken for a sleep. */
const UNREFERENCED_SLEEP_WAIT_MS = 700;
/** The shortest wait before a query to another process counts as blocked. */
const MIN_BLOCKED_WAIT_MS = 15;
/**
 * How long to wait for a reply on a real socket that isn't used through the `steps` option, if the caller has already
 * returned or has other operations pending.
 */
const MAX_SOCKET_WAIT_MS = 200;
/**
 * A reply from another process may arrive in several chunks, so a virtual timer only fires after the sockets have been
 * silent for this many real milliseconds.
 */
const SOCKET_SILENCE_MS = 3;
/**
 * A timer with a delay up to this long may be batching the work of several callers. So one caller may be waiting for
 * such a timer even though another caller has set it.
 */
export const MAX_BATCH_TIMER_DELAY_MS = 100;
/** After this many turns of the event loop without progress, the explorer sleeps between turns. */
const MAX_IDLE_TURNS = 20;

/** How long to wait for a query that doesn't seem to be blocked. */
const UNBLOCKED_QUERY_TIMEOUT_MS = 1_000;

/** The databases' answer to whether all open queries wait for a lock. */
interface LockWaitStatus {
  /** Undefined if a database can't tell. */
  readonly areBlocked: boolean | undefined;
  /** How long the queries had been waited for, and how far the callers had got, when the databases were asked. */
  readonly waitedMs: number;
  readonly progressCount: number;
}

function countProgress(actors: readonly Actor[]): number {
  return actors.reduce((sum, { activityCount }) => sum + activityCount, 0);
}

export class Quiescence {
  /** A multiplier for all waits. It is raised when two runs of the same schedule differ. */
  waitMultiplier = 1;
  /** Whether a caller was ever assumed to be blocked only because it had waited for a long time. */
  hasAssumedBlocked = false;
  readonly #runtime: RaceRuntime;
  readonly #io: RealIo;
  /** Asks the databases how many queries wait for a lock. */
  readonly #countBlockedQueries: () => Promise<number | undefined>;
  /** Each actor's activity count at the moment when it was assumed to be blocked. */
  readonly #activityWhenBlocked = new WeakMap<Actor, number>();
  #slowestWaitMs = 0;
  #quietCallbacks: (() => void)[] = [];

  constructor(runtime: RaceRuntime, io: RealIo, countBlocked: () => Promise<number | undefined>) {
    this.#countBlockedQueries = countBlocked;
    this.#runtime = runtime;
    this.#io = io;
  }

  /** Resolves when the clients that are connecting have become ready. */
  untilQuiet(): Promise<void> {
    return new Promise((resolve) => this.#quietCallbacks.push(resolve));
  }

  /**
   * Resolves when every actor has finished, is waiting for the scheduler, or seems blocked.
   * @param mayUnblock false if the last move can't have released a lock in another process
   */
  async settle(actors: readonly Actor[], mayUnblock = true): Promise<void> {
    let isAlone = false;
    let includesCheck = false;
    let answer: LockWaitStatus | undefined;
    for (let waitedMs = 0; ;) {
      await this.#drainEventLoop();
      if (this.#quietCallbacks.length > 0) {
        for (const resolve of this.#quietCallbacks.splice(0)) resolve();
        continue;
      }
      if (this.#runtime.isInterrupted) return;
      const silent = actors.filter((actor) => this.isWaitingExternally(actor));
      // A wait that is still going on may turn out to be a sleep, and then says nothing about slow operations.
      // Neither does a fence's check, which consists of several queries.
      includesCheck ||= silent.some(({ isRunningCheck }) => isRunningCheck);
      if (isAlone && silent.length === 0 && !includesCheck)
        this.#slowestWaitMs = Math.max(this.#slowestWaitMs, waitedMs);
      isAlone = silent.length > 0 && !this.mayBeBlockedByOtherCaller(silent, actors);
      if (waitedMs >= UNREFERENCED_SLEEP_WAIT_MS && this.#detectUnreferencedSleep(silent)) return;
      const undecided = silent.filter(
        (actor) => mayUnblock || this.#activityWhenBlocked.get(actor) !== actor.activityCount,
      );
      const isQuerying =
        !isAlone && undecided.some(({ openCalls }) => [...openCalls].some((step) => step.usesDatabase));
      if (isQuerying && this.#runtime.mayHoldLocks && waitedMs > 2 * (answer?.waitedMs ?? 0)) {
        answer = await this.#queryLockWaits(actors, waitedMs);
        continue;
      }
      const queryWaitMs = isQuerying ? this.#queryWaitMs(actors, answer) : undefined;
      const blockedAfterMs = isAlone
        ? HANG_TIMEOUT_MS
        : (queryWaitMs ?? this.#assumeBlockedAfterMs(undecided));
      const limitMs = Math.max(blockedAfterMs, this.#socketWaitMs());
      if (waitedMs >= limitMs) {
        this.hasAssumedBlocked ||= silent.length > 0;
        for (const actor of silent) this.#activityWhenBlocked.set(actor, actor.activityCount);
        this.#io.stopAwaitingReplies();
        return;
      }
      const { activityCount } = this.#runtime;
      await this.#runtime.waitBriefly();
      if (activityCount === this.#runtime.activityCount) waitedMs++;
    }
  }

  /** Returns whether a silent actor may be asleep. */
  #detectUnreferencedSleep(silent: readonly Actor[]): boolean {
    const { clock } = this.#runtime;
    if (clock.hasUnreferencedSleeps || this.#io.socketsAwaitingReply.length > 0) return false;
    if (!silent.some((actor) => actor.isIdle && clock.findPossibleSleep(actor) !== undefined)) return false;
    this.#runtime.learnUnreferencedSleeps();
    return true;
  }

  async #queryLockWaits(actors: readonly Actor[], waitedMs: number): Promise<LockWaitStatus> {
    const progressCount = countProgress(actors);
    const calls = actors
      .flatMap(({ openCalls }) => [...openCalls])
      .filter(({ isHidden }) => !isHidden).length;
    const blocked = await this.#countBlockedQueries();
    return { waitedMs, progressCount, areBlocked: blocked === undefined ? undefined : blocked >= calls };
  }

  /** Returns how long to wait for open queries, or undefined if only their duration can tell whether they are blocked. */
  #queryWaitMs(actors: readonly Actor[], answer: LockWaitStatus | undefined): number | undefined {
    if (!this.#runtime.mayHoldLocks || answer === undefined) return UNBLOCKED_QUERY_TIMEOUT_MS;
    if (answer.areBlocked === undefined) return undefined;
    return answer.areBlocked && answer.progressCount === countProgress(actors)
      ? 0
      : UNBLOCKED_QUERY_TIMEOUT_MS;
  }

  /**
   * When the scheduler has no move left, waits in real time for actors that are stuck on something outside its control.
   * Returns whether any of them made progress.
   */
  async awaitProgress(actors: readonly Actor[], limitMs: number): Promise<boolean> {
    const progress = () => countProgress(actors);
    const before = progress();
    const silent = actors.filter((actor) => this.isWaitingExternally(actor));
    const keepsWaiting = () => progress() === before && !this.#runtime.isInterrupted;
    for (let waitedMs = 0; waitedMs < limitMs && keepsWaiting(); waitedMs++)
      if (waitedMs === UNREFERENCED_SLEEP_WAIT_MS && this.#detectUnreferencedSleep(silent)) return true;
      else await this.#runtime.waitBriefly();
    return progress() !== before;
  }

  /** Whether the actor is waiting for something outside the scheduler's control, such as a query or a mutex. */
  isWaitingExternally(actor: Actor): boolean {
    if (!actor.hasStarted || actor.hasCrashed) return false;
    if (actor.openCalls.size > 0) return true;
    const isWaiting = actor.role !== 'background' && actor.callOutcome === undefined && actor.isIdle;
    return isWaiting && !Number.isFinite(this.#runtime.clock.wakesAtMs(actor));
  }

  /** Whether another caller may hold a lock or other resource that the `silent` actors are waiting for. */
  mayBeBlockedByOtherCaller(silent: readonly Actor[], actors: readonly Actor[]): boolean {
    const isUnderWay = (actor: Actor) =>
      actor.hasStarted && (actor.role === 'background' || !actor.isFinished);
    // A call may be waiting for a pending operation of the same caller. This happens when a `fetch` in the `steps`
    // option calls a server in this process, and that server's operations wait for the scheduler.
    const waitsForItself = (actor: Actor) => actor.pendingOperations.length > 0;
    // A caller may be waiting for a timer that an earlier caller has set, if a module uses that timer to batch the work
    // of several callers.
    const { nextTimerAtMs, elapsedMs } = this.#runtime.clock;
    const mayAwaitTimer = ({ role, openCalls }: Actor) =>
      role !== 'hook' && openCalls.size === 0 && nextTimerAtMs <= elapsedMs + MAX_BATCH_TIMER_DELAY_MS;
    return (
      silent.some(mayAwaitTimer) ||
      silent.some(waitsForItself) ||
      actors.filter((each) => isUnderWay(each) || each.hasCrashed).length > 1
    );
  }

  #assumeBlockedAfterMs(silent: readonly Actor[]): number {
    if (silent.length === 0) return this.waitMultiplier > 1 ? 1 : 0;
    const minMs = this.#io.socketsAwaitingReply.length > 0 ? MIN_BLOCKED_WAIT_MS : 1;
    return Math.min(HANG_TIMEOUT_MS, (minMs + 2 * this.#slowestWaitMs) * this.waitMultiplier);
  }

  /**
   * Returns how many real milliseconds to wait for replies on real sockets, other than those used by calls in the
   * `steps` option. A timeout on the virtual clock must not fire for such a socket until that much real time has
   * passed.
   */
  #socketWaitMs(): number {
    if (!this.#io.hasSockets) return 0;
    const { clock } = this.#runtime;
    const waits = this.#io.socketsAwaitingReply
      .filter(({ isInsideCall }) => isInsideCall !== true)
      .map(({ actor }) =>
        actor.callOutcome !== undefined || actor.pendingOperations.length > 0
          ? MAX_SOCKET_WAIT_MS
          : Math.min(HANG_TIMEOUT_MS, clock.wakesAtMs(actor) - clock.elapsedMs),
      );
    const { activeActor } = this.#runtime;
    const hasTimeout = activeActor.pendingOperations.length === 0 && activeActor.callOutcome === undefined;
    const mayGetMore = hasTimeout && (activeActor.role === 'hook' || this.#io.uncontrolledIo.length > 0);
    return Math.max(mayGetMore ? SOCKET_SILENCE_MS : 0, ...waits);
  }

  /** Runs the event loop until it has nothing left to do right away. */
  async #drainEventLoop(): Promise<void> {
    const runtime = this.#runtime;
    for (let quiet = 0, spins = 0; quiet < (this.#io.hasSockets ? 3 : 1) * this.waitMultiplier; spins++) {
      const { activityCount } = runtime;
      await runtime.nextEventLoopTurn();
      const isWorking = this.#io.hasBackgroundWork;
      quiet = isWorking || (this.#io.hasSockets && activityCount !== runtime.activityCount) ? 0 : quiet + 1;
      if (spins > HANG_TIMEOUT_MS || runtime.isAbandoned) return;
      if (isWorking && spins > MAX_IDLE_TURNS) await runtime.waitBriefly();
    }
  }
}
