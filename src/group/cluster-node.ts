/** ClusterNode: one node of a Cluster, which tests can kill, restart, and look into. */
import { bytes } from '../base/bytes.ts';
import { LocalNode } from '../cluster/local-node.ts';
import type { Bus } from '../cluster/node/bus.ts';
import type { ClusterState } from '../cluster/state/cluster-state.ts';
import { busPortOf, isMaster, type NodeAddress } from '../cluster/state/member.ts';
import type { Engine } from '../engine/engine.ts';
import type { SocketlessOptions } from '../server/ioredis-connector.ts';
import {
  keepsData,
  type ListeningEngine,
  type RestartOptions,
  recover,
  type ServerParts,
  startServer,
} from './server.ts';

/** Where a node listens. */
export interface ClusterAddress {
  readonly host: string;
  readonly port: number;
}

/** What nodes of one cluster share. */
export interface ClusterParts extends ServerParts {
  readonly bus: Bus;
  readonly nodeTimeoutMs: number;
}

/** Starts the engine of a node; `recovered` gives it what it had before a crash. */
export function startEngine(
  parts: ClusterParts,
  { port, recovered }: { readonly port: number; readonly recovered?: (engine: Engine) => void },
): Promise<ListeningEngine> {
  return startServer(parts, {
    port,
    prepare(engine) {
      engine.core.config['cluster-node-timeout'] = parts.nodeTimeoutMs;
      recovered?.(engine);
    },
  });
}

/** What runs while a node does. */
interface Running {
  readonly engine: Engine;
  readonly local: LocalNode;
}

/** One node of a Cluster: a server with its own data, that can be killed and started again. */
export class ClusterNode {
  readonly host: string;
  readonly port: number;
  readonly #parts: ClusterParts;
  #engine: Engine;
  /** What the server keeps in its file nodes.conf. */
  readonly #state: ClusterState;
  #running: Running | undefined;
  #lagMs = 0;

  /** @internal */
  constructor({ engine, port }: ListeningEngine, state: ClusterState, parts: ClusterParts) {
    this.#engine = engine;
    this.#state = state;
    this.#parts = parts;
    this.host = parts.host;
    this.port = port;
    this.#run();
  }

  /** The id of the node, as in CLUSTER MYID. */
  get id(): string {
    return this.#state.myself.id;
  }

  /** Its role in its own eyes. */
  get role(): 'master' | 'replica' {
    return isMaster(this.#state.myself) ? 'master' : 'replica';
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** The engine with its data. Calls on it are not redirected: they use what this node has. */
  get engine(): Engine {
    return this.#engine;
  }

  /** For Cluster: the address that it tells to others and to clients. */
  get announced(): NodeAddress {
    return this.#state.myself.address;
  }

  /** @internal The part that talks to other nodes; undefined while the node is down. */
  get local(): LocalNode | undefined {
    return this.#running?.local;
  }

  /** For Cluster: how a client in the process connects; undefined while it does not run. */
  get client(): SocketlessOptions | undefined {
    return this.#running?.engine.ioredis();
  }

  /** Lets what its master writes arrive so many ms later, until it is called with 0. */
  lag(ms: number): void {
    this.#lagMs = ms;
    this.#running?.local.role.lag(ms);
  }

  /** Ends it as a crash would: connections break, and others notice after the node timeout. */
  async kill(): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    this.#running = undefined;
    running.local.leave();
    await this.#parts.runsOn.close(running.engine);
  }

  /**
   * Starts it again at the same address, as the same node. When it resolves, the node has heard from the others: a former
   * master that was replaced is a replica. Scripts must be sent again.
   */
  async restart(options: RestartOptions = {}): Promise<void> {
    const isKept = keepsData(options);
    await this.kill();
    const { engine } = await startEngine(this.#parts, {
      port: this.port,
      recovered: (engine) => recover(engine, this.#engine.core, isKept),
    });
    this.#engine = engine;
    this.#state.restart(this.#parts.world.nowMs());
    this.#run();
    // In the first turn it asks the others, and in the second it knows whether it may serve.
    for (let turn = 0; turn < 2; turn++) {
      this.#running?.local.tick();
      this.#parts.bus.deliver();
    }
  }

  #run(): void {
    const engine = this.#engine;
    const local = new LocalNode(engine.core, this.#state, this.#parts.bus);
    local.role.lag(this.#lagMs);
    this.#running = { engine, local };
    engine.core.onShutDown = () => void this.kill();
  }
}

/** The address of a node, for others and for clients. */
export function nodeAddress(host: string, port: number): NodeAddress {
  return { ip: bytes(host), port, busPort: busPortOf(port), hostname: '' };
}
