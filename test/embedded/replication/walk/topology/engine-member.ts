/** A member that is an engine in this process. Its replicas link to it directly, unless they connect through its proxy. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Engine } from '../../../../../src/embedded/engine/engine.ts';
import { freePort } from '../../../../support/redis/guarded-server.ts';
import { TcpProxy } from '../../../../support/redis/tcp-proxy.ts';
import { replicationOf } from '../../../../support/replication/engines.ts';
import { type Client, connectInProcess, withClient } from '../client.ts';
import type { VirtualClock } from '../clock.ts';
import type { Member, Settings } from './member.ts';

const HOST = '127.0.0.1';

interface EngineMemberOptions {
  readonly name: string;
  readonly settings: Settings;
  readonly clock: VirtualClock;
  /** All members of the topology. */
  readonly peers: readonly EngineMember[];
}

export class EngineMember implements Member {
  readonly name: string;
  readonly port: number;
  readonly ports: readonly number[];
  readonly proxy: TcpProxy;
  readonly settings: Settings;
  readonly #options: EngineMemberOptions;
  readonly #dir = mkdtempSync(join(tmpdir(), 'tidelock-walk-'));
  #running: Engine | undefined;

  private constructor(options: EngineMemberOptions, proxy: TcpProxy) {
    this.name = options.name;
    this.port = proxy.target;
    this.ports = [proxy.target, proxy.port];
    this.proxy = proxy;
    this.settings = options.settings;
    this.#options = options;
  }

  static async create(options: EngineMemberOptions): Promise<EngineMember> {
    return new EngineMember(options, await TcpProxy.startForPort(await freePort()));
  }

  get #engine(): Engine {
    if (this.#running === undefined) throw new Error(`${this.name} is not running`);
    return this.#running;
  }

  connect(): Promise<Client> {
    return connectInProcess(this.#engine);
  }

  async start(masterPort: number | undefined): Promise<void> {
    const { clock, peers } = this.#options;
    const { appendonly, save, ...config } = this.settings;
    const engine = await Engine.open({
      ...{ dir: this.#dir, world: clock.world, appendonly: appendonly === 'yes', save, config },
      onLoading: ({ core }) =>
        void (core.config.replicaof = masterPort === undefined ? '' : `${HOST} ${masterPort}`),
      onLog: () => {},
    });
    this.#running = engine;
    await engine.listen(this.port);
    const replication = replicationOf(engine);
    replication.findLocalEngine = ({ port }) => {
      const peer = peers.find((each) => each.port === port);
      return peer === undefined ? undefined : peer.#running?.core;
    };
    if (masterPort !== undefined) replication.replicaOf({ host: HOST, port: masterPort });
    // A direct link leads to one process, so it doesn't reconnect by itself.
    for (const replica of peers.map((peer) => peer.#running))
      if (
        replica?.core.config.replicaof === `${HOST} ${this.port}` &&
        replicationOf(replica).localMasterLink !== undefined
      )
        replicationOf(replica).replicateFrom(engine.core, { address: { host: HOST, port: this.port } });
  }

  async shutDown(): Promise<void> {
    const engine = this.#engine;
    await withClient(this, async (client) => {
      await client.send([['SHUTDOWN']]);
      await this.#options.clock.waitFor(`${this.name} to shut down`, () => engine.supervisor.isClosed);
    });
    await engine.close();
    this.#running = undefined;
  }

  async crash(): Promise<void> {
    await this.#running?.kill();
    await this.#running?.close();
    this.#running = undefined;
  }

  setLag(ms: number): void {
    replicationOf(this.#engine).localMasterLink?.setLag(ms);
  }

  setLinked(isLinked: boolean): void {
    const link = replicationOf(this.#engine).localMasterLink;
    if (isLinked) link?.heal();
    else link?.cut();
  }

  async close(): Promise<void> {
    await this.crash();
    await this.proxy.close();
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
