/**
 * A simulated client process. Following the plan, it repeatedly sleeps, acquires a lock, works and releases the lock,
 * and records each call and result in the history.
 *
 * Every habit draws from one sequence of random numbers, whose order defines the run of a seed.
 */

import { US_PER_MS } from '../../../base/clock/time-units.ts';
import { isError } from '../../../base/error.ts';
import { NotSimulated } from '../../simulation/builtin/not-simulated.ts';
import { isProgrammingError } from '../../simulation/programming-error.ts';
import type { AcquireRequest, BasicLock, UsingScope } from '../adapter/adapter.ts';
import type { NewClientEvent, Recorder, SendingCall } from '../history/recorder.ts';
import type { DriftingClock } from '../world/drifting-clock.ts';
import type { Machine } from '../world/machine.ts';
import type { SeededRandom } from '../world/random.ts';
import { CriticalSection } from './critical-section.ts';
import type { FencedStore } from './fenced-store.ts';
import type { LateCalls } from './late-calls.ts';
import type { CompletePlan, LockCall } from './plan.ts';
import type { StartedLibrary } from './start-library.ts';
import {
  NotGrantedError,
  type TransferTicket,
  type UsingFunction,
  wrapElectAsUsing,
  wrapRunOnceAsUsing,
} from './using-wrappers.ts';

export interface ClientContext {
  readonly recorder: Recorder;
  readonly workload: CompletePlan['workload'];
  /** Overrides the random time for which a client works. */
  readonly fixedWorkMs: number | undefined;
  /** The calls whose lock renews itself or aborts its signal, although it has no deadline. */
  readonly heldUntilReleased: readonly LockCall[];
  /** The time from which no fault can block a renewal. */
  readonly undisturbedFromUs: number;
  /** How many clients may hold a resource at once. */
  readonly permits: number;
  /** The fraction of requests that ask for a read lock. */
  readonly readLockFraction: number;
  /** Whether the library supports one lock for several resources. */
  readonly supportsMultiResource: boolean;
  readonly store: FencedStore;
  /** The tickets of all transfers so far, which every client can see. */
  readonly transferTickets: TransferTicket[];
  readonly nextCallNumber: () => number;
  /** Set if the plan has late calls. */
  readonly lateCalls: LateCalls | undefined;
  /** Called if a call of the adapter throws a programming error, such as a TypeError, or meets a gap in the simulation. */
  readonly onCrash: (error: Error) => void;
  /** Starts the library in a process. */
  readonly startLibrary: (machine: Machine, sender: () => SendingCall) => StartedLibrary;
}

/** An `acquire` call that hasn't settled yet. */
interface PendingAcquire {
  readonly op: number;
  readonly request: AcquireRequest;
  /** Whether the client has cancelled the call. */
  readonly isAborted: () => boolean;
  /** Call this once `acquire` has settled. It cancels the timer that would otherwise abort the call. */
  readonly cancelAbortTimer: () => void;
}

/**
 * The maximum time that a client works when it deliberately continues past its lock's expiry, as a multiple of the TTL.
 */
const MAX_OVERRUN_TTLS = 2;
/** The fraction of `using` callbacks that may run longer than the TTL, to exercise automatic renewal. */
const LONG_USING_CALLBACK_FRACTION = 0.5;
/** How many times per TTL a `using` callback checks the lock's current deadline. */
const DEADLINE_CHECKS_PER_TTL = 4;
/** How many levels of nested causes are searched. */
const MAX_CAUSE_DEPTH = 5;
/** The maximum length of an error message in the history. */
const MAX_ERROR_LENGTH = 300;

export class Client {
  readonly name: string;
  readonly #context: ClientContext;
  readonly #random: SeededRandom;
  #machine: Machine;
  #library: StartedLibrary | undefined;
  /** The number of remaining rounds for each caller. */
  readonly #roundsLeftByCaller: number[];
  /** The number of the process's latest `acquire` call, or 0 while it starts. */
  #currentCallNumber = 0;
  /** The locks with only a TTL that the current process has abandoned. */
  #abandoned: { readonly section: CriticalSection; readonly held: unknown }[] = [];
  #isPermanentlyKilled = false;

  constructor(machine: Machine, random: SeededRandom, context: ClientContext) {
    this.name = machine.name;
    this.#machine = machine;
    this.#random = random;
    this.#context = context;
    const { callers, rounds } = context.workload;
    this.#roundsLeftByCaller = Array.from({ length: callers }, () => rounds);
  }

