/**
 * Opens subscriber connections with ioredis and iovalkey. Each is a duplicate of the user's client, connected to the
 * server that owns the channel. The trial connection of direct-command.ts is opened the same way.
 */

import type { ProbeConnection } from '../direct-command.ts';
import { fetchServerKey } from '../server-key.ts';
import {
  type ConnectionOwner,
  closeOnAbort,
  createChannelPrefixer,
  type SubscribedConnection,
  type SubscriptionSource,
  withShardedFallback,
} from '../subscriber.ts';
import { slotOf } from '../transport/key-slot.ts';
import { supportsShardedPubSub } from './internals.ts';
import { ioredisTransport } from './transport.ts';
import { createMethodChecks } from './wrapper.ts';

/** The client methods that this file uses. The nodes of a Cluster have them too. */
export interface DuplicableClient {
  readonly options?: {
    readonly host?: string;
    readonly port?: number;
    readonly keyPrefix?: string;
  };
  on(event: string | symbol, listener: () => void): unknown;
  duplicate(overrides: object): SubscribingClient;
}

/** The part of a Cluster that is used here. */
export interface IoredisCluster {
  /** For each slot, the addresses of its nodes; the first is the master. */
  readonly slots?: readonly (readonly string[] | undefined)[];
  nodes(role: 'master'): readonly DuplicableClient[];
}

interface SubscribingClient {
  readonly status?: string;
  on(event: string, listener: (...args: string[]) => void): unknown;
  connect(): Promise<unknown>;
  disconnect(): void;
  call(...args: string[]): Promise<unknown>;
  subscribe(channel: string): Promise<unknown>;
  unsubscribe(channel: string): Promise<unknown>;
  ssubscribe?(channel: string): Promise<unknown>;
  sunsubscribe?(channel: string): Promise<unknown>;
}

/** Options for the duplicate: they turn off automatic reconnection, and anything else that would alter our commands. */
const DUPLICATE_CLIENT_OPTIONS = {
  autoResendUnfulfilledCommands: false,
  autoResubscribe: false,
  commandTimeout: undefined,
  enableAutoPipelining: false,
  enableOfflineQueue: true,
  enableReadyCheck: false,
  // In ioredis 5 and iovalkey, a detector's connections to the sentinels outlive a duplicate that has lost its master.
  failoverDetector: false,
  keyPrefix: '',
  lazyConnect: true,
  // When the old endpoint closes, the next duplicate connects to the one that the user's client has moved to.
  maintNotifications: 'disabled',
  monitor: false,
  // Kvrocks sends the messages that scripts publish in RESP2, even to a RESP3 subscriber.
  protocol: 2,
  replyMapping: 'legacy',
  reconnectOnError: null,
  retryStrategy: null,
  sentinelRetryStrategy: () => null,
  socketTimeout: undefined,
};

export function singleSubscriptionSource(client: DuplicableClient): SubscriptionSource {
  return {
    // A wrapper may rewrite keys, from which the scripts derive their channels.
    resolveChannelName: createMethodChecks(client).isForwarded('EVAL')
      ? async (channel) => (client.options?.keyPrefix ?? '') + channel
      : createChannelPrefixer((key) => fetchServerKey(ioredisTransport(client), key)),
    open: (_, owner) => openSubscriberConnection(client, owner, false),
  };
}

/** Subscribes at the master of the channel's slot, because sharded pub/sub messages are delivered within that shard. */
export function clusterSubscriptionSource(cluster: IoredisCluster): SubscriptionSource {
  const serverOfChannel = (channel: string) => cluster.slots?.[slotOf(channel)]?.[0] ?? '';
  return {
    resolveChannelName: createChannelPrefixer((key) => fetchServerKey(ioredisTransport(cluster), key)),
    serverOfChannel,
    open: async (channel, owner) => {
      const server = serverOfChannel(channel);
      const isIt = ({ options }: DuplicableClient) => `${options?.host}:${options?.port}` === server;
      const master = cluster.nodes('master').find(isIt);
      if (master === undefined) throw new Error('the client does not yet know which node has the slot');
      return openSubscriberConnection(master, owner, true);
    },
  };
}

export async function openProbeConnection(
  client: DuplicableClient,
  signal: AbortSignal,
  overrides?: object,
): Promise<ProbeConnection> {
  const connection = duplicateUntilAborted(client, signal, overrides);
  connection.on('error', () => {});
  await connection.connect();
  return { send: (args) => connection.call(...args), isOpen: () => connection.status !== 'end' };
}

function duplicateUntilAborted(
  client: DuplicableClient,
  signal: AbortSignal,
  overrides?: object,
): SubscribingClient {
  const connection = client.duplicate({ ...DUPLICATE_CLIENT_OPTIONS, ...overrides });
  closeOnAbort(signal, () => {
    // Disconnecting a connection that has already ended would start a timer that keeps the process alive for 2 s.
    if (connection.status !== 'end') connection.disconnect();
  });
  return connection;
}

async function openSubscriberConnection(
  client: DuplicableClient,
  { signal, onLost, onMessage }: ConnectionOwner,
  isCluster: boolean,
): Promise<SubscribedConnection> {
  const connection = duplicateUntilAborted(client, signal);
  // `moved` means that the slot has a new master, which cancels the subscription.
  for (const event of ['error', 'close', 'end', 'moved']) connection.on(event, onLost);
  for (const event of ['message', 'smessage']) connection.on(event, onMessage as (...args: string[]) => void);
  await connection.connect();
  const plain: SubscribedConnection = {
    subscribe: (channel) => connection.subscribe(channel),
    unsubscribe: (channel) => connection.unsubscribe(channel),
  };
  const { ssubscribe, sunsubscribe } = connection;
  if (!isCluster || !supportsShardedPubSub(connection) || !ssubscribe || !sunsubscribe) return plain;
  return withShardedFallback(plain, {
    subscribe: (channel) => ssubscribe.call(connection, channel),
    unsubscribe: (channel) => sunsubscribe.call(connection, channel),
  });
}
