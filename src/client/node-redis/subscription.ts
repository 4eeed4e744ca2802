/**
 * Opens subscriber connections with node-redis. Each is a duplicate of the user's client, connected to the server that
 * owns the channel. The trial connection of direct-command.ts is opened the same way.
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
import type { Transport } from '../transport/sender.ts';
import type { ClientOptions } from './internals.ts';
import { withSingleClient } from './internals.ts';
import { isSentinel, isVersion4 } from './kind.ts';

type OnMessage = (message: string, channel: string) => void;

/** A client with one connection. */
export interface SingleClient {
  readonly options?: ClientOptions;
  duplicate(overrides: object): SubscribingClient;
  on(event: string, listener: () => void): unknown;
  off(event: string, listener: () => void): unknown;
}

/**
 * A cluster client. Up to node-redis 4.5, each node has its client from the start; later versions create it on demand.
 */
export interface ClientCluster {
  getSlotMaster(slot: number): ClusterNode;
  nodeClient?(node: ClusterNode): SingleClient | Promise<SingleClient>;
}

interface ClusterNode {
  readonly id?: string;
  readonly address?: string;
  readonly client?: SingleClient;
}

interface SubscribingClient {
  on(event: string, listener: () => void): unknown;
  connect(): Promise<unknown>;
  sendCommand(args: string[]): Promise<unknown>;
  subscribe(channel: string, listener: OnMessage): Promise<unknown>;
  unsubscribe(channel: string): Promise<unknown>;
  sSubscribe?(channel: string, listener: OnMessage): Promise<unknown>;
  sUnsubscribe?(channel: string): Promise<unknown>;
  /** Added in node-redis 5. Earlier versions have `disconnect`. */
  destroy?(): unknown;
  disconnect?(): Promise<void>;
}

/**
 * Options for the duplicated client that subscribes. They turn off any of the user's options that would alter
 * tidelock's commands. Reconnection is turned off separately, in `duplicateUntilAborted`.
 */
const DUPLICATE_CLIENT_OPTIONS = {
  clientSideCache: undefined,
  commandsQueueMaxLength: undefined,
  disableOfflineQueue: false,
  emitInvalidate: undefined,
  keyPrefix: undefined,
  legacyMode: false,
  // After MOVING, the client would switch sockets without subscribing again, and leave a failure to connect unhandled.
  // When the old endpoint closes, the next duplicate connects to the one that the user's client has moved to.
  maintNotifications: 'disabled',
  pingInterval: undefined,
};

const NO_RECONNECT_ERROR = new Error('the client must not renew a lost subscription');

export function singleSubscriptionSource(client: SingleClient, transport: Transport): SubscriptionSource {
  return {
    resolveChannelName: channelPrefixerOf(transport),
    open: (_, owner) => openSubscriberConnection(duplicateUntilAborted(client, owner.signal), owner, false),
  };
}

/**
 * Subscribes through a duplicate of one of the connections of a pool or a Sentinel client. A duplicate of the Sentinel client
 * itself would keep its connections if it were closed while it connects.
 */
export function borrowingSubscriptionSource(lender: object, transport: Transport): SubscriptionSource {
  return {
    resolveChannelName: channelPrefixerOf(transport),
    open: async (_, owner) => {
      const client = await withSingleClient(lender, async (single: SingleClient) => single);
      const duplicate = duplicateUntilAborted(client, owner.signal);
      // A Sentinel client ends its connection when it is closed, or moves to another master.
      if (isSentinel(lender)) {
        client.on('end', owner.onLost);
        owner.signal.addEventListener('abort', () => client.off('end', owner.onLost));
      }
      return openSubscriberConnection(duplicate, owner, false);
    },
  };
}

