/** Defines `ReplicaSet`: a master, its replicas and their sentinels in one process, for tests. */
import type { Timer, World } from '../../base/world.ts';
import { advanceClock } from '../engine/option/engine-option.ts';
import { type ServerHost, TCP_HOST } from '../engine/server-host.ts';
import type { MonitorSettings, SharedMonitorState } from '../sentinel/monitor/monitor.ts';
import { type Endpoint, formatAddress, Network } from '../sentinel/network.ts';
import { readGroupFailoverOptions, syncReplicas } from './group-fault.ts';
import { ReplicaSetNode } from './replica-set-node.ts';
import {
  type ReplicaSetOptions,
  type ResolvedReplicaSetOptions,
  readReplicaSetOptions,
} from './replica-set-option.ts';
import { SentinelNode } from './sentinel-node.ts';
import { startServer } from './server.ts';

/** The address on which a server or a sentinel listens. */
type Address = {
  host: string;
  port: number;
};

/** Sentinel options for ioredis, as returned by {@link ReplicaSet.ioredis}. */
export interface SentinelClientOptions {
  readonly name: string;
  readonly sentinels: Address[];
  readonly password?: string;
  readonly sentinelPassword?: string;
}

/** Options for node-redis's `createSentinel`, as returned by {@link ReplicaSet.nodeRedis}. */
export interface NodeRedisSentinelOptions {
  readonly name: string;
  readonly sentinelRootNodes: Address[];
  readonly nodeClientOptions?: { readonly password: string };
  readonly sentinelClientOptions?: { readonly password: string };
}

/** How many times the sentinels check the servers within `downAfterMs`. */
const CHECKS_PER_DOWN_AFTER = 4;

/**
 * A Redis Sentinel setup inside your process, for tests: a master, its replicas and the sentinels that monitor them.
 * When the master fails, the sentinels promote the best replica, and Sentinel clients switch to it.
 *
 * @example
 * ```ts
 * import { Redis } from 'ioredis';
 * import { ReplicaSet } from 'tidelock';
 *
 * const group = await ReplicaSet.start({ replicas: 2, sentinels: 3 });
 * const redis = new Redis(group.ioredis());
 *
 * await group.master.kill();
 * await redis.set('k', 'v'); // goes to the new master
 *
 * redis.disconnect();
 * await group.close();
 * ```
 */
export class ReplicaSet {
  /** All servers, beginning with the one that started as the master. */
  readonly nodes: readonly ReplicaSetNode[];
  /** All sentinels. */
  readonly sentinels: readonly SentinelNode[];
  readonly #world: World;
  readonly #network: Network;
  readonly #settings: MonitorSettings;
  readonly #password: string;
  readonly #sentinelPassword: string;
  #timer: Timer | undefined;
  /** Shared with the sentinels, which leave these servers alone. */
  readonly #overlappingMasters: Set<ReplicaSetNode>;
  /** The timer that ends the last failover's `overlapMs`. */
  #overlapTimer: Timer | undefined;
  /** The restarts that `clearFaults` has begun, and can't wait for. */
  #sentinelRestarts: Promise<unknown> | undefined;

  private constructor(
    resolved: ResolvedReplicaSetOptions,
    parts: {
      nodes: readonly ReplicaSetNode[];
      sentinels: readonly SentinelNode[];
      network: Network;
      overlappingMasters: Set<ReplicaSetNode>;
    },
  ) {
    this.nodes = parts.nodes;
    this.sentinels = parts.sentinels;
    this.#network = parts.network;
    this.#overlappingMasters = parts.overlappingMasters;
    this.#world = resolved.world;
    this.#settings = resolved.settings;
    this.#password = resolved.password;
    this.#sentinelPassword = resolved.sentinelPassword;
    this.#scheduleTick();
  }

