/** Starts the real servers of a setup, and makes its event happen to them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { slotOf } from '../../../../src/client/transport/key-slot.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { RedisProcess, type ServerProgram } from '../../../support/redis/redis-process.ts';
import { askSentinel, fieldOf, MASTER_NAME, startSentinel } from '../../../support/redis/redis-sentinel.ts';
import { TcpProxy } from '../../../support/redis/tcp-proxy.ts';
import { startTwemproxy } from '../../../support/redis/twemproxy.ts';
import { until } from '../../../support/until.ts';
import { optionOf, type Setup } from './table.ts';

/** On a cluster, the event hits the node that has this hash tag. The other tag is on a node that no lock has used. */
export const [AFFECTED_TAG, OTHER_TAG] = ['{b}', '{a}'];
const HOST = '127.0.0.1';
const SLOW_START_MS = 12_000;
const STALL_MS = 2_000;
const MIGRATION_MS = 9_000;
const EVICTION_POLICIES: Partial<Record<Setup['event'], string>> = {
  eviction: 'volatile-lru',
  'full eviction': 'allkeys-lru',
};

/** Registers something to stop when the run is over. */
export type Defer = (stop: () => unknown) => void;

/** A master, with a replica if it is going to fail over. */
interface Shard {
  readonly master: RedisProcess;
  readonly replica: RedisProcess | undefined;
  /** Makes the replica the master, and sends new connections there. */
  promote(isPlanned: boolean): Promise<unknown>;
}

export interface Deployment {
  /** Where clients connect: one port for each vote. */
  readonly ports: readonly number[];
  /** The shards that the event hits. */
  readonly struck: readonly Shard[];
  /** On a cluster, the master of the other hash tag. */
  readonly other?: RedisProcess;
}

export function programOf({ deployment, option }: Setup): ServerProgram {
  if (deployment === 'Kvrocks') return 'kvrocks';
  if (deployment === 'Valkey') return 'valkey-server';
  return option === 'waitForDisk' ? 'redis-server-8' : 'redis-server';
}

export async function deploy(setup: Setup, defer: Defer): Promise<Deployment> {
  const { deployment, option } = setup;
  if (deployment === 'Cluster') return deployCluster(setup, defer);
  if (deployment === 'Sentinel') return deploySentinel(setup, defer);
  const count = deployment === 'three servers' || deployment === 'sharded twemproxy' ? 3 : 1;
  const shards = await Promise.all(Array.from({ length: count }, () => deployShard(setup, defer)));
  const ports = shards.map(({ port }) => port);
  if (deployment === 'three servers') return { ports, struck: shards.slice(option === 'tolerate' ? 2 : 1) };
  if (!deployment.includes('twemproxy')) return { ports, struck: shards };
  const proxy = await startTwemproxy(ports);
  defer(() => proxy.stop());
  return { ports: [proxy.port], struck: shards };
}

async function start(setup: Setup, defer: Defer, args: readonly string[] = []): Promise<RedisProcess> {
  const hasAof = optionOf(setup).isSynced === true || setup.deployment.includes('twemproxy');
  const aof = ['--appendonly', 'yes', '--appendfsync', optionOf(setup).isSynced ? 'always' : 'everysec'];
  const settings =
    setup.deployment === 'Kvrocks' ? [] : ['--repl-diskless-sync-delay', '0', ...(hasAof ? aof : [])];
  const policy = EVICTION_POLICIES[setup.event];
  const eviction = policy === undefined ? [] : ['--maxmemory-policy', policy];
  const server = await RedisProcess.start([...settings, ...eviction, ...args], programOf(setup));
  defer(() => server.stop());
  return server;
}

async function startPair(setup: Setup, defer: Defer): Promise<readonly [RedisProcess, RedisProcess]> {
  const [master, replica] = await Promise.all([start(setup, defer), start(setup, defer)]);
  await replica.call('SLAVEOF', HOST, String(master.port));
  await inSync(replica);
  return [master, replica];
}

async function inSync(replica: RedisProcess): Promise<void> {
  await until('a replica to be in sync', async () => {
    const info = await replica.call('INFO');
    return info.includes('master_link_status:up') && !/aof_rewrite_(in_progress|scheduled):1/.test(info);
  });
}

