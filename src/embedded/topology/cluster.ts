/** Defines `Cluster`, a whole Redis Cluster in one process, for tests. It starts instantly, and fails on demand. */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { checkOptions } from '../../base/option-name.ts';
import type { Timer } from '../../base/world.ts';
import { TICK_MS } from '../cluster/gossip/tick.ts';
import { Bus } from '../cluster/node/bus.ts';
import {
  createInitialStates,
  createSingleNodeState,
  type PlannedNode,
} from '../cluster/node/initial-state.ts';
import { advanceClock } from '../engine/option/engine-option.ts';
import { type ServerHost, TCP_HOST } from '../engine/server-host.ts';
import {
  type ClusterAddress,
  type ClusterContext,
  ClusterNode,
  nodeAddress,
  startEngine,
} from './cluster-node.ts';
import { type ClusterOptions, readClusterOptions } from './cluster-option.ts';
import { readGroupFailoverOptions, syncReplicas } from './group-fault.ts';
import { buildIoredisClusterOptions, type IoredisCluster } from './ioredis-connector.ts';
import type { ListeningEngine } from './server.ts';
import { resolveSlot, SlotMove } from './slot-move.ts';

const NODE_ID_BYTES = 20;

/** Options for node-redis's `createCluster`, as returned by {@link Cluster.nodeRedis}. */
export interface NodeRedisCluster {
  readonly rootNodes: { readonly url: string }[];
  readonly defaults?: { readonly password: string };
}

/** Options for {@link Cluster.failover}. */
export interface FailoverOptions {
  /**
   * Lets the replica catch up first, as `CLUSTER FAILOVER` does, so that no write is lost. The old master must be
   * responsive. It keeps its connections, and redirects their commands with `MOVED`.
   * @defaultValue `false`
   */
  readonly planned?: boolean | undefined;
  /**
   * Discards the writes made in this many milliseconds before the failover, as if they hadn't been replicated yet.
   * @defaultValue `0`
   */
  readonly loseLastMs?: number | undefined;
}

/**
 * A Redis Cluster inside your process, for tests. You can kill nodes, trigger failovers, partition the network and
 * migrate slots.
 *
 * @example
 * ```ts
 * import { Redis } from 'ioredis';
 * import { Cluster } from 'tidelock';
 *
 * const cluster = await Cluster.start({ masters: 3, replicas: 1 });
 * const redis = new Redis.Cluster(cluster.addresses);
 *
 * await redis.set('user:1', 'Ada');
 * await cluster.masterOf('user:1').kill();
 * await redis.get('user:1'); // 'Ada', from the promoted replica
 *
 * redis.disconnect();
 * await cluster.close();
 * ```
 */
export class Cluster {
  readonly #nodes: ClusterNode[];
  readonly #context: ClusterContext;
  #timer: Timer | undefined;

  private constructor(nodes: readonly ClusterNode[], context: ClusterContext) {
    this.#nodes = [...nodes];
    this.#context = context;
    this.#scheduleTick();
  }

  /** All nodes, beginning with those that started as masters. */
  get nodes(): readonly ClusterNode[] {
    return this.#nodes;
  }

  /**
   * Starts a cluster. When the promise resolves, all nodes know each other and serve their slots.
   *
   * @param serverHost Only for tidelock's own simulations. By default, the nodes are engines that listen on TCP.
   * @throws TypeError if an option is unknown.
   * @throws RangeError if a number is out of range.
   * @example
   * ```ts
   * await using cluster = await Cluster.start({ masters: 3, replicas: 1, port: 7000 });
   * ```
   */
  static async start(options: ClusterOptions = {}, serverHost: ServerHost = TCP_HOST): Promise<Cluster> {
    const { masters, replicas, port, announce, ...shared } = readClusterOptions(options);
    const parts = { ...shared, bus: new Bus(), serverHost };
    const count = masters * (1 + replicas);
    const engines = await startEngines(parts, { count, port });
    const planned = engines.map(
      (engine, index): PlannedNode => ({
        id: bytes(parts.world.randomName(NODE_ID_BYTES)),
        address: nodeAddress(
          announce.host ?? parts.host,
          announce.port === undefined ? engine.port : announce.port + index,
        ),
        master: index < masters ? undefined : index % masters,
      }),
    );
    const states = createInitialStates(planned, parts.world.nowMs());
    const nodes = states.map((state, index) => new ClusterNode(engines[index]!, state, parts));
    for (const { local } of nodes) local?.updateRole();
    return new Cluster(nodes, parts);
  }

