/**
 * Reads the data that is in Redis at the end of a schedule, and normalises it so that schedules can be compared. The
 * element order of sets and hashes is ignored, because no client may rely on it.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { MapReply, type Reply, SetReply, type Status } from '../../../base/reply.ts';
import { formatFullReply } from './format-reply.ts';
import { type KeyLocation, type RedisServer, resourceName } from './server.ts';

/** A key's value, formatted as a string. `text` is undefined if the key doesn't exist. */
export interface KeySnapshot {
  readonly text: string | undefined;
  /** The members of a set or sorted set, or the fields of a hash. */
  readonly members?: readonly string[] | undefined;
  /** When the key expires, in milliseconds since the start of the schedule. Undefined if it has no TTL. */
  readonly expiresAtMs: number | undefined;
}

const READ_COMMAND_BY_TYPE: Readonly<Record<string, (key: ByteString) => readonly string[]>> = {
  string: (key) => ['GET', key],
  list: (key) => ['LRANGE', key, '0', '-1'],
  set: (key) => ['SMEMBERS', key],
  hash: (key) => ['HGETALL', key],
  zset: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
  stream: (key) => ['XRANGE', key, '-', '+'],
};

/** The value of each key, indexed by `resourceName` (database number and key). */
export type FinalData = ReadonlyMap<string, KeySnapshot>;

/**
 * Matches the internal keys of tidelock's locks. They are ignored, because their values depend on which caller came
 * first.
 */
const INTERNAL_LOCK_KEY_PATTERN = /^lock:(permit:\d+:)?(record(:|$)|gone:|token:\{)/;

export function readFinalData(server: RedisServer): FinalData {
  const places = server.keys.filter(({ key }) => !INTERNAL_LOCK_KEY_PATTERN.test(key));
  return new Map(places.map((place) => [resourceName(place), readValue(server, place)]));
}

function readValue(server: RedisServer, { db, key }: KeyLocation): KeySnapshot {
  const type = (server.runInternalCommand(db, 'TYPE', key) as Status).text;
  if (type === 'none') return { text: undefined, expiresAtMs: undefined };
  const reply = server.runInternalCommand(db, ...(READ_COMMAND_BY_TYPE[type]?.(key) ?? ['DUMP', key]));
  const ttlMs = server.runInternalCommand(db, 'PTTL', key) as number;
  const members =
    type === 'zset' ? (reply as readonly Reply[]).map(formatFullReply) : listMembers(reply)?.sort();
  const text = members === undefined || type === 'zset' ? formatFullReply(reply) : `{${members.join(', ')}}`;
  return { text, members, expiresAtMs: ttlMs < 0 ? undefined : server.elapsedMs + ttlMs };
}

function listMembers(reply: Reply): string[] | undefined {
  if (reply instanceof SetReply) return reply.items.map(formatFullReply);
  if (!(reply instanceof MapReply)) return undefined;
  const texts = reply.flat.map(formatFullReply);
  return texts.flatMap((field, at) => (at % 2 === 0 ? [`${field}: ${texts[at + 1]}`] : []));
}
