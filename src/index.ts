/** An embedded Redis for Node.js: a single server, a cluster or a Sentinel setup inside your process. */

export type { ScriptLimits } from './base/script-call.ts';
export type { Compat, CompatServer } from './compat/compat.ts';
export type { Effect } from './core/command/effect.ts';
export type { LogLevel, LogLine } from './core/parameter/log.ts';
export { CommandError } from './engine/command-error.ts';
export { type Clock, Engine, type OpenOptions } from './engine/engine.ts';
export type { EngineOptions } from './engine/option/engine-option.ts';
export type { Plain, Word } from './engine/plain-reply.ts';
export type { CallReply, CommandName, Replies } from './engine/reply-type.ts';
export type { ScriptOptions } from './engine/script-options.ts';
export type { Snapshot } from './engine/snapshot.ts';
export { Cluster, type FailoverOptions, type NodeRedisCluster } from './group/cluster.ts';
export { type ClusterAddress, ClusterNode } from './group/cluster-node.ts';
export type { ClusterOptions } from './group/cluster-option.ts';
export type { IoredisCluster } from './group/ioredis-connector.ts';
export {
  type NodeRedisSentinelOptions,
  ReplicaSet,
  type SentinelClientOptions,
} from './group/replica-set.ts';
export type { ReplicaSetNode } from './group/replica-set-node.ts';
export type { ReplicaSetOptions } from './group/replica-set-option.ts';
export type { SentinelNode } from './group/sentinel-node.ts';
export type { RestartOptions } from './group/server.ts';
export { SlotMove } from './group/slot-move.ts';
export { DirectoryInUse, FolderInUse } from './persistence/disk/directory-in-use.ts';
export type { LoadReport } from './persistence/load/dataset-loader.ts';
export type { DroppedData } from './persistence/load/dropped-data.ts';
export type { LoadOptions } from './persistence/load/load.ts';
export { AofFileError, LogFileError } from './persistence/log/file/aof-file-error.ts';
export type { TargetName } from './portable/target/row.ts';
export { RdbFileError } from './rdb/file/rdb-file-error.ts';
export type { BranchHits } from './script/coverage/branch.ts';
export type {
  FunctionHits,
  LineHits,
  ScriptCoverage,
} from './script/coverage/script-coverage.ts';
export type { SocketlessOptions } from './server/ioredis-connector.ts';
export type { ListenOptions, Server } from './server/server.ts';
