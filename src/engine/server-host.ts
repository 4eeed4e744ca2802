/**
 * Host: what the servers of a ReplicaSet or a Cluster run on: engines that listen on TCP. The lab has a host of its own,
 * with engines that are used again and a simulated network.
 */
import type { Core } from '../core/core.ts';
import type { ServerAddress } from '../core/port/replication.ts';
import { listen } from '../server/server.ts';
import { Engine } from './engine.ts';
import type { EngineOptions } from './option/engine-option.ts';

/** An open address. */
export interface Listener {
  readonly port: number;
  close(): Promise<void>;
}

export interface Host {
  /** An engine without data. */
  newEngine(options: Pick<EngineOptions, 'world' | 'password' | 'config' | 'compat'>): Engine;
  /** Lets clients connect to an engine. Port 0 is a free one. */
  open(engine: Engine, address: ServerAddress): Promise<Listener>;
  /** @internal The same for a sentinel, which has no engine. */
  openCore(core: Core, address: ServerAddress): Promise<Listener>;
  /** Ends an engine, and the connections of its clients. */
  close(engine: Engine): Promise<void>;
}

export const TCP_HOST: Host = {
  newEngine: (options) => new Engine(options),
  open: (engine, { host, port }) => engine.listen({ host, port }),
  openCore: (core, { host, port }) => listen(core, { host, port }),
  close: (engine) => engine.halt(),
};
