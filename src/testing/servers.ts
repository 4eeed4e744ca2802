/**
 * Servers: the engines that replace the servers of a test, one for each address that a client uses. The test and the
 * code under test must get the same engines, whichever entry of this package and whichever module system they use. So
 * there is one instance, on the global object, and `reset` empties it. Each entry may contain its own copy of this
 * code; only the copy that created an engine may open connections to it, so they are opened here.
 */

import { RealWorld } from '../base/world.ts';
import type { CommandsByName } from '../core/command/command-table.ts';
import type { Core } from '../core/core.ts';
import { Engine } from '../engine/engine.ts';
import { applyConfig } from '../engine/option/config-option.ts';
import { optionsOfTests } from '../engine/option/environment.ts';
import type { Snapshot } from '../engine/snapshot.ts';
import { namesOf } from '../server/command-names.ts';
import { InProcessSocket } from '../server/in-process-socket.ts';
import { type SocketlessOptions, SocketlessStream, socketless } from '../server/ioredis-connector.ts';
import { fetchFromEngine } from '../upstash/fetch.ts';
import { type Address, type ConnectOptions, normalizeAddress, toAddress } from './address.ts';
import { commandsOfSentinel, commandsOfServer, type Node } from './client-commands.ts';
import { commandsOfNode } from './cluster.ts';
import { FakeTimerWorld } from './fake-timer.ts';
import { type ServerSettings, ServersConfig, type ServersOptions } from './server-option.ts';
import { type Entrance, localSocket, socketPath } from './unix-socket.ts';
import { gateOfParent } from './worker-thread.ts';

/** The address that clients of clusters and sentinels are told when they use a socket; they continue to use it. */
const NODE: Node = { host: 'localhost', port: 6379 };

/** What a client finds at the end of a socket, by its kind. */
const COMMANDS = {
  single: commandsOfServer,
  cluster: (core: Core) => commandsOfNode(core, NODE),
  sentinel: (core: Core) => commandsOfSentinel(core, NODE),
} as const;

/** Jest defines this object in every module. It has the method since Jest 29.5. */
declare const jest: { isEnvironmentTornDown?(): boolean } | undefined;

/** Whether the test file that has loaded this code is over, but not the process. */
const haveTestsEnded = (): boolean => typeof jest !== 'undefined' && jest.isEnvironmentTornDown?.() === true;

/** How often that is asked. */
const END_CHECK_MS = 1_000;

/** A server of a cluster or a replica set. */
interface StartedNode extends Node {
  readonly isRunning: boolean;
  /** In a cluster: the address that the node tells its clients. */
  readonly announced?: { readonly port: number };
  readonly engine: { call(name: string, ...args: readonly string[]): unknown };
}

/** A `Cluster` of this package. */
export interface StartedCluster {
  readonly nodes: readonly StartedNode[];
  ioredis(): readonly [
    startupNodes: readonly { readonly host: string; readonly port: number }[],
    options: { readonly redisOptions: SocketlessOptions },
  ];
  nodeRedis(): {
    readonly rootNodes: readonly { readonly url: string }[];
    readonly defaults?: { readonly password: string };
  };
}

/** A `ReplicaSet` of this package. */
export interface StartedReplicaSet {
  readonly nodes: readonly StartedNode[];
  ioredis(): {
    readonly name: string;
    readonly sentinels: { host: string; port: number }[];
    readonly password?: string;
  };
  nodeRedis(): {
    readonly name: string;
    readonly sentinelRootNodes: { host: string; port: number }[];
    readonly nodeClientOptions?: { readonly password: string };
  };
}

