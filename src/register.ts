/**
 * `tidelock/register` connects every ioredis and node-redis client in the process to embedded servers, including the
 * clients that packages such as BullMQ create. Load it before any Redis client.
 *
 * @example
 * ```ts
 * // In vitest.config.ts (under `test`) or jest.config.js:
 * const config = { setupFiles: ['tidelock/register'] };
 * ```
 * @example
 * ```sh
 * node --import tidelock/register --test
 * mocha --require tidelock/register
 * ```
 */
import { patchLibraries, patchLibrariesInJest } from './testing/client-libraries.ts';
import { findJest } from './testing/jest-modules.ts';
import { registerRealm } from './testing/registration.ts';
import { servers } from './testing/servers.ts';
import { hookSockets } from './testing/socket-hook.ts';
import { hookWorkers, shareWithThreads } from './testing/worker-thread.ts';
import { usesUpstash } from './upstash/environment.ts';
import { registerUpstash } from './upstash/test-hook.ts';

export { servers };

const jestModules = findJest();
if (jestModules === undefined) patchLibraries(servers);
else patchLibrariesInJest(servers, jestModules);

registerRealm({
  servers,
  hasEnded: () => jestModules?.isEnvironmentTornDown?.() === true,
  prepareThread: shareWithThreads(servers),
});
hookSockets();
hookWorkers();
if (usesUpstash(process.env)) registerUpstash(servers, process.env);
