/**
 * Estimates a client's memory usage the way redis-server does, so that `maxmemory-clients` evicts the same clients.
 * Struct sizes are those of Redis 7.0 on 64-bit machines.
 */
import type { Differences } from '../../compat/difference.ts';
import type { PeerInfo, Session } from './session.ts';

/** Sizes of the client struct and of its reply buffer. */
const CLIENT_STRUCT_BYTES = 768;
export const REPLY_BUFFER_BYTES = 1024;

/** Size of the query buffer, which is released once the client has been idle for QUERY_BUFFER_IDLE_MS. */
const QUERY_BUFFER_BYTES = 20_474;
const QUERY_BUFFER_IDLE_MS = 3000;

/**
 * Memory overhead per argument, queued command, watched key, pattern, channel and tracking prefix, not counting their
 * strings.
 */
export const ARGUMENT_OVERHEAD_BYTES = 8;
const QUEUED_COMMAND_OVERHEAD_BYTES = 24;
const WATCHED_KEY_OVERHEAD_BYTES = 56;
const PATTERN_OVERHEAD_BYTES = 24;
const CHANNEL_OVERHEAD_BYTES = 24;
const TRACKING_PREFIX_OVERHEAD_BYTES = 64;

/** The engine state needed to estimate a client's memory usage. */
export interface ClientSizeContext {
  readonly compat: Pick<Differences, 'sharesRequestRoom'>;
  readonly keyspace: { nowMs(): number };
}

/** Returns a client's total memory usage (`tot-mem` in CLIENT LIST). */
export function estimateClientBytes(
  context: ClientSizeContext,
  session: Session,
  peerInfo = session.peer.describe(),
): number {
  const { transaction, watchedKeysByDb, channels, shardChannels, patterns, tracking } = session;
  const queued =
    transaction === undefined
      ? 0
      : transaction.queuedBytes + transaction.queue.length * QUEUED_COMMAND_OVERHEAD_BYTES;
  let watchedCount = 0;
  for (const keys of watchedKeysByDb.values()) watchedCount += keys.size;
  return (
    CLIENT_STRUCT_BYTES +
    REPLY_BUFFER_BYTES +
    peerInfo.inputBytes +
    freeQueryBufferBytes(context, session, peerInfo) +
    (peerInfo.requestBytes ?? 0) +
    (peerInfo.argumentCount ?? 0) * ARGUMENT_OVERHEAD_BYTES +
    peerInfo.outputBytes +
    queued +
    watchedCount * WATCHED_KEY_OVERHEAD_BYTES +
    patterns.size * PATTERN_OVERHEAD_BYTES +
    estimateChannelTableBytes(channels.size) +
    estimateChannelTableBytes(shardChannels.size) +
    (tracking?.prefixes.length ?? 0) * TRACKING_PREFIX_OVERHEAD_BYTES
  );
}

/**
 * Returns the unused space in the query buffer (`qbuf-free`). As in Redis, space for a partially received argument is
 * allocated up front.
 */
export function freeQueryBufferBytes(
  { compat, keyspace }: ClientSizeContext,
  session: Session,
  peerInfo: PeerInfo,
): number {
  const { inputBytes, pendingArgumentBytes = 0 } = peerInfo;
  const isKept = compat.sharesRequestRoom
    ? inputBytes > 0
    : keyspace.nowMs() - session.lastActiveAtMs < QUERY_BUFFER_IDLE_MS;
  return Math.max(inputBytes, pendingArgumentBytes, isKept ? QUERY_BUFFER_BYTES : 0) - inputBytes;
}

/** Estimates the size of a channel hash table, whose bucket count is a power of two. */
function estimateChannelTableBytes(count: number): number {
  return count === 0 ? 0 : count * CHANNEL_OVERHEAD_BYTES + 8 * 2 ** Math.ceil(Math.log2(Math.max(4, count)));
}
