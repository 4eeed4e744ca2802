/**
 * tidelock/register: all ioredis and node-redis clients of a process need no server, whoever creates them.
 *
 * @example
 * node --import tidelock/register --test
 * mocha --require tidelock/register
 */
import { replaceInJest, replaceLibraries } from './testing/client-libraries.ts';
import { importJest, type JestModules } from './testing/jest-modules.ts';
import { servers } from './testing/servers.ts';
import { replaceInThreads, replaceThreadsInJest, shareWithThreads } from './testing/worker-thread.ts';

export { servers };

/** Jest usually defines this object in every module. */
declare const jest: JestModules | undefined;

const jestModules = typeof jest === 'undefined' ? importJest() : jest;
if (jestModules === undefined) {
  replaceLibraries(servers);
  shareWithThreads(servers);
  replaceInThreads();
} else {
  replaceInJest(servers, jestModules);
  replaceThreadsInJest(servers, jestModules);
}
