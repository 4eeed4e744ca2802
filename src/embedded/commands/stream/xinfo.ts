/** XINFO: details of a stream, its groups and their consumers. */

import { EMPTY } from '../../../base/bytes.ts';
import { NO_SUCH_KEY, replaceLineBreaks, subcommandSyntaxError } from '../../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { ErrorReply, MapReply, type Reply } from '../../../base/reply.ts';
import { MAX_STREAM_ID, MIN_STREAM_ID, type Uint64 } from '../../../base/structs/stream-id.ts';
import type { Differences } from '../../compat/difference.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';
import type { ConsumerGroup } from '../../keyspace/value/stream/group.ts';
import { formatStreamId } from '../../keyspace/value/stream/id.ts';
import type { Consumer, Nack } from '../../keyspace/value/stream/pending-list.ts';
import { lookUpStreamForRead, type Stream } from '../../keyspace/value/stream/stream.ts';
import { entriesReply, entriesReverseReply } from './entry.ts';

/**
 * The default COUNT of XINFO STREAM FULL: the maximum number of stream entries, and of pending entries, that the reply
 * lists.
 */
const DEFAULT_COUNT = 10;
/** The active time of a consumer that has never received an entry. */
const NEVER_ACTIVE_TIME_MS = -1;
const FULL_RANGE = { from: MIN_STREAM_ID, to: MAX_STREAM_ID } as const;

const baseSpec = {
  since: '5.0.0',
  group: 'stream',
  complexity: 'O(1)',
  flags: 'readonly',
  acl: 'read stream slow',
  keys: [keyAt(2, 'RO ACCESS')],
} as const satisfies Partial<CommandSpec>;

const streamSubcommand = command(
  {
    ...baseSpec,
    name: 'stream',
    summary: 'Returns the state of a stream, optionally with its entries and consumer groups.',
    arity: -3,
    syntax: 'key [FULL full([COUNT count])]',
    history: [
      '6.0.0 Added the option `FULL`.',
      '7.0.0 Added counters for the entries ever added, read and deleted.',
    ],
  },
  (ctx, argv) => {
    const stream = requireStream(ctx, argv);
    const count = parseFullCount(argv);
    stream.producers.removeAllExpiredIds(ctx.nowMs());
    return count === undefined ? summaryReply(stream, ctx.compat) : fullReply(stream, count, ctx.compat);
  },
);

const groupsSubcommand = command(
  {
    ...baseSpec,
    name: 'groups',
    summary: 'Lists the consumer groups of a stream.',
    arity: 3,
    syntax: 'key',
    history: ['7.0.0 The fields `entries-read` and `lag`.'],
  },
  (ctx, argv) => {
    const stream = requireStream(ctx, argv);
    return [...stream.groups].map((group) => groupReply(stream, group, ctx.compat));
  },
);

const consumersSubcommand = command(
  {
    ...baseSpec,
    name: 'consumers',
    summary: 'Lists the consumers of a group.',
    arity: 4,
    tips: ['nondeterministic_output'],
    syntax: 'key groupname',
  },
  (ctx, argv) => {
    const [, , key, name] = argv;
    const group = requireStream(ctx, argv).group(name);
    if (group === undefined)
      throw new ErrorReply(
        replaceLineBreaks(`NOGROUP No such consumer group '${name}' for key name '${key}'`),
      );
    return [...group.consumers].map((consumer) => consumerReply(ctx, consumer));
  },
);

const help = helpCommand('XINFO', { group: 'stream', acl: 'stream slow', since: '5.0.0' }, [
  'CONSUMERS <key> <group>',
  '    List the consumers of the group.',
  'GROUPS <key>',
  '    List the groups of the stream.',
  'STREAM <key> [FULL [COUNT <count>]]',
  '    Show the state of the stream; FULL adds entries, groups and consumers.',
]);

export const xinfo = containerCommand({
  name: 'xinfo',
  summary: 'Returns details about streams, groups and consumers.',
  since: '5.0.0',
  group: 'stream',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands: [streamSubcommand, groupsSubcommand, help, consumersSubcommand],
});

/**
 * Returns how many entries FULL should show (0 means all), or undefined if FULL was not given.
 * @throws ErrorReply if the options are invalid
 */
function parseFullCount(argv: Argv<-3>): number | undefined {
  if (argv.length === 3) return undefined;
  if (!isKeyword(argv[3], 'FULL') || argv.length === 5 || argv.length > 6)
    throw subcommandSyntaxError('xinfo', argv[1]);
  if (argv.length === 4) return DEFAULT_COUNT;
  if (!isKeyword(argv[4], 'COUNT')) throw subcommandSyntaxError('xinfo', argv[1]);
  const count = integerArg(arg(argv, 5));
  return count < 0 ? DEFAULT_COUNT : count;
}

function requireStream(ctx: Context, argv: Argv<-3>): Stream {
  const stream = lookUpStreamForRead(ctx, argv[2]);
  if (stream === undefined) throw NO_SUCH_KEY;
  return stream;
}

/** Builds a map reply from name-value pairs. */
function mapReply(...pairs: readonly (readonly [name: string, value: Reply])[]): MapReply {
  return MapReply.of(pairs);
}

