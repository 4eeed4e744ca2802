/**
 * tidelock/vitest: a server for the tests of each file, by one line in vitest's configuration.
 *
 * @example
 * export default defineConfig({ test: { setupFiles: ['tidelock/vitest'] } });
 */
import { afterEach, beforeEach } from 'vitest';
import { servers } from './testing/servers.ts';
import { engineOfTests, serveTests } from './testing/setup.ts';

/** The engine behind `REDIS_URL`. */
export const engine = engineOfTests(servers);
export { servers };

await serveTests(servers, { beforeEach, afterEach }, process.env);
