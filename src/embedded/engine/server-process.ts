/**
 * ServerProcess: what would be one redis-server process, from its start to its end. An engine gets a new one with each
 * restart and failover, so nothing can survive by accident.
 */
import { fromText } from '../../base/bytes.ts';
import { retainPackageFiles } from '../../base/package-files.ts';
import type { World } from '../../base/world.ts';
import { commandTable } from '../commands/table.ts';
import type { Session } from '../core/client/session.ts';
import { Core } from '../core/core.ts';
import { Config } from '../core/parameter/config.ts';
import { configDefaultsForVersion } from '../core/parameter/version-default.ts';
import type { StartupOptions } from '../persistence/loading.ts';
import type { DirectoryLock } from '../persistence/lock/directory-lock.ts';
import { createSerializer } from '../persistence/value/payload.ts';
import type { ScriptCounter } from '../scripting/coverage/script-counter.ts';
import { sharedCompileCache } from './compile-cache.ts';
import {
  atExit,
  createRemoteCall,
  openDataDirectory,
  PersistenceManager,
  ReplicationNode,
  realDisk,
  scriptRunner,
} from './node-environment.ts';
import { applyConfig, setParameters } from './option/config-option.ts';
import { type EngineOptions, isClockWorld, resolveCompatOption } from './option/engine-option.ts';
import type { StorageOptions } from './option/open-option.ts';
import { PendingCalls } from './pending-calls.ts';
import { createSynchronousSession } from './synchronous-session.ts';

/** The settings that all processes of an engine share. */
export interface ProcessSetup {
  readonly options: EngineOptions;
  readonly world: World;
  readonly coverageCounter: ScriptCounter | undefined;
}

/** A data directory, and how to use it. */
export interface Storage {
  readonly options: StorageOptions & StartupOptions;
  readonly settings: Readonly<Record<string, string>>;
}

const KILLED = 'the engine was killed';

export class ServerProcess {
  readonly core: Core;
  /** The session of `engine.call`. */
  readonly session: Session;
  readonly pendingCalls: PendingCalls;
  isKilled = false;
  /** Whether it was killed between two time slices of a script that had already written. */
  hasPartialWrites = false;
  #resumed: Promise<void> | undefined;
  #directoryLock: DirectoryLock | undefined;
  /** Unregisters the handler that saves the data when the process exits. */
  #removeExitHandler = (): void => {};
  readonly #stopWatchingActivity: (() => void) | undefined;

  /** @param predecessor another process of the same engine */
  constructor({ options, world, coverageCounter }: ProcessSetup, predecessor?: Core) {
    const compat = resolveCompatOption(options);
    const config = new Config();
    if (compat.server !== 'redis-7.0') Object.assign(config, configDefaultsForVersion(compat));
    config.databases = options.databases ?? config.databases;
    config.requirepass = fromText(options.password ?? '');
    const { release } = compat;
    const commands = release === undefined ? commandTable : commandTable.forRelease(release);
    const core = new Core(world, commands, config, compat);
    this.core = core;
    if (predecessor !== undefined) core.origin = predecessor.origin;
    if (predecessor !== undefined || isClockWorld(world))
      core.compileCache = predecessor?.compileCache ?? sharedCompileCache;
    core.scripts.factory = () => scriptRunner(core, coverageCounter, options);
    // The script runner is normally created lazily. Create it now, so that the constructor throws if the `like` option
    // names an unknown target.
    if (options.like) core.scripts.get();
    core.serializer = createSerializer(core);
    core.callRemote = (...call) => createRemoteCall(world)(...call);
    core.persistence.factory = () => new PersistenceManager(core, { disk: realDisk });
    core.replication.factory = () => new ReplicationNode(core);
    if (options.config !== undefined) applyConfig(core, options.config);
    this.session = createSynchronousSession(core);
    this.pendingCalls = new PendingCalls(core);
    if (isClockWorld(world))
      this.#stopWatchingActivity = world.watchActivity(
        () => this.activityCount,
        () => [core.identity.runId],
      );
  }

  /** Changes whenever a client connects or sends a request. */
  get activityCount(): number {
    const { connectionsReceived, inputBytes, commandsProcessed } = this.core.stats;
    return connectionsReceived + inputBytes + commandsProcessed;
  }

  /** Created on first use: an in-memory engine only needs it for `save` and the persistence commands. */
  get persistence(): PersistenceManager {
    const persistence = this.core.persistence.get();
    if (persistence instanceof PersistenceManager) return persistence;
    throw new TypeError('the persistence of an engine must be a PersistenceManager');
  }

  /** Whether a request would run now, because the process is neither closed, stalled nor paused. */
  get isResponsive(): boolean {
    const { isClosed, stall, clients } = this.core;
    return !isClosed && !stall.isActive && clients.pause === undefined;
  }

  /** Returns a promise if a request would have to wait. It rejects if the process is killed meanwhile. */
  whenResponsive(): Promise<void> | undefined {
    if (this.isResponsive || this.core.isClosed) return undefined;
    this.#resumed ??= new Promise<void>((resolve) => (this.core.executor.onResume = resolve)).then(
      () => (this.#resumed = undefined),
    );
    return this.#resumed.then(() => {
      if (this.isKilled) throw new Error(KILLED);
      return this.whenResponsive();
    });
  }

  /** Locks a data directory, and loads its data. After an error, the caller must call `close`. */
  async open({ options, settings }: Storage, onLoading: () => void | Promise<void>): Promise<void> {
    const { core } = this;
    try {
      const directory = await openDataDirectory(options.dir);
      retainPackageFiles();
      this.#directoryLock = directory.lock;
      setParameters(core, { ...settings, dir: directory.path });
      const snapshots = new PersistenceManager(core, {
        directory: directory.path,
        disk: directory.lock.disk,
        lock: directory.lock,
        log: options.onLog,
      });
      core.persistence.set(snapshots);
      await snapshots.load(options, onLoading);
      this.#removeExitHandler = atExit(() => {
        const problem = snapshots.saveAtExit();
        void directory.lock.release();
        return problem;
      });
    } catch (error) {
      this.skipFinalSave();
      throw error;
    }
  }

  /** Writes the data as RDB and loads it again, which resets the encodings of values, as on a real restart or sync. */
  reloadData(): void {
    const options = { replacesExistingKeys: false, keepsExistingKeys: false, skipsSave: false };
    this.core.executor.runInternalWork(() => this.persistence.reload(options));
  }

  skipFinalSave(): void {
    if (this.core.persistence.ifCreated !== undefined) this.persistence.skipFinalSave();
    this.#removeExitHandler();
  }

  /** Stops at once, without saving. Call `close` afterwards to release the files. */
  kill(): void {
    this.hasPartialWrites ||= this.core.executor.busyScripts.script?.hasWritten() === true;
    this.isKilled = true;
    this.skipFinalSave();
    this.#stop(KILLED);
  }

  /** Saves the data, stops and releases the files. @throws Error if saving fails, after which it can be called again */
  async close(): Promise<void> {
    try {
      this.core.replication.ifCreated?.applyReceivedWrites();
      if (this.core.persistence.ifCreated !== undefined) await this.persistence.close();
    } finally {
      // Even if the data couldn't be saved, the engine must not keep the process alive.
      this.#stop('the engine was closed');
    }
    this.#removeExitHandler();
    await this.#directoryLock?.release();
    this.#directoryLock = undefined;
  }

  #stop(reason: string): void {
    this.core.close();
    this.pendingCalls.close(reason);
    this.core.executor.onResume();
    this.#stopWatchingActivity?.();
  }
}
