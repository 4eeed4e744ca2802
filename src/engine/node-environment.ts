/**
 * All that an engine has to do with files, sockets, threads and the end of the process: this is the only way to them. A bundle for
 * browsers has browser-environment.ts in its place.
 */
export { realDisk } from '../persistence/disk/disk.ts';
export { openFolder } from '../persistence/disk/folder.ts';
export { loadInto } from '../persistence/load/load.ts';
export { Snapshots } from '../persistence/snapshots.ts';
export { ReplicationNode } from '../replication/replication-node.ts';
export { socketless } from '../server/ioredis-connector.ts';
export { remoteCalls } from '../server/remote-call.ts';
export { listen } from '../server/server.ts';
export { listenHttp } from '../upstash/http-server.ts';
export { atExit } from './at-exit.ts';
export { scriptRunner } from './script/watched-scripts.ts';
