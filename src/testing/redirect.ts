/** Turns on the hooks that connect every Redis client in the current realm to the embedded servers. */
import { findJest } from '../intercept/base/jest-modules.ts';
import { registerRealm } from '../intercept/base/registration.ts';
import { redirectLibraries, redirectLibrariesInJest } from '../intercept/module-hook.ts';
import { hookSockets } from '../intercept/socket-hook.ts';
import { usesUpstash } from '../upstash/environment.ts';
import { servers } from './servers.ts';
import { registerUpstash } from './upstash.ts';

const REDIRECTED = Symbol.for('tidelock.redirected');

/** Whether `redirectClients` has been called in this realm. */
export function isRedirected(): boolean {
  return REDIRECTED in servers;
}

/** @param prepareThread prepares for a new worker thread, and returns the file that it must preload */
export function redirectClients(environment: NodeJS.ProcessEnv, prepareThread?: () => string): void {
  const { router } = servers;
  const jest = findJest();
  if (jest !== undefined) redirectLibrariesInJest(router, jest);
  else if (!isRedirected()) redirectLibraries(router);
  Object.defineProperty(servers, REDIRECTED, { value: true });
  registerRealm({ router, hasEnded: () => jest?.isEnvironmentTornDown?.() === true, prepareThread });
  hookSockets();
  if (usesUpstash(environment)) registerUpstash(router, environment);
}
