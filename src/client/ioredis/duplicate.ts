/** Opens the duplicate of an ioredis or iovalkey client to which locks can move, and listens to the client's sentinels. */
import type { Duplicator } from '../duplicate.ts';
import { closeOnAbort } from '../subscriber.ts';
import { addSharedListener } from '../transport/shared-listener.ts';
import { findBoundClient } from '../transport/wrapper.ts';
import { type EvalClient, ioredisInstance } from './adapter.ts';
import { selectedDatabaseOf, serverAddressOf } from './internals.ts';
import { watchOf } from './outage.ts';
import { DUPLICATE_CLIENT_OPTIONS } from './subscription.ts';
import { type CallingClient, callOnIoredis } from './transport.ts';
import { createMethodChecks } from './wrapper.ts';

interface Sentinel {
  readonly host?: string;
  readonly port?: number;
}

type Client = EvalClient &
  CallingClient & {
    readonly status?: string;
    readonly isCluster?: boolean;
    readonly options?: Readonly<Record<string, unknown>> & {
      readonly keyPrefix?: string;
      readonly sentinels?: readonly Sentinel[] | null;
    };
    duplicate(...overrides: object[]): Client;
    connect(): Promise<unknown>;
    disconnect(): void;
    subscribe(channel: string): Promise<unknown>;
    on(event: string | symbol, listener: (...args: never[]) => void): unknown;
  };

/** A silent connection never finishes closing, and would keep the process alive for 2 s. */
const OVERRIDES = {
  lazyConnect: true,
  failoverDetector: false,
  reconnectOnError: null,
  disconnectTimeout: 0,
};
/** As for `failoverDetector`. */
const MAX_SENTINELS = 10;
const MAX_SENTINEL_RETRY_MS = 10_000;

export function ioredisDuplicator(given: object, name: string): Duplicator {
  const client = findBoundClient(given) as Client;
  let announcer: Sentinel | undefined;
  return {
    isWrapped: !createMethodChecks(given).isStock('EVALSHA'),
    keyPrefix: client.options?.keyPrefix,
    open: async ({ reason, signal }) => {
      const db = findDatabase(client);
      if (db === undefined) return undefined;
      // The other sentinels may still name the old master.
      const first = reason === 'announcement' && {
        sentinels: [announcer, ...(client.options?.sentinels ?? [])],
      };
      const duplicate = client.isCluster
        ? client.duplicate([], { lazyConnect: true })
        : client.duplicate({ ...OVERRIDES, ...first, db });
      await connectUntilAborted(duplicate, signal);
      if (findDatabase(client) !== db) return undefined;
      return {
        original: client,
        watch: watchOf(duplicate),
        adapt: () => ioredisInstance(duplicate, name, watchOf(given)),
        ...(!client.isCluster && { send: (command) => callOnIoredis(duplicate, command) }),
      };
    },
    onAnnouncement: (listener) =>
      watchSentinels(client, (sentinel) => {
        announcer = sentinel;
        listener();
      }),
  };
}

/** Returns undefined unless the client is connected. */
function findDatabase(client: Client): number | undefined {
  if (client.status !== 'ready') return undefined;
  return client.isCluster ? 0 : selectedDatabaseOf(client);
}

/**
 * Subscribes to the sentinels for as long as the client is connected. ioredis's own `failoverDetector` would close the
 * application's connection, and before ioredis 6.2 it can close the client for good.
 */
function watchSentinels(client: Client, onSwitch: (sentinel: Sentinel) => void): void {
  const { sentinels, failoverDetector, Connector, role, name, ...options } = client.options ?? {};
  if (!Array.isArray(sentinels) || failoverDetector || Connector || role === 'slave') return;
  let closing: AbortController | undefined;
  const subscribe = (sentinel: Sentinel, signal: AbortSignal) => {
    const connection = client.duplicate({
      ...{ ...DUPLICATE_CLIENT_OPTIONS, ...OVERRIDES, sentinels: null, path: null, db: 0, readOnly: false },
      ...{ host: 'localhost', port: 26_379, ...sentinel, tls: options.sentinelTLS ?? null },
      ...{ username: options.sentinelUsername ?? null, password: options.sentinelPassword ?? null },
      retryStrategy: (attempts: number) => Math.min(1_000 * attempts, MAX_SENTINEL_RETRY_MS),
    });
    connection.on('ready', () => connection.subscribe('+switch-master').catch(() => {}));
    connection.on('message', (_: string, message: string) => {
      const [master, , , host, port] = message.split(' ');
      const address = serverAddressOf(client);
      if (master === name && `${host}:${port}` !== `${address?.host}:${address?.port}`) onSwitch(sentinel);
    });
    connectUntilAborted(connection, signal).catch(() => {});
  };
  const start = () => {
    closing?.abort();
    closing = new AbortController();
    for (const sentinel of sentinels.slice(0, MAX_SENTINELS)) subscribe(sentinel, closing.signal);
  };
  addSharedListener(client, 'ready', () => client.status === 'ready' && start());
  addSharedListener(client, 'close', () => closing?.abort());
  if (client.status === 'ready') start();
}

function connectUntilAborted(duplicate: Client, signal: AbortSignal): Promise<unknown> {
  duplicate.on('error', () => {});
  // Disconnecting a connection that has already ended would start a timer that keeps the process alive.
  closeOnAbort(signal, () => duplicate.status === 'end' || duplicate.disconnect());
  return duplicate.connect();
}
