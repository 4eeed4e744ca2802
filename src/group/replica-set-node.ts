/** ReplicaSetNode: one server of a ReplicaSet, which tests can kill, restart, and look into. */
import type { Core } from '../core/core.ts';
import type { NeighbourReplication, ServerAddress } from '../core/port/replication.ts';
import type { Engine } from '../engine/engine.ts';
import type { MasterConfig, WatchedServer } from '../sentinel/monitor/watched-server.ts';
import type { Network } from '../sentinel/network.ts';
import {
  keepsData,
  type ListeningEngine,
  type RestartOptions,
  recover,
  type ServerParts,
  startServer,
} from './server.ts';

/** What the servers of a group share. */
export interface ReplicaSetParts extends ServerParts {
  readonly network: Network;
  /** The server at an address. */
  readonly nodeAt: (address: ServerAddress) => ReplicaSetNode | undefined;
}

/** One server of a ReplicaSet: an engine that listens on a port, and can be killed and started again. */
export class ReplicaSetNode implements WatchedServer {
  readonly host: string;
  readonly port: number;
  /** For the sentinels. */
  hello: MasterConfig | undefined;
  readonly #parts: ReplicaSetParts;
  #engine: Engine;
  #isRunning = true;
  #lagMs = 0;

  /** @internal */
  constructor({ engine, port }: ListeningEngine, parts: ReplicaSetParts) {
    this.host = parts.host;
    this.port = port;
    this.#parts = parts;
    this.#engine = engine;
    this.#meetNeighbours();
  }

  get isRunning(): boolean {
    return this.#isRunning && !this.#engine.core.isClosed;
  }

  /** Its role in its own eyes. */
  get role(): 'master' | 'replica' {
    return this.#replication.isReplica ? 'replica' : 'master';
  }

  /** The engine with its data. */
  get engine(): Engine {
    return this.#engine;
  }

  /** The server that it follows; undefined for a master. */
  get master(): ReplicaSetNode | undefined {
    return this.role === 'replica' ? this.#configuredMaster : undefined;
  }

  /** Lets what its master writes arrive so many ms later, until it is called with 0. */
  lag(ms: number): void {
    this.#lagMs = ms;
    this.#replication.link?.lag(ms);
  }

  /** Ends it as a crash would: connections break, and the sentinels notice after a while. */
  async kill(): Promise<void> {
    if (!this.#isRunning) return;
    this.#isRunning = false;
    await this.#parts.runsOn.close(this.#engine);
  }

  /**
   * Starts it again at the same address, in the role that it had. A master may find that there is another one now. Its data
   * are `kept` (default), as with an append-only file, or `lost`.
   */
  async restart(options: RestartOptions = {}): Promise<void> {
    const isKept = keepsData(options);
    await this.kill();
    const old = this.#engine.core;
    const { engine } = await startServer(this.#parts, {
      port: this.port,
      prepare(engine) {
        recover(engine, old, isKept);
        engine.core.config.replicaof = old.config.replicaof;
      },
    });
    this.#engine = engine;
    this.#isRunning = true;
    this.#meetNeighbours();
    this.updateLink();
  }

  get runId(): string {
    return this.#engine.core.identity.runId;
  }

  get priority(): number {
    return this.#engine.core.config['replica-priority'];
  }

  get offset(): number {
    return this.#replication.offset + (this.#replication.link?.arrivedBytes ?? 0);
  }

  get isConnectedToMaster(): boolean {
    return this.#replication.link?.isUp === true;
  }

  /** For sentinels: makes it the master. Its clients must look for the master again. */
  lead(loseLastMs = 0): void {
    this.#replication.promote({ loseLastMs });
    this.#engine.core.config.replicaof = '';
    this.#disconnectClients();
  }

  /** For sentinels: makes it a replica. */
  follow({ host, port }: ServerAddress): void {
    this.#engine.core.config.replicaof = `${host} ${port}`;
    this.updateLink();
    this.#disconnectClients();
  }

  /** To be called when its master has restarted, or a link was cut or healed. */
  updateLink(): void {
    const master = this.#configuredMaster;
    if (master === undefined || !this.isRunning) return;
    const { core } = master.engine;
    const { link } = this.#replication;
    const isCut = !this.#parts.network.connects(this, master);
    if (link?.from !== core) {
      const address = { host: master.host, port: master.port };
      this.#replication.follow(core, { address, isCut }).lag(this.#lagMs);
    } else if (isCut) link.cut();
    else link.heal();
  }

  get #replication(): NeighbourReplication<Core> {
    const replication = this.#engine.core.replication.get();
    if (replication === undefined) throw new Error('an engine without replication');
    return replication;
  }

  /** The server that `replicaof` names, which REPLICAOF and FAILOVER change, too. */
  get #configuredMaster(): ReplicaSetNode | undefined {
    const [host = '', port] = this.#engine.core.config.replicaof.split(' ');
    return this.#parts.nodeAt({ host, port: Number(port) });
  }

  #disconnectClients(): void {
    for (const session of [...this.#engine.core.clients.sessions.values()])
      if (!session.isReplica) session.peer.close({ flush: true });
  }

  /** REPLICAOF with the address of another server of the group needs no socket. */
  #meetNeighbours(): void {
    this.#replication.neighbourAt = (address) => this.#parts.nodeAt(address)?.engine.core;
  }
}
