/** The wrappers that applications and libraries put around a Redis client. */
import type { ClientRow } from './client-version.ts';

type Method = (...args: unknown[]) => unknown;
export type Wrap = <Client extends object>(client: Client) => Client;

/** Returns a member of the client, after passing it through `wrap` if it is a method. */
function readMember(client: object, key: string | symbol, wrap: (method: Method) => Method): unknown {
  const member: unknown = Reflect.get(client, key);
  return typeof member === 'function' ? wrap(member as Method) : member;
}

/** Binds each method to the client, as BullMQ does. */
export const bindMethods: Wrap = (client) =>
  new Proxy(client, { get: (_, key) => readMember(client, key, (method) => method.bind(client)) });

/** An empty Proxy that looks up its client on each access, to create it late or to swap it. */
export function lazily<Client extends object>(getClient: () => Client): Client {
  return new Proxy({} as Client, { get: (_, key) => Reflect.get(bindMethods(getClient()), key) });
}

/** An empty Proxy that doesn't bind methods, so that the client's assignments to `this` are lost. */
export const forwardReads: Wrap = (client) =>
  new Proxy({} as typeof client, { get: (_, key) => Reflect.get(client, key) });

export function traceCalls<Client extends object>(
  client: Client,
  onCall: (name: string) => void = () => {},
): Client {
  return new Proxy(client, {
    get: (_, key) =>
      readMember(client, key, (method) => (...args) => {
        onCall(String(key));
        return method.apply(client, args);
      }),
  });
}

/** Puts a prefix in front of the keys of each script, also in the views of a node-redis client. */
export function rewriteKeys<Client extends object>(client: Client, prefix: string): Client {
  const rewriteFlat = ([target, count, ...rest]: unknown[]) => [
    target,
    count,
    ...rest.map((each, index) => (index < Number(count) ? prefix + each : each)),
  ];
  const rewrite = (name: string, args: unknown[]): unknown[] => {
    const [first, second] = args;
    if (name === 'sendCommand' && Array.isArray(first) && /^(EVAL|FCALL)/.test(first[0]))
      return [[first[0], ...rewriteFlat(first.slice(1))], second];
    if (!/^(eval|fcall)/i.test(name)) return args;
    if (typeof second !== 'object') return rewriteFlat(args);
    return [first, { ...second, keys: (second as { keys: string[] }).keys.map((key) => prefix + key) }];
  };
  return new Proxy(client, {
    get: (_, key) =>
      readMember(client, key, (method) => (...args) => {
        const result = method.apply(client, rewrite(String(key), args));
        return /^with[A-Z]/.test(String(key)) ? rewriteKeys(result as object, prefix) : result;
      }),
  });
}

/** The wrappers that leave every command as it is. */
export const FORWARDING_WRAPPERS: Readonly<Record<string, Wrap>> = {
  'a binding proxy': bindMethods,
  'a lazy proxy': (client) => lazily(() => client),
  'a tracing proxy': (client) => traceCalls(client),
};

/** Returns a row for each combination of a client and a wrapper. */
export function wrapRows(rows: readonly ClientRow[], wrappers: Readonly<Record<string, Wrap>>): ClientRow[] {
  return rows.flatMap((row) =>
    Object.entries(wrappers).map(([name, wrap]) => ({
      ...row,
      title: `${name} of ${row.title}`,
      open: async (port, options) => {
        const { client, end } = await row.open(port, options);
        return { client: wrap(client), end };
      },
    })),
  );
}
