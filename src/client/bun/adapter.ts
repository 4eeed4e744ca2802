/** Adapts Bun's built-in `RedisClient` to `Instance`. */
import { createServerQueries } from '../appendfsync.ts';
import { connectionWatchOf } from '../connection-watch.ts';
import type { Send } from '../direct-command.ts';
import type { InternalInstance } from '../internal-instance.ts';
import type { BunClient } from '../native-client.ts';
import { REPLACE_CLIENT } from '../remedies.ts';
import { closeOnAbort, type SubscriptionSource, subscriptionMethodsOf } from '../subscriber.ts';
import { rawTransport } from '../transport/raw.ts';
import { createEvaluate } from '../transport/sender.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../wait-aof.ts';
import { openDuplicate } from './duplicate.ts';
import { LockConnection } from './lock-connection.ts';

/** One for each of the user's clients, however many Redlock objects use it. */
const connectionsByClient = new WeakMap<BunClient, LockConnection>();

export function bunInstance(client: BunClient, name: string): InternalInstance {
  const connection = connectionsByClient.get(client) ?? new LockConnection(client);
  connectionsByClient.set(client, connection);
  const { close, ...subscriptions } = subscriptionMethodsOf(
    connectionWatchOf(client),
    subscriptionSourceOf(client),
  );
  let isUser = false;
  const send: Send = (command) => {
    if (!isUser) connection.userCount++;
    isUser = true;
    return connection.send(command);
  };
  const evaluate = createEvaluate(rawTransport(send, () => connection.identify()));
  return {
    name,
    remedies: REPLACE_CLIENT,
    showsResends: () => true,
    evaluate,
    evaluateOnDisk: createEvaluateOnDisk({
      withConnection: withSingleConnection({ evaluate, send }),
      onLost: (callback) => connection.lossListeners.push(callback),
    }),
    ...createServerQueries(send),
    ...subscriptions,
    isClosed: () => connection.isClientClosed,
    close: () => {
      if (isUser && --connection.userCount === 0) connection.close();
      isUser = false;
      return close();
    },
    leaveReplica: (nowMs) => {
      if (connection.reconnectLimit.tryStart(nowMs)) connection.discard();
    },
  };
}

function subscriptionSourceOf(client: BunClient): SubscriptionSource {
  return {
    resolveChannelName: async (channel) => channel,
    open: async (_, { signal, onLost, onMessage }) => {
      const duplicate = await openDuplicate(client, signal, () => onLost());
      // Even a closed client keeps the process alive while it has subscriptions.
      closeOnAbort(signal, () => duplicate.unsubscribe());
      closeOnAbort(signal, () => duplicate.close());
      if (signal.aborted) duplicate.close();
      return {
        subscribe: (channel) => duplicate.subscribe(channel, (message) => onMessage(channel, message)),
        unsubscribe: (channel) => duplicate.unsubscribe(channel),
      };
    },
  };
}
