/**
 * What the set-up files of vitest and Jest do: each test file gets a server, which the code under test finds by `REDIS_URL`,
 * and each test's changes are undone after it.
 */
import { type AddressInfo, createServer } from 'node:net';
import { type ByteString, toText } from '../base/bytes.ts';
import type { Engine } from '../engine/engine.ts';
import type { Snapshot } from '../engine/snapshot.ts';
import type { ListenOptions, Server } from '../server/server.ts';
import { usesUpstash } from '../upstash/environment.ts';
import { serveUpstash } from '../upstash/test-hook.ts';
import type { Servers } from './servers.ts';

/** The functions that a test runner provides for set-up files. */
export interface Hooks {
  beforeEach(hook: () => void): void;
  afterEach(hook: () => void): void;
}

/** An address that no configuration uses. */
const TEST_SERVER = 'server-of-tests';

/** The engine of the test server. */
export function engineOfTests(servers: Servers): Engine {
  return servers.at(TEST_SERVER);
}

/**
 * Starts the server on a free port of this machine and sets `REDIS_URL` in `environment`, and Upstash's variables if the
 * project uses it. Data that `beforeAll` has written is there in every test of its block; the changes of a test are undone
 * after it. With `isSynchronous`, the variables are set before this function returns its promise.
 */
export async function serveTests(
  servers: Servers,
  { beforeEach, afterEach, isSynchronous = false }: Hooks & { readonly isSynchronous?: boolean },
  environment: Record<string, string | undefined>,
): Promise<void> {
  const engine = engineOfTests(servers);
  let before: Snapshot;
  beforeEach(() => {
    before = engine.snapshot();
  });
  afterEach(() => engine.restore(before));

  const serve = async (options: ListenOptions, announce: (port: number) => void): Promise<void> => {
    let server: Server | undefined;
    let port = isSynchronous ? findFreePort() : 0;
    const opened = servers.addEntrance(engine, {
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
    usesUpstash(environment) && serveUpstash(servers, environment, serve),
  ]);
}

/** Node binds synchronously only if it is given no host. The probe is closed before it can accept anything. */
function findFreePort(): number {
  const probe = createServer().listen({ port: 0, exclusive: true });
  const { port } = probe.address() as AddressInfo;
  probe.close();
  return port;
}
