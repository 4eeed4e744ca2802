/**
 * SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE and the matching UNSUBSCRIBE commands. Each channel gets its own confirmation, so
 * one request may have several replies. In RESP3 they are push messages.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply, Push, ReplySequence } from '../../../base/reply.ts';
import type { Session } from '../../core/client/session.ts';
import type { Argv, CommandSpec } from '../../core/command/command.ts';
import { keyRange } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command, type Handler } from '../../core/run/handler.ts';

interface SubscriptionKind {
  readonly subscribe: (ctx: Context, channel: ByteString) => void;
  readonly unsubscribe: (ctx: Context, channel: ByteString) => void;
  readonly subscriptionsOf: (session: Session) => ReadonlySet<ByteString>;
  readonly count: (session: Session) => number;
}

const CHANNEL_SUBSCRIPTION: SubscriptionKind = {
  subscribe: (ctx, channel) => ctx.server.pubsub.subscribe(ctx.session, channel),
  unsubscribe: (ctx, channel) => ctx.server.pubsub.unsubscribe(ctx.session, channel),
  subscriptionsOf: (session) => session.channels,
  count: (session) => session.subscriptionCount,
};

const PATTERN_SUBSCRIPTION: SubscriptionKind = {
  subscribe: (ctx, pattern) => ctx.server.pubsub.subscribePattern(ctx.session, pattern),
  unsubscribe: (ctx, pattern) => ctx.server.pubsub.unsubscribePattern(ctx.session, pattern),
  subscriptionsOf: (session) => session.patterns,
  count: (session) => session.subscriptionCount,
};

const SHARD_SUBSCRIPTION: SubscriptionKind = {
  subscribe: (ctx, channel) => ctx.server.pubsub.subscribeShard(ctx.session, channel),
  unsubscribe: (ctx, channel) => ctx.server.pubsub.unsubscribeShard(ctx.session, channel),
  subscriptionsOf: (session) => session.shardChannels,
  count: (session) => session.shardChannels.size,
};

const baseSpec = {
  group: 'pubsub',
  flags: 'pubsub noscript loading stale',
  acl: 'pubsub slow',
} as const satisfies Partial<CommandSpec>;
const shardKeySpecs = [keyRange(1, -1, 1, 'not_key')];

export const subscribe = command(
  {
    ...baseSpec,
    name: 'subscribe',
    summary: 'Subscribes to channels.',
    since: '2.0.0',
    complexity: 'O(n) where n is the number of channels',
    arity: -2,
    syntax: 'channel ...',
  },
  createSubscribeHandler('subscribe', CHANNEL_SUBSCRIPTION),
);

export const unsubscribe = command(
  {
    ...baseSpec,
    name: 'unsubscribe',
    summary: 'Unsubscribes from the given channels (all by default).',
    since: '2.0.0',
    complexity: 'O(n) where n is the number of channels',
    arity: -1,
    syntax: '[channel ...]',
  },
  createUnsubscribeHandler('unsubscribe', CHANNEL_SUBSCRIPTION),
);

export const psubscribe = command(
  {
    ...baseSpec,
    name: 'psubscribe',
    summary: 'Subscribes to all channels that match a pattern.',
    since: '2.0.0',
    complexity: 'O(n) where n is the number of patterns',
    arity: -2,
    syntax: 'pattern(pattern) ...',
  },
  createSubscribeHandler('psubscribe', PATTERN_SUBSCRIPTION),
);

export const punsubscribe = command(
  {
    ...baseSpec,
    name: 'punsubscribe',
    summary: 'Unsubscribes from the given patterns (all by default).',
    since: '2.0.0',
    complexity: 'O(n) where n is the number of patterns',
    arity: -1,
    syntax: '[pattern ...]',
  },
  createUnsubscribeHandler('punsubscribe', PATTERN_SUBSCRIPTION),
);

export const ssubscribe = command(
  {
    ...baseSpec,
    name: 'ssubscribe',
    summary: 'Subscribes to shard channels.',
    since: '7.0.0',
    complexity: 'O(n) where n is the number of channels',
    arity: -2,
    keys: shardKeySpecs,
    syntax: 'shardchannel ...',
  },
  createSubscribeHandler('ssubscribe', SHARD_SUBSCRIPTION),
);

export const sunsubscribe = command(
  {
    ...baseSpec,
    name: 'sunsubscribe',
    summary: 'Unsubscribes from the given shard channels (all by default).',
    since: '7.0.0',
    complexity: 'O(n) where n is the number of channels',
    arity: -1,
    keys: shardKeySpecs,
    syntax: '[shardchannel ...]',
  },
  createUnsubscribeHandler('sunsubscribe', SHARD_SUBSCRIPTION),
);

function createSubscribeHandler(name: string, kind: SubscriptionKind): Handler {
  const arg = bytes(name);
  const noListener = new ErrorReply(
    `ERR ${name.toUpperCase()} isn't allowed for a DENY BLOCKING client: a synchronous call cannot receive messages, so subscribe from a client instead`,
  );
  return (ctx: Context, argv: Argv) => {
    if (!ctx.session.mayBlock) throw noListener;
    return new ReplySequence(
      argv.slice(1).map((channel) => {
        kind.subscribe(ctx, channel);
        return new Push([arg, channel, kind.count(ctx.session)]);
      }),
    );
  };
}

function createUnsubscribeHandler(name: string, kind: SubscriptionKind): Handler {
  const arg = bytes(name);
  return (ctx: Context, argv: Argv) => {
    const channels = argv.length > 1 ? argv.slice(1) : [...kind.subscriptionsOf(ctx.session)];
    if (channels.length === 0) return new Push([arg, null, kind.count(ctx.session)]);
    return new ReplySequence(
      channels.map((channel) => {
        kind.unsubscribe(ctx, channel);
        return new Push([arg, channel, kind.count(ctx.session)]);
      }),
    );
  };
}
