/** Property tests of a replica set under random faults. A manual clock makes hours pass instantly. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { CommandError, ReplicaSet } from '../../../src/index.ts';
import { quickRuns } from '../../support/quick-sample.ts';
import { runRandomWrites } from '../../support/replication/writes.ts';
import { SEED } from '../../support/seed.ts';

const NODES = 3;
const index = fc.nat(NODES - 1);
const event = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant('write' as const), count: fc.integer({ min: 1, max: 50 }) }),
  },
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant('pass' as const), ms: fc.integer({ min: 1, max: 5000 }) }),
  },
  fc.record({ kind: fc.constant('kill' as const), node: index }),
  fc.record({ kind: fc.constant('restart' as const), node: index }),
  fc.record({ kind: fc.constant('lag' as const), node: index, ms: fc.constantFrom(0, 10, 2000) }),
  fc.record({ kind: fc.constant('cut' as const), node: index, other: fc.nat(2 * NODES - 1) }),
  fc.record({ kind: fc.constant('heal' as const) }),
  fc.record({ kind: fc.constant('handover' as const) }),
  fc.record({ kind: fc.constant('failover' as const), loseLastMs: fc.constantFrom(0, 100) }),
);
type Event = typeof event extends fc.Arbitrary<infer Value> ? Value : never;

async function apply(group: ReplicaSet, happening: Event, random: () => number): Promise<void> {
  const node = 'node' in happening ? group.nodes[happening.node] : undefined;
  if (happening.kind === 'write') {
    if (group.master.isRunning) runRandomWrites(group.master.engine, happening.count, random);
  } else if (happening.kind === 'pass') group.advance(happening.ms);
  else if (happening.kind === 'kill') await node?.kill();
  else if (happening.kind === 'restart') await node?.restart();
  else if (happening.kind === 'lag') node?.lag(happening.ms);
  else if (happening.kind === 'heal') group.heal();
  else if (happening.kind === 'handover') await handOver(group);
  else if (happening.kind === 'failover') {
    try {
      group.failover({ loseLastMs: happening.loseLastMs });
    } catch (error) {
      expect(error).toMatchObject({ message: 'cannot fail over: no sentinel can reach an eligible replica' });
    }
  } else if (node !== undefined) {
    const other = [...group.nodes, ...group.sentinels][happening.other];
    if (other !== undefined && other !== node) group.cut(node, other);
  }
}

/** Sends FAILOVER to the master, which may reject it. */
async function handOver({ master }: ReplicaSet): Promise<void> {
  if (!master.isRunning) return;
  try {
    master.engine.call('FAILOVER', 'TIMEOUT', 100);
  } catch (error) {
    expect(error).toBeInstanceOf(CommandError);
  }
  await new Promise((resolve) => setImmediate(resolve));
}

it('after any sequence of faults, all servers converge and each election has one winner', async () => {
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 30 }), async (events) => {
      const group = await ReplicaSet.start({ replicas: NODES - 1, clock: 'manual', downAfterMs: 500 });
      const random = () => group.master.engine.core.world.random();
      const winners = new Map<number, unknown>();
      try {
        for (const happening of events) {
          await apply(group, happening, random);
          for (const { monitor } of group.sentinels) {
            const { epoch, master } = monitor.config;
            expect(winners.get(epoch) ?? master).toBe(master);
            winners.set(epoch, master);
          }
        }
        group.heal();
        for (const node of group.nodes) {
          node.lag(0);
          if (!node.isRunning) await node.restart();
        }
        group.advance(10_000);
        expect(group.nodes.filter(({ role }) => role === 'master')).toEqual([group.master]);
        const digests = group.nodes.map(({ engine }) => engine.call('DEBUG', 'DIGEST'));
        expect(new Set(digests).size).toBe(1);
      } finally {
        await group.close();
      }
    }),
    { numRuns: quickRuns(40), seed: Number(SEED) },
  );
});

it('writes confirmed by WAIT survive the failure of the master', async () => {
  const lags = fc.tuple(fc.constantFrom(0, 50, 5000), fc.constantFrom(0, 50, 5000));
  await fc.assert(
    fc.property(lags, fc.array(fc.nat(100), { minLength: 1, maxLength: 10 }), async (each, pauses) => {
      const group = await ReplicaSet.start({ replicas: 2, clock: 'manual', downAfterMs: 500 });
      try {
        const { master, replicas } = group;
        for (const [i, ms] of each.entries()) replicas[i]?.lag(ms);
        let confirmed = 0;
        for (const [i, ms] of pauses.entries()) {
          master.engine.call('SET', 'n', i + 1);
          group.advance(ms);
          if (master.engine.call('WAIT', 1, 0) !== 0) confirmed = i + 1;
        }
        await master.kill();
        group.advance(2000);
        expect(group.master).not.toBe(master);
        expect(Number(group.master.engine.call('GET', 'n'))).toBeGreaterThanOrEqual(confirmed);
      } finally {
        await group.close();
      }
    }),
    { numRuns: quickRuns(20), seed: Number(SEED) },
  );
});
