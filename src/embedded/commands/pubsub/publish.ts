/** PUBLISH, SPUBLISH and PUBSUB. */

import type { ByteString } from '../../../base/bytes.ts';
import { subcommandSyntaxError } from '../../../base/error-reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { compileGlob } from '../../../base/structs/glob.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { command, containerCommand, type Handler } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';

const baseSpec = { group: 'pubsub', acl: 'pubsub fast' } as const satisfies Partial<CommandSpec>;

export const publish = command(
  {
    ...baseSpec,
    name: 'publish',
    summary: 'Sends a message to a channel and returns how many clients received it.',
    since: '2.0.0',
    complexity:
      'O(n+m) where n is the number of subscribers to the channel and m the number of subscribed patterns',
    arity: 3,
    flags: 'pubsub loading stale fast may_replicate',
    syntax: 'channel message',
    reply: 'integer',
  },
  (ctx, argv) => {
    if (ctx.server.cluster === undefined) ctx.propagateToReplicasAs('PUBLISH', argv[1], argv[2]);
    else ctx.server.cluster.forwardPublish(argv[1], argv[2], { isShard: false });
    return ctx.server.pubsub.publish(argv[1], argv[2]);
  },
);

export const spublish = command(
  {
    ...baseSpec,
    name: 'spublish',
    summary: 'Sends a message to a shard channel and returns how many clients received it.',
    since: '7.0.0',
    complexity: 'O(n) where n is the number of subscribers to the channel',
    arity: 3,
    flags: 'pubsub loading stale fast may_replicate',
    keys: [keyAt(1, 'not_key')],
    syntax: 'shardchannel message',
    reply: 'integer',
  },
  (ctx, argv) => {
    if (ctx.server.cluster === undefined) ctx.propagateToReplicasAs('SPUBLISH', argv[1], argv[2]);
    else ctx.server.cluster.forwardPublish(argv[1], argv[2], { isShard: true });
    return ctx.server.pubsub.publishShard(argv[1], argv[2]);
  },
);

const help = helpCommand('PUBSUB', { group: 'pubsub', acl: 'slow', since: '6.2.0' }, [
  'CHANNELS [<pattern>]',
  '    List the channels that have subscribers, optionally filtered by a pattern.',
  'NUMPAT',
  '    Count the patterns that have subscribers.',
  'NUMSUB [<channel> ...]',
  '    Count the subscribers of each channel, excluding pattern subscribers.',
  'SHARDCHANNELS [<pattern>]',
  '    List the shard channels that have subscribers, optionally filtered by a pattern.',
  'SHARDNUMSUB [<shardchannel> ...]',
  '    Count the subscribers of each shard channel.',
]);

function createPubsubSubcommand(
  name: string,
  arity: number,
  details: { since: string; summary: string; syntax: string },
  handler: Handler,
) {
  return command(
    {
      name,
      arity,
      ...details,
      group: 'pubsub',
      complexity: 'O(n) where n is the number of channels examined',
      flags: 'pubsub loading stale',
      acl: 'pubsub slow',
    },
    handler,
  );
}

export const pubsub = containerCommand({
  name: 'pubsub',
  summary: 'Returns information about channels and their subscribers.',
  since: '2.8.0',
  group: 'pubsub',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands: [
    createPubsubSubcommand(
      'channels',
      -2,
      { since: '2.8.0', summary: 'Lists the channels that have subscribers.', syntax: '[pattern]' },
      (ctx, argv) => filterByPattern(ctx.server.pubsub.channelNames(), argv),
    ),
    createPubsubSubcommand(
      'numpat',
      2,
      { since: '2.8.0', summary: 'Counts the patterns that have subscribers.', syntax: '' },
      (ctx) => ctx.server.pubsub.patternCount,
    ),
    createPubsubSubcommand(
      'numsub',
      -2,
      { since: '2.8.0', summary: 'Counts the subscribers of channels.', syntax: '[channel ...]' },
      (ctx, argv) =>
        subscriberCountsReply(argv.slice(2), (channel) => ctx.server.pubsub.subscriberCount(channel)),
    ),
    createPubsubSubcommand(
      'shardchannels',
      -2,
      { since: '7.0.0', summary: 'Lists the shard channels that have subscribers.', syntax: '[pattern]' },
      (ctx, argv) => filterByPattern(ctx.server.pubsub.shardChannelNames(), argv),
    ),
    createPubsubSubcommand(
      'shardnumsub',
      -2,
      {
        since: '7.0.0',
        summary: 'Counts the subscribers of shard channels.',
        syntax: '[shardchannel ...]',
      },
      (ctx, argv) =>
        subscriberCountsReply(argv.slice(2), (channel) => ctx.server.pubsub.shardSubscriberCount(channel)),
    ),
    help,
  ],
});

function filterByPattern(names: readonly ByteString[], argv: readonly ByteString[]): Reply {
  if (argv.length > 3) throw subcommandSyntaxError('pubsub', argv[1]!);
  const pattern = argv[2];
  return pattern === undefined ? names : names.filter(compileGlob(pattern));
}

function subscriberCountsReply(
  channels: readonly ByteString[],
  count: (channel: ByteString) => number,
): Reply {
  return channels.flatMap((channel) => [channel, count(channel)]);
}
