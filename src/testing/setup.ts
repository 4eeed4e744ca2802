/**
 * What the set-up files of vitest and Jest do: each test file gets a server, which the code under test finds by `REDIS_URL`,
 * and each test's changes are undone after it.
 */
import { type ByteString, toText } from '../base/bytes.ts';
import type { Engine } from '../engine/engine.ts';
import type { Snapshot } from '../engine/snapshot.ts';
import type { Server } from '../server/server.ts';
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
 * Starts the server on a free port of this machine and sets `REDIS_URL` in `environment`.
 * Data that `beforeAll` has written is there in every test of its block; the changes of a test are undone after it.
 */
export async function serveTests(
  servers: Servers,
  { beforeEach, afterEach }: Hooks,
  environment: Record<string, string | undefined>,
): Promise<void> {
  const engine = engineOfTests(servers);
  let server: Server | undefined;
  let port = 0;
  await servers.addEntrance(engine, {
    async open() {
      server = await engine.listen({ port });
      server.unref();
      port = server.port;
    },
    async close() {
      await server?.close();
    },
  });
  const password = engine.core.config.requirepass;
  const credentials = password === '' ? '' : `default:${encodeURIComponent(toText(password as ByteString))}@`;
  environment.REDIS_URL = `redis://${credentials}127.0.0.1:${port}`;
  servers.addListeningAddress(engine, { port });
  if (usesUpstash(environment)) await serveUpstash(servers, engine, environment);
  let before: Snapshot;
  beforeEach(() => {
    before = engine.snapshot();
  });
  afterEach(() => engine.restore(before));
}
