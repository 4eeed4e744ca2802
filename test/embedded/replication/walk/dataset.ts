/**
 * Reads all of a server's data with ordinary commands, in a form that is the same on every server, and compares it.
 * DEBUG DIGEST wouldn't do: it leaves out expiry times, consumer groups and functions.
 */
import type { Request } from '../../persistence/propagation/requests.ts';
import { type Client, decodeReply, type Value, type WalkNode, withClient } from './client.ts';

/** A key, a hash field, a consumer group's pending entry, a database's size or the functions. */
interface Item {
  readonly content: string;
  readonly expiresAtMs: number;
  /** Set for items that Redis itself doesn't preserve in every situation. */
  readonly kind?: 'size' | 'deleted-pending-entry' | undefined;
}

export type Dataset = ReadonlyMap<string, Item>;

export const DATABASES = ['0', '1', '2'] as const;

const READ_REQUESTS: Readonly<Record<string, (key: string) => Request>> = {
  none: (key) => ['EXISTS', key],
  string: (key) => ['GET', key],
  list: (key) => ['LRANGE', key, '0', '-1'],
  set: (key) => ['SMEMBERS', key],
  hash: (key) => ['HGETALL', key],
  zset: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
  stream: (key) => ['XINFO', 'STREAM', key, 'FULL', 'COUNT', '0'],
  'ReJSON-RL': (key) => ['JSON.GET', key],
  vectorset: (key) => ['DEBUG', 'DIGEST-VALUE', key],
};

export function readDataset(node: WalkNode): Promise<Dataset> {
  return withClient(node, async (client) => {
    const dataset = new Map<string, Item>();
    const [libraries] = await ask(client, [['FUNCTION', 'LIST', 'WITHCODE']]);
    const sources = (libraries as Value[]).map((library) => toRecord(library).library_code);
    dataset.set('functions', { content: JSON.stringify(sources.sort()), expiresAtMs: Infinity });
    for (const db of DATABASES) {
      const [selected, keys] = await ask(client, [
        ['SELECT', db],
        ['KEYS', '*'],
      ]);
      // A cluster has only one database.
      if (selected !== 'OK') continue;
      for (const [name, item] of await readKeys(client, keys as string[]))
        dataset.set(`${name} in database ${db}`, item);
      // The size includes expired keys, which a replica hides until its master deletes them.
      const [size] = await ask(client, [['DBSIZE']]);
      dataset.set(`the size of database ${db}`, {
        content: String(size),
        expiresAtMs: Infinity,
        kind: 'size',
      });
    }
    return dataset;
  });
}

async function readKeys(client: Client, keys: readonly string[]): Promise<(readonly [string, Item])[]> {
  const types = (await ask(
    client,
    keys.map((key) => ['TYPE', key]),
  )) as string[];
  const values = await ask(
    client,
    keys.map((key, at) => READ_REQUESTS[types[at]!]!(key)),
  );
  // These come last, so that they reveal a key that has expired between the requests.
  const expiries = await ask(
    client,
    keys.map((key) => ['PEXPIRETIME', key]),
  );
  const items: (readonly [string, Item])[] = [];
  for (const [at, key] of keys.entries()) {
    const [type, value] = [types[at]!, values[at]!];
    if (expiries[at] === '-2') continue;
    const add: AddItem = (part, content, { fieldExpiry = '-1', kind } = {}) => {
      const expiresAtMs = Math.min(toExpiryMs(expiries[at]), toExpiryMs(fieldExpiry));
      const text = JSON.stringify([type, `expires ${expiries[at]} ${fieldExpiry}`, content]);
      items.push([`${key}${part}`, { content: text, expiresAtMs, kind }]);
    };
    if (type === 'hash') await addFields(add, client, { key, value });
    else if (type === 'stream' && Array.isArray(value)) addStream(add, value);
    else add('', normalize(type, value));
  }
  return items;
}

type AddItem = (part: string, content: unknown, more?: { fieldExpiry?: Value; kind?: Item['kind'] }) => void;

function normalize(type: string, value: Value): unknown {
  if (type === 'set') return (value as string[]).toSorted();
  // Servers format scores differently.
  if (type === 'zset')
    return toPairs(value).map(([member, score]) => `${member} ${Number(score.replace('inf', 'Infinity'))}`);
  // Bytes 8 to 15 of a HyperLogLog cache its cardinality, which a read on a replica may update.
  if (type === 'string' && typeof value === 'string' && value.startsWith('HYLL'))
    return value.slice(0, 8) + value.slice(16);
  return value;
}

async function addFields(add: AddItem, client: Client, { key, value }: { key: string; value: Value }) {
  const pairs = toPairs(value);
  const fields = pairs.map(([field]) => field);
  const [expiries] = await ask(client, [['HPEXPIRETIME', key, 'FIELDS', String(fields.length), ...fields]]);
  for (const [at, [field, content]] of pairs.entries()) {
    // Redis 7.0 doesn't know the command.
    const fieldExpiry = Array.isArray(expiries) ? (expiries[at] as Value) : '-1';
    if (fieldExpiry !== '-2') add(` field ${field}`, content, { fieldExpiry });
  }
}

/** Leaves out what Redis doesn't always propagate: idle consumers, a group's lag, and the times and counts of deliveries. */
function addStream(add: AddItem, reply: Value): void {
  const stream = toRecord(reply);
  const entries = stream.entries as [id: string, fields: Value][];
  add('', [stream['last-generated-id'], stream['entries-added'], entries]);
  for (const group of (stream.groups as Value[]).map(toRecord)) {
    add(` group ${group.name}`, group['last-delivered-id']);
    for (const [id, consumer] of group.pending as [string, string][]) {
      const kind = entries.some(([other]) => other === id) ? undefined : 'deleted-pending-entry';
      add(` group ${group.name} pending ${id}`, consumer, { kind });
    }
  }
}

async function ask(client: Client, requests: readonly Request[]): Promise<Value[]> {
  return (await client.send(requests)).map(decodeReply);
}

function toExpiryMs(reply: Value | undefined): number {
  return reply === '-1' ? Infinity : Number(reply);
}

function toPairs(list: Value): [string, string][] {
  const words = list as string[];
  return Array.from({ length: words.length / 2 }, (_, at) => [words[2 * at]!, words[2 * at + 1]!]);
}

function toRecord(list: Value): Readonly<Record<string, Value | undefined>> {
  return Object.fromEntries(toPairs(list));
}

export type ItemFilter = (item: Item, name: string) => boolean;

export function filterDataset(dataset: Dataset, keeps: ItemFilter): Dataset {
  return new Map([...dataset].filter(([name, item]) => keeps(item, name)));
}

export interface Difference {
  /** The item's name, which starts with its key. */
  readonly name: string;
  readonly description: string;
}

const MAX_SHOWN_LENGTH = 400;

export function findDifference(expected: Dataset, actual: Dataset): Difference | undefined {
  for (const name of new Set([...expected.keys(), ...actual.keys()].sort())) {
    const [wanted, seen] = [expected, actual].map((dataset) => dataset.get(name)?.content ?? 'nothing') as [
      string,
      string,
    ];
    if (wanted === seen) continue;
    const [left, right] = [wanted, seen].map((text) => text.slice(0, MAX_SHOWN_LENGTH));
    return { name, description: `${name}: expected ${left}, but found ${right}` };
  }
  return undefined;
}
