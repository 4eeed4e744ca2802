/** Looks up consumer groups and consumers, and propagates changes to the pending entries list (PEL). */
import type { ByteString } from '../../../../base/bytes.ts';
import { replaceLineBreaks } from '../../../../base/error-reply.ts';
import { ErrorReply } from '../../../../base/reply.ts';
import type { Context } from '../../../core/run/context.ts';
import type { ConsumerGroup } from '../../../keyspace/value/stream/group.ts';
import { formatStreamId } from '../../../keyspace/value/stream/id.ts';
import type { Consumer, Nack } from '../../../keyspace/value/stream/pending-list.ts';
import type { Stream } from '../../../keyspace/value/stream/stream.ts';

/** A group, with its stream and key. */
export interface GroupLookup {
  readonly key: ByteString;
  readonly stream: Stream;
  readonly group: ConsumerGroup;
}

/**
 * Returns the named consumer group of a stream.
 * @throws ErrorReply NOGROUP if the stream or group is missing; `more` is appended to the message
 */
export function requireGroup(
  stream: Stream | undefined,
  { key, name, more = '' }: { key: ByteString; name: ByteString; more?: string },
): GroupLookup {
  const group = stream?.group(name);
  if (stream !== undefined && group !== undefined) return { key, stream, group };
  throw new ErrorReply(replaceLineBreaks(`NOGROUP No such key '${key}' or consumer group '${name}'${more}`));
}

/** Returns the named consumer, creating it if necessary, and updates its seen time. */
export function touchConsumer(ctx: Context, { key, group }: GroupLookup, name: ByteString): Consumer {
  const consumer = group.consumers.get(name);
  if (consumer === undefined) return createConsumer(ctx, { key, group }, name);
  consumer.seenAtMs = ctx.nowMs();
  return consumer;
}

/**
 * Returns the consumer that is claiming entries. Newer server versions create a missing consumer up front, even if
 * there is nothing to claim. When imitating an older version, this returns undefined, and the consumer is only created
 * when it first claims an entry.
 */
export function resolveClaimingConsumer(
  ctx: Context,
  found: GroupLookup,
  name: ByteString,
): Consumer | undefined {
  return ctx.compat.createsConsumersFirst ? touchConsumer(ctx, found, name) : undefined;
}

/** Creates a consumer and sends the keyspace notification. */
export function createConsumer(
  ctx: Context,
  { key, group }: Pick<GroupLookup, 'key' | 'group'>,
  name: ByteString,
): Consumer {
  ctx.dirty++;
  ctx.notify('t', 'xgroup-createconsumer', key);
  return group.addConsumer(name, ctx.nowMs());
}

/**
 * Propagates a pending entry's current owner, delivery time and delivery count as an XCLAIM (streamPropagateXCLAIM in
 * Redis). Returns whether that command carries the group's last delivered ID.
 */
export function propagateClaim(
  ctx: Context,
  { key, group }: GroupLookup,
  nack: Nack,
  lastId = group.lastId,
): boolean {
  const { consumer, deliveredAtMs, deliveryCount } = nack;
  if (consumer === undefined) {
    // Only the removal of a deleted entry is propagated without a consumer.
    ctx.propagateAs('XACK', key, group.name, formatStreamId(nack));
    return false;
  }
  if (!ctx.server.effects.hasListeners) return true;
  const owner = [key, group.name, consumer.name, '0', formatStreamId(nack)];
  const state = ['TIME', String(deliveredAtMs), 'RETRYCOUNT', String(deliveryCount)];
  ctx.propagateAs('XCLAIM', ...owner, ...state, 'FORCE', 'JUSTID', 'LASTID', formatStreamId(lastId));
  return true;
}

/** Propagates a group's last delivered ID as XGROUP SETID, for cases where no XCLAIM carries it. */
export function propagateLastId(ctx: Context, { key, group }: GroupLookup): void {
  const read = String(group.entriesRead ?? -1);
  ctx.propagateAs('XGROUP', 'SETID', key, group.name, formatStreamId(group.lastId), 'ENTRIESREAD', read);
}
