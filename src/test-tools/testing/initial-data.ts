/** Initial data for a server, in the forms that ioredis-mock accepts. */
import { types } from 'node:util';
import type { CommandArgument } from '../../base/plain/plain-reply.ts';
import type { Engine } from '../../embedded/engine/engine.ts';

type ScalarValue = string | number | Uint8Array;
type Score = number | { readonly score: number | string };
type StreamEntry = readonly [id: string, fieldsAndValues: readonly ScalarValue[]];

/**
 * The initial value of a key. Use a string, number or buffer for a Redis string, an array for a list, a `Set` for a
 * set, an object for a hash, a `Map` of members to scores for a sorted set, or an array of `[id, fieldsAndValues]`
 * pairs for a stream.
 */
export type InitialValue =
  | ScalarValue
  | readonly ScalarValue[]
  | readonly StreamEntry[]
  | ReadonlySet<ScalarValue>
  | ReadonlyMap<ScalarValue, Score>
  | { readonly [field: string]: ScalarValue };

/** The keys to create, with their values. */
export type InitialData = { readonly [key: string]: InitialValue };

/** Options that `new Redis()` accepts under tidelock, in addition to those of ioredis. They work as in ioredis-mock. */
export interface ExtraOptions {
  /**
   * Keys to write when the client is created, replacing existing ones. Use strings or numbers for Redis strings, arrays
   * for lists, Sets for sets, objects for hashes and Maps for sorted sets. The client's `db` and `keyPrefix` apply.
   *
   * @example
   * ```ts
   * const redis = new Redis({ data: { visits: 1, queue: ['a', 'b'], 'user:1': { name: 'Ada' } } });
   * ```
   */
  readonly data?: InitialData;
  /**
   * The keyspace notifications to enable on the server, such as `'KEA'`. This has the same effect as `CONFIG SET
   * notify-keyspace-events`.
   */
  readonly notifyKeyspaceEvents?: string;
}

/** The database to write to, and the prefix to add to each key. */
export interface SeedTarget {
  readonly db: number;
  readonly keyPrefix: string;
}

/** Writes `data` into a database, replacing existing keys. */
export function writeInitialData(engine: Engine, data: InitialData, { db, keyPrefix }: SeedTarget): void {
  const before = /\bdb=(\d+)/.exec(String(engine.call('CLIENT', 'INFO')))?.[1] ?? 0;
  engine.call('SELECT', db);
  try {
    for (const [key, value] of Object.entries(data)) {
      const name = `${keyPrefix}${key}`;
      engine.call('DEL', name);
      for (const [command, ...args] of buildSeedRequests(value))
        if (args.length > 0) engine.call(command, name, ...args);
    }
  } finally {
    engine.call('SELECT', before);
  }
}

type Request = readonly [command: string, ...args: CommandArgument[]];

// `instanceof` would miss the collections of a Jest sandbox.
const isSet = (value: unknown): value is ReadonlySet<ScalarValue> => types.isSet(value);
const isMap = (value: unknown): value is ReadonlyMap<ScalarValue, Score> => types.isMap(value);

function buildSeedRequests(value: InitialValue): readonly Request[] {
  if (typeof value !== 'object' || types.isUint8Array(value)) return [['SET', value]];
  if (isSet(value)) return [['SADD', ...value]];
  if (isMap(value)) return [['ZADD', ...[...value].flatMap(([member, score]) => [scoreOf(score), member])]];
  if (!Array.isArray(value)) return [['HSET', ...(Object.entries(value).flat() as CommandArgument[])]];
  if (!Array.isArray(value[0])) return [['RPUSH', ...(value as readonly ScalarValue[])]];
  return (value as readonly StreamEntry[]).map(([id, args]) => ['XADD', id, ...args]);
}

function scoreOf(score: Score): CommandArgument {
  return typeof score === 'object' ? score.score : score;
}

/** Applies the {@link ExtraOptions} of an ioredis client to its server. */
export function applyExtraOptions(engine: () => Engine, options: ExtraOptions & Partial<SeedTarget>): void {
  if (options.notifyKeyspaceEvents)
    engine().call('CONFIG', 'SET', 'notify-keyspace-events', options.notifyKeyspaceEvents);
  if (options.data === undefined) return;
  writeInitialData(engine(), options.data, { db: options.db ?? 0, keyPrefix: options.keyPrefix ?? '' });
  // `client.duplicate()` reuses these options, and must not write the initial data again.
  delete (options as { data?: InitialData }).data;
}
