/** Core: wires together the parts of one Redis server: the keyspace, clients, command execution and monitoring. */

import type { CompileCache } from '../../base/script-call.ts';
import type { World } from '../../base/world.ts';
import { DEFAULT_BEHAVIOUR, type PublishedInfo, type ServerBehaviour } from '../compat/compat.ts';
import { MemoryGuard } from '../keyspace/usage/memory-guard.ts';
import { Users } from './acl/users.ts';
import { Clients } from './client/clients.ts';
import { PubSub } from './client/pubsub.ts';
import type { Session } from './client/session.ts';
import { Stall } from './client/stall.ts';
import { TrackingTable } from './client/tracking-table.ts';
import type { CommandTable } from './command/command-table.ts';
import { EffectStream } from './command/effect.ts';
import { ActiveExpiry } from './key/active-expiry.ts';
import { BlockedClients } from './key/blocked-clients.ts';
import { FieldExpiry } from './key/field-expiry.ts';
import { Keyspace } from './key/keyspace.ts';
import { WatchTable } from './key/watch.ts';
import { MemoryLimits } from './memory/memory-limits.ts';
import { CommandObserver } from './observe/command-observer.ts';
import { ServerIdentity } from './observe/server-identity.ts';
import { Stats } from './observe/stats.ts';
import { Config } from './parameter/config.ts';
import { Log } from './parameter/log.ts';
import { AofSync } from './port/aof-sync.ts';
import type { ClusterMembership } from './port/cluster-membership.ts';
import { Lazy } from './port/lazy.ts';
import type { Persistence } from './port/persistence.ts';
import type { PortRebinders } from './port/port-rebinders.ts';
import type { RemoteCall } from './port/remote-call.ts';
import type { InProcessReplication } from './port/replication.ts';
import type { ReplyLoss } from './port/reply-loss.ts';
import type { ScriptRunner } from './port/script-runner.ts';
import type { Serializer } from './port/serializer.ts';
import type { ServerFiles } from './port/server-files.ts';
import { Cron, type CronTask } from './run/cron.ts';
import { Executor, type ExecutorHost } from './run/executor.ts';

/** The settings that decide where data is stored, and which writes are durable. */
const STORAGE_SETTINGS: readonly (keyof Config)[] = [
  ...(['dir', 'dbfilename', 'save', 'stop-writes-on-bgsave-error'] as const),
  ...(['appendonly', 'appenddirname', 'appendfilename', 'appendfsync', 'no-appendfsync-on-rewrite'] as const),
];

export class Core implements ExecutorHost {
  readonly world: World;
  readonly config: Config;
  readonly compat: ServerBehaviour;
  publishedInfo: PublishedInfo | undefined;
  readonly log: Log;
  readonly identity: ServerIdentity;
  /** The command table, which engines share unless one uses `rename-command`. */
  commands: CommandTable;
  readonly executor: Executor;
  readonly cron: Cron;
  /** Identifies an engine together with its snapshots. Another engine that opens the same directory has its own. */
  origin = Symbol();

  readonly keyspace: Keyspace;
  readonly fieldExpiry: FieldExpiry = new FieldExpiry(this);
  readonly expiry: ActiveExpiry = new ActiveExpiry(this);
  readonly memory = new MemoryGuard();
  readonly limits: MemoryLimits = new MemoryLimits(this);

  readonly clients: Clients = new Clients(this);
  readonly stall: Stall = new Stall(this);
  readonly users: Users;
  readonly pubsub = new PubSub();
  readonly watches = new WatchTable();
  readonly waiting = new BlockedClients();
  readonly tracking: TrackingTable = new TrackingTable(this);

  readonly stats: Stats;
  readonly observer: CommandObserver;
  readonly effects = new EffectStream();

  readonly scripts = new Lazy<ScriptRunner>();
  /** Set for the servers of tests, which see the same scripts in every file. */
  compileCache: CompileCache | undefined;
  readonly replication = new Lazy<InProcessReplication<Core>>();
  readonly persistence = new Lazy<Persistence>();
  readonly logSync = new AofSync();
  serializer: Serializer | undefined;
  files: ServerFiles | undefined;
  /** Set once a test has called `loseReply`. */
  replyLoss: ReplyLoss | undefined;
  callRemote: RemoteCall | undefined;
  readonly listening: PortRebinders = {};
  cluster: ClusterMembership | undefined;
  isSentinel = false;
  allowsNoscriptCommands = false;
  onShutDown: () => void = () => this.close();
  /** Whether the engine has been closed. */
  isClosed = false;

