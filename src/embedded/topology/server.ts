/** Starts the servers of a `Cluster` or a `ReplicaSet`. */
import type { Engine } from '../engine/engine.ts';
import type { ServerHost } from '../engine/server-host.ts';
import type { ResolvedGroupOptions } from './option.ts';

/** An engine and the port on which it listens. */
export interface ListeningEngine {
  readonly engine: Engine;
  readonly port: number;
}

/** The settings that all servers of a group share. */
export type ServerContext = Omit<ResolvedGroupOptions, 'port'> & { readonly serverHost: ServerHost };

/** Starts a server; `prepare` is called before it listens. */
export async function startServer(
  { serverHost, host, world, password, config, compat }: ServerContext,
  { port, prepare }: { readonly port: number; readonly prepare?: (engine: Engine) => void },
): Promise<ListeningEngine> {
  const engine = serverHost.newEngine({ world, password, config, compat });
  engine.supervisor.isNode = true;
  try {
    prepare?.(engine);
    return { engine, port: (await serverHost.open(engine, { host, port })).port };
  } catch (error) {
    await serverHost.close(engine);
    throw error;
  }
}