  get machine(): Machine {
    return this.#machine;
  }

  get isDone(): boolean {
    return this.#isPermanentlyKilled || this.#roundsLeftByCaller.every((left) => left === 0);
  }

  /** Whether one of the lab's Redis clients may have a timer that `close` doesn't stop. */
  get hasClientTimer(): boolean {
    return this.#library?.hasClientTimer() === true;
  }

  /** Schedules an event on the client's simulated machine that starts the lock library and its callers. */
  start(): void {
    const machine = this.#machine;
    machine.scheduleAfter(1, () => {
      this.#currentCallNumber = 0;
      this.#abandoned = [];
      const library = this.#context.startLibrary(machine, () => ({
        client: this.name,
        op:
          this.#roundsLeftByCaller.length > 1 && this.#currentCallNumber > 0
            ? undefined
            : this.#currentCallNumber,
      }));
      this.#library = library;
      if (library.lock.holder === undefined) this.#roundsLeftByCaller.length = 1;
      for (const caller of this.#roundsLeftByCaller.keys())
        void this.#runCaller(machine, library.lock, caller).catch(this.#rethrow);
    });
  }

  /**
   * Kills the process.
   * @param forGood true if it won't be restarted
   */
  kill(forGood = false): void {
    this.#machine.kill();
    this.#library = undefined;
    this.#isPermanentlyKilled = forGood;
  }

  /** Starts a new process, which continues with the remaining rounds. */
  restart(machine: Machine): void {
    this.#machine = machine;
    this.start();
  }

  /**
   * Schedules an event on the client's simulated machine that closes the lock library. Without `close`, only `release`
   * stops the timer that renews an abandoned lock, so that timer would be reported as a leak.
   */
  close(): void {
    this.#machine.scheduleAfter(1, () => {
      const library = this.#library;
      if (library !== undefined && this.#machine.referencedTimerCount > 0)
        for (const { section, held } of this.#abandoned) void this.#release(library.lock, section, held);
      void library?.close().catch(this.#rethrow);
    });
  }

  async #runCaller(machine: Machine, lock: BasicLock, caller: number): Promise<void> {
    const { workload } = this.#context;
    for (let left = this.#roundsLeftByCaller[caller] ?? 0; left > 0; left--) {
      await this.#sleep(machine, this.#random.nextFloat() * workload.thinkMs);
      await this.#runRound(machine, lock);
      this.#roundsLeftByCaller[caller] = left - 1;
    }
  }

  #runRound(machine: Machine, lock: BasicLock): Promise<void> {
    const { runOnce, elect } = lock;
    if (runOnce !== undefined && this.#sampleBehaviour('schedules'))
      return this.#runUsing(machine, lock, wrapRunOnceAsUsing(runOnce.bind(lock)), 'job');
    if (elect !== undefined && this.#sampleBehaviour('leads'))
      return this.#runUsing(machine, lock, wrapElectAsUsing(elect.bind(lock), machine), 'leader');
    const uses = this.#random.chance(this.#context.workload.uses);
    return uses && lock.using !== undefined
      ? this.#runUsing(machine, lock, lock.using.bind(lock))
      : this.#acquireAndRelease(machine, lock);
  }

  /** Decides whether this round has a habit. One that is turned off uses no random number, so old seeds keep their runs. */
  #sampleBehaviour(behaviour: 'schedules' | 'leads' | 'transfers' | 'nests'): boolean {
    const share = this.#context.workload[behaviour];
    return share > 0 && this.#random.chance(share);
  }

  /**
   * Runs one round with `acquire` and `release`.
   * @param below set for a nested lock, whose resource number must be lower than this. The fixed order prevents
   * deadlocks.
   */
  async #acquireAndRelease(machine: Machine, lock: BasicLock, below?: number): Promise<void> {
    const { workload } = this.#context;
    const random = this.#random;
    const adopt =
      below === undefined && this.#sampleBehaviour('transfers') ? lock.adopt?.bind(lock) : undefined;
    const ticket = adopt && this.#context.transferTickets.at(-1);
    const pending = this.#beginAcquire(machine, below, ticket?.request);
    let held: unknown;
    let section: CriticalSection;
    try {
      held = await (adopt && ticket
        ? adopt(ticket.transferToken, pending.request)
        : lock.acquire(pending.request));
      throwIfRefused(lock, held);
      section = this.#enterCriticalSection(pending, lock.token?.(held), this.#readLease(lock, held));
      if (ticket) this.#recordEvent({ kind: 'adopted', lock: pending.op, ticket: ticket.lockName });
      const holder = this.#roundsLeftByCaller.length > 1 ? lock.holder?.(held) : undefined;
      if (holder !== undefined) this.#context.recorder.setOwner(holder, `${this.name}/${pending.op}`);
      this.#watchLossSignal(lock, section, lock.signal?.(held));
    } catch (error) {
      this.#recordFailure(pending.op, pending.isAborted() || isRefusal(lock, error), error);
      return;
    } finally {
      pending.cancelAbortTimer();
    }
    const workMs = this.#pickWorkMs(workload.overruns);
    const extendsIt = random.chance(workload.extends);
    const abandons = random.chance(workload.abandons);
    const twice = random.chance(workload.releasesTwice);
    await this.#sleep(machine, workMs / 2);
    const own = parseResourceNumber(pending.request);
    if (below === undefined && own > 1 && this.#sampleBehaviour('nests'))
      await this.#acquireAndRelease(machine, lock, own);
    const { lateCalls } = this.#context;
    const { remainingMs } = lock;
    if (
      !section.isReleasedOrLost &&
      (!remainingMs || section.recordIsHeldResult(remainingMs.call(lock, held) > 0))
    )
      section.writeResources();
    if (extendsIt && lateCalls) await lateCalls.maybePauseBeforeCall(machine);
    if (extendsIt) held = await this.#extend(lock, section, held);
    await this.#sleep(machine, workMs / 2);
    if (lateCalls) await lateCalls.maybePauseBeforeCall(machine);
    section.leave();
    if (abandons && !remainingMs) this.#abandoned.push({ section, held });
    if (abandons) return;
    if (lock.transfer !== undefined && this.#sampleBehaviour('transfers'))
      return this.#release(lock, section, held, pending.request);
    await this.#release(lock, section, held);
    if (twice) await this.#release(lock, section, held);
  }

  /** Runs one round with `using`. The library renews the lock, so the work may take longer than the TTL. */
  async #runUsing(
    machine: Machine,
    lock: BasicLock,
    hold: UsingFunction,
    role?: 'job' | 'leader',
  ): Promise<void> {
    const pending = this.#beginAcquire(machine, undefined, role && { resource: resourceName(1) });
    const workMs = this.#pickWorkMs(LONG_USING_CALLBACK_FRACTION);
    let section: CriticalSection | undefined;
    let release: number | undefined;
    let own: Error | undefined;
    const end = (section: CriticalSection) => {
      section.leave();
      release ??= this.#beginRelease(section);
      return release;
    };
    try {
      await hold(pending.request, async (scope) => {
        pending.cancelAbortTimer();
        const untilUs = this.#toDeadlineUs(scope.remainingMs);
        const isTtlOnly = untilUs === undefined && lock.remainingMs === undefined;
        const isHeldUntilReleased = isTtlOnly && this.#context.heldUntilReleased.includes('using');
        const mine = this.#enterCriticalSection(pending, scope.token, {
          untilUs,
          isTtlOnly,
          isHeldUntilReleased,
        });
        section = mine;
        if (role === 'job')
          this.#recordEvent({
            kind: 'ran',
            lock: mine.acquireCallNumber,
            periodUs: pending.request.ttlMs * US_PER_MS,
          });
        this.#watchLossSignal(lock, mine, scope.signal);
        await this.#workFor(machine, scope, { section: mine, durationMs: workMs / 2 });
        if (this.#isLockStillHeld(mine, scope)) mine.writeResources();
        await this.#workFor(machine, scope, { section: mine, durationMs: workMs / 2 });
        if (mine.wasNotifiedOfLoss) own = new Error('the work was interrupted');
        end(mine);
        if (own !== undefined) throw own;
      });
      if (section === undefined) throw new NotGrantedError('the callback was not called');
      this.#recordEvent({ kind: 'settled', op: end(section) });
    } catch (error) {
      if (section === undefined)
        this.#recordFailure(pending.op, pending.isAborted() || isRefusal(lock, error), error);
      else this.#recordFailure(end(section), false, error);
      if (own !== undefined && !unwrapErrors(error).includes(own)) {
        const text = `the callback threw "${own.message}", but the caller got ${formatErrorFirstLine(error)}`;
        this.#recordEvent({ kind: 'lost-error', text });
      }
    } finally {
      pending.cancelAbortTimer();
    }
  }

  /**
   * Works for `durationMs`, or until the lock is lost. Checks periodically, and at the lock's deadline, whether
   * the library has renewed the lock.
   */
  async #workFor(machine: Machine, scope: UsingScope, { section, durationMs }: WorkSpan): Promise<void> {
    const checkEveryMs = this.#context.workload.ttlMs / DEADLINE_CHECKS_PER_TTL;
    let leftMs = durationMs;
    while (leftMs > 0) {
      const { remainingMs = Number.POSITIVE_INFINITY } = scope;
      const sleepMs = Math.min(
        leftMs,
        ...(remainingMs === Number.POSITIVE_INFINITY ? [] : [checkEveryMs, remainingMs]),
      );
      await this.#sleepUntilAborted(machine, sleepMs, scope.signal);
      leftMs -= sleepMs;
      if (leftMs > 0 && !this.#isLockStillHeld(section, scope)) return;
    }
  }

  #isLockStillHeld(section: CriticalSection, { signal, remainingMs }: UsingScope): boolean {
    return (
      !section.isReleasedOrLost &&
      section.recordIsHeldResult(
        remainingMs === undefined ? !signal.aborted : remainingMs > 0,
        this.#toDeadlineUs(remainingMs),
      )
    );
  }

  /**
   * Returns a random time for the client to work while it holds the lock.
   * @param overruns the probability of picking the time from a longer range, which extends past the TTL
   */
  #pickWorkMs(overruns: number): number {
    const { fixedWorkMs, workload } = this.#context;
    if (fixedWorkMs !== undefined) return fixedWorkMs;
    const { ttlMs, workMs } = workload;
    return this.#random.nextFloat() * (this.#random.chance(overruns) ? MAX_OVERRUN_TTLS * ttlMs : workMs);
  }

  /** @param given the resources to request, instead of random ones */
  #beginAcquire(
    machine: Machine,
    below = this.#context.workload.resources + 1,
    given?: TransferTicket['request'],
  ): PendingAcquire {
    const { workload, permits, readLockFraction, nextCallNumber } = this.#context;
    const { ttlMs, waitMs } = workload;
    const number = this.#random.nextInt(1, below - 1);
    const resource = given?.resource ?? resourceName(number);
    const aborts = this.#random.chance(workload.aborts);
    const abortMs = this.#random.nextFloat() * waitMs;
    const op = nextCallNumber();
    this.#currentCallNumber = op;
    const isReader = readLockFraction > 0 && given === undefined && this.#random.chance(readLockFraction);
    const mode = isReader ? 'shared' : 'exclusive';
    const several = given === undefined ? this.#pickResourcePair(number, below) : given.resources;
    const asked = { resource, ...(several !== undefined && { resources: several }) };
    this.#recordEvent({ kind: 'acquire', op, ...asked, ttlUs: ttlMs * US_PER_MS, mode, limit: permits });
    this.#context.lateCalls?.maybePauseDuringCall(machine);
    const request = { ...asked, ttlMs, waitMs, shared: isReader };
    if (!aborts) return { op, request, isAborted: () => false, cancelAbortTimer: () => {} };
    const controller = new AbortController();
    const timer = machine.setTimer(() => this.#abort(controller, op), abortMs);
    return {
      op,
      request: { ...request, signal: controller.signal },
      isAborted: () => controller.signal.aborted,
      cancelAbortTimer: () => timer.cancel(),
    };
  }

  /** Randomly decides whether to lock this resource together with the next, and if so returns both names. */
  #pickResourcePair(number: number, below: number): readonly string[] | undefined {
    const { workload, supportsMultiResource } = this.#context;
    if (!supportsMultiResource || workload.joins === 0 || number + 1 >= below) return undefined;
    return this.#random.chance(workload.joins) ? [resourceName(number), resourceName(number + 1)] : undefined;
  }

  #abort(controller: AbortController, op: number): void {
    this.#recordEvent({ kind: 'abort', op });
    controller.abort(new Error('the client gave up'));
  }

  /** Records that the lock was granted, and enters the critical section. */
  #enterCriticalSection(
    { op, request }: PendingAcquire,
    token: number | undefined,
    lease: Lease,
  ): CriticalSection {
    this.#recordGrant(op, lease, token);
    const { resource, resources = [resource], shared } = request;
    const facts = { acquireCallNumber: op, resources, token, isReader: shared === true };
    return new CriticalSection(facts, {
      recordEvent: (event) => this.#recordEvent(event),
      store: this.#context.store,
    });
  }

  #readLease(lock: BasicLock, held: unknown): Lease {
    const untilUs = this.#toDeadlineUs(lock.remainingMs?.(held));
    const isHeldUntilTold = lock.remainingMs !== undefined && lock.signal !== undefined;
    const isTtlOnly = untilUs === undefined && !isHeldUntilTold;
    const { heldUntilReleased, undisturbedFromUs, recorder } = this.#context;
    // Without a signal, a lock can do nothing about a fault that blocks its renewals.
    const canKeepClaim = lock.signal !== undefined || recorder.nowUs >= undisturbedFromUs;
    return {
      untilUs,
      isTtlOnly,
      isHeldUntilReleased: isTtlOnly && canKeepClaim && heldUntilReleased.includes('acquire'),
    };
  }

  #recordGrant(op: number, { untilUs, isTtlOnly, isHeldUntilReleased }: Lease, token?: number): void {
    const granted: GrantedEventDraft = { kind: 'granted', op };
    if (untilUs !== undefined) granted.untilUs = untilUs;
    if (token !== undefined) granted.token = token;
    if (isTtlOnly) granted.isTtlOnly = true;
    if (isHeldUntilReleased) granted.isHeldUntilReleased = true;
    this.#recordEvent(granted);
  }

  #watchLossSignal(lock: BasicLock, section: CriticalSection, signal: AbortSignal | undefined): void {
    section.stopOnAbort(signal, (reason) => lock.causeOf?.(reason) ?? 'lost');
  }

  /**
   * Tries to extend the lock. Resolves to the library's new lock object, or to the old one if the lock wasn't extended.
   */
  async #extend(lock: BasicLock, section: CriticalSection, before: unknown): Promise<unknown> {
    if (lock.extend === undefined || section.isReleasedOrLost) return before;
    const { ttlMs: wholeMs } = this.#context.workload;
    // A shorter TTL could expire before the next heartbeat.
    const isWhole = this.#random.chance(0.5) || this.#context.heldUntilReleased.includes('acquire');
    const ttlMs = isWhole ? wholeMs : Math.ceil(wholeMs / 2);
    const op = this.#context.nextCallNumber();
    this.#recordEvent({ kind: 'extend', op, lock: section.acquireCallNumber, ttlUs: ttlMs * US_PER_MS });
    this.#context.lateCalls?.maybePauseDuringCall(this.#machine);
    let held = before;
    try {
      const extended = await lock.extend(before, ttlMs);
      throwIfRefused(lock, extended);
      if (!isSuccessFlag(lock, extended, before)) held = extended;
      if (held !== before) this.#watchLossSignal(lock, section, lock.signal?.(held));
      this.#recordGrant(op, this.#readLease(lock, held));
    } catch (error) {
      this.#recordFailure(op, isRefusal(lock, error), error);
    }
    return held;
  }

  /** @param transferred the lock's request, if it is to be transferred instead. The client stops holding it either way */
  async #release(
    lock: BasicLock,
    section: CriticalSection,
    held: unknown,
    transferred?: AcquireRequest,
  ): Promise<void> {
    const op = this.#beginRelease(section);
    try {
      if (transferred === undefined) await lock.release(held);
      else {
        const transferToken = await lock.transfer?.(held).catch((error) => {
          this.#checkForCrash(error);
          void lock.release(held);
        });
        if (transferToken !== undefined)
          this.#context.transferTickets.push({
            transferToken,
            lockName: `${this.name}/${section.acquireCallNumber}`,
            request: transferred,
          });
      }
      this.#recordEvent({ kind: 'settled', op });
    } catch (error) {
      this.#recordFailure(op, isRefusal(lock, error), error);
    }
  }

  #beginRelease(section: CriticalSection): number {
    const op = this.#context.nextCallNumber();
    section.markReleased();
    this.#recordEvent({ kind: 'release', op, lock: section.acquireCallNumber });
    this.#context.lateCalls?.maybePauseDuringCall(this.#machine);
    return op;
  }

  #recordFailure(op: number, isRefusal: boolean, error: unknown): void {
    this.#recordEvent({ kind: isRefusal ? 'refused' : 'failed', op, error: formatErrorFirstLine(error) });
    this.#checkForCrash(error);
  }

  #checkForCrash(error: unknown): void {
    const crash = unwrapErrors(error).find(
      (each) => each instanceof NotSimulated || isProgrammingError(each),
    );
    if (isError(crash)) this.#context.onCrash(crash);
  }

  /** Checks an error that no call expects, and leaves it to be recorded as an unhandled rejection. */
  readonly #rethrow = (error: unknown): never => {
    this.#checkForCrash(error);
    throw error;
  };

  /**
   * Converts a lock's remaining time into a deadline in simulated time, using whichever of the machine's two clocks
   * gets there first. Returns undefined if the lock has no deadline.
   */
  #toDeadlineUs(remainingMs = Number.POSITIVE_INFINITY): number | undefined {
    if (remainingMs === Number.POSITIVE_INFINITY) return undefined;
    const { wall, monotonic } = this.#machine;
    return Math.min(
      this.#deadlineOnClockUs(wall, remainingMs),
      this.#deadlineOnClockUs(monotonic, remainingMs),
    );
  }

  #deadlineOnClockUs(clock: DriftingClock, remainingMs: number): number {
    const { nowUs } = this.#context.recorder;
    const endUs = clock.readAt(nowUs) + Math.floor(remainingMs * US_PER_MS);
    return clock.trueTimeOfReading(endUs, nowUs) ?? Number.MAX_SAFE_INTEGER;
  }

  #sleep(machine: Machine, ms: number): Promise<void> {
    return new Promise((resolve) => void machine.setTimer(resolve, ms));
  }

  /** Sleeps for `ms`, or until the signal aborts. */
  #sleepUntilAborted(machine: Machine, ms: number, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel();
        signal.removeEventListener('abort', wake);
        resolve();
      };
      const timer = machine.setTimer(wake, ms);
      signal.addEventListener('abort', wake, { once: true });
    });
  }

  #recordEvent(newEvent: NewClientEvent): void {
    this.#context.recorder.writeForClient(this.name, newEvent);
  }
}

