/**
 * Stubs for the globals whose requests the lab can't block, such as jsdom's XMLHttpRequest, which may use a child
 * process. fetch, WebSocket and EventSource have no stub, because a test may have replaced them with its own.
 */
import { createThrowingStub } from './not-simulated.ts';

const NETWORK_CLASSES = ['XMLHttpRequest', 'WebTransport'];

/** Returns the stubs by name. A global that this runtime lacks is undefined, so that feature detection still works. */
export function createNetworkGlobals(): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    NETWORK_CLASSES.map((name) => [name, name in globalThis ? createThrowingStub(name) : undefined]),
  );
}
