/** Keeps Redis clients, whose options contain the password, out of what loggers and test runners print for the drop-in's objects. */

/** `util.inspect.custom`, without an import of `node:util`. */
const INSPECT = Symbol.for('nodejs.util.inspect.custom');

const CLIENT_PLACEHOLDER = '[Redis client]';

type Clients = Set<unknown> | Map<unknown, unknown>;

const WITHOUT_CLIENTS: PropertyDescriptor = {
  value(this: Clients) {
    return this instanceof Map
      ? Array.from(this.values(), (value) => [CLIENT_PLACEHOLDER, value])
      : Array.from(this, () => CLIENT_PLACEHOLDER);
  },
};

/** Makes a set of clients, or a map by client, print placeholders. Unlike a subclass, it still equals a plain one in tests. */
export function hideClients<Given extends Clients>(clients: Given): Given {
  return Object.defineProperty(clients, INSPECT, WITHOUT_CLIENTS);
}

/**
 * Turns a data property into an accessor that can still be read and written. `console.dir` and Node's report of an uncaught
 * error ignore custom inspectors, and `%o` prints properties that aren't enumerable, but none of them calls a getter. Deep
 * comparisons and JSON loggers do call it, if it is enumerable.
 */
export function hideBehindGetter(
  owner: object,
  key: PropertyKey,
  { enumerable }: { readonly enumerable: boolean },
): void {
  let current: unknown = Reflect.get(owner, key);
  Object.defineProperty(owner, key, {
    enumerable,
    get: () => current,
    set: (value: unknown) => {
      current = value;
    },
  });
}

const AS_COPY: PropertyDescriptor = {
  value(this: object) {
    return { ...this };
  },
};

/** Hides the clients in an attempt's votes. `console.log` still prints the votes, with placeholders. */
export function hideVoters<Votes extends Record<'votesFor' | 'votesAgainst', Clients>>(votes: Votes): Votes {
  for (const key of ['votesFor', 'votesAgainst'] as const) {
    hideClients(votes[key]);
    hideBehindGetter(votes, key, { enumerable: true });
  }
  return Object.defineProperty(votes, INSPECT, AS_COPY);
}
