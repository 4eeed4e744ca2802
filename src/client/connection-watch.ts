/**
 * Follows the events of a Redis client: why its connection is down (clients queue requests meanwhile, and report the
 * reason only in `error` events), when it has reconnected, and when it has quit.
 */
import { errorMonitor } from 'node:events';
import { isError } from '../base/error.ts';

/** An event emitter, as the clients of all libraries are. */
export interface Emitter {
  on(event: string | symbol, listener: (detail?: unknown) => void): unknown;
}

/** The events of ioredis and node-redis for a lost connection, and for a new one. Those with `node` are of clusters. */
const LOST = ['close', 'reconnecting', '-node', 'node-reconnecting', 'client-error'];
const BACK = ['ready', '+node', 'refresh', 'node-ready', 'topology-change'];

/** Listeners that don't keep their owners alive, because a client often outlives the Redlock objects that use it. */
class WeakListeners {
  readonly #listeners = new Set<WeakRef<() => unknown>>();
  readonly #collected = new FinalizationRegistry<WeakRef<() => unknown>>((ref) =>
    this.#listeners.delete(ref),
  );

  add(listener: () => unknown): void {
    const ref = new WeakRef(listener);
    this.#listeners.add(ref);
    this.#collected.register(listener, ref);
  }

  callAll(): void {
    for (const ref of [...this.#listeners]) ref.deref()?.();
  }
}

class ConnectionWatch {
  /** The last error of the connection; undefined again when the client is ready. */
  error: Error | undefined;
  readonly reconnects = new WeakListeners();
  readonly ends = new WeakListeners();
  #isLost = false;

  constructor(client: Emitter) {
    // A monitor is not a listener, so errors that nobody listens to still end the process, or are logged.
    client.on(errorMonitor, (error) => {
      this.error = isError(error) ? withMessage(error) : new Error(String(error));
    });
    client.on('ready', () => {
      this.error = undefined;
    });
    client.on('end', () => this.ends.callAll());
    for (const event of LOST)
      client.on(event, () => {
        this.#isLost = true;
      });
    for (const event of BACK) client.on(event, () => this.#onBack());
  }

  #onBack(): void {
    if (!this.#isLost) return;
    this.#isLost = false;
    this.reconnects.callAll();
  }
}

/** One watch for each client, however many locks use it: Node warns of a leak from eleven listeners on. */
const watches = new WeakMap<object, ConnectionWatch>();

export function watchOf(client: Emitter): ConnectionWatch {
  const watch = watches.get(client) ?? new ConnectionWatch(client);
  watches.set(client, watch);
  return watch;
}

/** Node tries all addresses of a name, and the error for them together has no message. */
function withMessage(error: Error): Error {
  const { errors = [] } = error as Partial<AggregateError>;
  const first: unknown = errors[0];
  return error.message === '' && isError(first) ? first : error;
}