/** The embedded servers behind `tidelock/ioredis` and `tidelock/redis`. */
export class Servers {
  /**
   * A cluster that the test has started, to which all clients of clusters then connect, whatever addresses they are given.
   * Without one, they find a single node.
   *
   * @example
   * servers.cluster = await Cluster.start({ masters: 3, replicas: 1 });
   */
  cluster: StartedCluster | undefined;
  /**
   * A master with replicas that the test has started, to which all clients that ask sentinels then connect, whatever
   * addresses and name they are given. Without one, they find a server whose host is the name of the master.
   *
   * @example
   * servers.replicaSet = await ReplicaSet.start({ replicas: 2 });
   */
  replicaSet: StartedReplicaSet | undefined;
  readonly #engines = new Map<string, Engine>();
  readonly #blank = new Map<Engine, Snapshot>();
  /** The commands of each engine for in-process clients. Connections that share them also share a name cache. */
  readonly #commands = new Map<Engine, CommandsByName>();
  /** Addresses at which an engine really listens. */
  readonly #listening = new Set<string>();
  #config = new ServersConfig();
  #refusedPath: string | undefined;
  /** The sockets for clients of each kind. */
  readonly #paths = {
    single: new Map<Engine, string>(),
    cluster: new Map<Engine, string>(),
    sentinel: new Map<Engine, string>(),
  };
  readonly #entrances = new Map<Engine, Entrance[]>();
  readonly #stopped = new Set<Engine>();
  /** In a thread of the code under test: the servers are elsewhere. */
  readonly #gate = gateOfParent();

  /**
   * Sets which addresses exist and how their servers are configured, replacing the previous call's options. Call it in a
   * setup file, before clients connect. `reset` keeps these options.
   * @throws TypeError for an invalid option, or if it would change `databases` of a server that already exists
   *
   * @example
   * servers.configure({ addresses: ['localhost:6379'] }); // all other addresses are refused
   * servers.configure({ password: 'secret', databases: 32 });
   */
  configure(options: ServersOptions): void {
    const config = new ServersConfig(options);
    // Validates everything before anything changes.
    createEngine(config.settingsFor(''));
    const changes = [...this.#blank.keys()].map((engine) => {
      const [address = ''] = [...this.#engines].find(([, each]) => each === engine) ?? [];
      const settings = config.settingsFor(address);
      const { databases } = engine.core.config;
      if ((settings.databases ?? databases) !== databases)
        throw new TypeError(
          `The server at ${address} already exists with ${databases} databases. ` +
            'Call servers.configure() before anything uses it, or set TIDELOCK_DATABASES.',
        );
      return { engine, settings, blank: createEngine({ ...settings, databases }).snapshot() };
    });
    this.#config = config;
    for (const { engine, settings, blank } of changes) {
      engine.call('CONFIG', 'SET', 'requirepass', settings.password ?? '');
      applyConfig(engine.core, settings.config ?? {});
      this.#blank.set(engine, blank);
    }
  }

  /**
   * The engine for an address; created at the first call.
   * @throws Error in a thread that the code under test has started
   *
   * @example
   * servers.at().call('SET', 'greeting', 'hello'); // what `new Redis()` will find
   * servers.at('redis://cache:6380').call('DBSIZE');
   */
  at(address?: Address): Engine {
    if (this.#gate !== undefined)
      throw new Error(
        'the servers are in the thread that has started this one: here, only clients reach them',
      );
    const place = normalizeAddress(address);
    return this.#engines.get(place) ?? this.#add(place, createEngine(this.#config.settingsFor(place)));
  }

  /** Uses the same engine for several addresses: the nodes of a cluster. */
  join(addresses: readonly Address[]): Engine {
    const all = addresses.map(normalizeAddress);
    const existing = all.filter((place) => this.#exists(place));
    const places = existing.length > 0 ? existing : all;
    const known = places.find((place) => this.#engines.has(place)) ?? places[0];
    const engine = this.at(known);
    for (const place of places) if (!this.#engines.has(place)) this.#engines.set(place, engine);
    return engine;
  }

  /**
   * Stops a server, to test what happens without it: connections break, and new ones are refused with ECONNREFUSED. It
   * keeps its data. For a server of a cluster or a replica set that the test has started, use `kill`.
   *
   * @example
   * await servers.stop('redis://cache:6380');
   * await servers.start('redis://cache:6380');
   */
  async stop(address?: Address): Promise<void> {
    const engine = this.at(address);
    if (this.#stopped.has(engine)) return;
    this.#stopped.add(engine);
    for (const type of ['normal', 'pubsub']) engine.call('CLIENT', 'KILL', 'TYPE', type);
    await Promise.all(this.#entrancesOf(engine).map((each) => each.close()));
  }

  /** Lets clients connect again to a server that was stopped. */
  async start(address?: Address): Promise<void> {
    await this.#open(this.at(address));
  }

  /** Adds another way to an engine, which `stop` closes and `start` opens. */
  async addEntrance(engine: Engine, entrance: Entrance): Promise<void> {
    this.#entrancesOf(engine).push(entrance);
    if (!this.#stopped.has(engine)) await entrance.open();
  }

  /**
   * Resets every server: no data, no scripts, default parameters. Clients stay connected, and stopped servers start. A
   * cluster or replica set that the test has started keeps its parameters.
   */
  reset(): void {
    for (const engine of this.#stopped) void this.#open(engine);
    for (const [engine, blank] of this.#blank) engine.restore(blank);
    for (const group of [this.cluster, this.replicaSet]) group?.nodes.forEach(empty);
  }

  /**
   * Gives up all timers, and the ports of servers without clients. Jest runs many test files in one process: each would stay in
   * its memory with all modules that it has loaded.
   */
  async release(): Promise<void> {
    for (const { core } of this.#blank.keys()) if (core.world instanceof FakeTimerWorld) core.world.end();
    const unused = [...this.#blank.keys()].filter(({ core }) => core.clients.sessions.size === 0);
    await Promise.all(unused.flatMap((engine) => this.#entrancesOf(engine).map((each) => each.close())));
  }

  /** Records a TCP address at which an engine listens. It exists even if `addresses` doesn't list it. @internal */
  addListeningAddress(engine: Engine, address: Address): void {
    this.#engines.set(normalizeAddress(address), engine);
    this.#listening.add(normalizeAddress(address));
  }

  /** @internal */
  listensAt(address: Address): boolean {
    return this.#listening.has(normalizeAddress(address));
  }

  /** Whether connections to an address are left alone: it is passed through, or belongs to a started group. @internal */
  isReal(address: Address): boolean {
    const place = normalizeAddress(address);
    const nodes = [this.cluster?.nodes, this.replicaSet?.nodes, this.replicaSet?.ioredis().sentinels].flat();
    return (
      this.#config.passesThrough(place) || nodes.some((node) => node && normalizeAddress(node) === place)
    );
  }

  /** Whether any of these addresses exists and isn't stopped. @internal */
  isReachable(addresses: readonly Address[]): boolean {
    return addresses.some((address) => {
      const place = normalizeAddress(address);
      const engine = this.#engines.get(place);
      return (this.#exists(place) || this.isReal(address)) && !(engine && this.#stopped.has(engine));
    });
  }

  /** The node of `cluster` for a client with these seed addresses that connects to `address`; undefined if refused. @internal */
  findClusterNode(seeds: readonly Address[], address: Address): Node | undefined {
    const { nodes = [] } = this.cluster ?? {};
    const place = normalizeAddress(address);
    if (!this.isReachable(seeds)) return undefined;
    const node = nodes.find((each) => normalizeAddress(each) === place);
    if (node !== undefined) return { host: node.host, port: node.port };
    // Any other address is a seed, or one that a node announces.
    const announced = nodes.find(
      (each) => each.announced !== undefined && place.endsWith(`:${each.announced.port}`),
    );
    const isSeed = seeds.some((seed) => normalizeAddress(seed) === place);
    if (isSeed && !this.isReachable([address])) return undefined;
    const found = (isSeed ? undefined : announced) ?? nodes.find(({ isRunning }) => isRunning);
    return found && { host: found.host, port: found.port };
  }

  /** The path of a socket at which nothing listens. @internal */
  get refusedPath(): string {
    return (this.#refusedPath ??= socketPath(new RealWorld().randomName(8)));
  }

  /** Options that connect an ioredis client to the server of an address. `via` lists the sentinels that it would ask. */
  connect(address: Address, via: readonly Address[] = [address]): SocketlessOptions {
    if (this.#gate !== undefined) return this.#gate.connector('pathTo', address, via);
    const engine = this.at(address);
    return this.#socketless(engine, this.#commandsOf(engine), via);
  }

  /** Opens a connection for a client that has asked for a socket. In a worker thread, returns where to open one. @internal */
  openSocket(options: ConnectOptions): InProcessSocket | { readonly path: string } {
    const address = toAddress(options);
    if (this.#gate !== undefined) return { path: this.pathTo(address) };
    const engine = this.at(address);
    const refusedAt = this.isReachable([address]) ? undefined : options;
    return new InProcessSocket(
      new SocketlessStream(engine.core, namesOf(this.#commandsOf(engine)), refusedAt),
      options.signal,
    );
  }

  /** The same for a cluster client with these addresses; `node` is the address that it is told for its node. */
  connectToCluster(addresses: readonly Address[], node: Node): SocketlessOptions {
    if (this.#gate !== undefined) return this.#gate.connector('pathToCluster', addresses);
    const engine = this.join(addresses);
    return this.#socketless(engine, commandsOfNode(engine.core, node), addresses);
  }

  /** Answers a request in Upstash's REST protocol. If the server is stopped, it rejects like `fetch`. @internal */
  async fetch(address: Address, request: Request): Promise<Response> {
    if (this.isReachable([address])) return fetchFromEngine(this.at(address).core, request);
    const cause = Object.assign(new Error(`connect ECONNREFUSED ${normalizeAddress(address)}`), {
      code: 'ECONNREFUSED',
    });
    throw new TypeError('fetch failed', { cause });
  }

  /** The path of a socket that leads to the server of an address, for clients that need one. */
  pathTo(address: Address, via: readonly Address[] = [address]): string {
    if (this.#gate !== undefined) return this.#gate.path('pathTo', address, via);
    return this.isReachable(via) ? this.#socketOf(this.at(address), 'single') : this.refusedPath;
  }

  /** The same for a cluster client with these addresses. */
  pathToCluster(addresses: readonly Address[]): string {
    if (this.#gate !== undefined) return this.#gate.path('pathToCluster', addresses);
    return this.isReachable(addresses) ? this.#socketOf(this.join(addresses), 'cluster') : this.refusedPath;
  }

  /** The same for a client that asks sentinels for the master of this name. */
  pathToSentinel(name: string, sentinels: readonly Address[] = [{ host: name }]): string {
    if (this.#gate !== undefined) return this.#gate.path('pathToSentinel', name, sentinels);
    return this.isReachable(sentinels)
      ? this.#socketOf(this.at({ host: name }), 'sentinel')
      : this.refusedPath;
  }

  #commandsOf(engine: Engine): CommandsByName {
    const commands = this.#commands.get(engine) ?? commandsOfServer(engine.core);
    this.#commands.set(engine, commands);
    return commands;
  }

  #exists(place: string): boolean {
    return this.#config.exists(place) || this.#listening.has(place);
  }

  #socketless(engine: Engine, commands: CommandsByName, via: readonly Address[]): SocketlessOptions {
    return socketless(engine.core, {
      commands,
      isOpen: () => !this.#stopped.has(engine) && this.isReachable(via),
    });
  }

  /** The path of the one socket that an engine has for clients of this kind. */
  #socketOf(engine: Engine, kind: keyof typeof COMMANDS): string {
    const known = this.#paths[kind].get(engine);
    if (known !== undefined) return known;
    const socket = localSocket(engine.core, COMMANDS[kind](engine.core));
    this.#paths[kind].set(engine, socket.path);
    void this.addEntrance(engine, socket);
    return socket.path;
  }

  #entrancesOf(engine: Engine): Entrance[] {
    const known = this.#entrances.get(engine) ?? [];
    this.#entrances.set(engine, known);
    return known;
  }

  async #open(engine: Engine): Promise<void> {
    if (this.#stopped.delete(engine)) await Promise.all(this.#entrancesOf(engine).map((each) => each.open()));
  }

  #add(place: string, engine: Engine): Engine {
    this.#engines.set(place, engine);
    this.#blank.set(engine, engine.snapshot());
    return engine;
  }
}

function createEngine(settings: ServerSettings): Engine {
  return new Engine({ world: new FakeTimerWorld(haveTestsEnded), ...optionsOfTests(), ...settings });
}

/** Removes data and scripts; replicas follow their master. */
function empty({ isRunning, engine }: StartedNode): void {
  if (!isRunning) return;
  engine.call('SCRIPT', 'FLUSH');
  const [role] = engine.call('ROLE') as readonly string[];
  if (role !== 'master') return;
  engine.call('FLUSHALL');
  engine.call('FUNCTION', 'FLUSH');
}

const KEY = Symbol.for('tidelock.servers');
const home = globalThis as { [KEY]?: Servers };

/** The servers of this process, or of this test file if the test runner gives each file its own globals. */
export const servers: Servers = (home[KEY] ??= releasedAfterTests(new Servers()));

function releasedAfterTests(created: Servers): Servers {
  const world = new RealWorld();
  const look = (): void => {
    if (haveTestsEnded()) void created.release();
    else world.setTimer(look, END_CHECK_MS);
  };
  if (typeof jest !== 'undefined') look();
  return created;
}
