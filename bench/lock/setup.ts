/** Sets up a measurement: five redis-servers, and a library with its own connection to each. */
import { Redis } from 'ioredis';
import { type ServerProcess, startRedis } from '../part/server-process.ts';
import { type Acquire, type Contender, Redlock } from './contender.ts';
import { type LockCommandBuilder, RawLocks } from './raw.ts';

export interface ConnectedLibrary {
  readonly name: string;
  readonly acquire: Acquire;
  readonly clients: readonly Redis[];
  /** Commands sent to all instances so far; 0 for bare sockets, which are not counted. */
  commands(): number;
  close(): void;
}

/** The name of the baseline. */
export const RAW_BASELINE_NAME = 'bare scripts, raw sockets';

/** The cost of tidelock's guarantees in the server, without its client and without batching. */
export const SCRIPT_BASELINE_NAME = "tidelock's scripts, raw sockets";

/** A server's address. */
type Address = Pick<ServerProcess, 'port'>;

export function startServers(count: number): Promise<ServerProcess[]> {
  return Promise.all(Array.from({ length: count }, () => startRedis()));
}

/** Connects a library and warms it up. */
export async function connectLibrary(
  contender: Contender,
  servers: readonly Address[],
  isPatient = false,
): Promise<ConnectedLibrary> {
  const clients = servers.map(({ port }) =>
    new Redis(port, contender.clientOptions ?? {}).on('error', () => {}),
  );
  await Promise.all(clients.map((client) => client.ping()));
  let sent = 0;
  for (const client of clients) {
    const send = client.sendCommand.bind(client);
    client.sendCommand = (...call: Parameters<typeof send>) => {
      sent++;
      return send(...call);
    };
  }
  const acquire = contender.createAcquire(clients, isPatient);
  await (await acquire('warm'))();
  const close = () => {
    for (const client of clients) client.disconnect();
  };
  return { name: contender.name, acquire, clients, commands: () => sent, close };
}

export async function connectRawBaseline(
  servers: readonly Address[],
  commands?: LockCommandBuilder,
): Promise<ConnectedLibrary> {
  const raw = await RawLocks.open(
    servers.map(({ port }) => port),
    commands,
  );
  return {
    name: RAW_BASELINE_NAME,
    acquire: (resource) => raw.acquire(resource),
    clients: [],
    commands: () => 0,
    close: () => raw.close(),
  };
}

/** Records the two commands of one of tidelock's locks, and repeats them with other names, values and tokens. */
export async function connectScriptBaseline(port: number): Promise<ConnectedLibrary> {
  const client = new Redis(port);
  const sent: string[][] = [];
  const locks = new Redlock([
    ({ sha1, source }, keys, args) => {
      sent.push(['EVALSHA', sha1, String(keys.length), ...keys, ...args]);
      return client.eval(source, keys.length, ...keys, ...args);
    },
  ]);
  const sample = await locks.acquire('SAMPLE');
  await sample.release();
  client.disconnect();
  const [acquire = [], release = []] = sent.slice(-2);
  const [holder = ''] = sample.value.split('@');
  let { token } = sample;
  return connectRawBaseline([{ port }], (resource, value) => {
    token++;
    const fill = (word: string) => word.replace('SAMPLE', resource).replace(holder, value);
    return [[...acquire.slice(0, -1).map(fill), String(token)], release.map(fill)];
  });
}
