/** Connects and closes a client that the option `failoverClient` has returned. Unlike the application's client, it is tidelock's. */
import { identityOf } from '../ioredis/wrapper.ts';
import { unwrapView } from '../node-redis/internals.ts';
import { isCluster, isPool, isSentinel } from '../node-redis/kind.ts';
import { closeOnAbort } from '../subscriber.ts';

/** ioredis has a `status`, and node-redis `isOpen`. GLIDE's clients come connected, and Bun's connect on demand. */
interface OpenedClient {
  readonly status?: string;
  readonly isOpen?: boolean;
  on?(event: string, listener: (detail: unknown) => void): unknown;
  connect(): Promise<unknown>;
  destroy?(): unknown;
  disconnect?(): unknown;
  close?(): unknown;
}

/** Whether two objects are the same client, or wrappers of it. */
export function isSameClient(one: object, other: object): boolean {
  return identityOf(one) === identityOf(other) || unwrapView(one) === unwrapView(other);
}

/** Resolves once the client accepts commands, even without an offline queue. Closes it when the signal aborts. */
export async function connectUntilAborted(given: object, signal: AbortSignal): Promise<void> {
  const client = given as OpenedClient;
  const { promise: attempted, resolve: onAttempt } = Promise.withResolvers<unknown>();
  client.on?.('error', onAttempt);
  // Before version 6, closing a single node-redis client doesn't close a socket that is still connecting.
  if (client.isOpen === false && !isPool(client) && !isCluster(client) && !isSentinel(client))
    client.on?.('connect', onAttempt);
  else onAttempt(undefined);
  const ready = signal.aborted ? Promise.resolve() : connect(client);
  // A client that is closed while it connects may open further connections, so it is closed again afterwards.
  const closeTwice = async () => {
    await Promise.race([attempted, ready]).catch(() => {});
    await close(client).catch(() => {});
    await ready;
    await close(client);
  };
  if (signal.aborted) await close(client);
  else closeOnAbort(signal, closeTwice);
  await ready;
}

async function connect(client: OpenedClient): Promise<unknown> {
  if (client.isOpen === false || client.status === 'wait') return client.connect();
  if (client.status === undefined || client.status === 'ready') return;
  return new Promise((resolve, reject) => {
    client.on?.('ready', resolve);
    client.on?.('error', reject);
  });
}

async function close(client: OpenedClient): Promise<unknown> {
  // An Engine is a server. And disconnecting ioredis twice would start a timer that keeps the process alive.
  if ('ioredis' in client || client.status === 'end') return;
  return (client.destroy ?? client.disconnect ?? client.close)?.call(client);
}