async function deployShard(setup: Setup, defer: Defer): Promise<Shard & { readonly port: number }> {
  if (!setup.event.includes('failover')) {
    const master = await start(setup, defer);
    return { master, replica: undefined, port: master.port, promote: async () => {} };
  }
  const [master, replica] = await startPair(setup, defer);
  const address = await TcpProxy.startForPort(master.port);
  defer(() => address.close());
  const promote = async (isPlanned: boolean) => {
    await replica.call('SLAVEOF', 'NO', 'ONE');
    address.target = replica.port;
    if (isPlanned) await master.call('SLAVEOF', HOST, String(replica.port));
  };
  return { master, replica, port: address.port, promote };
}

async function deploySentinel(setup: Setup, defer: Defer): Promise<Deployment> {
  const [master, replica] = await startPair(setup, defer);
  // The sentinel only fails over when it is told to, so that a restart stays a restart.
  const { port, server } = await startSentinel(master.port);
  defer(() => server.stop());
  await until('the sentinel to know the replica', async () => {
    const known = await askSentinel(port, 'SENTINEL', 'REPLICAS', MASTER_NAME);
    return fieldOf(known, 'flags') === 'slave' && fieldOf(known, 'master-link-status') === 'ok';
  });
  const promote = async () => {
    await until('the failover to begin', async () =>
      (await askSentinel(port, 'SENTINEL', 'FAILOVER', MASTER_NAME)).startsWith('+OK'),
    );
    await until('the failover to end', async () => {
      return (
        fieldOf(await askSentinel(port, 'SENTINEL', 'MASTER', MASTER_NAME), 'port') === String(replica.port)
      );
    });
  };
  return { ports: [port], struck: [{ master, replica, promote }] };
}

/** Two shards with a replica each. The second has failed over before any client connects. */
async function deployCluster(setup: Setup, defer: Defer): Promise<Deployment> {
  const startNode = async () => {
    const bus = String(await freePort());
    const cluster = ['--cluster-enabled', 'yes', '--cluster-port', bus, '--cluster-announce-ip', HOST];
    const node = await start(setup, defer, [...cluster, '--cluster-replica-validity-factor', '0']);
    return { node, bus, id: await idOf(node) };
  };
  const nodes = await Promise.all([startNode(), startNode(), startNode(), startNode()]);
  const [master, former, replica, other] = nodes;
  await master.node.call('CLUSTER', 'ADDSLOTSRANGE', '0', '8191');
  await former.node.call('CLUSTER', 'ADDSLOTSRANGE', '8192', '16383');
  for (const [index, { node }] of nodes.entries()) {
    await node.call('CLUSTER', 'SET-CONFIG-EPOCH', String(index + 1));
    for (const peer of nodes.slice(0, index))
      await node.call('CLUSTER', 'MEET', HOST, String(peer.node.port), peer.bus);
  }
  for (const [{ node }, { id }] of [
    [replica, master],
    [other, former],
  ] as const) {
    await until('a node to know its master', async () =>
      (await node.call('CLUSTER', 'REPLICATE', id)).startsWith('+OK'),
    );
    await inSync(node);
  }
  for (const { node } of nodes)
    await until('each node to know all roles', async () => {
      return (await node.call('CLUSTER', 'NODES')).match(/slave|connected \d/g)?.length === nodes.length;
    });
  await takeOver(
    other.node,
    nodes.map(({ node }) => node),
    'TAKEOVER',
  );
  const promote = (isPlanned: boolean) =>
    takeOver(replica.node, [replica.node, other.node], ...(isPlanned ? [] : ['TAKEOVER']));
  return {
    ports: [other.node.port],
    struck: [{ master: master.node, replica: replica.node, promote }],
    other: other.node,
  };
}

async function takeOver(
  replica: RedisProcess,
  observers: readonly RedisProcess[],
  ...mode: string[]
): Promise<void> {
  const isMaster = new RegExp(`^${await idOf(replica)} \\S+ (myself,)?master .* \\d+-\\d+`, 'm');
  await replica.call('CLUSTER', 'FAILOVER', ...mode);
  for (const node of observers)
    await until('the cluster to agree on its masters', async () => {
      const isOk = (await node.call('CLUSTER', 'INFO')).includes('cluster_state:ok');
      return isOk && isMaster.test(await node.call('CLUSTER', 'NODES'));
    });
}

async function idOf(node: RedisProcess): Promise<string> {
  return (await node.call('CLUSTER', 'MYID')).split('\r\n')[1] ?? '';
}

