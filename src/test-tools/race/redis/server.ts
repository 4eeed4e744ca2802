/** The embedded Redis on which schedules run. It resets its data before each one, and records which keys each step touches. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SERVERS_KEY } from '../../../base/clock/test-servers.ts';
import { realSetImmediate } from '../../../base/event-loop.ts';
import type { Reply } from '../../../base/reply.ts';
import type { World } from '../../../base/world.ts';
import { type Peer, type Session, SILENT_PEER } from '../../../embedded/core/client/session.ts';
import { type Command, FLAGS } from '../../../embedded/core/command/command.ts';
import type { EffectGroup } from '../../../embedded/core/command/effect.ts';
import { keyPositions } from '../../../embedded/core/command/key-spec.ts';
import { Engine } from '../../../embedded/engine/engine.ts';
import { optionsFromEnvironment } from '../../../embedded/engine/option/environment.ts';
import { getNameTable } from '../../../embedded/network/command-names.ts';
import type { NameTable } from '../../../embedded/wire/name-table.ts';
import { createSentinelCommands } from '../../testing/client-commands.ts';
import { createClusterCommand } from '../../testing/cluster.ts';
import type { Servers } from '../../testing/servers.ts';
import { type Access, Footprint, type Write } from '../runtime/actor.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';
import { DataCopy } from './data-copy.ts';
import { formatArgument } from './format-reply.ts';
import {
  countActiveJobs,
  hasUnfinishedJobs,
  isHousekeeping,
  type Queue,
  recogniseQueue,
} from './job-queues.ts';
import { runsLockScript } from './lock-scripts.ts';
import { hasUndeclaredKeys, type KeyWrite } from './seeded-keys.ts';
import { SetupCache } from './setup-cache.ts';

/** The address that clients appear to be connected to, whatever address they were given. */
export const SERVER_ADDRESS = { host: '127.0.0.1', port: 6379 };

/**
 * Resource names for shared state other than a single key. They can't collide with keys, whose names start with a
 * database number.
 */
export const ALL_KEYS_RESOURCE = 'all keys';
const PUBSUB_RESOURCE = 'pub/sub channels';
const REPLICATION_RESOURCE = 'replication';

/** A search starts again when it meets a new queue, unless the queues' names seem to be random. */
const MAX_QUEUE_RESTARTS = 10;

export type Argv = readonly ByteString[];

export interface KeyLocation {
  readonly db: number;
  readonly key: ByteString;
}

/** A key that a request has used, directly or in its script or transaction. */
export interface KeyAccess {
  readonly location: KeyLocation;
  readonly hasExisted: boolean;
  /** Whether the request could write, and has looked at the key before it created it. */
  isTested: boolean;
  /** Whether a command would write to the key even if it exists. */
  mayOverwrite: boolean;
}

/** The result of the `data` option. */
interface StartingData {
  /** TTLs and stream IDs depend on the time, so the data only applies to schedules that start at this one. */
  readonly startMs: number;
  readonly install: () => void;
  /** Returns the writes as one string, in which random IDs can be looked up. */
  readonly describe: () => string;
}

export function resourceName({ db, key }: KeyLocation): string {
  return `${db} ${key}`;
}

export class RedisServer {
  readonly engine: Engine;
  readonly commandTable: NameTable<Command>;
  /** Counts the commands, scripts and transactions that have changed data. */
  writeCount = 0;
  /** The messages that the callers have published in this schedule, except those of tidelock's locks. */
  publishedMessages: (Write & { readonly channel: string; readonly message: ByteString })[] = [];
  /** The job queues that any schedule has used. */
  readonly queues = new Map<string, Queue>();
  /** If set, it is called after each scheduled request. */
  onKeyAccesses: ((accesses: readonly KeyAccess[]) => void) | undefined;
  /** If set, it is called before each command that may write. */
  onWrite: ((write: KeyWrite) => void) | undefined;
  startingData: StartingData | undefined;
  readonly setupCache = new SetupCache({
    run: ({ db, argv }) => this.#runInternalRequest(db, argv),
    copyData: () => this.#copyData(),
  });
  /** The keys that the callers' steps have used in any schedule. */
  readonly #usedResources = new Set<string>();
  readonly #accessByKey = new Map<string, KeyAccess>();
  readonly #runtime: RaceRuntime;
  readonly #inspectorSession: Session;
  /** For the `lag` fault: a replica that always lacks the last write. */
  readonly #replica: RedisServer | undefined;
  /** Every new client sends INFO, which takes longer than the rest of a typical schedule's commands. */
  #readyCheckReply: Reply | undefined;
  #unreplicatedWrite: EffectGroup | undefined;
  /** The last copy whose values the server has borrowed. */
  #installedCopy: DataCopy | undefined;
  /** The scheduled request that is running, and its footprint. */
  #runningRequest: { readonly request: Request; readonly footprint: Footprint } | undefined;