  /** The TCP addresses of all nodes, for `new Redis.Cluster(cluster.addresses)` or a client in any language. */
  get addresses(): ClusterAddress[] {
    return this.nodes.map(({ host, port }) => ({ host, port }));
  }

  /**
   * Returns arguments that connect ioredis 5 or 6 to the cluster without sockets. Only the subscriber connection uses a
   * socket, because ioredis creates it without these options.
   *
   * @example
   * ```ts
   * const redis = new Redis.Cluster(...cluster.ioredis());
   * ```
   */
  ioredis(): IoredisCluster {
    return buildIoredisClusterOptions(this.nodes, this.#context.password);
  }

  /**
   * Returns options that connect node-redis to the cluster over TCP.
   *
   * @example
   * ```ts
   * const redis = await createCluster(cluster.nodeRedis()).connect();
   * ```
   */
  nodeRedis(): NodeRedisCluster {
    const { password } = this.#context;
    const rootNodes = this.nodes.map(({ host, port }) => ({ url: `redis://${host}:${port}` }));
    return password === '' ? { rootNodes } : { rootNodes, defaults: { password } };
  }

  /**
   * Returns the master that serves a key or a hash slot. It ignores a former master that is cut off and doesn't yet
   * know that it was replaced.
   *
   * @param key A key, or the number of a hash slot.
   * @throws Error if no running node serves the slot.
   * @example
   * ```ts
   * cluster.masterOf('user:1').engine.call('GET', 'user:1');
   * ```
   */
  masterOf(key: string | number): ClusterNode {
    const slot = resolveSlot(key);
    const claimants = this.nodes.filter(({ local }) => local?.owns(slot));
    const [node] = claimants.sort((a, b) => epochOf(b) - epochOf(a));
    if (node === undefined) throw new Error(`no running node is the master of slot ${slot}`);
    return node;
  }

  /** Returns the replicas that a master knows of. If the master is down, the array is empty. */
  replicasOf(master: ClusterNode): readonly ClusterNode[] {
    const ids = new Set(master.local?.state.replicasOf(master.local.state.myself).map(({ id }) => id));
    return this.nodes.filter(({ id }) => ids.has(id as ByteString));
  }

  /**
   * Starts migrating a hash slot to another master. The migration stays half-finished until you finish or cancel it, so
   * you can test how your client handles `ASK` and `TRYAGAIN`.
   *
   * @param slot The number of a hash slot, or a key in it.
   * @throws {@link CommandError} if `to` already serves the slot, or is a replica.
   * @example
   * ```ts
   * const target = cluster.nodes.find((node) => node !== cluster.masterOf('user:1'));
   * const move = cluster.moveSlot('user:1', target!);
   * await move.keys(1);
   * await redis.get('user:1'); // follows the ASK redirection
   * await move.finish();
   * ```
   */
  moveSlot(slot: number | string, to: ClusterNode): SlotMove {
    return new SlotMove(resolveSlot(slot), this.masterOf(slot), to);
  }

  /**
   * Immediately promotes a replica of the given master. If the old master is running, it becomes a replica.
   *
   * With `loseLastMs`, recent writes are lost as if they hadn't been replicated yet. The replica catches up whenever it
   * is more than 10,000 writes or 4 MB behind, so fewer may be lost. A read from the replica, or a `WAIT`,
   * saves the writes before it.
   *
   * @returns The new master.
   * @throws Error if the node has no running replica.
   * @example
   * ```ts
   * await cluster.failover(cluster.masterOf('user:1'), { loseLastMs: 100 });
   * ```
   */
  async failover(node: ClusterNode, options: FailoverOptions = {}): Promise<ClusterNode> {
    const { planned, loseLastMs } = readGroupFailoverOptions(options, 'cluster.failover');
    const replicas = this.#nodes.filter(({ local }) => local?.state.myself.master?.id === node.id);
    const best = replicas.sort((a, b) => replicationOffsetOf(b) - replicationOffsetOf(a))[0];
    if (best?.local === undefined)
      throw new Error(`${node.host}:${node.port} has no running replica to promote`);
    if (planned) syncReplicas(node.engine, [best]);
    best.local.promoteToMaster(loseLastMs);
    this.#context.bus.deliverQueued();
    return best;
  }

  /**
   * Partitions the network between two nodes, which blocks both gossip and replication until you call
   * {@link Cluster.heal}. Clients can still reach both nodes.
   *
   * @example
   * ```ts
   * const master = cluster.masterOf('user:1');
   * for (const node of cluster.nodes) if (node !== master) cluster.cut(master, node);
   * ```
   */
  cut(a: ClusterNode, b: ClusterNode): void {
    this.#context.bus.cutLink(a.announced, b.announced);
    this.#updateRoles();
  }

  /** Removes all network partitions. */
  heal(): void {
    this.#context.bus.heal();
    this.#updateRoles();
  }

  /**
   * Moves the manual clock of all nodes forward by `ms` milliseconds. This affects TTLs, failure detection, elections,
   * replication lag and the timeouts of blocking commands.
   *
   * @throws TypeError unless the cluster was started with `clock: 'manual'`.
   */
  advance(ms: number): void {
    advanceClock(this.#context.world, ms);
  }

  /**
   * Starts a node that isn't part of the cluster yet. Join it with `CLUSTER MEET` or `redis-cli --cluster add-node`.
   * With `masters: 0`, you can build a whole cluster this way. Without a `port`, it listens on a free one.
   */
  async addNode(options: { readonly port?: number | undefined } = {}): Promise<ClusterNode> {
    checkOptions(options, ['port'], { ownerName: 'cluster.addNode' });
    const { port = 0 } = options;
    const { world, host } = this.#context;
    const engine = await startEngine(this.#context, { port });
    const id = bytes(world.randomName(NODE_ID_BYTES));
    const state = createSingleNodeState({ id, address: nodeAddress(host, engine.port) }, world.nowMs());
    const node = new ClusterNode(engine, state, this.#context);
    this.#nodes.push(node);
    return node;
  }

  /** Ends every fault at once, for `servers.reset()`. Killed nodes return without their data. @internal */
  clearFaults(): void {
    if (this.#timer === undefined) return;
    this.#context.bus.heal();
    for (const node of this.nodes) {
      node.lag(0);
      void node.engine.supervisor.clearFaults();
    }
    for (const { local } of this.nodes) local?.state.forgetFaults();
    // First, the nodes learn who has been replaced. Then they find that the cluster works.
    for (let turn = 0; turn < 2; turn++) this.#tick();
    this.#updateRoles();
  }

  /** Stops all nodes and closes all connections. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    await Promise.all(this.nodes.map((node) => node.close()));
  }

  /** Calls {@link Cluster.close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #updateRoles(): void {
    for (const { local } of this.#nodes) local?.updateRole();
  }

  #tick(): void {
    for (const { local } of this.nodes) local?.tick();
    this.#context.bus.deliverQueued();
  }

  #scheduleTick(): void {
    this.#timer = this.#context.world.setTimer(() => {
      this.#scheduleTick();
      this.#tick();
    }, TICK_MS);
  }
}

function epochOf({ local }: ClusterNode): number {
  return local?.state.myself.configEpoch ?? 0;
}

function replicationOffsetOf({ local }: ClusterNode): number {
  return local?.role.offset ?? 0;
}

/** Starts engines concurrently, on consecutive or free ports. If one can't listen, all are closed. */
async function startEngines(
  context: ClusterContext,
  { count, port }: { readonly count: number; readonly port: number },
): Promise<readonly ListeningEngine[]> {
  const started = await Promise.allSettled(
    Array.from({ length: count }, (_, index) =>
      startEngine(context, { port: port === 0 ? 0 : port + index }),
    ),
  );
  const engines = started.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const failure = started.find((each) => each.status === 'rejected');
  if (failure === undefined) return engines;
  await Promise.all(engines.map(({ engine }) => context.serverHost.close(engine)));
  throw failure.reason;
}
