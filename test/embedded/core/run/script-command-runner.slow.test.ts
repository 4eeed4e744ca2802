/** Tests that the server's state refuses a script or a transaction before its first write, or not at all. */
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ManualWorld } from '../../../../src/base/world.ts';
import type { Engine } from '../../../../src/embedded/engine/engine.ts';
import { Cluster } from '../../../../src/embedded/topology/cluster.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { replicationOf, startEngines, startPair } from '../../../support/replication/engines.ts';
import { readSnapshot, startWithSnapshot } from '../../persistence/aof/simulated-engine.ts';

/** A server that accepts writes until `change` is called. */
interface Subject {
  readonly engine: Engine;
  change(): unknown;
}

const STATES: readonly (readonly [title: string, code: string, start: () => Promise<Subject>])[] = [
  [
    'a replica has left',
    'NOREPLICAS',
    async () => {
      const { master, link } = startPair();
      master.call('CONFIG', 'SET', 'min-replicas-to-write', 1);
      return { engine: master, change: () => link.cut() };
    },
  ],
  [
    'the master has become a replica',
    'READONLY',
    async () => {
      const [engine] = startEngines(1).nodes as [Engine];
      const change = () => {
        const [other] = startEngines(1).nodes as [Engine];
        const link = replicationOf(engine).replicateFrom(other.core);
        link.cut();
      };
      return { engine, change };
    },
  ],
  [
    'a snapshot has failed',
    'MISCONF',
    async () => {
      const { engine, disk, snapshots } = await startWithSnapshot();
      disk.takesTime = true;
      engine.call('BGSAVE');
      const change = async () => {
        disk.failsAt = disk.operations + 1;
        while (snapshots.getInfo().rdb_last_bgsave_status !== 'err') await nextTurn();
      };
      return { engine, change };
    },
  ],
];

const DEBIT = "redis.call('DECRBY', KEYS[1], 10)";
const WAIT_FOR_CLOCK = `local start = redis.call('TIME')[1]
  repeat for i = 1, 1e4 do end until redis.call('TIME')[1] - start >= 30`;
const CREDIT = "return redis.call('INCRBY', KEYS[2], 10)";
const KEYS = ['2', '{a}from', '{a}to'];

/** Returns the request that runs `body` in each way. */
const CALLS: readonly (readonly [string, (engine: Engine, body: string) => string[]])[] = [
  ['a script', (_, body) => ['EVAL', body, ...KEYS]],
  ['a script with flags', (_, body) => ['EVAL', `#!lua\n${body}`, ...KEYS]],
  [
    'a loaded script with flags',
    (engine, body) => ['EVALSHA', String(engine.call('SCRIPT', 'LOAD', `#!lua\n${body}`)), ...KEYS],
  ],
  [
    'a function',
    (engine, body) => {
      engine.call(
        'FUNCTION',
        'LOAD',
        `#!lua name=l\nredis.register_function('f', function(KEYS) ${body} end)`,
      );
      return ['FCALL', 'f', ...KEYS];
    },
  ],
];

/** Changes the server's state while the request waits for the clock, and returns its reply. */
async function runAcrossChange({ engine, change }: Subject, request: readonly string[]): Promise<string> {
  const client = new EngineConnection(engine);
  expect(client.call(request)).toBe('');
  await change();
  (engine.core.world as ManualWorld).advance(30_000);
  while (client.received.length === 0) await nextTurn();
  return client.received.join('');
}

