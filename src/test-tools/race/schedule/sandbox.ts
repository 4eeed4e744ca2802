/**
 * Patches the process's clocks, random numbers and sockets for one exploration, and runs the user's functions in that
 * environment.
 */

import { syncBuiltinESMExports } from 'node:module';
import { realSetImmediate } from '../../../base/event-loop.ts';
import type { World } from '../../../base/world.ts';
import { Patches } from '../../intercept/base/patches.ts';
import type { CommandRouter } from '../../intercept/base/router.ts';
import { DATABASE_DRIVERS, findUnhookableDrivers } from '../../intercept/database/drivers.ts';
import type { QueryRouter } from '../../intercept/database/query.ts';
import { watchNodeSqlite } from '../../intercept/database/unsupported.ts';
import { LibraryHooks } from '../../intercept/module-hook.ts';
import { CLIENT_LIBRARIES } from '../../intercept/redis/libraries.ts';
import { type DatabaseOptions, Databases } from '../database/databases.ts';
import { QueryScheduler } from '../database/query-scheduler.ts';
import { UsedFiles } from '../files/used-files.ts';
import { type HostOptions, RedisHost } from '../redis/host.ts';
import { resourceName } from '../redis/server.ts';
import { SharedClients } from '../redis/shared-clients.ts';
import { patchUpstash } from '../redis/upstash.ts';
import { Actor, type CallOutcome, Step } from '../runtime/actor.ts';
import { BLUEBIRD } from '../runtime/bluebird.ts';
import type { VirtualTimer } from '../runtime/clock.ts';
import type { Gap } from '../runtime/gap.ts';
import { createWorld, patchRandom, patchRealWorld, patchTime } from '../runtime/globals.ts';
import type { IgnoredData } from '../runtime/ignored-data.ts';
import { watchLockedRequests } from '../runtime/locked-requests.ts';
import { HANG_TIMEOUT_MS, Quiescence } from '../runtime/quiescence.ts';
import { RaceRuntime } from '../runtime/race-runtime.ts';
import { RealIo } from '../runtime/real-io.ts';
import { watchRealTimers } from '../runtime/real-timers.ts';
import { StepInstrumenter } from '../step/instrument.ts';
import { UNDICI } from '../step/undici.ts';
import { UnlistedFetch } from '../step/unlisted-fetch.ts';
import { UnlistedRequests } from '../step/unlisted-requests.ts';
import { KeyLocks } from './key-locks.ts';
import { LockSteps } from './lock-steps.ts';
import { TimerPolicy } from './timer-policy.ts';

/** How long clients get to reconnect to their own server at the end. */
const MAX_RECONNECT_MS = 1_000;
/** A `setup` or `finally` hook that sleeps this many times is assumed never to finish. */
const MAX_HOOK_SLEEPS = 100_000;
const CHILD_PROCESS_GAP: Gap = {
  kind: 'other I/O',
  problem:
    "a caller's timer fired while its child process was running, because virtual time doesn't wait for one",
  remedy: 'Mock that process, or add the object that starts it to `steps`',
};

interface SandboxOptions extends HostOptions, DatabaseOptions {
  readonly environment: NodeJS.ProcessEnv;
  readonly nowMs: number;
  readonly losesLocks: boolean;
  readonly expiresKeys: boolean;
  readonly hasFaults: boolean;
  /** The directories in which the test's packages are looked for, besides the working directory. */
  readonly packageSearchDirectories: readonly string[];
}

export class Sandbox {
  readonly runtime: RaceRuntime;
  readonly world: World;
  readonly timerPolicy: TimerPolicy;
  readonly host: RedisHost;
  readonly lockSteps: LockSteps;
  readonly keyLocks: KeyLocks;
  readonly ignored: IgnoredData;
  readonly io: RealIo;
  readonly requests: UnlistedRequests;
  readonly files: UsedFiles;
  readonly quiescence: Quiescence;
  readonly stepInstrumenter: StepInstrumenter;
  readonly databases: Databases;
  /** Undefined in a test with faults. */
  readonly unlistedFetch: UnlistedFetch | undefined;
  readonly #driverHooks: LibraryHooks<QueryRouter>;
  readonly #queryRouter: QueryRouter;
  readonly #packageSearchDirectories: readonly string[];
  #watchesNodeSqlite = false;
  readonly #patches = new Patches();
  readonly #clockPatches = new Patches();
  readonly #clients: SharedClients;
  readonly #clientHooks: LibraryHooks<CommandRouter>;
  readonly #mockHooks: LibraryHooks<UnlistedRequests>;
  readonly #runningActors = new Set<Actor>();

