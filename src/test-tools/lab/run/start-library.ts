/**
 * Starts a lock library in a simulated process. The lab has two levels of simulation. At the `port` level, tidelock
 * gets simulated `Instance` objects, and other libraries get fake Redis clients. At the `socket` level, all libraries
 * use real Redis clients.
 */
import type { BasicLock, LabAdapter, LibraryTerms } from '../adapter/adapter.ts';
import { createPortClient } from '../network/port-client.ts';
import { PortConnection } from '../network/port-connection.ts';
import { PortInstance } from '../network/port-instance.ts';
import type { ClientName, OpenClients } from '../network/redis-client.ts';
import type { Machine } from '../world/machine.ts';
import { createProcessModules, openRealClients, type ProcessContext, wrapAsInstances } from './process.ts';

/** The library to start, and how it connects to Redis. */
export interface StartOptions {
  readonly adapter: LabAdapter<BasicLock>;
  readonly params: LibraryTerms;
  /** The real client for the `socket` level; undefined for the `port` level. */
  readonly socketClient: ClientName | undefined;
  readonly context: ProcessContext;
  /** Called if the library looks for a method that the stand-in clients lack. */
  readonly onMissingMethod: (name: string) => void;
}

/** A library that is running in a process. */
export interface StartedLibrary {
  readonly lock: BasicLock;
  /** Whether one of the lab's Redis clients may have a timer that `close` doesn't stop. */
  hasClientTimer(): boolean;
  /** Closes the library, and the Redis clients that the lab has opened for it. */
  close(): Promise<void>;
}

/**
 * Starts the library.
 * @throws whatever the library throws, or an Error if a package is not installed
 */
export function startLibrary(
  world: Machine,
  { adapter, params: terms, socketClient, context, onMissingMethod }: StartOptions,
): StartedLibrary {
  const { routes, sender } = context;
  if ('start' in adapter) {
    if (socketClient === undefined) {
      const instances = routes.map(({ link, server }) => new PortInstance(link, server, sender));
      return withCleanup(adapter.start({ world, instances, terms }));
    }
    const opened = openRealClients(createProcessModules(world, context), socketClient, context);
    return withCleanup(adapter.start({ world, instances: wrapAsInstances(opened, context), terms }), opened);
  }
  const modules = createProcessModules(world, context);
  const { require } = modules;
  if (socketClient === undefined) {
    const clients = routes.map(({ link, server }) =>
      createPortClient(new PortConnection(link, server), sender, onMissingMethod),
    );
    return withCleanup(adapter.startOn({ world, require, clients, terms }));
  }
  const opened = openRealClients(modules, socketClient, context);
  return withCleanup(adapter.startOn({ world, require, clients: opened.clients, terms }), opened);
}

/** Closes the library before its clients, because it may still need them. */
function withCleanup(lock: BasicLock, opened?: OpenClients): StartedLibrary {
  const close = async () => {
    await lock.close?.();
    opened?.close();
  };
  return { lock, close, hasClientTimer: () => opened?.hasOwnTimer() === true };
}
