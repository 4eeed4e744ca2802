/**
 * tidelock/ioredis: your own ioredis whose clients need no server. Clients of one host and port share their data.
 *
 * @example
 * jest.mock('ioredis', () => require('tidelock/ioredis'));
 * vi.mock('ioredis', () => import('tidelock/ioredis'));
 */
import type * as ioredis from 'ioredis';
import { installed } from './testing/installed-client.ts';
import { type ExtraOptions, embedIoredis } from './testing/ioredis-client.ts';
import { servers } from './testing/servers.ts';

export type * from 'ioredis';
export { type ExtraOptions, servers };

const real = installed('ioredis') as typeof ioredis;
const embedded = embedIoredis(real, servers, { servers });

/** `Redis` of ioredis, connected to an engine in the process. */
export const Redis = embedded.Redis;
/** `Redis` of ioredis, connected to an engine in the process. */
export type Redis = ioredis.Redis;
/** `Cluster` of ioredis, over one node in the process. */
export const Cluster = embedded.Cluster;
/** `Cluster` of ioredis, over one node in the process. */
export type Cluster = ioredis.Cluster;

/** Everything else that ioredis 5 and 6 export, as it is; what yours does not have is undefined. */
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
} = real as typeof ioredis & Record<string, unknown>;

export default Redis;
