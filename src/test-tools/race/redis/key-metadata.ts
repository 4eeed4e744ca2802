/**
 * Lists what a key stores besides its elements, such as a stream's pending entries. It walks the decoded `DUMP` payload, which has to
 * contain everything that survives a restart. So a new data type or property is compared unless it is exempted here.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { type VerifiedPayload, verifyPayload } from '../../../embedded/rdb/dump-payload.ts';
import { RdbReader } from '../../../embedded/rdb/rdb-reader.ts';
import { ANY_SERVER } from '../../../embedded/rdb/rdb-version.ts';
import type { RdbConsumer, RdbHash, RdbValue } from '../../../embedded/rdb/value/rdb-value.ts';
import { readValue } from '../../../embedded/rdb/value/read-value.ts';
import { formatArgument } from './format-reply.ts';

const EXEMPT_PROPERTIES = new Set([
  // final-data.ts reads the elements with the commands of their type.
  ...['kind', 'elements', 'members', 'scores', 'pairs', 'nodes', 'content'],
  // Encodings, and a vector set's random projection.
  ...['isPacked', 'encoding', 'matrix'],
  // Statistics, which a harmless poll or retry changes.
  ...['seenAtMs', 'activeAtMs', 'deliveredAtMs', 'duplicateCount'],
  // Redis only estimates this from a group's position, and loses count after some deletions.
  'entriesRead',
]);

/** Returns one sorted line for each property, such as `groups.mail.consumers.ada.pending.1-0.deliveryCount: 2`. */
export function listMetadata(payload: ByteString): readonly string[] {
  const { content, isValkey } = verifyPayload(payload, ANY_SERVER) as VerifiedPayload;
  const reader = new RdbReader(content);
  const value = readValue(reader, reader.readByte(), { isValkey, templates: new Map() }) as RdbValue;
  return typeof value === 'string' ? [] : listProperties(value, '').sort();
}

function listProperties(owner: object, prefix: string): string[] {
  return Object.entries(owner).flatMap(([name, value]) => {
    if (EXEMPT_PROPERTIES.has(name) || value === undefined) return [];
    if (name === 'fieldExpiresAtMs') return listFieldTtls(owner as RdbHash);
    // An empty read creates a consumer too.
    const kept =
      name === 'consumers' ? value.filter(({ pending }: RdbConsumer) => pending.length > 0) : value;
    return describeProperty(prefix + name, kept);
  });
}

function describeProperty(path: string, value: unknown): string[] {
  if (typeof value !== 'object' || isStreamId(value) || Buffer.isBuffer(value))
    return [`${path}: ${formatScalar(value)}`];
  if (!(Symbol.iterator in Object(value))) return listProperties(Object(value), `${path}.`);
  return [...(value as Iterable<unknown>)].flatMap((item) => {
    if (typeof item !== 'object' || Array.isArray(item)) return `${path}: ${[item].flat().map(formatScalar)}`;
    // Items are identified by their names or IDs, because a position would change whenever another item does.
    const { name, id, ...rest } = Object(item);
    return listProperties(rest, `${path}.${formatScalar(name ?? id ?? '')}.`);
  });
}

/** As with a key, only the presence of a TTL is compared. */
function listFieldTtls({ pairs, fieldExpiresAtMs = [] }: RdbHash): string[] {
  return fieldExpiresAtMs.flatMap((atMs, at) =>
    atMs === 0 ? [] : `TTL of ${formatScalar(pairs[2 * at])}: set`,
  );
}

function isStreamId(value: unknown): value is { readonly ms: unknown; readonly seq: unknown } {
  return 'seq' in Object(value);
}

function formatScalar(value: unknown): string {
  if (isStreamId(value)) return `${value.ms}-${value.seq}`;
  return Buffer.isBuffer(value) ? value.toString('hex') : formatArgument(bytes(String(value)));
}