  /** Patches the process's globals. Call `close` to restore them. */
  static async open(options: SandboxOptions): Promise<Sandbox> {
    // A client that was just created opens its socket in the next turn of the event loop. Wait for that turn, so that
    // the globals aren't patched while the client is halfway through connecting.
    await new Promise<void>((resolve) => realSetImmediate(() => resolve()));
    const sandbox = new Sandbox(options);
    await sandbox.#driverHooks.hookEsModules(options.packageSearchDirectories);
    sandbox.#patchGlobals(options);
    return sandbox;
  }

  private constructor(options: SandboxOptions) {
    const runtime = (this.runtime = new RaceRuntime(options.nowMs));
    const patches = this.#patches;
    this.world = createWorld(runtime);
    this.timerPolicy = new TimerPolicy(runtime);
    this.host = new RedisHost(runtime, options);
    this.lockSteps = new LockSteps(runtime, this.host);
    this.keyLocks = new KeyLocks(runtime, this.host.server, this.lockSteps);
    this.ignored = options.ignored;
    runtime.locks.canBeLost = options.losesLocks;
    if (options.losesLocks || options.expiresKeys)
      this.host.server.onKeyAccesses = (accesses) =>
        this.keyLocks.recordRequest(
          accesses.filter(({ location }) => !this.ignored.ignoresKey(resourceName(location))),
        );
    this.#clients = new SharedClients(this.host);
    this.#clientHooks = new LibraryHooks<CommandRouter>(
      [...CLIENT_LIBRARIES, BLUEBIRD],
      this.#clients,
      patches,
    );
    this.stepInstrumenter = new StepInstrumenter(runtime, patches);
    // RealIo wraps the socket hook, so that hook must be installed first.
    this.host.patchNetwork(patches);
    this.io = new RealIo(runtime, patches, (socket) => this.host.hasDiverted(socket));
    this.requests = new UnlistedRequests(runtime, this.io, patches);
    this.#mockHooks = new LibraryHooks([UNDICI], this.requests, patches);
    this.files = new UsedFiles(runtime, this.ignored, patches);
    this.unlistedFetch = options.hasFaults ? undefined : new UnlistedFetch(this, options.environment);
    this.databases = new Databases(runtime, options);
    watchRealTimers(runtime, this.world, this.io);
    this.io.driverEndpoints = this.databases.endpoints;
    this.#queryRouter = new QueryScheduler(runtime, this.databases, this.io);
    this.#driverHooks = new LibraryHooks(DATABASE_DRIVERS, this.#queryRouter, patches);
    this.#packageSearchDirectories = options.packageSearchDirectories;
    this.quiescence = new Quiescence(runtime, this.io, () => this.databases.countBlockedQueries());
  }

  #patchGlobals(options: SandboxOptions): void {
    const [runtime, patches] = [this.runtime, this.#patches];
    patchTime(runtime, this.world, this.#clockPatches);
    patchRandom(this.world, this.#clockPatches);
    patchRealWorld(runtime, this.world, patches);
    this.lockSteps.install(this.world, patches);
    // Upstash's requests are Redis commands, so its hook must see them first.
    if (options.losesLocks) watchLockedRequests(runtime, patches);
    patchUpstash(this.host, options.environment, patches);
    this.host.willConnect = () => this.hookClients();
    syncBuiltinESMExports();
  }

  /** Hooks the client libraries and database drivers that have been loaded since the last call. */
  hookClients(): void {
    this.#clientHooks.hookLoadedModules();
    // A driver that an application loads on first use may already have run a query.
    if (this.#driverHooks.hookLoadedModules()) this.runtime.needsRestart = true;
    if (this.#mockHooks.hookLoadedModules()) this.runtime.needsRestart = true;
    if (this.#watchesNodeSqlite || !watchNodeSqlite(this.#queryRouter, this.#patches)) return;
    this.#watchesNodeSqlite = true;
    this.runtime.needsRestart = true;
  }

  /** The database drivers that are installed or loaded, but whose queries can't be intercepted. */
  get unhookedDrivers(): readonly string[] {
    const installed = findUnhookableDrivers(this.#packageSearchDirectories);
    return [...new Set([...this.databases.unhookedDrivers, ...installed])];
  }

  /** If the callers have used a real socket, tries what may bring it under control, and asks for a restart. */
  interceptEscapedRequests(): void {
    const { io, stepInstrumenter, runtime } = this;
    if (io.uncontrolledIo.length === 0) return;
    this.hookClients();
    if (runtime.needsRestart || !stepInstrumenter.hasTargets || stepInstrumenter.instrumentsBuilders) return;
    stepInstrumenter.instrumentsBuilders = true;
    runtime.needsRestart = true;
  }

  /** Whether a caller or a hook has neither returned nor been stopped. */
  get hasRunningCalls(): boolean {
    return [...this.#runningActors].some(({ hasCrashed }) => !hasCrashed);
  }

  start(actor: Actor, work: () => unknown): void {
    const { runtime } = this;
    const end = (outcome: CallOutcome) => {
      this.#runningActors.delete(actor);
      actor.callOutcome = outcome;
      actor.endedAtMs = runtime.clock.elapsedMs;
      runtime.clock.takeReading(actor, 'end of call');
      actor.activityCount++;
      runtime.recordActivity();
    };
    if (actor.role !== 'background') this.#runningActors.add(actor);
    actor.hasStarted = true;
    actor.onOperation = (operation) => this.requests.recordStep(actor, operation);
    actor.startedAtMs = runtime.clock.elapsedMs;
    runtime.activeActor = actor;
    runtime
      .run({ actor }, async () => work())
      .then(
        (value) => end({ kind: 'returned', value }),
        (error) => end({ kind: 'threw', error }),
      );
  }

  /** Runs `data`, `setup` or `finally` to completion. Its commands run at once, and virtual time passes when it sleeps. */
  async runHook(name: string, work: () => unknown, actorIndex = -1): Promise<CallOutcome> {
    const actor = new Actor(actorIndex, 'hook');
    this.start(actor, work);
    for (let sleeps = 0; sleeps < MAX_HOOK_SLEEPS; sleeps++) {
      await this.quiescence.settle([actor]);
      const wakesAtMs = this.runtime.clock.wakesAtMs(actor);
      if (actor.callOutcome !== undefined || !Number.isFinite(wakesAtMs) || this.runtime.isInterrupted) break;
      this.host.server.setupCache.bypass();
      await this.advanceTime(wakesAtMs);
    }
    if (this.runtime.isInterrupted)
      await this.runtime.waitUntil(() => actor.callOutcome !== undefined, HANG_TIMEOUT_MS);
    actor.hasRunEnded = true;
    if (actor.callOutcome === undefined) throw this.createHangError(name, actor);
    return actor.callOutcome;
  }

  /** Moves the clock, and fires the timers (of `owners`, if given) and Redis timeouts that become due. */
  async advanceTime(untilMs: number, owners?: readonly Actor[]): Promise<void> {
    const { runtime } = this;
    const takeDue = () => runtime.clock.takeDueTimer(untilMs, owners);
    for (let timer = takeDue(); timer !== undefined; timer = takeDue()) {
      if (!timer.owner.hasRunEnded) runtime.activeActor = timer.owner;
      const { owner } = timer;
      const activityCount = ++owner.activityCount;
      const maySleep =
        owner.role === 'client' && !owner.callOutcome && owner.isIdle && timer.dueAtMs < untilMs;
      if (timer.isReferenced && owner.isScheduled && !owner.callOutcome && this.io.hasChildProcess(owner))
        runtime.setAside(CHILD_PROCESS_GAP);
      if (timer.isLockTimer && runtime.locks.areAtomic) await this.#fireLockTimer(timer);
      else timer.callback();
      if (timer.isReferenced || maySleep) await runtime.nextEventLoopTurn();
      if (maySleep && !timer.isReferenced && !timer.isAbortTimeout && owner.activityCount > activityCount)
        runtime.learnUnreferencedSleeps();
    }
    runtime.clock.elapsedMs = untilMs;
    this.host.timeOutBlockedCommands();
  }

  /** Lets a lock client renew or confirm its locks without a step. */
  async #fireLockTimer({ owner, callback }: VirtualTimer): Promise<void> {
    const { locks } = this.runtime;
    locks.protocol = { step: new Step(owner), hasReturned: false };
    callback();
    await this.quiescence.settle([]);
    locks.protocol = undefined;
  }

  createHangError(name: string, actor: Actor): Error {
    const waited = `${name} has waited ${HANG_TIMEOUT_MS / 1000} s`;
    const [call] = actor.openCalls;
    if (call?.isHidden)
      return new Error(
        `${waited} for a statement of its fence. Check that the fence's query function uses the tx that it is given`,
      );
    if (call !== undefined)
      return new Error(`${waited} for ${call.operations[0]?.describe()}, which never finished`);
    const sockets = this.io.uncontrolledIo.join(', ');
    const hint =
      sockets === ''
        ? ''
        : `, or an answer from ${sockets}. If that is a database, add its client to \`steps\``;
    return new Error(
      `${waited} for something other than Redis, a timer or a method in \`steps\`. It may be a promise that nobody resolves${hint}`,
    );
  }

  /** Gives back the process's clocks, timers and random numbers. `close` does that too. */
  restoreClock(): void {
    this.#clockPatches.undo();
    syncBuiltinESMExports();
  }

  async close(): Promise<void> {
    try {
      await this.databases.close();
    } finally {
      this.#patches.undo();
      this.restoreClock();
      this.runtime.close();
      const reconnecting = this.#clients.restoreClients();
      this.host.close();
      const isDone = () => reconnecting.every((client) => client.isReady() || client.isClosed());
      await this.runtime.waitUntil(isDone, MAX_RECONNECT_MS);
      await this.host.server.engine.close();
    }
  }
}
