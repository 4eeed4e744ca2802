/**
 * Stubs for the global classes that reach the network. Test environments such as jsdom add some of them. `fetch` has no
 * stub, because a test may have replaced it with its own: the lab blocks the real one's requests instead.
 */
import { createThrowingStub } from './not-simulated.ts';

const NETWORK_CLASSES = ['WebSocket', 'WebSocketStream', 'EventSource', 'XMLHttpRequest', 'WebTransport'];

/** Returns the stubs by name. A global that this runtime lacks is undefined, so that feature detection still works. */
export function createNetworkGlobals(): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    NETWORK_CLASSES.map((name) => [name, name in globalThis ? createThrowingStub(name) : undefined]),
  );
}
