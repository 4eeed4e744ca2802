/**
 * Helpers for long-running scripts: a server with a low busy threshold, and a way to start a script and leave it
 * running.
 */
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { until } from '../until.ts';
import { RawConnection, type Target } from '../wire/raw-connection.ts';
import { encodeCall } from '../wire/resp-frame.ts';

/** Other clients get BUSY once a script has run for this long, in ms. */
export const THRESHOLD_MS = 50;

export interface BusyServer {
  readonly target: Target;
  stop(): Promise<void>;
}

/** Starts our engine on its own port. */
export async function startBusyEngineServer(): Promise<BusyServer> {
  const engine = new Engine();
  const server = await engine.listen({ port: 0 });
  return { target: server.port, stop: () => engine.close() };
}

/** Starts a script and returns the connection that waits for its reply. */
export async function startScript(target: Target, ...argv: readonly string[]): Promise<RawConnection> {
  const connection = await RawConnection.connect(target, 20_000);
  await connection.call('CONFIG', 'SET', 'lua-time-limit', String(THRESHOLD_MS));
  connection.send(encodeCall([...argv]));
  return connection;
}

/** Waits until a script that was sent on another connection has passed the threshold. */
export function waitUntilBusy(target: Target): Promise<void> {
  return until('a BUSY reply', async () => (await callOnNewConnection(target, 'PING')).startsWith('-BUSY'));
}

/** Sends a request on a new connection. */
export async function callOnNewConnection(target: Target, ...argv: readonly string[]): Promise<string> {
  const connection = await RawConnection.connect(target, 20_000);
  try {
    return await connection.call(...argv);
  } finally {
    connection.close();
  }
}