describe.each(STATES)('when %s', (_, code, start) => {
  it.each(CALLS)('%s that has written finishes', async (_, prepare) => {
    const subject = await start();
    const request = prepare(subject.engine, `${DEBIT} ${WAIT_FOR_CLOCK} ${CREDIT}`);
    expect(await runAcrossChange(subject, request)).toBe(':10\r\n');
    expect(() => subject.engine.call('SET', 'k', 'v')).toThrow(code);
  });

  it.each(CALLS)('%s that has only read is refused its first write', async (_, prepare) => {
    const subject = await start();
    const request = prepare(subject.engine, `${WAIT_FOR_CLOCK} ${CREDIT}`);
    expect(await runAcrossChange(subject, request)).toMatch(new RegExp(`^-${code} `));
  });

  it.each(CALLS.slice(1))('EXEC aborts a transaction with %s', async (_, prepare) => {
    const { engine, change } = await start();
    const client = new EngineConnection(engine);
    for (const request of [['MULTI'], prepare(engine, 'return 1')]) client.call(request);
    await change();
    expect(client.call(['EXEC'])).toMatch(new RegExp(`^-EXECABORT .* because of: ${code} `));
  });

  it('the commands after a slow script in a transaction still run', async () => {
    const { engine, change } = await start();
    const client = new EngineConnection(engine);
    for (const request of [
      ['MULTI'],
      ['DECR', 'a'],
      ['EVAL', WAIT_FOR_CLOCK, '0'],
      ['GEOADD', 'b', '1', '1', 'x'],
    ])
      client.call(request);
    expect(client.call(['EXEC'])).toBe('');
    await change();
    (engine.core.world as ManualWorld).advance(30_000);
    while (client.received.length === 0) await nextTurn();
    expect(client.received).toEqual(['*3\r\n:-1\r\n$-1\r\n:1\r\n']);
  });
});

it.each(CALLS.slice(1))(
  'when memory is full, EXEC aborts a transaction that deletes before %s',
  (_, prepare) => {
    const [engine] = startEngines(1).nodes as [Engine];
    const client = new EngineConnection(engine);
    for (const request of [['SET', 'k', 'v'], ['MULTI'], ['DEL', 'k'], prepare(engine, CREDIT)])
      client.call(request);
    engine.call('CONFIG', 'SET', 'maxmemory', 1);
    expect(client.call(['EXEC'])).toMatch(/^-EXECABORT .* OOM /);
    expect(engine.call('GET', 'k')).toBe('v');
  },
);

it('close() saves all writes of a running script, not just the earlier ones', async () => {
  const { engine, disk } = await startWithSnapshot();
  engine.call('SET', 'k', 'unsaved');
  const body = `redis.call('SET', 'k', 'half') ${WAIT_FOR_CLOCK} redis.call('SET', 'k', 'whole')`;
  expect(new EngineConnection(engine).call(['EVAL', body, '0'])).toBe('');
  const closing = engine.close();
  await nextTurn();
  (engine.core.world as ManualWorld).advance(30_000);
  await closing;
  expect(await readSnapshot(disk.afterPowerLoss(join('/data', 'dump.rdb')))).toBe('whole');
});

it("close() doesn't wait forever for a script that has written", async () => {
  const { engine } = await startWithSnapshot();
  const body = "redis.call('SET', 'k', 'half') while true do end";
  expect(new EngineConnection(engine).call(['EVAL', body, '0'])).toBe('');
  await engine.close();
  expect(engine.core.isClosed).toBe(true);
});

describe.each<[string, (cluster: Cluster) => unknown]>([
  [
    'the cluster has gone down',
    async (cluster) => {
      const other = cluster.masterOf('b');
      for (const node of [...cluster.replicasOf(other), other]) await node.kill();
      cluster.advance(20_000);
    },
  ],
  ['a replica has taken over the slot', (cluster) => cluster.failover(cluster.masterOf('a'))],
])('when %s', (_, change) => {
  it.each([
    ['that has written finishes', DEBIT, /^:10\r\n$/],
    ['that has only read is refused its first write', '', /^-(?:ERR Script attempted to|READONLY) /],
    [
      'whose write was refused is refused the next',
      "redis.pcall('SET', 'b', 1)",
      /^-(?:ERR Script attempted to|READONLY) /,
    ],
  ])('a script %s', async (_, firstWrite, reply) => {
    const cluster = await Cluster.start({ masters: 3, replicas: 1, clock: 'manual' });
    onTestFinished(() => cluster.close());
    const subject = { engine: cluster.masterOf('a').engine, change: () => change(cluster) };
    const request = ['EVAL', `${firstWrite} ${WAIT_FOR_CLOCK} ${CREDIT}`, ...KEYS];
    expect(await runAcrossChange(subject, request)).toMatch(reply);
  });
});
