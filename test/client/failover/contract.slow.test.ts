/**
 * Locks share the fate of the application's client, and don't change it. One program runs twice at the same time, with and without
 * locks, on every supported client and through five phases of faults.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { build } from 'esbuild';
import { beforeAll, describe, it } from 'vitest';
import { luaAsText } from '../../../build/lua-text.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { oracleAvailable, RawConnection } from '../../support/redis/oracle.ts';
import { RedisProcess } from '../../support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME, startSentinel } from '../../support/redis/redis-sentinel.ts';
import { isInstalled, RUNTIME_PATHS } from '../../support/runtimes.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';
import type { Deployment } from './contract-clients.ts';
import type { Plan, Traces } from './contract-program.ts';
import { HOST, QUICK_SYNC, startPair, untilReplicated } from './pair.ts';

const STALL_MS = 6_000;
const program = join(createTemporaryDirectory(), 'program.mjs');

interface Servers {
  readonly port: number;
  readonly master: RedisProcess;
  /** Returns a function that ends the stall. */
  stall(): () => void;
  restart(): Promise<unknown>;
  failOver(): Promise<unknown>;
  stop(): Promise<unknown>;
}

const untilSays = (server: RedisProcess, text: string, ...command: string[]) =>
  until(text, async () => (await server.call(...command)).includes(text));

function faultsOf(master: RedisProcess): Pick<Servers, 'master' | 'stall' | 'restart'> {
  const stall = () => {
    master.stall();
    return () => master.resume();
  };
  const restart = async () => {
    await master.call('SAVE');
    await master.kill();
    await sleep(1_500);
    await master.restart();
  };
  return { master, stall, restart };
}

const DEPLOYERS: Record<Deployment, () => Promise<Servers>> = {
  async endpoint() {
    const { old, endpoint, failOver, stop } = await startPair();
    // New connections work during this stall, and the restart takes no time, so the clients' events don't depend on timing.
    const stall = () => {
      endpoint.blockTraffic();
      return () => endpoint.unblockTraffic();
    };
    const restart = async () => {
      await old.call('SAVE');
      endpoint.partition();
      await old.restart();
      endpoint.resetConnections();
      endpoint.partition('nobody');
    };
    return { port: endpoint.port, master: old, stall, restart, failOver: () => failOver('READONLY'), stop };
  },
  async Sentinel() {
    const { old, next, stop } = await startPair();
    await untilSays(old, 'state=online', 'INFO');
    const { port, server } = await startSentinel(old.port, 60_000, 1);
    const failOver = async () => {
      await untilReplicated(old, next);
      const ask = (subcommand: string) => askSentinel(port, 'SENTINEL', subcommand, MASTER_NAME);
      await until('the failover to start', async () => (await ask('FAILOVER')).startsWith('+OK'));
      await until('the new master', async () => (await ask('MASTER')).includes(`\r\n${next.port}\r\n`));
      await old.kill();
    };
    return { port, ...faultsOf(old), failOver, stop: () => Promise.all([server.stop(), stop()]) };
  },
  async cluster() {
    const settings = [...QUICK_SYNC, '--cluster-enabled', 'yes', '--cluster-node-timeout', '60000'];
    const busPort = String(await freePort());
    const master = await RedisProcess.start([
      ...settings,
      '--cluster-port',
      busPort,
      '--cluster-announce-ip',
      HOST,
    ]);
    const replica = await RedisProcess.start([...settings, '--cluster-port', String(await freePort())]);
    await master.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    await replica.call('CLUSTER', 'MEET', HOST, String(master.port), busPort);
    const id = (await master.call('CLUSTER', 'MYID')).split('\r\n')[1]!;
    await untilSays(replica, '+OK', 'CLUSTER', 'REPLICATE', id);
    await untilSays(master, 'cluster_state:ok', 'CLUSTER', 'INFO');
    const failOver = async () => {
      await untilSays(master, 'state=online', 'INFO');
      await until('the replica to catch up', async () =>
        (await master.call('WAIT', '1', '100')).startsWith(':1'),
      );
      await replica.call('CLUSTER', 'FAILOVER', 'TAKEOVER');
      await untilSays(master, 'role:slave', 'INFO');
    };
    return {
      port: master.port,
      ...faultsOf(master),
      failOver,
      stop: () => Promise.all([master.stop(), replica.stop()]),
    };
  },
};

