/** Written for the second release: data in a folder, groups of servers, and typed calls. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import {
  Cluster,
  type ClusterNode,
  type ClusterOptions,
  type CompatServer,
  Engine,
  FolderInUse,
  type LogLine,
  type OpenOptions,
  ReplicaSet,
  type ReplicaSetOptions,
  type ScriptCoverage,
  type Server,
} from 'tidelock';
import { Redlock } from 'tidelock/redlock';

const dir = mkdtempSync(join(tmpdir(), 'tidelock-released-'));
const stored: OpenOptions = { dir, appendonly: true, config: { maxmemory: '100mb' } };
const engine = await Engine.open(stored);
const lines: LogLine[] = [];
engine.on('log', (line) => void lines.push(line));
engine.call('SET', 'greeting', 'hello');
console.log(await Engine.open({ dir }).catch((error: Error) => error instanceof FolderInUse)); // true
await engine.close();
const loaded = await Engine.open(stored);
const names: string[] = loaded.call('KEYS', '*');
console.log(names, loaded.eval("return redis.call('GET', KEYS[1])", 1, 'greeting')); // [ 'greeting' ] hello
await loaded.close();
rmSync(dir, { recursive: true });

const compat: CompatServer = 'valkey-9.1';
const watched = new Engine({ compat, coverage: true });
watched.eval('return 1');
const coverage: readonly ScriptCoverage[] = watched.coverage;
console.log(coverage.length, coverage[0]?.lines.length); // 1 1

const options: ClusterOptions = { masters: 3, replicas: 1 };
const cluster = await Cluster.start(options);
const node: ClusterNode = cluster.masterOf('user:1');
node.engine.call('SET', 'user:1', 'alice');
const ofCluster = new Redis.Cluster(...cluster.ioredis());
console.log(await ofCluster.get('user:1'), cluster.nodes.length); // alice 6
ofCluster.disconnect();
await cluster.close();

const group: ReplicaSetOptions = { name: 'mymaster', replicas: 1, sentinels: 1 };
const replicaSet = await ReplicaSet.start(group);
const [role] = replicaSet.master.engine.call('ROLE') as readonly string[];
console.log(role); // master
await replicaSet.close();

const server: Server = await new Engine().listen(0, '127.0.0.1');
const locks = new Redlock([new Redis(server.url)]);
const token = await locks.using('job', 60_000, (lock) => lock.aborted || typeof lock.token);
const lock = await locks.acquire('job', 60_000, { waitMs: 10 });
console.log(token, (await lock.extend(90_000)) > 60_000); // number true
await lock.release();
process.exit();
