/** SentinelNode: one sentinel of a ReplicaSet: a server that clients ask for the master, with its own view of it. */
import { bytes } from '../base/bytes.ts';
import type { World } from '../base/world.ts';
import type { CommandTable } from '../core/command/command-table.ts';
import { Core } from '../core/core.ts';
import { Config } from '../core/parameter/config.ts';
import type { ServerAddress } from '../core/port/replication.ts';
import type { Host, Listener } from '../engine/server-host.ts';
import { Monitor, type MonitorParts } from '../sentinel/monitor/monitor.ts';
import type { MasterConfig } from '../sentinel/monitor/watched-server.ts';
import { sentinelTable } from '../sentinel/subcommand/table.ts';

const ID_BYTES = 20;

/** One sentinel: it can be killed and started again, and then remembers what it knew. */
export class SentinelNode {
  readonly host: string;
  /** Set when it listens for the first time. */
  #port: number;
  /** @internal For the other sentinels. */
  readonly monitor: Monitor;
  readonly #world: World;
  readonly #commands: CommandTable;
  #core: Core;
  #server: Listener | undefined;
  readonly #runsOn: Host;

  /** @internal */
  constructor(
    { host, port }: ServerAddress,
    {
      world,
      parts,
      config,
      runsOn,
    }: {
      readonly world: World;
      readonly parts: MonitorParts;
      readonly config: MasterConfig;
      readonly runsOn: Host;
    },
  ) {
    this.host = host;
    this.#port = port;
    this.#world = world;
    this.#runsOn = runsOn;
    this.monitor = new Monitor(world.randomName(ID_BYTES), this, {
      world,
      parts,
      config,
      publish: (channel, message) => this.#core.pubsub.publish(bytes(channel), bytes(message)),
    });
    this.#commands = sentinelTable(this.monitor);
    this.#core = this.#newCore();
  }

  get port(): number {
    return this.#port;
  }

  get isRunning(): boolean {
    return this.#server !== undefined;
  }

  /** Ends it: its clients lose their connections, and it has no vote. */
  async kill(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    await server?.close();
    this.#core.close();
  }

  /** Starts it at its address, with what it knew. */
  async restart(): Promise<void> {
    await this.kill();
    this.#core = this.#newCore();
    this.#server = await this.#runsOn.openCore(this.#core, this);
    this.#port = this.#server.port;
  }

  #newCore(): Core {
    const core = new Core(this.#world, this.#commands, new Config());
    core.isSentinel = true;
    return core;
  }
}
