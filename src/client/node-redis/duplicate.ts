/**
 * Opens the duplicate of a node-redis client to which locks can move. For a pool or a Sentinel client, it is a duplicate of one
 * of their single clients.
 */
import { type Attempt, type Duplicate, type Duplicator, fetchDatabase } from '../duplicate.ts';
import { closeOnAbort } from '../subscriber.ts';
import { isUnwrappedClient, type NodeRedisClient, nodeRedisInstance } from './adapter.ts';
import { keyPrefixOf, optionsOf, unwrapView } from './internals.ts';
import { isCluster, promiseApiOf } from './kind.ts';
import { watchOf } from './outage.ts';
import { duplicateUntilAborted, openProbeConnection, type SingleClient } from './subscription.ts';

type Client = NodeRedisClient &
  SingleClient & {
    readonly isOpen?: boolean;
    readonly isReady?: boolean;
    readonly options?: { readonly database?: number };
    connect(): Promise<unknown>;
    select(database: number): Promise<unknown>;
    sendCommand(args: string[]): Promise<unknown>;
    on(event: string | symbol, listener: () => void): unknown;
  };

const RETRY_DELAY_MS = 500;

export function nodeRedisDuplicator(given: NodeRedisClient, name: string): Duplicator {
  const keyPrefix = keyPrefixOf(given);
  return {
    isWrapped: !isUnwrappedClient(given),
    keyPrefix,
    open: async (attempt) => {
      const root = unwrapView(given);
      const client = (isCluster(root) ? root : (watchOf(root).borrowedClient ?? root)) as Client;
      const isConnected = () => client.isOpen === true && client.isReady !== false;
      if (!isConnected()) return undefined;
      const opened = await (isCluster(root)
        ? openCluster(client, attempt.signal)
        : openSingle(client, attempt, keyPrefix));
      if (opened === undefined || !isConnected()) return undefined;
      const { duplicate } = opened;
      return { ...opened, watch: watchOf(duplicate), adapt: () => nodeRedisInstance(duplicate, name) };
    },
  };
}

type Opened = Omit<Duplicate, 'watch' | 'adapt'> & { readonly duplicate: Client };

/** A duplicate starts in the database of the options, and the client doesn't reveal a later `select()`. */
async function openSingle(client: Client, attempt: Attempt, keyPrefix: string | undefined): Promise<Opened> {
  const configured = client.options?.database ?? 0;
  const found = await fetchDatabase(attempt, {
    client,
    send: (command) => promiseApiOf(client).sendCommand([...command]),
    open: (signal) => openProbeConnection(client, signal),
  });
  const database = found ?? configured;
  const duplicate = await connect(attempt.signal, (retry) =>
    duplicateUntilAborted(client, attempt.signal, { retry, keyPrefix }),
  );
  if (database !== configured) await duplicate.select(database);
  const send = (command: readonly string[]) => duplicate.sendCommand([...command]);
  return { duplicate, original: client, send, database, isDatabaseAssumed: found === undefined };
}

/** Version 4 hides the options of a cluster, so its duplicate couldn't be kept from reconnecting for ever. */
async function openCluster(cluster: Client, signal: AbortSignal): Promise<Opened | undefined> {
  const options = optionsOf(cluster);
  if (options === undefined) return undefined;
  const duplicate = await connect(signal, (retry) => {
    // The signal closes the connection that discovers the nodes, which `destroy()` doesn't know.
    const socket = { ...Object(options.defaults).socket, signal, reconnectStrategy: () => retry() ?? false };
    const created = cluster.duplicate({
      minimizeConnections: true,
      defaults: { ...options.defaults, socket },
    });
    closeOnAbort(signal, () => created.destroy?.());
    return created;
  });
  return { duplicate };
}

/** The duplicate only reconnects once it has worked, so that an attempt in an outage fails at once. */
async function connect(
  signal: AbortSignal,
  create: (retry: () => number | undefined) => object,
): Promise<Client> {
  let hasWorked = false;
  const duplicate = create(() => (hasWorked && !signal.aborted ? RETRY_DELAY_MS : undefined)) as Client;
  duplicate.on('error', () => {});
  await duplicate.connect();
  hasWorked = true;
  return duplicate;
}
