/** Implements `waitForDisk` on node-redis. A script and its WAITAOF must use the same connection. */
import { subscribe } from 'node:diagnostics_channel';
import type { Send } from '../direct-command.ts';
import type { Instance } from '../instance.ts';
import { fetchServerKeys } from '../server-key.ts';
import { rawTransport } from '../transport/raw.ts';
import { createEvaluate, type Transport } from '../transport/sender.ts';
import { addSharedListener } from '../transport/shared-listener.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../wait-aof.ts';
import { HANDOFF_CHANNEL, unwrapView, withSingleClient } from './internals.ts';
import {
  createReconnectWatcher,
  createSend,
  type NodeRedisClient,
  type PlainClient,
} from './plain-client.ts';
import { nodeRedisTransport } from './transport.ts';

type EvaluateOnDisk = NonNullable<Instance['evaluateOnDisk']>;

/**
 * Sends a script and its WAITAOF on one of the connections of a pool or a Sentinel client.
 * @param others the transport of the locks' other scripts
 */
export function borrowingEvaluateOnDisk(owner: NodeRedisClient, others: Transport): EvaluateOnDisk {
  const onBorrow = createReconnectWatcher(owner);
  const { borrow, isWrapped } = nodeRedisTransport(owner, { onBorrow });
  if (borrow !== undefined && !isWrapped?.('EVALSHA')) return evaluateOnBorrowed(borrow);
  // A wrapper would pick its own connection, so the script is sent as a raw command. That
  // skips any key prefix or rewriting, so the server is asked for the keys' names, until they turn out to be unchanged.
  const evaluateRaw = evaluateOnBorrowed((use) =>
    withSingleClient(unwrapView(owner), (client: PlainClient) => {
      onBorrow(unwrapView(client));
      const { connectionFor } = nodeRedisTransport(client);
      return use(
        rawTransport((args) => client.sendCommand([...args]), connectionFor),
        client,
      );
    }),
  );
  let keepsKeys = false;
  return async (script, keys, args, wait) => {
    const serverKeys = keepsKeys ? keys : await fetchServerKeys(others, keys);
    keepsKeys = serverKeys.every((key, index) => key === keys[index]);
    return evaluateRaw(script, serverKeys, args, wait);
  };
}

function evaluateOnBorrowed(borrow: NonNullable<Transport['borrow']>): EvaluateOnDisk {
  const methodsByClient = new WeakMap<object, EvaluateOnDisk>();
  return (...call) =>
    new Promise((resolve, reject) => {
      borrow((transport, client) => {
        const method = methodsByClient.get(client) ?? evaluateOnDiskOf(client as PlainClient, transport);
        methodsByClient.set(client, method);
        // A Sentinel client must not see the error, or it would repeat the call on a connection that hasn't made the write.
        return method(...call).then(resolve, reject);
      }).catch(reject);
    });
}

export function evaluateOnDiskOf(client: PlainClient, transport: Transport, send?: Send): EvaluateOnDisk {
  return createEvaluateOnDisk({
    withConnection: withSingleConnection({
      evaluate: createEvaluate(transport),
      send: createSend(client, send),
    }),
    onLost: (callback) => {
      for (const event of ['reconnecting', 'end']) addSharedListener(client, event, callback);
    },
    countHandoffs: countNodeRedisHandoffs,
  });
}

const nodeRedisHandoffs = { count: 0, isSubscribed: false };

/**
 * Counts the silent switches to a new connection that follow Redis Cloud's MOVING notification. It counts those of all
 * node-redis clients in the process, because pools and Sentinel clients hide their connections.
 */
function countNodeRedisHandoffs(): number {
  if (!nodeRedisHandoffs.isSubscribed) subscribe(HANDOFF_CHANNEL, () => nodeRedisHandoffs.count++);
  nodeRedisHandoffs.isSubscribed = true;
  return nodeRedisHandoffs.count;
}