/** A `granted` event under construction. Fields that the library doesn't provide are left out. */
interface GrantedEventDraft {
  readonly kind: 'granted';
  readonly op: number;
  untilUs?: number;
  token?: number;
  isTtlOnly?: boolean;
  isHeldUntilReleased?: boolean;
}

/** The library's statement about how long a lock lasts. */
interface Lease {
  readonly untilUs: number | undefined;
  /** Whether the lock relies on the work ending before its key expires. */
  readonly isTtlOnly: boolean;
  /** Whether it only relies on that after a pause, because it renews itself or aborts its signal. */
  readonly isHeldUntilReleased: boolean;
}

/** A period of work while holding a lock. */
interface WorkSpan {
  readonly section: CriticalSection;
  readonly durationMs: number;
}

/** A lock without `isRefusal` refuses by resolving to a falsy value, such as `null` or a script's 0. */
function throwIfRefused(lock: BasicLock, result: unknown): void {
  if (lock.isRefusal === undefined && !result) throw new NotGrantedError(`the call resolved to ${result}`);
}

/** Whether `extend` has resolved to `true`, 1 or the like instead of a lock, so that the old lock remains in use. */
function isSuccessFlag(library: BasicLock, result: unknown, lock: unknown): boolean {
  return library.isRefusal === undefined && (result === 'OK' || typeof result !== typeof lock);
}