/** Makes sure that the event will lose the writes that follow, if it can lose any. */
export async function prepareLoss(setup: Setup, { struck }: Deployment): Promise<void> {
  for (const { master, replica } of struck) {
    if (setup.event === 'restart' && setup.deployment !== 'Kvrocks') await master.call('SAVE');
    if (!setup.event.includes('failover') || replica === undefined) continue;
    // A master can take a second to start streaming to a new replica. Promoting it sooner would lose all data.
    await master.call('SET', `${AFFECTED_TAG}replicated`, '1');
    await until('the replica to have all writes', async () => {
      const [ours, theirs] = await Promise.all(
        [master, replica].map((server) => server.call('INFO', 'replication')),
      );
      return (
        /master_repl_offset:(\d+)/.exec(ours ?? '')?.[1] === /slave_repl_offset:(\d+)/.exec(theirs ?? '')?.[1]
      );
    });
    if (setup.event === 'planned failover') continue;
    if (setup.deployment === 'Kvrocks') await replica.call('SLAVEOF', 'NO', 'ONE');
    else {
      await replica.call('CONFIG', 'SET', 'masterauth', 'wrong');
      await replica.call('CLIENT', 'KILL', 'TYPE', 'master');
    }
  }
}

/** Triggers the event, and resolves when the servers are usable again. `onBegun` is called once the fault has started. */
export async function triggerEvent(
  setup: Setup,
  { struck, other }: Deployment,
  onBegun: () => void,
): Promise<void> {
  const each = (act: (master: RedisProcess, shard: Shard) => unknown) =>
    Promise.all(struck.map((shard) => act(shard.master, shard)));
  const { event } = setup;
  if (event === 'slot migration') return migrate(struck[0]!.master, other as RedisProcess, onBegun);
  if (event === 'slow replies') await each((master) => master.stall());
  else if (event === 'CLIENT KILL') await each(killClients);
  else if (event in EVICTION_POLICIES) await each((master) => master.evict());
  else if (event === 'planned failover') await each((_, shard) => shard.promote(true));
  else await each((master) => master.kill());
  onBegun();
  if (event === 'slow replies') await sleep(STALL_MS).then(() => each((master) => master.resume()));
  else if (event === 'restart') await each((master) => master.restart());
  else if (event === 'empty restart') await each((master) => master.restartEmpty());
  else if (event === 'slow start') await each((master) => startSlowly(master, setup));
  else if (event === 'failover') await each((_, shard) => shard.promote(false));
}

async function killClients(server: RedisProcess): Promise<void> {
  for (const type of ['pubsub', 'normal']) await server.call('CLIENT', 'KILL', 'TYPE', type);
}

/** The server runs, but on a port that no client knows. */
async function startSlowly(server: RedisProcess, { deployment }: Setup): Promise<void> {
  // Kvrocks can't change its port. Scripts can't see its uptime either, so starting it late is the same to them.
  if (deployment === 'Kvrocks') return sleep(SLOW_START_MS).then(() => server.restartEmpty());
  const hidden = await freePort();
  const announce = deployment === 'Cluster' ? ['--cluster-announce-port', String(server.port)] : [];
  await server.restartEmpty([...announce, '--port', String(hidden)]);
  await sleep(SLOW_START_MS);
  await server.moveFrom(hidden);
}

/** Moves the slot's keys one by one, so that they are split between the nodes for a while. */
async function migrate(source: RedisProcess, target: RedisProcess, onBegun: () => void): Promise<void> {
  const [slot, targetId] = [String(slotOf(AFFECTED_TAG)), await idOf(target)];
  await target.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', await idOf(source));
  await source.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', targetId);
  onBegun();
  const keys = await listKeys();
  const isRecord = (key: string) => Number(key.includes('record'));
  for (const key of keys.toSorted((a, b) => isRecord(a) - isRecord(b))) {
    await sleep(MIGRATION_MS / keys.length);
    await move(key);
  }
  for (const key of await listKeys()) await move(key);
  for (const node of [target, source]) await node.call('CLUSTER', 'SETSLOT', slot, 'NODE', targetId);

  async function listKeys(): Promise<readonly string[]> {
    const lines = (await source.call('CLUSTER', 'GETKEYSINSLOT', slot, '1000')).split('\r\n');
    return lines.filter((_, index) => index > 0 && index % 2 === 0);
  }

  function move(key: string): Promise<string> {
    return source.call('MIGRATE', HOST, String(target.port), key, '0', '5000');
  }
}
