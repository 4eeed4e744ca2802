/** Defines `ReplicaSetNode`, one server of a `ReplicaSet`, which tests can kill, restart and inspect. */
import type { Core } from '../core/core.ts';
import type { InProcessReplication, ServerAddress } from '../core/port/replication.ts';
import type { Engine } from '../engine/engine.ts';
import type { RestartOptions } from '../engine/fault-option.ts';
import type { MasterConfig, WatchedServer } from '../sentinel/monitor/watched-server.ts';
import type { Network } from '../sentinel/network.ts';
import { createNodeServer, type ListeningEngine, type NodeServer, type ServerContext } from './server.ts';

/** The state and settings that all servers of a replica set share. */
export interface ReplicaSetContext extends ServerContext {
  readonly network: Network;
  /** Finds the server that listens on an address. */
  readonly nodeAt: (address: ServerAddress) => ReplicaSetNode | undefined;
}

/**
 * One server of a {@link ReplicaSet}. You can kill it, restart it, delay its replication and inspect its data.
 *
 * @example
 * ```ts
 * const old = group.master;
 * await old.kill(); // the sentinels promote a replica
 * await redis.set('k', 'v');
 * await old.restart(); // the sentinels make it a replica
 * ```
 */
export class ReplicaSetNode implements WatchedServer {
  /** The IP address or host name. */
  readonly host: string;
  /** The TCP port. */
  readonly port: number;
  /**
   * The latest master configuration that a sentinel has announced on this server. The sentinels use it to inform each
   * other.
   */
  hello: MasterConfig | undefined;
  readonly #context: ReplicaSetContext;
  readonly #server: NodeServer;
  #lagMs = 0;
  #keepsClients = false;

  /** @internal */
  constructor(started: ListeningEngine, context: ReplicaSetContext) {
    this.host = context.host;
    this.port = started.port;
    this.#context = context;
    this.#server = createNodeServer(started, context, {
      onRestart: (predecessor) => this.#rejoin(predecessor),
    });
    this.#enableInProcessReplication();
  }

  /** Whether the server is running. */
  get isRunning(): boolean {
    return this.#server.isRunning();
  }

  /** The role that the server believes it has. During a partition, the sentinels may disagree. */
  get role(): 'master' | 'replica' {
    return this.#replication.isReplica ? 'replica' : 'master';
  }

  /** The engine that holds the server's data. */
  get engine(): Engine {
    return this.#server.engine;
  }

  /** The server that this one replicates, or `undefined` if this one is a master. */
  get master(): ReplicaSetNode | undefined {
    return this.role === 'replica' ? this.#configuredMaster : undefined;
  }

  /** Delays replication from the server's master by `ms` milliseconds. Call it with 0 to remove the delay. */
  lag(ms: number): void {
    this.#lagMs = ms;
    this.#replication.localMasterLink?.setLag(ms);
  }

  /** Simulates a crash. Connections break, and the sentinels notice after `downAfterMs`. */
  kill(): Promise<void> {
    return this.#server.kill();
  }

  /**
   * Restarts the server with the same address and role, killing it first if necessary. If it was the master and has
   * been replaced meanwhile, the sentinels turn it into a replica.
   */
  restart(options: RestartOptions = {}): Promise<void> {
    return this.#server.restart(options);
  }

  /** @internal */
  close(): Promise<void> {
    return this.#server.close();
  }

  /** Keeps the role even if the other settings are lost, because Sentinel writes it to the configuration file. */
  #rejoin(predecessor: Core): void {
    this.engine.core.config.replicaof = predecessor.config.replicaof;
    this.#enableInProcessReplication();
    this.updateLink();
  }

  /** The `run_id` that `INFO` reports. It changes with every restart. */
  get runId(): string {
    return this.engine.core.identity.runId;
  }

  /** The server's `replica-priority` setting, or 0 while it can't apply its master's writes. */
  get priority(): number {
    return this.#replication.lastApplyError === undefined ? this.engine.core.config['replica-priority'] : 0;
  }

  /** The replication offset, in bytes. */
  get offset(): number {
    return this.#replication.offset + (this.#replication.localMasterLink?.unappliedBytes ?? 0);
  }

  /** Whether the replication link to the master is up. */
  get isConnectedToMaster(): boolean {
    return this.#replication.localMasterLink?.isUp === true;
  }

  /**
   * Promotes the server to master and disconnects its clients. The sentinels call this; in a test, use
   * {@link ReplicaSet.failover}.
   */
  lead(loseLastMs = 0): void {
    this.#replication.promote({ loseLastMs });
    this.engine.core.config.replicaof = '';
    this.disconnectClients();
  }

  /** Makes the server a replica of the given address and disconnects its clients. The sentinels call this. */
  follow({ host, port }: ServerAddress): void {
    this.engine.core.config.replicaof = `${host} ${port}`;
    // A sentinel sends REPLICAOF and CLIENT KILL in one transaction, so blocked clients don't receive UNBLOCKED.
    this.disconnectClients();
    this.updateLink();
  }

  /**
   * Updates the replication link after the master has restarted or a partition has changed. The `ReplicaSet` calls this
   * for you.
   */
  updateLink(): void {
    const master = this.#configuredMaster;
    if (master === undefined || !this.isRunning) return;
    const { core } = master.engine;
    const { localMasterLink } = this.#replication;
    const startsDisconnected = !this.#context.network.canReach(this, master);
    if (localMasterLink?.masterEngine !== core) {
      const address = { host: master.host, port: master.port };
      this.#replication.replicateFrom(core, { address, startsDisconnected }).setLag(this.#lagMs);
    } else if (startsDisconnected) localMasterLink.cut();
    else localMasterLink.heal();
  }

  get #replication(): InProcessReplication<Core> {
    const replication = this.engine.core.replication.get();
    if (replication === undefined) throw new Error('this engine does not support replication');
    return replication;
  }

  /** The server named by the `replicaof` setting, which REPLICAOF and FAILOVER also change. */
  get #configuredMaster(): ReplicaSetNode | undefined {
    const [host = '', port] = this.engine.core.config.replicaof.split(' ');
    return this.#context.nodeAt({ host, port: Number(port) });
  }

  /** Runs a failover in which the sentinels don't disconnect this server's clients. @internal */
  keepClientsDuring<Result>(failOver: () => Result): Result {
    this.#keepsClients = true;
    try {
      return failOver();
    } finally {
      this.#keepsClients = false;
    }
  }

  /** @internal */
  disconnectClients(): void {
    if (this.#keepsClients) return;
    for (const session of [...this.engine.core.clients.sessions.values()])
      if (!session.isReplica) session.peer.close({ flush: session.waiter === undefined });
  }

  /** Lets REPLICAOF reach the other servers of the group without a socket. */
  #enableInProcessReplication(): void {
    this.#replication.findLocalEngine = (address) => this.#context.nodeAt(address)?.engine.core;
  }
}
