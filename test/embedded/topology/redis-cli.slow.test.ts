import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterEach, describe, expect, it } from 'vitest';
import { Cluster } from '../../../src/embedded/topology/cluster.ts';
import type { ClusterNode } from '../../../src/embedded/topology/cluster-node.ts';
import { findOnPath } from '../../support/installed.ts';

/** Only ends a command that hangs. */
const TIMEOUT_MS = 300_000;

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function start(options: Parameters<typeof Cluster.start>[0]): Promise<Cluster> {
  const cluster = await Cluster.start(options);
  closing.push(() => cluster.close());
  return cluster;
}

async function cli(...args: readonly string[]): Promise<string> {
  const run = promisify(execFile)('redis-cli', ['--cluster', ...args], { timeout: TIMEOUT_MS });
  // `fix` prompts even with --cluster-yes.
  run.child.stdin?.end('yes\nyes\n');
  const { stdout } = await run.catch((error: { stdout: string }) => error);
  return stdout;
}

/** Returns the first slot that a node claims. */
function ownSlotOf({ engine }: ClusterNode): number {
  return Number(/myself.* connected (\d+)/.exec(String(engine.call('CLUSTER', 'NODES')))?.[1]);
}

function addressesOf(cluster: Cluster): string[] {
  return cluster.addresses.map(({ host, port }) => `${host}:${port}`);
}

const HEALTHY_CLUSTER = /All nodes agree about slots configuration[\s\S]*All 16384 slots covered/;

describe.skipIf(findOnPath('redis-cli') === undefined)('redis-cli --cluster (needs redis-cli)', () => {
  it('create builds a cluster from empty nodes', { timeout: TIMEOUT_MS }, async () => {
    const cluster = await start({ masters: 0 });
    for (let i = 0; i < 6; i++) await cluster.addNode();
    const output = await cli('create', ...addressesOf(cluster), '--cluster-replicas', '1', '--cluster-yes');
    expect(output).toMatch(HEALTHY_CLUSTER);
    expect(cluster.nodes.map(({ role }) => role)).toEqual([
      ...['master', 'master', 'master'],
      ...['replica', 'replica', 'replica'],
    ]);
    cluster.masterOf('a').engine.call('SET', 'a', '1');
    expect(await cli('check', addressesOf(cluster)[4] ?? '')).toMatch(HEALTHY_CLUSTER);
  });

  it('reshard moves slots with their keys', { timeout: TIMEOUT_MS }, async () => {
    const cluster = await start({ masters: 3, replicas: 1 });
    const [first = ''] = addressesOf(cluster);
    const from = cluster.masterOf(0);
    const to = cluster.masterOf(16_383);
    for (let i = 0; i < 2000; i++) {
      const key = `key:${i}`;
      cluster.masterOf(key).engine.call('SET', key, i);
    }
    const sides = ['--cluster-from', from.id, '--cluster-to', to.id];
    const output = await cli('reshard', first, ...sides, '--cluster-slots', '200', '--cluster-yes');
    expect(output).toContain('Moving slot 199 from');
    expect(cluster.masterOf(0)).toBe(to);
    for (let i = 0; i < 2000; i++)
      expect(cluster.masterOf(`key:${i}`).engine.call('GET', `key:${i}`)).toBe(String(i));
    expect(await cli('check', first)).toMatch(HEALTHY_CLUSTER);
  });

  it('adds a node, moves slots to it, and removes it', { timeout: TIMEOUT_MS }, async () => {
    const cluster = await start({ masters: 2 });
    const [first = ''] = addressesOf(cluster);
    const added = await cluster.addNode();
    expect(await cli('add-node', `${added.host}:${added.port}`, first)).toContain('New node added correctly');
    await expect.poll(() => cli('check', first)).toMatch(HEALTHY_CLUSTER);
    const weights = cluster.nodes.map((node) => `${node.id}=${node === added ? 1 : 100}`);
    const few = ['--cluster-use-empty-masters', '--cluster-weight', ...weights];
    expect(await cli('rebalance', first, ...few)).toContain('Rebalancing across 3 nodes');
    expect(cluster.masterOf(ownSlotOf(added))).toBe(added);

    const back = ['--cluster-from', added.id, '--cluster-to', cluster.nodes[0]?.id ?? ''];
    await cli('reshard', first, ...back, '--cluster-slots', '16384', '--cluster-yes');
    expect(await cli('del-node', first, added.id)).toContain('CLUSTER RESET SOFT to the deleted node');
    expect(await cli('check', first)).toMatch(HEALTHY_CLUSTER);
    expect(added.engine.call('CLUSTER', 'NODES')).toMatch(
      /^\S+ \S+ myself,master \S+ \S+ \S+ \S+ connected\n$/,
    );
  });

  it('fix repairs a half-migrated slot', { timeout: TIMEOUT_MS }, async () => {
    const cluster = await start({ masters: 3 });
    const [first = ''] = addressesOf(cluster);
    const from = cluster.masterOf('a');
    const keys = ['{a}1', '{a}2', '{a}3'];
    for (const key of keys) from.engine.call('SET', key, key);
    const [to = from] = cluster.nodes.filter((node) => node !== from);
    await cluster.moveSlot('a', to).keys(1);
    expect(await cli('check', first)).toContain('in importing state');
    await cli('fix', first, '--cluster-yes');
    expect(await cli('check', first)).toMatch(HEALTHY_CLUSTER);
    expect(cluster.masterOf('a').engine.call('MGET', ...keys)).toEqual(keys);
  });

  it.each(['SETSLOT', 'ADDSLOTS'])(
    'a node reports cluster_state:ok as soon as %s reassigns the uncovered slot',
    async (way) => {
      const cluster = await start({ masters: 3 });
      const owner = cluster.masterOf(5);
      const info = () => owner.engine.call('CLUSTER', 'INFO');
      owner.engine.call('CLUSTER', 'DELSLOTS', 5);
      await expect.poll(info, { timeout: TIMEOUT_MS }).toContain('cluster_state:fail');
      owner.engine.call('CLUSTER', way, 5, ...(way === 'SETSLOT' ? ['NODE', owner.id] : []));
      expect(info()).toContain('cluster_state:ok');
    },
  );

  it('fix assigns a slot that no node owns', { timeout: TIMEOUT_MS }, async () => {
    const cluster = await start({ masters: 3 });
    const [first = ''] = addressesOf(cluster);
    for (const { engine } of cluster.nodes) engine.call('CLUSTER', 'DELSLOTS', 5);
    expect(await cli('check', first)).toContain('Not all 16384 slots are covered');
    await cli('fix', first, '--cluster-yes');
    expect(await cli('check', first)).toMatch(HEALTHY_CLUSTER);
  });
});
