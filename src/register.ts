/**
 * tidelock/register: connects every ioredis and node-redis client in the process to embedded servers, whoever creates it.
 *
 * @example
 * node --import tidelock/register --test
 * mocha --require tidelock/register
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
