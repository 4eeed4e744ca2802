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
export { type PluginOptions, tidelock, type VitePlugin } from './test-runners/vitest/plugin.ts';
export { engine } from './test-runners/vitest/setup.ts';
export { servers } from './test-tools/testing/global-servers.ts';