function isRefusal(lock: BasicLock, error: unknown): boolean {
  return error instanceof NotGrantedError || lock.isRefusal?.(error) === true;
}

/** Returns an error and all that it wraps: causes, suppressed errors and the parts of an AggregateError. */
function unwrapErrors(error: unknown, depth = MAX_CAUSE_DEPTH): readonly unknown[] {
  // Check for any object, because `instanceof Error` would be false for an error from another realm.
  if (typeof error !== 'object' || error === null) return [];
  if (depth === 0) return [error];
  const within = error as { cause?: unknown; error?: unknown; suppressed?: unknown; errors?: unknown };
  const { cause, error: later, suppressed, errors } = within;
  const wrapped = [cause, later, suppressed, ...(Array.isArray(errors) ? errors : [])];
  return [error, ...wrapped.flatMap((one) => unwrapErrors(one, depth - 1))];
}

/** Returns the name of a numbered resource, such as `r1`. */
function resourceName(resource: number): string {
  return `r${resource}`;
}

function parseResourceNumber({ resource }: AcquireRequest): number {
  return Number(resource.slice(1));
}

/** Formats an error's first line. The rest may contain a stack trace, which differs between machines. */
function formatErrorFirstLine(error: unknown): string {
  const text = isError(error) ? Error.prototype.toString.call(error) : String(error);
  return (text.split('\n')[0] ?? '').slice(0, MAX_ERROR_LENGTH);
}