  /**
   * Starts a master, its replicas and the sentinels. When the promise resolves, the replicas are in sync, and the
   * sentinels know all servers.
   *
   * @param serverHost Only for tidelock's own simulations. By default, the servers are engines that listen on TCP.
   * @throws TypeError if an option is unknown.
   * @throws RangeError if a number is out of range.
   * @example
   * ```ts
   * await using group = await ReplicaSet.start({ name: 'cache', replicas: 2, sentinelPort: 26379 });
   * ```
   */
  static async start(
    options: ReplicaSetOptions = {},
    serverHost: ServerHost = TCP_HOST,
  ): Promise<ReplicaSet> {
    const resolved = readReplicaSetOptions(options);
    const network = new Network();
    const nodes: ReplicaSetNode[] = [];
    const sentinels: SentinelNode[] = [];
    const overlappingMasters = new Set<ReplicaSetNode>();
    const nodeAt = (address: Address): ReplicaSetNode | undefined =>
      nodes.find((node) => formatAddress(node) === formatAddress(address));
    const shared = { ...resolved, serverHost, network, nodeAt };
    const portAfter = (first: number, index: number): number => (first === 0 ? 0 : first + index);
    try {
      for (let index = 0; index <= resolved.replicas; index++) {
        const server = await startServer(shared, { port: portAfter(resolved.port, index) });
        nodes.push(new ReplicaSetNode(server, shared));
      }
      const [master, ...replicas] = nodes as [ReplicaSetNode, ...ReplicaSetNode[]];
      for (const replica of replicas) replica.follow(master);
      const parts: SharedMonitorState = {
        settings: resolved.settings,
        network,
        servers: nodes,
        sentinels,
        overlappingMasters,
      };
      for (let index = 0; index < resolved.sentinels; index++) {
        const address = { host: resolved.host, port: portAfter(resolved.sentinelPort, index) };
        const sentinel = new SentinelNode(address, {
          world: resolved.world,
          parts,
          config: { master, epoch: 0 },
          serverHost,
          isProtected: resolved.sentinelProtectedMode,
          password: resolved.sentinelPassword,
        });
        sentinels.push(sentinel);
        await sentinel.restart();
      }
    } catch (error) {
      await stopAll(sentinels, nodes);
      throw error;
    }
    return new ReplicaSet(resolved, { nodes, sentinels, network, overlappingMasters });
  }

  /** The master name that clients pass to the sentinels. */
  get name(): string {
    return this.#settings.name;
  }

  /** The current master, according to the running sentinel with the newest configuration. */
  get master(): ReplicaSetNode {
    const running = this.sentinels.filter(({ isRunning }) => isRunning);
    const newest = [...(running.length === 0 ? this.sentinels : running)].sort(
      (a, b) => b.monitor.config.epoch - a.monitor.config.epoch,
    )[0];
    return this.nodes.find((node) => node === newest?.monitor.master) as ReplicaSetNode;
  }

  /** All servers except the current master. */
  get replicas(): readonly ReplicaSetNode[] {
    const { master } = this;
    return this.nodes.filter((node) => node !== master);
  }

