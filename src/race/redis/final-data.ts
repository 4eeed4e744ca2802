/**
 * Reads the data that is in Redis at the end of a schedule, and normalises it so that schedules can be compared. Expiry
 * times are omitted. The element order of sets and hashes is ignored, because no client may rely on it.
 */
import type { ByteString } from '../../base/bytes.ts';
import { MapReply, type Reply, SetReply, type Status } from '../../base/reply.ts';
import { showInFull } from './reply-text.ts';
import { type KeyPlace, type RedisServer, resourceName } from './server.ts';

/** A key's value, formatted as a string. `text` is undefined if the key doesn't exist. */
export interface Value {
  readonly text: string | undefined;
  readonly canExpire: boolean;
}

const READERS: Readonly<Record<string, (key: ByteString) => readonly string[]>> = {
  string: (key) => ['GET', key],
  list: (key) => ['LRANGE', key, '0', '-1'],
  set: (key) => ['SMEMBERS', key],
  hash: (key) => ['HGETALL', key],
  zset: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
  stream: (key) => ['XRANGE', key, '-', '+'],
};

/** The value of each key, indexed by `resourceName` (database number and key). */
export type FinalData = ReadonlyMap<string, Value>;

/**
 * Matches the internal keys of tidelock's locks. They are ignored, because their values depend on which caller came
 * first.
 */
const LOCK_BOOKKEEPING = /^lock:(permit:\d+:)?(record(:|$)|gone:|token:\{)/;

export function readFinalData(server: RedisServer): FinalData {
  const places = server.keys.filter(({ key }) => !LOCK_BOOKKEEPING.test(key));
  return new Map(places.map((place) => [resourceName(place), readValue(server, place)]));
}

function readValue(server: RedisServer, { db, key }: KeyPlace): Value {
  const type = (server.ask(db, 'TYPE', key) as Status).text;
  if (type === 'none') return { text: undefined, canExpire: false };
  const read = READERS[type]?.(key) ?? ['DUMP', key];
  const canExpire = (server.ask(db, 'PTTL', key) as number) >= 0;
  return { text: showInFull(sorted(server.ask(db, ...read))), canExpire };
}

function sorted(reply: Reply): Reply {
  if (reply instanceof SetReply) return new SetReply([...reply.items].sort());
  if (!(reply instanceof MapReply)) return reply;
  const pairs = reply.flat.flatMap((field, at) =>
    at % 2 === 0 ? [[field, reply.flat[at + 1] as Reply] as const] : [],
  );
  return new MapReply(pairs.sort(([a], [b]) => (String(a) < String(b) ? -1 : 1)).flat());
}
