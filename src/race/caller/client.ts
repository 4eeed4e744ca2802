/** The client that a caller gets: of the installed library, or made by a function of the user. */
import type { World } from '../../base/world.ts';
import { clientClassOf, installed } from '../../testing/installed-client.ts';

/** `ioredis`, `redis`, or a function that returns a client, or a promise of one. */
export type ClientChoice = 'ioredis' | 'redis' | (() => unknown);

interface AnyClient {
  on(event: 'error', listener: () => void): unknown;
}

interface NodeRedisClient extends AnyClient {
  connect(): Promise<unknown>;
}

/** Its calls tell what has gone wrong. */
function quiet<Client extends AnyClient>(client: Client): Client {
  client.on('error', () => {});
  return client;
}

const WORLD = Symbol.for('tidelock.world');

/** Locks of this package use the clock of their client, if it has one (redlock/followed-clock.ts). */
export function withClock(client: unknown, world: World): unknown {
  if (typeof client === 'object' && client !== null)
    Object.defineProperty(client, WORLD, { value: world, configurable: true });
  return client;
}

/** @throws Error that says what to install, if the package is missing */
export function clientMaker(choice: ClientChoice): () => unknown {
  if (typeof choice === 'function') return choice;
  if (choice === 'ioredis') {
    const Redis = clientClassOf(
      installed('ioredis') as { readonly default: new (options: object) => AnyClient },
    );
    return () => quiet(new Redis({ enableReadyCheck: false }));
  }
  const { createClient } = installed('redis') as { readonly createClient: () => NodeRedisClient };
  return async () => {
    const client = quiet(createClient());
    await client.connect();
    return client;
  };
}
