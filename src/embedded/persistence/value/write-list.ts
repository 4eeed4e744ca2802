/**
 * Writes a list as a quicklist of listpack nodes, split where redis-server would split them after a series of RPUSH.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { ListValue } from '../../keyspace/value/list.ts';
import type { ListpackWriter } from '../../rdb/packed/listpack-writer.ts';
import { QUICKLIST_CONTAINER } from '../../rdb/rdb-format.ts';
import type { RdbWriter } from '../../rdb/rdb-writer.ts';

/** The overhead that redis-server adds to an element's length when it checks whether a node has room. */
const ELEMENT_OVERHEAD_BYTES = 8;
/**
 * The size limit of a node when `list-max-listpack-size` is an element count. A single larger element may exceed it.
 */
const NODE_SAFETY_LIMIT_BYTES = 8192;
/** The node size limits for negative values of `list-max-listpack-size`, starting with -1. */
const NODE_SIZE_LIMITS: readonly number[] = [4096, 8192, 16384, 32768, 65536];

export interface QuicklistNodeOptions {
  /** The value of `list-max-listpack-size`. */
  readonly fill: number;
  /** Whether an element larger than a node is written as a plain node instead of a listpack. */
  readonly hasPlainNodes: boolean;
}

export function writeList(
  to: RdbWriter,
  listpack: ListpackWriter,
  { items }: ListValue,
  options: QuicklistNodeOptions,
): void {
  const { fill, hasPlainNodes } = options;
  const max = maxNodeBytes(fill);
  const maxItems = fill < 0 ? Number.POSITIVE_INFINITY : fill;
  const start = to.size;
  let nodes = 0;
  const close = (): void => {
    to.writeLength(QUICKLIST_CONTAINER.packed);
    to.writeBufferAsString(listpack.end());
    listpack.reset();
    nodes++;
  };
  listpack.reset();
  for (let at = 0; at < items.length; at++) {
    const element = items.get(at) as ByteString;
    const isPlain = hasPlainNodes && element.length > max;
    const hasRoom =
      listpack.size + element.length + ELEMENT_OVERHEAD_BYTES <= max && listpack.count < maxItems;
    if (listpack.count > 0 && (isPlain || !hasRoom)) close();
    if (isPlain) {
      to.writeLength(QUICKLIST_CONTAINER.plain);
      to.writeString(element);
      nodes++;
    } else listpack.writeString(element);
  }
  if (listpack.count > 0) close();
  to.insertLengthAt(start, nodes);
}

function maxNodeBytes(fill: number): number {
  return fill < 0 ? NODE_SIZE_LIMITS[Math.min(-fill, NODE_SIZE_LIMITS.length) - 1]! : NODE_SAFETY_LIMIT_BYTES;
}
