/** Starts the test file's server when Vitest loads `tidelock/vitest` as a setup file. */
import { servers } from '../../test-tools/testing/global-servers.ts';
import { getTestEngine, setUpTestServer } from '../../test-tools/testing/setup.ts';

/**
 * The engine that serves `REDIS_URL`. Use it to seed or inspect data without a client.
 *
 * @example
 * ```ts
 * import { engine } from 'tidelock/vitest';
 * import { beforeAll } from 'vitest';
 *
 * beforeAll(() => {
 *   engine.call('SET', 'stock', 5);
 * });
 * ```
 */
export const engine = getTestEngine(servers);

// A configuration file imports this module for the plugin. There is no test file to serve then.
if ('__vitest_worker__' in globalThis) {
  const { beforeEach, afterEach } = await import('vitest');
  await setUpTestServer(servers, { beforeEach, afterEach }, process.env);
}
