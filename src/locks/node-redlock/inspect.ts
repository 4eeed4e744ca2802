/** Keeps Redis clients, whose options contain the password, out of what `console.log` prints for the drop-in's objects. */

/** `util.inspect.custom`, without an import of `node:util`. */
export const INSPECT = Symbol.for('nodejs.util.inspect.custom');

const CLIENT_PLACEHOLDER = '[Redis client]';

const WITHOUT_CLIENTS: PropertyDescriptor = {
  value(this: Set<unknown> | Map<unknown, unknown>) {
    return this instanceof Map
      ? Array.from(this.values(), (value) => [CLIENT_PLACEHOLDER, value])
      : Array.from(this, () => CLIENT_PLACEHOLDER);
  },
};

/** Makes a set of clients, or a map by client, print placeholders. Unlike a subclass, it still equals a plain one in tests. */
export function hideClients<Clients extends Set<unknown> | Map<unknown, unknown>>(clients: Clients): Clients {
  return Object.defineProperty(clients, INSPECT, WITHOUT_CLIENTS);
}

/** An `INSPECT` method for internal state, which leads to the clients and to other callers' locks. */
export function inspectAsInternal(): string {
  return '[internal]';
}
