/** Defines `ClusterNode`, one node of a `Cluster`, which tests can kill, restart and inspect. */

import { bytes } from '../../base/bytes.ts';
import type { DeprecatedLocalMember } from '../../base/deprecated-member.ts';
import { LocalNode } from '../cluster/local-node.ts';
import type { Bus } from '../cluster/node/bus.ts';
import type { ClusterState } from '../cluster/state/cluster-state.ts';
import { busPortOf, isMaster, type NodeAddress } from '../cluster/state/member.ts';
import type { Engine } from '../engine/engine.ts';
import { findSurvivingData, type RestartOptions, recoverData } from '../engine/fault-option.ts';
import type { SocketlessOptions } from '../network/ioredis-connector.ts';
import { type ListeningEngine, type ServerContext, startServer } from './server.ts';

/** The address on which a cluster node listens. */
export interface ClusterAddress {
  /** The IP address or host name. */
  readonly host: string;
  /** The TCP port. */
  readonly port: number;
}

/** The state and settings that all nodes of a cluster share. */
export interface ClusterContext extends ServerContext {
  readonly bus: Bus;
  readonly nodeTimeoutMs: number;
}

/** Starts a node's engine. `recovered` is called before it listens, to restore the data from before a crash. */
export function startEngine(
  context: ClusterContext,
  { port, recovered }: { readonly port: number; readonly recovered?: (engine: Engine) => void },
): Promise<ListeningEngine> {
  return startServer(context, {
    port,
    prepare(engine) {
      engine.core.config['cluster-node-timeout'] = context.nodeTimeoutMs;
      recovered?.(engine);
    },
  });
}

/** The objects that exist only while a node is running. */
interface RunningNode {
  readonly engine: Engine;
  readonly localNode: LocalNode;
}

/**
 * One node of a {@link Cluster}. You can kill it, restart it, delay its replication and inspect its data.
 *
 * @example
 * ```ts
 * const node = cluster.masterOf('user:1');
 * await node.kill();
 * await node.restart({ memory: 'lost' });
 * node.engine.call('DBSIZE');
 * ```
 */
// biome-ignore lint/suspicious/noUnsafeDeclarationMerging: the class implements the interface's only member
export class ClusterNode {
  /** The IP address or host name. */
  readonly host: string;
  /** The TCP port. */
  readonly port: number;
  readonly #context: ClusterContext;
  #engine: Engine;
  /** The state that redis-server would keep in nodes.conf. */
  readonly #state: ClusterState;
  #running: RunningNode | undefined;
  #lagMs = 0;

  /** @internal */
  constructor({ engine, port }: ListeningEngine, state: ClusterState, context: ClusterContext) {
    this.#engine = engine;
    this.#state = state;
    this.#context = context;
    this.host = context.host;
    this.port = port;
    this.#startLocalNode();
  }

  /** The node's ID, as returned by `CLUSTER MYID`. */
  get id(): string {
    return this.#state.myself.id;
  }

  /** The role that the node believes it has. During a partition, the other nodes may disagree. */
  get role(): 'master' | 'replica' {
    return isMaster(this.#state.myself) ? 'master' : 'replica';
  }

  /** Whether the node is running. */
  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /**
   * The engine that holds the node's data. Calls on it are never redirected to other nodes. A restart creates a new
   * engine.
   */
  get engine(): Engine {
    return this.#engine;
  }

  /** The address that the node announces to clients and to other nodes. */
  get announced(): NodeAddress {
    return this.#state.myself.address;
  }

  /** @internal The part that talks to other nodes; undefined while the node is down. */
  get local(): LocalNode | undefined {
    return this.#running?.localNode;
  }

  /** Options that connect ioredis to this node alone, without a socket, or `undefined` while the node is down. */
  get client(): SocketlessOptions | undefined {
    return this.#running?.engine.ioredis();
  }

  /** Delays replication from the node's master by `ms` milliseconds. Call it with 0 to remove the delay. */
  lag(ms: number): void {
    this.#lagMs = ms;
    this.#running?.localNode.role.setLag(ms);
  }

  /** Simulates a crash. Connections break, and the other nodes notice after `nodeTimeoutMs`. */
  async kill(): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    this.#running = undefined;
    running.localNode.leave();
    await this.#context.serverHost.close(running.engine);
  }

  /**
   * Restarts the node with the same address and ID, killing it first if necessary. Its script cache is empty
   * afterwards.
   *
   * When the promise resolves, the node has rejoined the cluster. A master that was replaced meanwhile is now a
   * replica.
   */
  async restart(options: RestartOptions = {}): Promise<void> {
    const surviving = findSurvivingData(options, this.#engine.core);
    await this.kill();
    const { engine } = await startEngine(this.#context, {
      port: this.port,
      recovered: (engine) => recoverData(engine.core, surviving),
    });
    this.#engine = engine;
    this.#state.restart(this.#context.world.nowMs());
    this.#startLocalNode();
    // Run two cluster ticks. In the first, the node pings the other nodes. In the second, it knows whether it may serve
    // its slots.
    for (let turn = 0; turn < 2; turn++) {
      this.#running?.localNode.tick();
      this.#context.bus.deliverQueued();
    }
  }

  #startLocalNode(): void {
    const engine = this.#engine;
    const localNode = new LocalNode(engine.core, this.#state, this.#context.bus);
    localNode.role.setLag(this.#lagMs);
    this.#running = { engine, localNode };
    engine.core.onShutDown = () => void this.kill();
  }
}

export interface ClusterNode extends DeprecatedLocalMember {}

/** Builds the address that a node announces. */
export function nodeAddress(host: string, port: number): NodeAddress {
  return { ip: bytes(host), port, busPort: busPortOf(port), hostname: '' };
}
