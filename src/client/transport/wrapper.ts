/** Looks behind a Proxy or another wrapper of a client. Use the result to watch the client, and never to send commands. */
import { hasMethod } from './has-method.ts';

interface Emitter {
  off?(event: symbol, listener: () => void): unknown;
}

const UNUSED_EVENT = Symbol('unused');
const unusedListener = (): void => {};

/**
 * Returns the client to which a wrapper binds its methods, or else the object itself. An event emitter's `off` returns
 * `this`, and changes nothing if it doesn't know the listener.
 */
export function findBoundClient<Client extends object>(client: Client): Client {
  const found = readIfStable(() => (client as Emitter).off?.(UNUSED_EVENT, unusedListener));
  return hasMethod(found, 'off') ? (found as Client) : client;
}

/** Returns the object that `read` gives, unless a wrapper creates a new one on each read, which couldn't identify a client. */
export function readIfStable(read: () => unknown): object | undefined {
  const value = read();
  return typeof value === 'object' && value !== null && value === read() ? value : undefined;
}