/** Returns the action for each line that the program prints. */
function stepsOf({ master, stall, restart, failOver }: Servers): Record<string, () => unknown> {
  let admin: RawConnection;
  return {
    stall: () => void setTimeout(stall(), STALL_MS),
    restart,
    'change the password': async () => {
      admin = await RawConnection.connect(master.port);
      await admin.call('CONFIG', 'SET', 'requirepass', 'rotated');
    },
    'restore the password': () => admin.call('CONFIG', 'SET', 'requirepass', '').finally(() => admin.close()),
    'fail over': failOver,
  };
}

function startProgram(runtime: string, plan: Plan) {
  const child = spawn(runtime, [program, JSON.stringify(plan)], {
    env: { ...process.env, NODE_NO_WARNINGS: '1' },
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const [stderr, exit] = [child.stderr.toArray(), once(child, 'exit')];
  const readLine = async (): Promise<string> => {
    const { done, value } = await lines.next();
    if (done) throw new Error(`the program has stopped: ${(await stderr).join('')}`);
    return value;
  };
  return { child, readLine, exit };
}

/** Without a proxy, the number of attempts to reconnect depends on timing, so those phases only compare which events occur. */
function listSeen(traces: Traces, deployment: Deployment): Record<string, unknown> {
  const isTimed = (phase: string) => deployment !== 'endpoint' && ['restart', 'failover'].includes(phase);
  return Object.fromEntries(
    Object.entries(traces).flatMap(([client, phases]) =>
      Object.entries(phases).map(([phase, { seen }]) => [
        `${client}, ${phase}`,
        isTimed(phase) ? new Set(seen) : seen,
      ]),
    ),
  );
}

describe
  .skipIf(!oracleAvailable || !isInstalled('glide') || !isInstalled('newest bun'))
  .concurrent('needs redis-server, GLIDE and Bun', () => {
    beforeAll(async () => {
      await build({
        ...{
          entryPoints: [join(import.meta.dirname, 'contract-program.ts')],
          outfile: program,
          bundle: true,
        },
        ...{ format: 'esm', platform: 'node', plugins: [luaAsText], logLevel: 'silent' },
        banner: { js: "const require = (await import('node:module')).createRequire(import.meta.url);" },
      } as const);
    });

    it.for<[Deployment, string]>([
      ['endpoint', 'Node'],
      ['endpoint', 'Bun'],
      ['Sentinel', 'Node'],
      ['cluster', 'Node'],
    ])(
      'the clients of one %s in %s see the same replies, events and callbacks with locks as without, and exit alike',
      async ([deployment, runtime], { expect, onTestFinished }) => {
        const servers = await DEPLOYERS[deployment]();
        const path = runtime === 'Bun' ? RUNTIME_PATHS['newest bun'] : process.execPath;
        const runs = [false, true].map((usesLocks) =>
          startProgram(path, { deployment, port: servers.port, usesLocks }),
        );
        onTestFinished(async () => {
          for (const { child } of runs) child.kill('SIGKILL');
          await servers.stop();
        });
        const readLines = () => Promise.all(runs.map(({ readLine }) => readLine()));
        for (const [step, act] of Object.entries(stepsOf(servers))) {
          expect(await readLines()).toEqual([step, step]);
          await act();
          for (const { child } of runs) child.stdin.write('\n');
        }
        for (const { child } of runs) child.stdin.end();
        const [without, withLocks] = (await readLines()).map((line): Traces => JSON.parse(line));
        expect(listSeen(withLocks!, deployment)).toEqual(listSeen(without!, deployment));
        expect(await Promise.all(runs.map(({ exit }) => exit))).toEqual(Array(2).fill([0, null]));
        // Bun's locks have a connection of their own.
        for (const [client, { stall, failover }] of runtime === 'Bun' ? [] : Object.entries(withLocks!)) {
          const isDemoted = failover!.seen.findLast((line) => line.startsWith('INCR')) === 'INCR READONLY';
          const afterFailover = deployment === 'endpoint' ? [isDemoted ? 'refused' : 'granted'] : [];
          expect([stall!.locks, failover!.locks], client).toEqual([['write', 'lock'], afterFailover]);
        }
      },
    );
  });