  constructor(runtime: RaceRuntime, { hasReplica = false } = {}) {
    this.#runtime = runtime;
    this.engine = createEngine(runtime);
    const { core } = this.engine;
    this.#replica = hasReplica ? new RedisServer(runtime) : undefined;
    this.#inspectorSession = this.openSession(SILENT_PEER);
    this.#inspectorSession.resp = 3;
    // Any credentials are accepted, and cluster and Sentinel clients find a single node.
    const commands = createSentinelCommands(core, SERVER_ADDRESS);
    const cluster = createClusterCommand(SERVER_ADDRESS);
    this.commandTable = getNameTable({ get: (name) => (name === 'cluster' ? cluster : commands.get(name)) });
    // Record keys in `invoke`, because every command passes through it, including those inside transactions and
    // scripts.
    const invoke = core.executor.invoke.bind(core.executor);
    core.executor.invoke = (command, argv) => {
      if (command.name === 'eval' || command.name === 'evalsha') this.#recordQueue(argv);
      this.#installedCopy?.recordCommand(command, argv);
      if (command.mask & FLAGS.write) this.onWrite?.({ db: core.executor.ctx.db.index, command, argv });
      if (this.#runningRequest !== undefined) {
        addKeysToFootprint(this.#runningRequest.footprint, core.executor.ctx.db.index, { command, argv });
        if (this.onKeyAccesses) this.#recordAccesses(command, argv, this.#runningRequest.request);
        if (/^s?publish$/.test(command.name))
          this.#recordPublishedMessage(argv, this.#runningRequest.request);
      }
      return invoke(command, argv);
    };
    core.effects.listen((group) => {
      this.writeCount++;
      this.replicate();
      this.#unreplicatedWrite = group;
    });
  }

  #recordAccesses(command: Command, argv: Argv, request: Request): void {
    if (command.group === 'scripting') return;
    const tests =
      createsOnlyIfMissing(command, argv) ||
      (request.command?.group === 'scripting' && (command.mask & FLAGS.readonly) !== 0);
    for (const key of this.listKeys(argv)) {
      const location = { db: this.engine.core.executor.ctx.db.index, key };
      const exists = this.hasKey(location);
      const access = this.#accessByKey.getOrInsertComputed(resourceName(location), () => ({
        location,
        hasExisted: exists,
        isTested: false,
        mayOverwrite: false,
      }));
      access.isTested ||= tests && exists === access.hasExisted;
      access.mayOverwrite ||= (command.mask & FLAGS.write) !== 0 && !createsOnlyIfMissing(command, argv);
    }
  }

  hasKey({ db, key }: KeyLocation): boolean {
    return this.engine.core.keyspace.databases[db]?.peekWithoutDeleting(key) !== undefined;
  }

  isQueueKey(resource: string): boolean {
    return [...this.queues.keys()].some((prefix) => resource.startsWith(prefix));
  }

  #recordQueue(argv: Argv): void {
    const queue = recogniseQueue(this.engine.core.executor.ctx.db.index, argv.slice(3, 3 + Number(argv[2])));
    if (queue === undefined || this.queues.has(`${queue.db} ${queue.prefix}`)) return;
    this.queues.set(`${queue.db} ${queue.prefix}`, queue);
    this.#runtime.needsRestart ||= this.queues.size <= MAX_QUEUE_RESTARTS;
  }

  findQueueRole(argv: Argv): 'housekeeping' | 'job' | undefined {
    if (this.queues.size === 0) return undefined;
    // Bee-Queue checks each of its scripts when it connects.
    if (/^script,exists$/i.test(`${argv.slice(0, 2)}`)) return 'housekeeping';
    const keys = this.listKeys(argv);
    const queue = [...this.queues.values()].find(({ prefix }) => keys[0]?.startsWith(prefix));
    return queue && (isHousekeeping(queue, this.callerFor(queue), keys) ? 'housekeeping' : 'job');
  }

  /** Whether a resource is the key in which a queue stores its settings, once, when it connects. */
  isQueueMetadata(resource: string): boolean {
    return resource.endsWith(':meta') && this.queues.has(resource.slice(0, -'meta'.length));
  }

  get hasSeveralActiveJobs(): boolean {
    return [...this.queues.values()].some((queue) => countActiveJobs(queue, this.callerFor(queue)) > 1);
  }

  get hasUnfinishedJobs(): boolean {
    return [...this.queues.values()].some((queue) => hasUnfinishedJobs(queue, this.callerFor(queue)));
  }

  /** Whether a step has run outside every job queue while one of them had several active jobs. */
  overlapsAnotherJob({ reads, writes }: Footprint): boolean {
    return (
      reads.size + writes.size > 0 &&
      ![...reads, ...writes].some((name) => this.isQueueKey(name)) &&
      this.hasSeveralActiveJobs
    );
  }

  callerFor({ db }: Queue): (...args: readonly string[]) => Reply {
    return (...args) => this.runInternalCommand(db, ...args);
  }

  listKeys(argv: Argv): readonly ByteString[] {
    return keyPositions(this.findCommand(argv)?.keys ?? [], argv)?.map((at) => argv[at]!) ?? [];
  }

  /** The published messages, without those by which the clients of a job queue keep each other informed. */
  get applicationMessages(): readonly Write[] {
    const prefixes = [...this.queues.values()].map(({ prefix }) => prefix);
    return this.publishedMessages.filter(({ channel }) => !prefixes.some((each) => channel.startsWith(each)));
  }

  #recordPublishedMessage([, ...args]: Argv, { command, argv }: Request): void {
    // Libraries publish from their scripts to wake a waiting client, which only happens if calls overlap.
    const mayBeHarmless = command?.group === 'scripting';
    if (mayBeHarmless && runsLockScript(argv)) return;
    this.publishedMessages.push({
      kind: 'message',
      text: `PUBLISH ${args.map(formatArgument).join(' ')}`,
      mayBeHarmless,
      channel: args[0] ?? '',
      message: args[1] ?? bytes(''),
    });
  }

  get elapsedMs(): number {
    return this.#runtime.clock.elapsedMs;
  }

  openSession(peer: Peer): Session {
    const session = this.engine.core.clients.open(peer);
    session.scriptRunOptions = { maySuspend: false };
    return session;
  }

  select(session: Session, db: number): void {
    session.db = this.engine.core.keyspace.databases[db] ?? session.db;
  }

  findCommand(argv: Argv): Command | undefined {
    return this.engine.core.commands.find(argv[0]!);
  }

  /** Returns the most that a command can touch. */
  predictAccess(argv: Argv): Access {
    const command = this.findCommand(argv);
    if (command === undefined) return { store: 'redis' };
    // Other callers' steps cause the replies to these commands, at any time.
    if (command.mask & FLAGS.blocking || /^[ps]?subscribe$/.test(command.name)) return { store: 'memory' };
    const keys = this.listKeys(argv);
    if (keys.length === 0 || hasUndeclaredKeys(command)) return { store: 'redis' };
    return { store: 'redis', keys, isRead: (command.mask & FLAGS.readonly) !== 0 };
  }

  /** Runs a command and adds its keys to `footprint`. Returns undefined if the command blocks. */
  execute(session: Session, request: Request, footprint?: Footprint): Reply | undefined {
    const { executor } = this.engine.core;
    if (request.command?.name === 'evalsha') this.#copyScript(request.argv[1]!);
    if (footprint === undefined) {
      const run = () => executor.execute(session, request.command, request.argv);
      const isReadyCheck = request.command?.name === 'info' && request.argv.length === 1;
      if (isReadyCheck && this.#runtime.scheduledActor) return (this.#readyCheckReply ??= run());
      return this.setupCache.execute(session, request, run);
    }
    const { writeCount } = this;
    const own = new Footprint();
    this.#runningRequest = { request, footprint: own };
    const reply = executor.execute(session, request.command, request.argv);
    this.#runningRequest = undefined;
    this.onKeyAccesses?.([...this.#accessByKey.values()]);
    this.#accessByKey.clear();
    const { locks } = this.#runtime;
    if (locks.tokens.size > 0 && runsLockScript(request.argv))
      for (const name of own.potentialWrites) locks.ownResources.add(name);
    const hasWritten = this.writeCount !== writeCount || reply === undefined;
    if (this.#replica !== undefined) footprint[hasWritten ? 'writes' : 'reads'].add(REPLICATION_RESOURCE);
    for (const name of [...own.reads, ...own.potentialWrites]) this.#usedResources.add(name);
    for (const name of own.reads) footprint.reads.add(name);
    for (const name of own.potentialWrites) {
      footprint.potentialWrites.add(name);
      footprint[hasWritten || name === PUBSUB_RESOURCE ? 'writes' : 'reads'].add(name);
    }
    footprint.conflictsWithAll ||= own.conflictsWithAll;
    return reply;
  }

  /** An application may have loaded a script on import, into a server of `tidelock/register`, and never load it again. */
  #copyScript(sha: ByteString): void {
    const scripts = this.engine.core.scripts.get();
    if (scripts === undefined || scripts.exists(sha)) return;
    const servers: Partial<Pick<Servers, 'findScript'>> | undefined = Reflect.get(globalThis, SERVERS_KEY);
    const source = servers?.findScript?.(sha);
    if (source !== undefined) scripts.load(source);
  }

  get isReplicaBehind(): boolean {
    return this.#replica !== undefined && this.#unreplicatedWrite !== undefined;
  }

  readFromReplica({ db }: Session, { argv }: Request, footprint: Footprint): Reply | undefined {
    footprint.conflictsWithAll = true;
    return this.#replica?.runInternalCommand(db.index, ...argv);
  }

  /** Lets the replica catch up. */
  replicate(): void {
    for (const { db, argv } of this.#unreplicatedWrite ?? []) this.#replica?.runInternalCommand(db, ...argv);
    this.#unreplicatedWrite = undefined;
  }

  /** Runs a command on the explorer's own session, outside any schedule. */
  runInternalCommand(db: number, ...args: readonly string[]): Reply {
    return this.#runInternalRequest(db, args.map(bytes));
  }

  #runInternalRequest(db: number, argv: Argv): Reply {
    this.select(this.#inspectorSession, db);
    return this.execute(this.#inspectorSession, { argv, command: this.findCommand(argv) }) as Reply;
  }

  findKeys(accepts: (key: ByteString) => boolean = () => true): readonly KeyLocation[] {
    return this.engine.core.keyspace.databases.flatMap((database) =>
      database.keys(accepts).map((key) => ({ db: database.index, key })),
    );
  }

  findKeysWithTtl(accepts?: (key: ByteString) => boolean): readonly KeyLocation[] {
    const { databases } = this.engine.core.keyspace;
    if (databases.every(({ volatileSize }) => volatileSize === 0)) return [];
    return this.findKeys(accepts).filter(({ db, key }) => databases[db]?.expiryOf(key) !== undefined);
  }

  listKeysWithFieldTtls(): readonly ByteString[] {
    const { keyspace, fieldExpiry } = this.engine.core;
    return keyspace.databases.flatMap((db) => fieldExpiry.keysIn(db));
  }

  /** Whether a key has a TTL, and a caller could notice when it expires. */
  get hasUsedKeyWithTtl(): boolean {
    const used = this.#usedResources;
    return this.findKeysWithTtl().some(
      (place) => used.has(ALL_KEYS_RESOURCE) || used.has(resourceName(place)),
    );
  }

  /** Runs `write` on the empty server, and keeps the result as the data that `runSetup` starts with. */
  async recordStartingData(write: () => Promise<void>): Promise<void> {
    const { onWrite } = this;
    const writes: string[] = [];
    this.reset();
    this.onWrite = ({ argv }) => writes.push(argv.join(' '));
    await write().finally(() => (this.onWrite = onWrite));
    const text = writes.join(' ');
    this.startingData = { startMs: this.#runtime.startMs, install: this.#copyData(), describe: () => text };
  }

  /** Call this after `reset`. A replica has to see each write of `setup`, so none is skipped then. */
  async runSetup(setup: () => Promise<void>): Promise<void> {
    if (this.startingData !== undefined) {
      this.startingData.install();
      this.#runtime.seeded.push(this.startingData.describe);
    }
    if (this.#replica === undefined) this.setupCache.begin(this.#runtime.clock.nowMs);
    try {
      await setup();
    } finally {
      for (const write of this.setupCache.end()) this.onWrite?.(write);
    }
  }

  #copyData(): () => void {
    const copy = new DataCopy(this.engine.core, () => createEngine(this.#runtime).core);
    return () => {
      copy.install(this.engine.core);
      this.#installedCopy = copy;
      this.#unreplicatedWrite = undefined;
      this.#replica?.engine.core.copyDataFrom(copy.original);
    };
  }

  /** Copies the data and functions, and returns a function that adds them again after `reset`. */
  snapshotData(): () => void {
    const functions = this.runInternalCommand(0, 'FUNCTION', 'DUMP') as ByteString;
    const keys = this.findKeys().map(({ db, key }) => {
      const ttlMs = String(Math.max(0, this.runInternalCommand(db, 'PTTL', key) as number));
      return { db, words: [key, ttlMs, this.runInternalCommand(db, 'DUMP', key) as ByteString] };
    });
    return () => {
      this.runInternalCommand(0, 'FUNCTION', 'RESTORE', functions);
      for (const { db, words: args } of keys) this.runInternalCommand(db, 'RESTORE', ...args);
    };
  }

  /**
   * Deletes all data and functions. Scripts stay cached, because clients that outlive a schedule remember having loaded
   * them.
   */
  reset(): void {
    this.publishedMessages = [];
    this.runInternalCommand(0, 'FLUSHALL');
    this.runInternalCommand(0, 'FUNCTION', 'FLUSH');
  }
}

export interface Request {
  readonly argv: Argv;
  readonly command: Command | undefined;
}

function createEngine(runtime: RaceRuntime): Engine {
  return new Engine({ world: createEngineWorld(runtime), ...optionsFromEnvironment() });
}

/** The engine needs no timers, because the scheduler ends blocking commands itself. */
function createEngineWorld(runtime: RaceRuntime): World {
  return {
    nowMs: () => runtime.clock.nowMs,
    nowMicros: () => runtime.clock.nowMicros,
    monotonicMs: () => runtime.clock.elapsedMs,
    // Return a constant, so that random commands such as SPOP depend only on the data.
    random: () => 0.5,
    randomName: (size) => '00'.repeat(size),
    setTimer: () => ({ cancel: () => {} }),
    defer: realSetImmediate,
  };
}

function createsOnlyIfMissing({ name }: Command, argv: Argv): boolean {
  if (name === 'set') return argv.slice(3).some((option) => option.toLowerCase() === 'nx');
  return name === 'setnx' || name === 'msetnx' || name === 'hsetnx';
}

function addKeysToFootprint(
  footprint: Footprint,
  db: number,
  { command, argv }: Request & { command: Command },
): void {
  // Don't record the keys that a script declares. They matter only if the script's commands use them, and those
  // commands are recorded themselves.
  if (command.group === 'scripting') return;
  if (command.group === 'pubsub') footprint.potentialWrites.add(PUBSUB_RESOURCE);
  let count = 0;
  for (const spec of command.keys ?? []) {
    const flags = spec.flagsOf?.(argv) ?? spec.flags;
    if (flags.includes('not_key')) continue;
    const resources = flags.startsWith('RO') ? footprint.reads : footprint.potentialWrites;
    for (const at of keyPositions([spec], argv) ?? []) {
      resources.add(resourceName({ db, key: argv[at]! }));
      count++;
    }
  }
  if ((count > 0 && !hasUndeclaredKeys(command)) || (command.mask & (FLAGS.write | FLAGS.readonly)) === 0)
    return;
  footprint.conflictsWithAll = true;
  footprint[command.mask & FLAGS.write ? 'potentialWrites' : 'reads'].add(ALL_KEYS_RESOURCE);
}
