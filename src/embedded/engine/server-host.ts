/**
 * Defines `ServerHost`, which creates the servers of a ReplicaSet or a Cluster. By default they are engines that listen on
 * TCP. The lock-safety lab supplies its own host, which reuses engines and simulates the network.
 */
import type { Core } from '../core/core.ts';
import type { ServerAddress } from '../core/port/replication.ts';
import { listen } from '../network/server.ts';
import { Engine } from './engine.ts';
import type { RestartOptions } from './fault-option.ts';
import type { EngineOptions } from './option/engine-option.ts';

/** A listening port. */
export interface PortListener {
  readonly port: number;
  close(): Promise<void>;
}

/** Creates the servers of a cluster or replica set, so that the lab can put them on its simulated network. */
export interface ServerHost {
  /** Creates an empty engine. */
  newEngine(options: Pick<EngineOptions, 'world' | 'password' | 'config' | 'compat'>): Engine;
  /** Makes an engine listen. Port 0 picks a free port. */
  open(engine: Engine, address: ServerAddress): Promise<PortListener>;
  /** @internal Like `open`, for a sentinel, which has no engine. */
  listenOnCore(core: Core, address: ServerAddress): Promise<PortListener>;
  /** Stops an engine and closes its clients' connections. */
  close(engine: Engine): Promise<void>;
  /**
   * @internal Replaces the engine's own restart: a crash closes the engine, and this method fills its successor. The lab
   * needs that, because it pools its engines, and its replay tokens depend on every random number that they draw.
   */
  recover?(successor: Engine, crashed: Engine, options: RestartOptions): void;
}

export const TCP_HOST: ServerHost = {
  newEngine: (options) => new Engine(options),
  open: (engine, { host, port }) => engine.listen({ host, port }),
  listenOnCore: (core, { host, port }) => listen(core, { host, port }),
  close: (engine) => engine.halt(),
};
