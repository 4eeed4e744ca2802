/**
 * tidelock/jest: a server for the tests of each file, by one line in Jest's configuration.
 *
 * @example
 * module.exports = { setupFilesAfterEnv: ['tidelock/jest'] };
 */
import { installed } from './testing/installed-client.ts';
import { servers } from './testing/servers.ts';
import { engineOfTests, type Hooks, serveTests } from './testing/setup.ts';

/** The engine behind `REDIS_URL`. */
export const engine = engineOfTests(servers);
export { servers };

/** Jest calls what a set-up file exports, and waits for it. */
async function setUp(): Promise<void> {
  const globals = globalThis as unknown as Partial<Hooks>;
  const hooks = globals.beforeEach === undefined ? installed('@jest/globals') : globals;
  await serveTests(servers, hooks as Hooks, process.env);
}

export default Object.assign(setUp, { engine, servers });
