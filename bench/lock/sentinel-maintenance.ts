/** A Sentinel deployment and three independent servers, which go through the same maintenance at the same time. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type RedisProcess, startServers } from '../../test/support/redis/redis-process.ts';
import { askSentinel, fieldOf, MASTER_NAME, startSentinel } from '../../test/support/redis/redis-sentinel.ts';
import { until } from '../../test/support/until.ts';

const SETTINGS = ['--appendonly', 'yes', '--repl-diskless-sync-delay', '0'];
const DOWN_AFTER_MS = 2_000;
const DOWNTIME_MS = 5_000;
const BETWEEN_RESTARTS_MS = 22_000;
const REPLICATION_LAG_MS = 1_500;

const replicaOf = (port: number) => ['--replicaof', '127.0.0.1', String(port)];

export interface Deployment {
  /** The first one starts as the master. */
  readonly nodes: readonly RedisProcess[];
  readonly sentinelPorts: readonly number[];
  readonly quorum: readonly RedisProcess[];
  stop(): Promise<unknown>;
}

export async function startDeployment(): Promise<Deployment> {
  const [nodes, quorum] = [await startServers(3, SETTINGS), await startServers(3, SETTINGS)];
  const { port } = nodes[0]!;
  for (const replica of nodes.slice(1)) {
    // Sentinel prefers the lower priority, so every rolling update has the same two failovers.
    await replica.restart([...replicaOf(port), '--replica-priority', replica === nodes[1] ? '1' : '200']);
    await until('the replica to follow', async () =>
      (await replica.call('INFO')).includes('master_link_status:up'),
    );
  }
  const sentinels = await Promise.all(nodes.map(() => startSentinel(port, DOWN_AFTER_MS)));
  const sentinelPorts = sentinels.map((sentinel) => sentinel.port);
  for (const each of sentinelPorts)
    await until('the sentinels to know each other', async () =>
      (await askSentinel(each, 'INFO')).includes('slaves=2,sentinels=3'),
    );
  const servers = [...sentinels.map(({ server }) => server), ...nodes, ...quorum];
  return { nodes, quorum, sentinelPorts, stop: () => Promise.all(servers.map((server) => server.stop())) };
}

/** Restarts each server in turn. As in Bitnami's Helm chart, a master first pauses writes and fails over. */
export async function runRollingUpdate({ nodes, quorum, sentinelPorts }: Deployment): Promise<void> {
  const ask = (command: string) => askSentinel(sentinelPorts[0]!, 'SENTINEL', command, MASTER_NAME);
  const findMaster = async () => Number(fieldOf(await ask('MASTER'), 'port'));
  for (const [at, node] of nodes.entries()) {
    if (at > 0) await sleep(BETWEEN_RESTARTS_MS);
    if ((await findMaster()) === node.port) {
      await node.call('CLIENT', 'PAUSE', String(BETWEEN_RESTARTS_MS), 'WRITE');
      await until('the failover to start', async () => (await ask('FAILOVER')).startsWith('+OK'));
      await until('the failover to finish', async () => (await findMaster()) !== node.port);
    }
    await Promise.all([node.kill(), quorum[at]!.kill()]);
    await sleep(DOWNTIME_MS);
    await Promise.all([node.restart(replicaOf(await findMaster())), quorum[at]!.restart()]);
  }
}

/** Cuts the replicas off, and then kills the master, so that its latest locks are lost. */
export async function crashMaster({ nodes: [master, ...replicas], quorum }: Deployment): Promise<void> {
  for (const replica of replicas) await replica.call('CONFIG', 'SET', 'masterauth', 'wrong');
  await master?.call('CLIENT', 'KILL', 'TYPE', 'replica');
  await sleep(REPLICATION_LAG_MS);
  await Promise.all([master?.kill(), quorum[0]!.kill()]);
  for (const replica of replicas) await replica.call('CONFIG', 'SET', 'masterauth', '');
}

/** Fails over without stopping the old master, which keeps granting locks to the clients that haven't noticed. */
export async function forceFailover({ sentinelPorts, quorum }: Deployment): Promise<void> {
  await quorum[0]!.kill();
  await until('the failover to start', async () =>
    (await askSentinel(sentinelPorts[0]!, 'SENTINEL', 'FAILOVER', MASTER_NAME)).startsWith('+OK'),
  );
}