  /**
   * Returns options that connect ioredis or iovalkey through the sentinels.
   *
   * @example
   * ```ts
   * const redis = new Redis(group.ioredis());
   * ```
   */
  ioredis(): SentinelClientOptions {
    const sentinels = this.sentinels.map(({ host, port }) => ({ host, port }));
    return {
      name: this.name,
      sentinels,
      ...(this.#password !== '' && { password: this.#password }),
      ...(this.#sentinelPassword !== '' && { sentinelPassword: this.#sentinelPassword }),
    };
  }

  /**
   * Returns options that connect node-redis through the sentinels.
   *
   * @example
   * ```ts
   * const redis = await createSentinel(group.nodeRedis()).connect();
   * ```
   */
  nodeRedis(): NodeRedisSentinelOptions {
    const { name, sentinels, password, sentinelPassword } = this.ioredis();
    return {
      name,
      sentinelRootNodes: sentinels,
      ...(password !== undefined && { nodeClientOptions: { password } }),
      ...(sentinelPassword !== undefined && { sentinelClientOptions: { password: sentinelPassword } }),
    };
  }

  /**
   * Immediately promotes the best replica. The old master becomes a replica.
   *
   * With `loseLastMs`, recent writes are lost as if they hadn't been replicated yet. The replica catches up whenever it
   * is more than 10,000 writes or 4 MB behind, so fewer may be lost. A read from the replica, or a `WAIT`,
   * saves the writes before it.
   *
   * The sentinels disconnect the old master's clients. With `planned`, those stay connected and get `READONLY`, as after
   * the `FAILOVER` command, and no write is lost.
   *
   * With `overlapMs`, the old master keeps its clients for that long, or until the next call of this method. Unless the
   * failover is `planned`, it also accepts their writes, which are lost. A real `SENTINEL FAILOVER` overlaps by about 10 s.
   *
   * @returns The new master.
   * @throws Error if no sentinel is running, or no replica can be promoted.
   * @example
   * ```ts
   * await redis.set('k', 'v');
   * group.failover({ loseLastMs: 1_000 });
   * await redis.get('k'); // null
   * ```
   */
  failover(
    options: {
      readonly planned?: boolean | undefined;
      readonly loseLastMs?: number | undefined;
      readonly overlapMs?: number | undefined;
    } = {},
  ): ReplicaSetNode {
    const { planned, loseLastMs, overlapMs } = readGroupFailoverOptions(options, 'replicaSet.failover', [
      'planned',
      'loseLastMs',
      'overlapMs',
    ]);
    const running = this.sentinels.filter(({ isRunning }) => isRunning);
    if (running.length === 0) throw new Error('cannot fail over: no sentinel is running');
    if (this.#endOverlap()) this.#tick();
    const { master, replicas } = this;
    if (planned) {
      const candidates = replicas.filter(({ isRunning }) => isRunning);
      for (const replica of candidates) replica.updateLink();
      syncReplicas(master.engine, candidates);
    }
    const promote = () => running.some(({ monitor }) => monitor.failOver(loseLastMs));
    if (!planned && overlapMs > 0) this.#overlappingMasters.add(master);
    if (!(planned && overlapMs > 0 ? master.keepClientsDuring(promote) : promote())) {
      this.#endOverlap();
      throw new Error('cannot fail over: no sentinel can reach an eligible replica');
    }
    if (overlapMs > 0 && Number.isFinite(overlapMs))
      this.#overlapTimer = this.#world.setTimer(() => {
        if (this.#endOverlap()) this.#tick();
        else if (master.role === 'replica') master.disconnectClients();
      }, overlapMs);
    this.#tick();
    return this.master;
  }

  /** Lets the sentinels demote the old master again. Returns whether they were leaving one alone. */
  #endOverlap(): boolean {
    const wasOverlapping = this.#overlappingMasters.size > 0;
    this.#overlapTimer?.cancel();
    this.#overlappingMasters.clear();
    return wasOverlapping;
  }

  /**
   * Partitions the network between two servers, two sentinels, or a server and a sentinel, until you call
   * {@link ReplicaSet.heal}. Clients can still reach both.
   *
   * @example
   * ```ts
   * const { master } = group;
   * for (const other of [...group.replicas, ...group.sentinels]) group.cut(master, other);
   * ```
   */
  cut(a: Endpoint, b: Endpoint): void {
    this.#network.cut(a, b);
    for (const node of this.nodes) node.updateLink();
  }

  /** Removes all network partitions. */
  heal(): void {
    this.#network.heal();
    for (const node of this.nodes) node.updateLink();
  }

  /**
   * Moves the manual clock of all servers and sentinels forward by `ms` milliseconds. This affects TTLs, failure
   * detection, elections, replication lag and the timeouts of blocking commands.
   *
   * @throws TypeError unless the replica set was started with `clock: 'manual'`.
   */
  advance(ms: number): void {
    advanceClock(this.#world, ms);
  }

  /** Ends every fault at once, for `servers.reset()`. Killed servers return without their data. @internal */
  clearFaults(): void {
    if (this.#timer === undefined) return;
    this.#endOverlap();
    this.#network.heal();
    for (const node of this.nodes) {
      node.lag(0);
      void node.engine.supervisor.clearFaults();
    }
    const { master, replicas } = this;
    if (master.role !== 'master') master.lead();
    for (const replica of replicas) if (replica.master !== master) replica.follow(master);
    this.#tick();
    const restartSentinels = () =>
      Promise.all(this.sentinels.map((each) => each.isRunning || each.restart()));
    this.#sentinelRestarts = this.#sentinelRestarts?.then(restartSentinels) ?? restartSentinels();
  }

  /** Stops all servers and sentinels. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#endOverlap();
    if (this.#sentinelRestarts !== undefined) await Promise.allSettled([this.#sentinelRestarts]);
    await stopAll(this.sentinels, this.nodes);
  }

  /** Calls {@link ReplicaSet.close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #tick(): void {
    for (const node of this.nodes) node.updateLink();
    for (const { isRunning, monitor } of this.sentinels) if (isRunning) monitor.tick();
  }

  #scheduleTick(): void {
    this.#timer = this.#world.setTimer(() => {
      this.#scheduleTick();
      this.#tick();
    }, this.#settings.downAfterMs / CHECKS_PER_DOWN_AFTER);
  }
}

function stopAll(sentinels: readonly SentinelNode[], nodes: readonly ReplicaSetNode[]): Promise<unknown> {
  return Promise.all([...sentinels.map((each) => each.kill()), ...nodes.map((each) => each.close())]);
}
