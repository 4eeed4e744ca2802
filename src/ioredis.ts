/**
 * `tidelock/ioredis` is a drop-in replacement for the `ioredis` module in tests. It loads your installed ioredis (5 or
 * later) and connects its clients to embedded servers. Clients with the same host and port share their data.
 *
 * @example
 * ```ts
 * vi.mock('ioredis', () => import('tidelock/ioredis')); // Vitest
 * jest.mock('ioredis', () => require('tidelock/ioredis')); // Jest
 * ```
 */
import type * as ioredis from 'ioredis';
import { loadInstalled } from './test-tools/intercept/base/installed-client.ts';
import { createRoutedIoredis } from './test-tools/intercept/redis/ioredis.ts';
import { servers } from './test-tools/testing/global-servers.ts';
import type { ExtraOptions } from './test-tools/testing/initial-data.ts';

export type * from 'ioredis';
export { type ExtraOptions, servers };

const installedIoredis = loadInstalled('ioredis') as typeof ioredis;
const routedIoredis = createRoutedIoredis(installedIoredis, servers.router, { servers });

/**
 * The `Redis` class of ioredis, connected to an embedded server. It accepts the usual options, and also
 * {@link ExtraOptions}.
 *
 * @example
 * ```ts
 * import { Redis } from 'tidelock/ioredis';
 *
 * const redis = new Redis({ data: { greeting: 'hello' } });
 * await redis.get('greeting'); // 'hello'
 * ```
 */
export const Redis: typeof ioredis.Redis &
  (new (
    options: ioredis.RedisOptions & ExtraOptions,
  ) => ioredis.Redis) = routedIoredis.Redis;
/** An ioredis client. */
export type Redis = ioredis.Redis;
/**
 * The `Cluster` class of ioredis. It connects to an embedded single-node cluster, or to `servers.cluster` if you have
 * set that.
 *
 * @example
 * ```ts
 * import { Cluster } from 'tidelock/ioredis';
 *
 * const cluster = new Cluster([{ host: 'redis-1', port: 7000 }]);
 * await cluster.set('greeting', 'hello');
 * ```
 */
export const Cluster = routedIoredis.Cluster;
/** An ioredis cluster client. */
export type Cluster = ioredis.Cluster;

/** Re-exported unchanged from your installed ioredis (5 or 6). An export that your version lacks is `undefined`. */
export const {
  Command,
  CommandTimeoutDuringMaintenanceError,
  MaxRetriesPerRequestError,
  ScanStream,
  Pipeline,
  AbstractConnector,
  SentinelConnector,
  SentinelIterator,
  SocketTimeoutDuringMaintenanceError,
  WatchError,
  ReplyError,
  print,
} = installedIoredis as typeof ioredis & Record<string, unknown>;

export default Redis;
