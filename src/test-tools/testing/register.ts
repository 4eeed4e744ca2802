/** Sets up a process for `tidelock/register`. */
import { findJest } from '../intercept/base/jest-modules.ts';
import { findLoadedLibrary } from '../intercept/module-hook.ts';
import { thawJasmineClock } from './clock/jasmine-clock.ts';
import { servers } from './global-servers.ts';
import { isMainRealmRedirected, isRedirected, redirectClients } from './redirect.ts';
import { hookWorkers, shareServersWithThreads } from './worker-thread.ts';

/** @throws Error if a Redis client library has already been loaded */
export function register(): void {
  // A library that is already loaded may have connected to a real server.
  const isInTime = isRedirected() || isMainRealmRedirected() || findJest() !== undefined;
  const loaded = isInTime ? undefined : findLoadedLibrary();
  if (loaded !== undefined)
    throw new Error(
      `tidelock/register must be loaded before all client libraries, but ${loaded} is already loaded. ` +
        'Make it the first setup file, or the first --import or --require.',
    );
  redirectClients(process.env, shareServersWithThreads(servers));
  hookWorkers();
  thawJasmineClock();
}
