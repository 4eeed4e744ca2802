/** The deployments of the failover benchmark, and the faults that each can have. Failures are detected after about 2 s. */
import { setTimeout as sleep } from 'node:timers/promises';
import { slotOf } from '../../../src/client/transport/key-slot.ts';
import { startCluster } from '../../../test/support/redis/redis-cluster.ts';
import { RedisProcess } from '../../../test/support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME, startSentinelSetup } from '../../../test/support/redis/redis-sentinel.ts';
import { TcpProxy } from '../../../test/support/redis/tcp-proxy.ts';
import { until } from '../../../test/support/until.ts';
import { HASH_TAG, HOST, type Topology } from './protocol.ts';

export const FAULTS = [
  'restart',
  'FAILOVER',
  'SENTINEL FAILOVER',
  'killed master',
  'silent connections',
] as const;
export type Fault = (typeof FAULTS)[number];

export interface Deployment {
  /** The ports of the sentinels, the proxy or the nodes. */
  readonly ports: readonly number[];
  readonly faults: Partial<Record<Fault, () => unknown>>;
  stop(): Promise<unknown>;
}

const DETECTION_MS = 2_000;
const DOWNTIME_MS = 1_000;

async function restart(server: RedisProcess, args: readonly string[] = []): Promise<void> {
  await server.call('SAVE');
  await server.kill();
  await sleep(DOWNTIME_MS);
  await server.restart(args);
}

const untilMaster = (server: RedisProcess) =>
  until('the promotion', async () => (await server.call('ROLE')).includes('master'));

async function deploySentinel(): Promise<Deployment> {
  const { master, sentinels, stop } = await startSentinelSetup();
  const ports = sentinels.map(({ port }) => port);
  for (const port of ports)
    await askSentinel(port, 'SENTINEL', 'SET', MASTER_NAME, 'down-after-milliseconds', String(DETECTION_MS));
  const faults = {
    restart: () => restart(master),
    // Sentinel doesn't expect this command, and needs about half a minute to name a master again.
    FAILOVER: () => master.call('FAILOVER'),
    'SENTINEL FAILOVER': () =>
      until('the failover to start', async () =>
        (await askSentinel(ports[0]!, 'SENTINEL', 'FAILOVER', MASTER_NAME)).startsWith('+OK'),
      ),
    'killed master': () => master.kill(),
    'silent connections': () => master.stall(),
  };
  return { ports, faults, stop };
}

/** Like a managed service's endpoint or DNS name, the proxy only sends new connections to the new master. */
async function deployProxy(): Promise<Deployment> {
  const master = await RedisProcess.start(['--repl-diskless-sync-delay', '0']);
  const replica = await RedisProcess.start(['--replicaof', HOST, String(master.port)]);
  await until('the replica to follow', async () => (await master.call('INFO')).includes('state=online'));
  const proxy = await TcpProxy.startForPort(master.port);
  const failOver = async () => {
    await master.call('FAILOVER');
    await untilMaster(replica);
    proxy.target = replica.port;
  };
  const faults = {
    restart: () => restart(master),
    FAILOVER: failOver,
    'killed master': async () => {
      await master.kill();
      await sleep(DETECTION_MS);
      await replica.call('REPLICAOF', 'NO', 'ONE');
      proxy.target = replica.port;
    },
    'silent connections': () => {
      proxy.blockTraffic();
      return failOver();
    },
  };
  return {
    ports: [proxy.port],
    faults,
    stop: () => Promise.all([proxy.close(), master.stop(), replica.stop()]),
  };
}

async function deployCluster(): Promise<Deployment> {
  const { servers, masterOf, stop } = await startCluster();
  const timeout = ['cluster-node-timeout', String(DETECTION_MS)];
  for (const server of servers) await server.call('CONFIG', 'SET', ...timeout);
  const master = await masterOf(slotOf(HASH_TAG));
  await until('the replica to follow', async () => (await master.call('INFO')).includes('state=online'));
  const replicaPort = Number(/slave0:.*port=(\d+)/.exec(await master.call('INFO'))?.[1]);
  const faults = {
    restart: () => restart(master, `--${timeout.join(' ')}`.split(' ')),
    FAILOVER: () => servers.find(({ port }) => port === replicaPort)?.call('CLUSTER', 'FAILOVER'),
    'killed master': () => master.kill(),
    'silent connections': () => master.stall(),
  };
  return { ports: servers.map(({ port }) => port), faults, stop };
}

export const DEPLOYERS: Record<Topology, () => Promise<Deployment>> = {
  Sentinel: deploySentinel,
  proxy: deployProxy,
  cluster: deployCluster,
};
