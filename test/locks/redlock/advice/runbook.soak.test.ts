/**
 * Follows the steps of docs/locks/lock-runbook.md, and then causes their fault. The other steps are in ../setups (restarts and slot
 * migration), ../real-server (`synced`, `failback`, `move` and `grace`), and test/docs/lock-changes.slow.test.ts.
 */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect } from 'vitest';
import DropIn from '../../../../src/node-redlock.ts';
import { buildCommandLine } from '../../../support/cli/command-line.ts';
import { readProjectFile } from '../../../support/project-files.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import type { RedisProcess } from '../../../support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME } from '../../../support/redis/redis-sentinel.ts';
import { until } from '../../../support/until.ts';
import {
  expectOneHolder,
  itInScene,
  LOCAL,
  parseFlags,
  parseOptions,
  type Scene,
  untilFollowing,
  WAIT_MS,
} from './scene.ts';

/** Returns the first group of a pattern in the runbook. */
function readRunbook(pattern: RegExp): string {
  const found = pattern.exec(readProjectFile('docs/locks/lock-runbook.md'))?.[1];
  if (found === undefined) throw new Error(`the runbook no longer matches ${pattern}`);
  return found;
}

const untilMaster = (server: RedisProcess) =>
  until('the promotion', async () => (await server.call('ROLE')).includes('master'), WAIT_MS);

const untilReplicated = (replica: RedisProcess, pattern: string) =>
  until(`the replica to have ${pattern}`, async () => (await replica.keys(pattern)).length > 0);

/** Starts a cluster node whose bus traffic passes a proxy, and comes from an address of its own. */
async function startClusterNode(scene: Scene, index: number, timeoutMs: number) {
  const [busPort, address] = [await freePort(), `127.0.0.${index + 2}`];
  const bus = await scene.startProxy(busPort);
  const server = await scene.startServer(
    ...[
      '--cluster-enabled',
      'yes',
      '--cluster-node-timeout',
      String(timeoutMs),
      '--cluster-announce-ip',
      LOCAL,
    ],
    ...[
      '--cluster-port',
      String(busPort),
      '--cluster-announce-bus-port',
      String(bus.port),
      '--bind-source-addr',
      address,
    ],
  );
  await server.call('CONFIG', 'SET', 'protected-mode', 'no'); // It only counts 127.0.0.1 as local.
  return { server, bus, address };
}

