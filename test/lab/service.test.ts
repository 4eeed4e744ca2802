/** Service runs (test/support/lab/service): our locks keep their guarantees, and the runs notice when they don't. */
import { describe, expect, it } from 'vitest';
import { planFor, type ServicePlan, SHORT_RUNS } from '../support/lab/service/plan.ts';
import { simulate } from '../support/lab/service/simulation.ts';

const ONE_SERVER = {
  instances: [1],
  identities: ['all'],
  ttlMs: [1_000],
  declares: [false],
  faults: [],
} as const;

describe('a service run', () => {
  it('sends the same messages for the same plan, whatever ran before', async () => {
    const traceOf = async (seed: number) => {
      const lines: string[] = [];
      await simulate(planFor(seed, { ...SHORT_RUNS, ...ONE_SERVER }), {}, (line) => lines.push(line));
      return lines;
    };
    const first = await traceOf(1);
    expect(await traceOf(2)).not.toEqual(first);
    expect(await traceOf(1)).toEqual(first);
  });

  it('ends although a round keeps waiting with one millisecond left', async () => {
    const { violations, counts } = await simulate(planFor(201_148, SHORT_RUNS));
    expect(violations).toEqual([]);
    expect(counts.grants).toBeGreaterThan(0);
  });

  it('excuses two holders if the holder of a long lock misses the grace period', async () => {
    const faults = ['c1', 'c2'].map((node) => ({ kind: 'pause', node, atMs: 99, forMs: 2_000 }) as const);
    const limits = new Set<string | undefined>();
    for (let seed = 1; seed <= 8; seed++) {
      const plan: ServicePlan = {
        ...planFor(seed, { ...ONE_SERVER, workloads: ['leader'], longShares: [1], length: 2.5 }),
        clients: ['c1', 'c2', 'c3'],
        losses: [{ kind: 'empty', instance: 'i1', atMs: 100, ageMs: 0, forMs: 10 }],
        faults,
      };
      for (const { guarantee, limit } of (await simulate(plan)).violations)
        if (guarantee === 'one holder') limits.add(limit);
    }
    expect([...limits]).toEqual(['missed grace period']);
  });
});