function streamStateFields(
  stream: Stream,
  { reportsProducers }: Differences,
): readonly (readonly [string, Reply])[] {
  return [
    ['length', stream.size],
    ['radix-tree-keys', stream.log.chunkCount],
    ['radix-tree-nodes', stream.radixNodeCount],
    ['last-generated-id', formatStreamId(stream.lastId)],
    ['max-deleted-entry-id', formatStreamId(stream.maxDeletedId)],
    ['entries-added', toSigned(stream.entriesAdded)],
    ['recorded-first-entry-id', formatStreamId(stream.firstId())],
    ...(reportsProducers ? producerFields(stream) : []),
  ];
}

function producerFields({ producers }: Stream): readonly (readonly [string, Reply])[] {
  return [
    ['idmp-duration', producers.durationSeconds],
    ['idmp-maxsize', producers.maxSize],
    ['pids-tracked', producers.producerCount],
    ['iids-tracked', producers.idCount],
    ['iids-added', producers.addedCount],
    ['iids-duplicates', producers.duplicateCount],
  ];
}

/** Redis prints its unsigned 64-bit counters as signed. */
function toSigned(value: Uint64): Uint64 {
  return typeof value === 'number' ? value : BigInt.asIntN(64, value);
}

function summaryReply(stream: Stream, compat: Differences): Reply {
  return mapReply(
    ...streamStateFields(stream, compat),
    ['groups', stream.groupCount],
    ['first-entry', entriesReply(stream.log, { ...FULL_RANGE, count: 1 })[0] ?? null],
    ['last-entry', entriesReverseReply(stream.log, { ...FULL_RANGE, count: 1 })[0] ?? null],
  );
}

function fullReply(stream: Stream, count: number, compat: Differences): Reply {
  return mapReply(
    ...streamStateFields(stream, compat),
    ['entries', entriesReply(stream.log, { ...FULL_RANGE, count })],
    ['groups', [...stream.groups].map((group) => fullGroupReply({ stream, group, compat }, count))],
  );
}

function groupReply(stream: Stream, group: ConsumerGroup, compat: Differences): Reply {
  return mapReply(
    ['name', group.name],
    ['consumers', group.consumers.size],
    ['pending', group.pending.size],
    ['last-delivered-id', formatStreamId(group.lastId)],
    ['entries-read', group.entriesRead ?? null],
    ['lag', stream.lagOf(group, compat) ?? null],
  );
}

function consumerReply(ctx: Context, { name, pending, seenAtMs, activeAtMs }: Consumer): Reply {
  const since = (atMs: number): number => Math.max(0, ctx.nowMs() - atMs);
  const inactive = activeAtMs === undefined ? NEVER_ACTIVE_TIME_MS : since(activeAtMs);
  return mapReply(
    ['name', name],
    ['pending', pending.size],
    ['idle', since(seenAtMs)],
    ...(ctx.compat.reportsConsumerActiveTime ? ([['inactive', inactive]] as const) : []),
  );
}

/** A consumer group and the context needed to describe it. */
interface GroupContext {
  readonly stream: Stream;
  readonly group: ConsumerGroup;
  readonly compat: Differences;
}

function fullGroupReply({ stream, group, compat }: GroupContext, count: number): Reply {
  return mapReply(
    ['name', group.name],
    ['last-delivered-id', formatStreamId(group.lastId)],
    ['entries-read', group.entriesRead ?? null],
    ['lag', stream.lagOf(group, compat) ?? null],
    ['pel-count', group.pending.size],
    ...(compat.reportsReleasedEntries ? ([['nacked-count', group.unassignedEntries.size]] as const) : []),
    [
      'pending',
      firstPendingEntries(group.pending, count).map((nack) =>
        nackReply(nack, [nack.consumer?.name ?? EMPTY]),
      ),
    ],
    ['consumers', [...group.consumers].map((consumer) => fullConsumerReply(consumer, count, compat))],
  );
}

function fullConsumerReply(
  { name, seenAtMs, activeAtMs = NEVER_ACTIVE_TIME_MS, pending }: Consumer,
  count: number,
  { reportsConsumerActiveTime }: Differences,
): Reply {
  return mapReply(
    ['name', name],
    ['seen-time', seenAtMs],
    ...(reportsConsumerActiveTime ? ([['active-time', activeAtMs]] as const) : []),
    ['pel-count', pending.size],
    ['pending', firstPendingEntries(pending, count).map((nack) => nackReply(nack, []))],
  );
}

function nackReply(nack: Nack, owner: readonly Reply[]): Reply {
  allocationMeter.reserveOrThrow(2 * ESTIMATED_BYTES.tuple + ESTIMATED_BYTES.object);
  return [formatStreamId(nack), ...owner, nack.deliveredAtMs, nack.deliveryCount];
}

/** Returns the first `count` pending entries, or all of them if `count` is 0. */
function firstPendingEntries(pending: Iterable<Nack>, count: number): readonly Nack[] {
  const first: Nack[] = [];
  for (const nack of pending) {
    first.push(nack);
    if (first.length === count) break;
  }
  return first;
}
