/**
 * The engine's only access to files, sockets, threads and process exit. Browser bundles replace this file with
 * browser-environment.ts.
 */

export { createSocketlessOptions } from '../network/ioredis-connector.ts';
export { createRemoteCall } from '../network/remote-call.ts';
export { listen } from '../network/server.ts';
export { realDisk } from '../persistence/disk/disk.ts';
export { loadInto } from '../persistence/load/load.ts';
export { openDataDirectory } from '../persistence/lock/data-directory.ts';
export { PersistenceManager } from '../persistence/persistence-manager.ts';
export { restoreBackup } from '../persistence/restore/restore-backup.ts';
export { ReplicationNode } from '../replication/replication-node.ts';
export { listenHttp } from '../upstash/http-server.ts';
export { atExit } from './at-exit.ts';
export { scriptRunner } from './script/create-runner.ts';
