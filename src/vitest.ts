/**
 * `tidelock/vitest` starts a Redis server for each test file and puts its URL in `process.env.REDIS_URL`. Each test's
 * changes are rolled back afterwards, while data written in `beforeAll` is there for every test.
 *
 * @example
 * ```ts
 * // vitest.config.ts
 * import { defineConfig } from 'vitest/config';
 *
 * export default defineConfig({ test: { setupFiles: ['tidelock/vitest'] } });
 * ```
 */
import { servers } from './test-tools/testing/global-servers.ts';
import { getTestEngine, setUpTestServer } from './test-tools/testing/setup.ts';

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
export { type PluginOptions, tidelock, type VitePlugin } from './vitest-plugin.ts';
export { servers };

// A configuration file imports this module for the plugin. There is no test file to serve then.
if ('__vitest_worker__' in globalThis) {
  const { beforeEach, afterEach } = await import('vitest');
  await setUpTestServer(servers, { beforeEach, afterEach }, process.env);
}
