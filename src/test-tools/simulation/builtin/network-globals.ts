/** Stubs for the globals that reach the network without `node:net`. Test environments such as jsdom add some of them. */
import { createThrowingStub, refuse } from './not-simulated.ts';

const NETWORK_CLASSES = ['WebSocket', 'WebSocketStream', 'EventSource', 'XMLHttpRequest', 'WebTransport'];

const FETCH_ADVICE =
  "No request was sent. Replace the module that calls fetch with a mock, in the second argument of the adapter's require. If that is your Redis client, as with Upstash, forward its commands to clients[0].";

/** Returns the stubs by name. A global that this runtime lacks is undefined, so that feature detection still works. */
export function createNetworkGlobals(): Readonly<Record<string, unknown>> {
  const stubs = NETWORK_CLASSES.map((name) => [
    name,
    name in globalThis ? createThrowingStub(name) : undefined,
  ]);
  return { ...Object.fromEntries(stubs), fetch: async () => refuse('fetch', FETCH_ADVICE) };
}
