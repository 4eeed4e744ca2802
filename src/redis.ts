/**
 * tidelock/redis: your own node-redis whose clients need no server. Clients of one host and port share their data.
 *
 * @example
 * jest.mock('redis', () => require('tidelock/redis'));
 * vi.mock('redis', () => import('tidelock/redis'));
 */
import type * as redis from 'redis';
import { installed } from './testing/installed-client.ts';
import { embedNodeRedis } from './testing/node-redis-client.ts';
import { servers } from './testing/servers.ts';

export type * from 'redis';
export { servers };

// Any version may be loaded. Creating a client checks that it is new enough.
const real = installed('redis', '0') as typeof redis;
const embedded = embedNodeRedis(real, servers);

/** node-redis's `createClient`, connected to an engine in the process. */
export const createClient = embedded.createClient;
/** node-redis's `createClientPool`, connected to an engine in the process. */
export const createClientPool = embedded.createClientPool;
/** node-redis's `createCluster`, over one node in the process. */
export const createCluster = embedded.createCluster;
/** node-redis's `createSentinel`, connected to an engine in the process. */
export const createSentinel = embedded.createSentinel;

/** Everything else that node-redis 4, 5 and 6 export, as it is; what yours does not have is undefined. */
export const {
  AR_OPERATIONS,
  AR_PREDICATE_COMBINATORS,
  AR_PREDICATE_TYPES,
  AbortError,
  AbortReadError,
  AggregateGroupByReducers,
  AggregateSteps,
  BasicClientSideCache,
  BasicPooledClientSideCache,
  BlobError,
  CHANNELS,
  CLIENT_KILL_FILTERS,
  CLIENT_SIDE_CACHE_TRACKING_MODES,
  CLIENT_UNBLOCK_MODES,
  CLUSTER_SLOT_STATES,
  COMMAND_LIST_FILTER_BY,
  ClientClosedError,
  ClientOfflineError,
  ClientSideCacheCommandError,
  ClientSideCacheMarkError,
  CommandAbandonedError,
  CommandTimeoutDuringMaintenanceError,
  CommandTimeoutReadDuringMaintenanceError,
  ConnectionTimeoutError,
  DEFAULT_RESP,
  DefaultFailureDetector,
  DefaultHealthCheck,
  DisconnectsClientError,
  ErrorReply,
  FAILOVER_MODES,
  FT_AGGREGATE_GROUP_BY_REDUCERS,
  FT_AGGREGATE_STEPS,
  GEO_REPLY_WITH,
  GeoReplyWith,
  Graph,
  LagAwareHealthCheck,
  MaxCommandRedirectionsError,
  MultiDbController,
  MultiErrorReply,
  OpenTelemetry,
  OpenTelemetryError,
  PermanentlyUnavailableError,
  REDISEARCH_LANGUAGE,
  REDIS_FLUSH_MODES,
  RESP_TYPES,
  ReconnectStrategyError,
  RedisClient,
  RedisClientPool,
  RedisCluster,
  RedisFlushModes,
  RedisSearchLanguages,
  RedisSentinel,
  RedisSentinelClient,
  RootNodesUnavailableError,
  SCHEMA_FIELD_TYPE,
  SCHEMA_TEXT_FIELD_PHONETIC,
  SCHEMA_VECTOR_FIELD_ALGORITHM,
  ScanIteratorInterruptedError,
  SchemaFieldTypes,
  SchemaTextFieldPhonetics,
  SimpleError,
  SocketClosedUnexpectedlyError,
  SocketTimeoutDuringMaintenanceError,
  SocketTimeoutError,
  TIME_SERIES_AGGREGATION_TYPE,
  TIME_SERIES_BUCKET_TIMESTAMP,
  TIME_SERIES_DUPLICATE_POLICIES,
  TIME_SERIES_ENCODING,
  TIME_SERIES_REDUCERS,
  TS_READ_TIMESTAMP,
  TemporarilyUnavailableError,
  TimeSeriesAggregationType,
  TimeSeriesBucketTimestamp,
  TimeSeriesDuplicatePolicies,
  TimeSeriesEncoding,
  TimeSeriesReducers,
  TimeoutError,
  TimeoutReadError,
  VectorAlgorithms,
  VerbatimString,
  WatchError,
  WeightBasedStrategy,
  commandOptions,
  createMultiDbClient,
  createMultiDbClientPool,
  createMultiDbCluster,
  createMultiDbSentinel,
  defaultErrorFilter,
  defineScript,
  digest,
} = real as typeof redis & Record<string, unknown>;

/** For `import redis from 'redis'`: all of it. */
export default { ...real, ...embedded, servers } as typeof redis & { readonly servers: typeof servers };