  constructor(
    world: World,
    commands: CommandTable,
    config: Config = new Config(),
    compat: ServerBehaviour = DEFAULT_BEHAVIOUR,
  ) {
    this.world = world;
    this.config = config;
    this.log = new Log(config);
    this.compat = compat;
    this.commands = commands;
    this.stats = new Stats(commands.idCount, config);
    this.users = new Users({ commands, config, compat });
    this.users.setDefaultPassword(config.requirepass);
    this.keyspace = new Keyspace(this);
    this.identity = new ServerIdentity(world);
    this.executor = new Executor(this);
    this.observer = new CommandObserver(this);
    this.observer.refreshTimingSettings();
    this.cron = new Cron(this, this.#cronTasks());
    this.limits.applyConfig();
  }

  #cronTasks(): readonly CronTask[] {
    const { stats, world, expiry, limits, clients, executor } = this;
    const never = () => undefined;
    return [
      { run: () => stats.measureRates(world.monotonicMs()), nextDueAtMs: never },
      expiry,
      { run: () => limits.eviction?.tick(), nextDueAtMs: never },
      {
        run: () => executor.busyScripts.runWhenIdle(() => clients.closeIdle()),
        nextDueAtMs: () => clients.nextIdleTimeoutAtMs(),
      },
      { run: never, nextDueAtMs: () => this.#saveIfDue() },
    ];
  }

  /** Starts a snapshot if one is due, unless a slow script is running. Returns the time of the next check. */
  #saveIfDue(): number | undefined {
    const persistence = this.persistence.ifCreated;
    if (persistence === undefined) return undefined;
    return this.executor.busyScripts.isActive ? this.world.nowMs() : persistence.tick();
  }

  /** Starts or stops rejecting commands with LOADING. */
  setLoading(isLoading: boolean): void {
    this.keyspace.isLoading = isLoading;
    this.executor.setRejectionSource('loading', isLoading);
  }

  /** Removes all references to a disconnecting client. */
  forgetSession(session: Session): void {
    if (session.waiter !== undefined) this.waiting.remove(session.waiter);
    session.waiter = undefined;
    this.watches.unwatch(session);
    this.pubsub.unsubscribeAll(session);
    if (session.isMonitor) this.observer.setMonitor(session, false);
    this.replication.ifCreated?.replicas.onDisconnect(session);
    this.limits.clientMemory?.forget(session);
    this.limits.eviction?.overhead.forget(session);
    if (session.tracking !== undefined) this.tracking.stop(session);
  }

  /**
   * Replaces the data, configuration and scripts with copies from another core.
   * @throws ErrorReply OOM if there isn't enough memory, in which case nothing is changed
   */
  copyFrom(other: Core): void {
    this.copyDataFrom(other);
    this.replication.ifCreated?.dataReplaced();
    this.copySettingsFrom(other);
    this.scripts.ifCreated?.flush();
    for (const source of other.scripts.ifCreated?.sources().values() ?? []) this.scripts.get()?.load(source);
  }

  /** Replaces the configuration and the users with copies from another core. */
  copySettingsFrom(other: Core): void {
    // With the other engine's settings, this one would stop saving its data, or save it in other files.
    const isFromElsewhere = this.persistence.ifCreated?.path !== undefined && this.origin !== other.origin;
    const kept = isFromElsewhere ? STORAGE_SETTINGS : (['appendonly'] as const);
    Object.assign(
      this.config,
      other.config,
      Object.fromEntries(kept.map((name) => [name, this.config[name]])),
    );
    this.limits.applyConfig();
    this.users.copyFrom(other.users);
    for (const session of this.clients.sessions.values()) session.refreshGuardFlags();
    this.observer.refreshTimingSettings();
    this.keyspace.eventMask = other.keyspace.eventMask;
  }

  /**
   * Copies only the data and functions, as in a replica's full sync. With `sharesValues`, collections aren't
   * cloned, so a command that changes one also changes it in `other`.
   * @throws ErrorReply OOM if there isn't enough memory
   */
  copyDataFrom(other: Core, { sharesValues = false } = {}): void {
    other.replication.ifCreated?.applyReceivedWrites();
    const contents = other.keyspace.databases.map((db) => db.copyContents(this.memory, sharesValues));
    for (const db of this.keyspace.databases) {
      const source = other.keyspace.databases[db.index];
      const copy = contents[db.index];
      this.watches.touchAll(db, source);
      if (copy === undefined) db.clear();
      else db.replaceContents(copy);
      this.waiting.markAllReady(db);
    }
    this.cluster?.dataReplaced();
    this.fieldExpiry.copyFrom(other.fieldExpiry);
    this.tracking.invalidateAll();
    const functions = other.scripts.ifCreated?.functions;
    if (functions !== undefined) this.scripts.get()?.functions.copyFrom(functions);
    else this.scripts.ifCreated?.functions.flush();
    this.executor.runInternalWork(() => {});
    this.cron.isAsleep = true;
  }

  /** Cancels all timers and closes all sessions. */
  close(): void {
    this.isClosed = true;
    this.stall.abandon();
    this.cron.close();
    this.expiry.stop();
    this.replication.ifCreated?.close();
    this.executor.busyScripts.abandon();
    this.clients.closeAll();
  }
}
