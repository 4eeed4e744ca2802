/** Reads a key for the Data panel, using ordinary Redis commands, and formats its contents as text. */
import { type ByteString, toText } from '../../../base/bytes.ts';
import { ErrorReply, type Reply, Status } from '../../../base/reply.ts';
import { quoteArgument } from '../../../base/split-arguments.ts';

/** Runs a read-only command and returns its RESP2 reply. Pass a long list of arguments as one array. */
export type ReadOnlyCaller = (...argv: readonly (string | readonly string[])[]) => Reply;

export interface SnapshotRow {
  readonly name: string;
  readonly text: string;
}

export interface KeySnapshot {
  readonly type: string;
  /** The number of elements, members, fields or entries, or the length of a string in bytes. */
  readonly size: number;
  readonly ttlMs: number | undefined;
  readonly rows: readonly SnapshotRow[];
  /** The number of rows that a preview lacks. By default, `size` minus the number of rows. */
  readonly unreadRowCount?: number;
  /** The serialised value, for a type that has no rows. */
  readonly payload?: string;
}

export type Extent = 'whole' | 'preview';

/** A preview contains at least this many rows, and this many bytes of a string. Both are more than the page shows. */
const PREVIEW_LENGTH = 1000;

/**
 * Returns undefined if the key doesn't exist.
 * @param extent only whole values can be compared; a preview is enough for a key that nothing has written to
 */
export function readKey(read: ReadOnlyCaller, key: ByteString, extent: Extent): KeySnapshot | undefined {
  const type = replyToString(read('TYPE', key));
  if (type === 'none') return undefined;
  const ttlMs = Number(read('PTTL', key));
  const count = extent === 'whole' ? 2 ** 31 - 1 : PREVIEW_LENGTH;
  const value = (READER_BY_TYPE[type] ?? readOtherType)(read, key, count);
  return { type, ttlMs: ttlMs < 0 ? undefined : ttlMs, ...value };
}

type ValueReader = (
  read: ReadOnlyCaller,
  key: ByteString,
  count: number,
) => Omit<KeySnapshot, 'type' | 'ttlMs'>;
type ScanReply = readonly [cursor: Reply, items: readonly ByteString[]];

/** A reader for each type name that TYPE returns. */
const READER_BY_TYPE: Readonly<Record<string, ValueReader>> = {
  string(read, key, count) {
    const value = read('GETRANGE', key, '0', `${count - 1}`) as ByteString;
    return {
      size: Number(read('STRLEN', key)),
      rows: [{ name: '', text: quoteArgument(value) }],
      unreadRowCount: 0,
    };
  },
  list(read, key, count) {
    const elements = read('LRANGE', key, '0', `${count - 1}`) as readonly ByteString[];
    return {
      size: Number(read('LLEN', key)),
      rows: elements.map((each) => ({ name: '', text: quoteArgument(each) })),
    };
  },
  set(read, key, count) {
    const size = Number(read('SCARD', key));
    const members =
      size <= count ? read('SMEMBERS', key) : (read('SSCAN', key, '0', 'COUNT', `${count}`) as ScanReply)[1];
    const rows = (members as readonly ByteString[])
      .toSorted()
      .map((each) => ({ name: quoteArgument(each), text: '' }));
    return { size, rows };
  },
  hash(read, key, count) {
    const size = Number(read('HLEN', key));
    const items =
      size <= count ? read('HGETALL', key) : (read('HSCAN', key, '0', 'COUNT', `${count}`) as ScanReply)[1];
    const pairs = toPairs(items as readonly ByteString[]);
    // Servers without TTLs for fields reply with an error.
    const times = read(['HPEXPIRETIME', key, 'FIELDS', `${pairs.length}`, ...pairs.map(([field]) => field)]);
    const rows = pairs.map(([field, value], i) => ({
      name: quoteArgument(field),
      text: quoteArgument(value) + describeFieldExpiry(Array.isArray(times) ? Number(times[i]) : -1),
    }));
    return { size, rows };
  },
  zset(read, key, count) {
    const pairs = toPairs(read('ZRANGE', key, '0', `${count - 1}`, 'WITHSCORES') as readonly ByteString[]);
    const rows = pairs.map(([member, score]) => ({ name: quoteArgument(member), text: score }));
    return { size: Number(read('ZCARD', key)), rows };
  },
  stream(read, key, count) {
    const entries = read('XRANGE', key, '-', '+', 'COUNT', `${count}`) as readonly [
      ByteString,
      ByteString[],
    ][];
    const groups = (read('XINFO', 'GROUPS', key) as readonly (readonly ByteString[])[]).map((items) => {
      const group = Object.fromEntries(toPairs(items));
      const text = `${group.consumers} consumers, ${group.pending} pending, last delivered ${group['last-delivered-id']}`;
      return { name: `group ${quoteArgument(group.name!)}`, text };
    });
    const rows = entries.map(([id, fields]) => ({ name: id, text: fields.map(quoteArgument).join(' ') }));
    const size = Number(read('XLEN', key));
    return { size, rows: [...groups, ...rows], unreadRowCount: size - rows.length };
  },
  /** A JSON document: one row for each member of a top-level object, or else one row for the whole value. */
  'ReJSON-RL'(read, key, count) {
    const textAt = (path: string): string => toText(read('JSON.GET', key, path) as ByteString).slice(1, -1);
    const [names] = read('JSON.OBJKEYS', key, '$') as readonly [readonly ByteString[] | null];
    if (!names?.length) return { size: 0, rows: [{ name: '', text: textAt('$') }] };
    const rows = names
      .slice(0, count)
      .map((name) => ({ name: quoteArgument(name), text: textAt(`$["${name.replace(/["\\]/g, '\\$&')}"]`) }));
    return { size: names.length, rows };
  },
};

function readOtherType(read: ReadOnlyCaller, key: ByteString): ReturnType<ValueReader> {
  return { size: 0, rows: [], payload: replyToString(read('DUMP', key)) };
}

function describeFieldExpiry(atMs: number): string {
  return atMs < 0 ? '' : ` (expires at ${new Date(atMs).toISOString()})`;
}

function toPairs(items: readonly ByteString[]): readonly (readonly [ByteString, ByteString])[] {
  return Array.from({ length: items.length / 2 }, (_, i) => [items[2 * i]!, items[2 * i + 1]!]);
}

function replyToString(reply: Reply): string {
  return reply instanceof Status || reply instanceof ErrorReply ? reply.text : String(reply);
}
