/**
 * `net`, `tls` and `dns` for a simulated process. It can connect to the simulated network, but can't listen or use TLS.
 */
import { isIP } from 'node:net';
import { promisify } from 'node:util';
import { createThrowingStub, refuse } from './builtin/not-simulated.ts';
import { pickPureMembers } from './builtin/stub-modules.ts';
import { createDnsLookupError } from './system-error.ts';
import { type ConnectOptions, type SocketContext, VirtualSocket } from './virtual-socket.ts';

type Listener = () => void;
type ConnectArguments = readonly (ConnectOptions | number | string | Listener | undefined)[];

const PLAIN_TCP_ADVICE =
  "Give your client a plain redis:// address in the adapter's env, or replace the module that connects with a mock, in the second argument of the adapter's require.";

/** These are read now, because loading `node:dns` opens a real resolver, for which a simulated process would be blamed. */
const DNS_CONSTANTS = pickPureMembers('dns');
const DNS_PROMISES_CONSTANTS = pickPureMembers('dns/promises');

/** Creates `node:net`. */
export function createVirtualNet(context: SocketContext): Readonly<Record<string, unknown>> {
  class Socket extends VirtualSocket {
    constructor(options?: ConnectOptions) {
      super(context, options);
    }

    connect(...args: ConnectArguments): this {
      const { options, listener } = parseConnectArguments(args);
      if (options.path !== undefined) refuse(`unix sockets such as ${options.path}`, PLAIN_TCP_ADVICE);
      if (listener !== undefined) this.once('connect', listener);
      return this.open(options);
    }
  }
  const connect = (...args: ConnectArguments) =>
    new Socket(parseConnectArguments(args).options).connect(...args);
  return {
    ...pickPureMembers('net'),
    Socket,
    Stream: Socket,
    connect,
    createConnection: connect,
    createServer: createThrowingStub('servers in a process'),
    getDefaultAutoSelectFamily: () => false,
    setDefaultAutoSelectFamily: () => {},
    setDefaultAutoSelectFamilyAttemptTimeout: () => {},
  };
}

/**
 * Parses the overloads of `net.connect`: an options object, a port and optional host, or a path, each optionally
 * followed by a listener.
 */
function parseConnectArguments(args: ConnectArguments): { options: ConnectOptions; listener?: Listener } {
  const [first, second] = args;
  const listener = args.find((each): each is Listener => typeof each === 'function');
  const found = listener === undefined ? {} : { listener };
  if (typeof first === 'object') return { options: first, ...found };
  if (typeof first === 'string' && Number.isNaN(Number(first))) return { options: { path: first }, ...found };
  const port = first as number | string;
  return { options: typeof second === 'string' ? { port, host: second } : { port }, ...found };
}

/** Creates a `node:tls` that can be imported, but throws when it would connect or listen. */
export function createVirtualTls(): Readonly<Record<string, unknown>> {
  const tls = createThrowingStub('TLS', PLAIN_TCP_ADVICE);
  return { ...pickPureMembers('tls'), connect: tls, createServer: tls, TLSSocket: tls };
}

interface LookupAddress {
  readonly address: string;
  readonly family: number;
}
interface LookupOptions {
  readonly all?: boolean;
}
type LookupCallback = (
  error: Error | null,
  address?: string | readonly LookupAddress[],
  family?: number,
) => void;

/** `node:dns` with the host names of the simulated network. */
export function createVirtualDns({ world, network }: SocketContext): Readonly<Record<string, unknown>> {
  const find = (name: string): LookupAddress | undefined => {
    const address = isIP(name) === 0 ? network.resolve(name) : name;
    return address === undefined ? undefined : { address, family: isIP(address) };
  };
  const lookup = (name: string, given: LookupOptions | number | LookupCallback, last?: LookupCallback) => {
    const answer = (typeof given === 'function' ? given : last) as LookupCallback;
    const isAll = typeof given === 'object' && given.all === true;
    world.defer(() => {
      const found = find(name);
      if (found === undefined) answer(createDnsLookupError(name));
      else if (isAll) answer(null, [found]);
      else answer(null, found.address, found.family);
    });
  };
  const lookupLater = (name: string, options?: LookupOptions) =>
    new Promise((resolve, reject) =>
      world.defer(() => {
        const found = find(name);
        if (found === undefined) reject(createDnsLookupError(name));
        else resolve(options?.all === true ? [found] : found);
      }),
    );
  const records = createThrowingStub('DNS records');
  // Each simulated host has one address, so their order doesn't matter.
  const order = { getDefaultResultOrder: () => 'verbatim', setDefaultResultOrder: () => {} };
  const shared = { ...order, resolve: records, resolveSrv: records };
  const promises = { ...DNS_PROMISES_CONSTANTS, ...shared, lookup: lookupLater };
  return {
    ...DNS_CONSTANTS,
    ...shared,
    lookup: Object.assign(lookup, { [promisify.custom]: lookupLater }),
    promises,
  };
}
