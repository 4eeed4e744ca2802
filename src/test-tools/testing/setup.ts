/**
 * The shared implementation of `tidelock/vitest` and `tidelock/jest`. Each test file gets a server whose URL is in
 * `REDIS_URL`, and each test's changes are rolled back afterwards.
 */
import { type AddressInfo, createServer } from 'node:net';
import { type ByteString, toText } from '../../base/bytes.ts';
import { throwIfMissed } from '../../base/input/missed-fault.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import type { Snapshot } from '../../embedded/engine/snapshot.ts';
import type { ListenOptions, Server } from '../../embedded/network/server.ts';
import { usesUpstash } from '../../embedded/upstash/environment.ts';
import { rollBack } from './fault/roll-back.ts';
import type { Servers } from './servers.ts';
import { serveUpstash } from './upstash.ts';

/** The lifecycle hooks that a test runner provides to setup files. */
export interface Hooks {
  beforeEach(hook: () => void): void;
  afterEach(hook: () => Promise<void>): void;
}

/** The host name under which the test file's engine is registered, chosen so that it can't clash with a real host. */
const TEST_SERVER_HOST = 'server-of-tests';

/** The engine of the test server. */
export function getTestEngine(servers: Servers): Engine {
  return servers.at(TEST_SERVER_HOST);
}

/**
 * Starts the server on a free local port and sets `REDIS_URL` in `environment`, plus Upstash's variables if the project
 * uses Upstash. Each test's changes are rolled back afterwards, while data written in `beforeAll` stays. With
 * `isSynchronous`, the variables are set before this function returns its promise.
 */
export async function setUpTestServer(
  servers: Servers,
  { beforeEach, afterEach, isSynchronous = false }: Hooks & { readonly isSynchronous?: boolean },
  environment: Record<string, string | undefined>,
): Promise<void> {
  const engine = getTestEngine(servers);
  let before: Snapshot;
  let wasHealthy = true;
  beforeEach(() => {
    before = engine.snapshot();
    wasHealthy = engine.supervisor.isHealthy;
  });
  afterEach(async () => {
    const missed = [
      ...servers.missedFaults.take(),
      ...(wasHealthy ? engine.supervisor.takeMissedFaults() : []),
    ];
    // A fault from `beforeAll` stays, like the data that was written there.
    const reopening = wasHealthy && engine.supervisor.clearFaults();
    rollBack(engine, before);
    await reopening;
    throwIfMissed(missed);
  });

  const serve = async (options: ListenOptions, announce: (port: number) => void): Promise<void> => {
    let server: Server | undefined;
    let port = isSynchronous ? findFreePort() : 0;
    const opened = servers.addListener(engine, {
      async open() {
        server = await engine.listen({ ...options, port });
        server.unref();
        port = server.port;
      },
      async close() {
        await server?.close();
      },
    });
    if (!isSynchronous) await opened;
    servers.addListeningAddress(engine, { port });
    announce(port);
    await opened;
  };
  const password = engine.core.config.requirepass;
  const credentials = password === '' ? '' : `default:${encodeURIComponent(toText(password as ByteString))}@`;
  await Promise.all([
    serve({}, (port) => {
      environment.REDIS_URL = `redis://${credentials}127.0.0.1:${port}`;
    }),
    usesUpstash(environment) && serveUpstash(servers.router, environment, serve),
  ]);
}

/**
 * Finds a free port synchronously. Node only binds synchronously when it is given no host. The probe is closed before
 * it can accept a connection.
 */
function findFreePort(): number {
  const probe = createServer().listen({ port: 0, exclusive: true });
  const { port } = probe.address() as AddressInfo;
  probe.close();
  return port;
}
