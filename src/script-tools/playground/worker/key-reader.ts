/** Reads a key for the Data panel, using ordinary Redis commands, and formats its contents as text. */
import { type ByteString, bytes, toText } from '../../../base/bytes.ts';
import { ErrorReply, type Reply, Status } from '../../../base/reply.ts';
import { quoteArgument } from '../../../base/split-arguments.ts';

/** Runs a read-only command and returns its RESP2 reply. */
export type ReadOnlyCaller = (...argv: readonly string[]) => Reply;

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
}

/** Limits for how many items of a value are read, and how many characters of each item are shown. */
const MAX_READ_ROWS = 1000;
const MAX_VALUE_LENGTH = 400;

/** Returns undefined if the key doesn't exist. */
export function readKey(read: ReadOnlyCaller, key: ByteString): KeySnapshot | undefined {
  const type = replyToString(read('TYPE', key));
  if (type === 'none') return undefined;
  const ttlMs = Number(read('PTTL', key));
  const { size, rows } = (READER_BY_TYPE[type] ?? readUnknownType)(read, key);
  return { type, size, ttlMs: ttlMs < 0 ? undefined : ttlMs, rows };
}

type ValueReader = (read: ReadOnlyCaller, key: ByteString) => Pick<KeySnapshot, 'size' | 'rows'>;

/** A reader for each type name that TYPE returns. */
const READER_BY_TYPE: Readonly<Record<string, ValueReader>> = {
  string(read, key) {
    const size = Number(read('STRLEN', key));
    const value = read('GETRANGE', key, '0', `${MAX_VALUE_LENGTH}`) as ByteString;
    return { size, rows: [{ name: '', text: quoteValue(value) }] };
  },
  list(read, key) {
    const elements = read('LRANGE', key, '0', `${MAX_READ_ROWS - 1}`) as readonly ByteString[];
    return {
      size: Number(read('LLEN', key)),
      rows: elements.map((each) => ({ name: '', text: quoteValue(each) })),
    };
  },
  set(read, key) {
    const [, members] = read('SSCAN', key, '0', 'COUNT', `${MAX_READ_ROWS}`) as readonly [
      Reply,
      ByteString[],
    ];
    return {
      size: Number(read('SCARD', key)),
      rows: members.toSorted().map((each) => ({ name: quoteValue(each), text: '' })),
    };
  },
  hash(read, key) {
    const [, pairs] = read('HSCAN', key, '0', 'COUNT', `${MAX_READ_ROWS}`) as readonly [Reply, ByteString[]];
    return { size: Number(read('HLEN', key)), rows: pairsToRows(pairs) };
  },
  zset(read, key) {
    const pairs = read('ZRANGE', key, '0', `${MAX_READ_ROWS - 1}`, 'WITHSCORES') as readonly ByteString[];
    const rows = pairsToRows(pairs).map(({ name, text }) => ({ name, text: text.slice(1, -1) }));
    return { size: Number(read('ZCARD', key)), rows };
  },
  stream(read, key) {
    const entries = read('XRANGE', key, '-', '+', 'COUNT', `${MAX_READ_ROWS}`) as readonly [
      ByteString,
      ByteString[],
    ][];
    const rows = entries.map(([id, fields]) => ({ name: id, text: fields.map(quoteValue).join(' ') }));
    return { size: Number(read('XLEN', key)), rows };
  },
  /** A JSON document: one row for each member of a top-level object, or else one row for the whole value. */
  'ReJSON-RL'(read, key) {
    const textAt = (path: string): string => {
      const text = toText(read('JSON.GET', key, path) as ByteString).slice(1, -1);
      return text.length <= MAX_VALUE_LENGTH ? text : `${text.slice(0, MAX_VALUE_LENGTH)}…`;
    };
    const [names] = read('JSON.OBJKEYS', key, '$') as readonly [readonly ByteString[] | null];
    if (!names?.length) return { size: 0, rows: [{ name: '', text: textAt('$') }] };
    const rows = names
      .slice(0, MAX_READ_ROWS)
      .map((name) => ({ name: quoteValue(name), text: textAt(`$["${name.replace(/["\\]/g, '\\$&')}"]`) }));
    return { size: names.length, rows };
  },
};

function readUnknownType(): ReturnType<ValueReader> {
  return { size: 0, rows: [] };
}

function pairsToRows(args: readonly ByteString[]): readonly SnapshotRow[] {
  const parts: SnapshotRow[] = [];
  for (let i = 0; i + 1 < args.length; i += 2)
    parts.push({ name: quoteValue(args[i]!), text: quoteValue(args[i + 1]!) });
  return parts;
}

function quoteValue(arg: ByteString): string {
  return arg.length <= MAX_VALUE_LENGTH
    ? quoteArgument(arg)
    : `${quoteArgument(bytes(arg.slice(0, MAX_VALUE_LENGTH)))}…`;
}

function replyToString(reply: Reply): string {
  return reply instanceof Status || reply instanceof ErrorReply ? reply.text : String(reply);
}