/** Subscribes at the master of the channel's slot, because sharded pub/sub messages are delivered within that shard. */
export function clusterSubscriptionSource(cluster: ClientCluster, transport: Transport): SubscriptionSource {
  const masterOf = (channel: string) => cluster.getSlotMaster(slotOf(channel));
  return {
    // Version 4 has no key prefix, so a channel's name on the server is the name that it is given.
    resolveChannelName: isVersion4(cluster) ? async (channel) => channel : channelPrefixerOf(transport),
    serverOfChannel: (channel) => {
      const { address, id } = masterOf(channel);
      return address ?? id ?? '';
    },
    open: async (channel, owner) => {
      const master = masterOf(channel);
      const client = master.client ?? (await cluster.nodeClient?.(master));
      if (client === undefined) throw new Error('the cluster has no client for the master of this slot');
      return openSubscriberConnection(duplicateUntilAborted(client, owner.signal), owner, true);
    },
  };
}

function channelPrefixerOf(transport: Transport): (channel: string) => Promise<string> {
  return createChannelPrefixer((key) => fetchServerKey(transport, key));
}

export async function openProbeConnection(
  client: SingleClient,
  signal: AbortSignal,
): Promise<ProbeConnection> {
  const connection = duplicateUntilAborted(client, signal);
  let isOpen = true;
  connection.on('error', () => {
    isOpen = false;
  });
  await connection.connect();
  return { send: (args) => connection.sendCommand([...args]), isOpen: () => isOpen };
}

/** Returns a duplicate that never reconnects. @throws the signal's reason if it has already aborted */
function duplicateUntilAborted(client: SingleClient, signal: AbortSignal): SubscribingClient {
  signal.throwIfAborted();
  const reconnectStrategy = () => {
    // Once this has returned, the client counts as closed. Up to version 6.0, `destroy()` then throws before it has
    // left the metrics registry and the credentials provider, which would keep the duplicate forever.
    if (connection.destroy !== undefined) closeNow(connection).catch(() => {});
    return NO_RECONNECT_ERROR;
  };
  const socket = { ...client.options?.socket, reconnectStrategy, socketTimeout: undefined };
  const connection = client.duplicate({ ...DUPLICATE_CLIENT_OPTIONS, ...protocolOptionOf(client), socket });
  // Before version 6, closing a client doesn't close a socket that is still connecting.
  const attempt = new Promise<void>((resolve) => {
    for (const event of ['connect', 'error']) connection.on(event, resolve);
  });
  closeOnAbort(signal, () => attempt.then(() => closeNow(connection)));
  return connection;
}

/**
 * Kvrocks sends the messages that scripts publish in RESP2, even to a RESP3 subscriber, so duplicates use RESP2. But a client
 * with rotating credentials keeps its protocol: only RESP3 can renew them while subscribed, and version 5 tries to in RESP2
 * too if the option is set.
 */
function protocolOptionOf({ options }: SingleClient): object {
  return options?.credentialsProvider?.type === 'streaming-credentials-provider' ? {} : { RESP: 2 };
}

async function openSubscriberConnection(
  connection: SubscribingClient,
  { onLost, onMessage }: ConnectionOwner,
  isCluster: boolean,
): Promise<SubscribedConnection> {
  for (const event of ['error', 'end', 'sharded-channel-moved']) connection.on(event, onLost);
  await connection.connect();
  const hear: OnMessage = (message, channel) => onMessage(channel, message);
  const plain: SubscribedConnection = {
    subscribe: (channel) => connection.subscribe(channel, hear),
    unsubscribe: (channel) => connection.unsubscribe(channel),
  };
  const { sSubscribe, sUnsubscribe } = connection;
  if (!isCluster || !sSubscribe || !sUnsubscribe) return plain;
  return withShardedFallback(plain, {
    subscribe: (channel) => sSubscribe.call(connection, channel, hear),
    unsubscribe: (channel) => sUnsubscribe.call(connection, channel),
  });
}

async function closeNow(connection: SubscribingClient): Promise<void> {
  if (connection.destroy !== undefined) await connection.destroy();
  else await connection.disconnect?.();
}