describe.runIf(oracleAvailable)('the runbook (needs redis-server)', () => {
  itInScene('leaves one holder if a partition cuts a master off from its cluster', async (scene) => {
    const timeoutMs = 1_000 * Number(readRunbook(/Keep `cluster-node-timeout` at (\d+) s/));
    const nodes = await Promise.all([0, 1, 2, 3].map((index) => startClusterNode(scene, index, timeoutMs)));
    const [master, replica] = [nodes[0]!, nodes[3]!];
    for (const [index, slots] of [
      ['2', '16383'],
      ['0', '0'],
      ['1', '1'],
    ].entries())
      await nodes[index]!.server.call('CLUSTER', 'ADDSLOTSRANGE', ...slots);
    for (const [index, { server }] of nodes.entries())
      await server.call('CLUSTER', 'SET-CONFIG-EPOCH', String(index + 1));
    for (const [index, { server, bus }] of nodes.entries())
      for (const other of nodes.slice(0, index))
        await other.server.call('CLUSTER', 'MEET', LOCAL, String(server.port), String(bus.port));
    const id = (await master.server.call('CLUSTER', 'MYID')).split('\r\n')[1]!;
    await until('the replica to join', async () =>
      (await replica.server.call('CLUSTER', 'REPLICATE', id)).includes('OK'),
    );
    for (const { server } of nodes)
      await until(
        'the cluster to form',
        async () =>
          (await server.call('CLUSTER', 'INFO')).includes('state:ok') &&
          (await server.call('CLUSTER', 'NODES')).includes('slave'),
      );
    const cutOff = scene.createLocks([scene.connect({ port: master.server.port })]);
    await cutOff.using('job', () => {});
    await untilReplicated(replica.server, 'lock:record*');

    await master.server.call('ACL', 'SETUSER', 'default', '-psync', '-sync');
    await master.server.call('CLIENT', 'KILL', 'TYPE', 'replica');
    for (const node of nodes) node.bus.partition(node === master ? undefined : master.address);
    const holder = await cutOff.acquire('job', { renew: true });
    await untilMaster(replica.server);
    await expectOneHolder(holder, scene.createLocks([scene.connect({ port: replica.server.port })]));
  });

  itInScene('keeps the locks of all three clients through a crash of the master', async (scene) => {
    const master = await scene.startServer();
    const replicas = await scene.startReplicas(2, master.port);
    for (const server of [master, ...replicas])
      await server.call('CONFIG', 'SET', 'min-replicas-to-write', '1');
    const sentinel = await scene.startSentinel(
      master.port,
      2,
      1_000 * Number(readRunbook(/\. For (\d+) s:/)),
    );
    const [main, dropIn, command] = ['/redlock', '/node-redlock', ' lock'].map((name) =>
      readRunbook(new RegExp(`^\\| \`tidelock${name}\` \\| (.*)`, 'm')),
    ) as [string, string, string];
    const url = `redis+sentinel://${LOCAL}:${sentinel}/${MASTER_NAME}`;
    const job =
      'console.log("holding"); process.on("SIGUSR2", () => process.exit()); setInterval(() => {}, 1_000)';
    const cli = (await buildCommandLine()).start([
      'lock',
      'shell',
      '--url',
      url,
      ...parseFlags(command),
      '--',
      process.execPath,
      '-e',
      job,
    ]);
    scene.defer(() => cli.process.kill());
    await cli.waitForOutput(/holding/);
    const durationMs = Number(/duration of `([\d_]+)/.exec(dropIn)![1]!.replace('_', ''));
    const crash = async () => {
      // The worst moment is just before a renewal.
      await sleep(durationMs / 4 - 500);
      await master.kill();
      await sleep(durationMs + 1_000);
    };
    const isKept = await scene
      .createLocks([scene.connectThroughSentinel(sentinel)], parseOptions(main))
      .using('job', (lock) =>
        new DropIn([scene.connectThroughSentinel(sentinel)], parseOptions(dropIn)).using(
          ['job'],
          durationMs,
          async (signal) => {
            await crash();
            return [lock.isHeld, !signal.aborted];
          },
        ),
      );
    cli.process.kill('SIGUSR2');
    expect([...isKept, await cli.waitForExit()]).toMatchObject([true, true, { code: 0 }]);
  });

  itInScene(
    'leaves one holder if you fail over again once the old master is a connected replica',
    async (scene) => {
      const master = await scene.startServer();
      const [replica] = await scene.startReplicas(1, master.port);
      const sentinel = await scene.startSentinel(master.port, 1);
      const [locks, rival] = [1, 2].map(() => scene.createLocks([scene.connectThroughSentinel(sentinel)]));
      const holder = await locks!.acquire('job', { renew: true });
      await untilReplicated(replica!, 'lock:{job}');
      const granted = expectOneHolder(holder, rival!);
      for (const demoted of [master, replica!]) {
        await until(
          'the failover to start',
          async () => (await askSentinel(sentinel, 'SENTINEL', 'FAILOVER', MASTER_NAME)).includes('OK'),
          WAIT_MS,
        );
        await untilFollowing(demoted);
      }
      await holder.release();
      await granted;
    },
  );

  itInScene(
    'leaves one holder if you promote a replica by hand, even one that has no lock data',
    async (scene) => {
      const [master, other] = [await scene.startServer(), await scene.startServer()];
      const client = scene.connect({ port: master.port });
      const holder = await scene.createLocks([client]).acquire('job', { renew: true });
      await master.call('REPLICAOF', LOCAL, String(other.port));
      await untilFollowing(master);
      await other.kill();
      const [promote, kill] = readRunbook(/Then send `(.*)` in one transaction/).split('` and `');
      await scene
        .connect({ port: master.port })
        .multi([promote!, kill!].map((command) => ['call', ...command.split(' ')]))
        .exec();
      await until(
        'the holder to check the server',
        async () => (await master.keys('lock:record')).length > 0,
      );
      await expect(
        scene.createLocks([scene.connect({ port: master.port })]).acquire('job', { waitMs: 0 }),
      ).rejects.toThrow('grace period');
      await holder.release();
    },
  );

  itInScene('keeps a majority if you restart the servers one by one', async (scene) => {
    const servers = await Promise.all([1, 2, 3].map(() => scene.startServer('--appendonly', 'yes')));
    const maxTtlMs = 2_000;
    const locks = scene.createLocks(
      servers.map(({ port }) => scene.connect({ port })),
      { maxTtlMs },
    );
    await locks.using('job', () => {});
    for (const server of servers) {
      await server.kill();
      // The other two must both grant this lock.
      await locks.using('job', () => {});
      await server.restart();
      await sleep(maxTtlMs + 1_000 * Number(readRunbook(/wait for its pause plus (\d+) s/)));
      const pauses = await Promise.all(servers.map((each) => each.call('HEXISTS', 'lock:record', 'until')));
      expect(pauses).toEqual(servers.map(() => ':0\r\n'));
    }
  });

  itInScene("keeps a lock through FAILOVER with restart: 'disk', without a pause", async (scene) => {
    const master = await scene.startServer();
    const [replica] = await scene.startReplicas(1, master.port);
    const create = ({ port }: RedisProcess) =>
      scene.createLocks([scene.connect({ port })], { restart: 'disk', ttlMs: 300_000 });
    await create(master).acquire('job');
    await master.call('FAILOVER');
    await untilMaster(replica!);
    const rival = create(replica!);
    expect([await rival.tryAcquire('job'), (await rival.tryAcquire('other'))?.isHeld]).toEqual([
      undefined,
      true,
    ]);
  });

  itInScene('leaves one holder if you delete one key after restoring an older AOF', async (scene) => {
    const server = await scene.startServer('--appendonly', 'yes', '--appendfsync', 'always');
    const [aof, backup] = [join(server.dir, 'appendonlydir'), join(server.dir, 'backup')];
    const locks = scene.createLocks([scene.connectOnce({ port: server.port })]);
    await locks.using('job', () => {});
    await until('the AOF to be marked as complete', async () =>
      /[0-9a-f]{40}/.test(await server.call('HGET', 'lock:record', 'synced')),
    );
    cpSync(aof, backup, { recursive: true });
    const holder = await locks.acquire('job');
    await server.kill();
    rmSync(aof, { recursive: true });
    cpSync(backup, aof, { recursive: true });
    const hidden = await scene.startServer(
      '--appendonly',
      'yes',
      '--appendfsync',
      'always',
      '--dir',
      server.dir,
    );
    expect([await hidden.keys('lock:{job}'), await hidden.call('DEL', 'lock:record:memory')]).toEqual([
      [],
      ':1\r\n',
    ]);
    await hidden.kill();
    await server.restart();
    await expectOneHolder(holder, scene.createLocks([scene.connect({ port: server.port })]));
  });
});
