/** Shrinking deterministically finds the smallest plan that still fails, within a limited number of runs. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type CompletePlan,
  checkPlan,
  type Fault,
  type Plan,
  planOf,
} from '../../../../src/test-tools/lab/run/plan.ts';
import { planArbitrary } from '../../../../src/test-tools/lab/search/plan-arbitrary.ts';
import { shrink } from '../../../../src/test-tools/lab/search/shrink.ts';

const failsIf = (test: (plan: CompletePlan) => boolean) => (plan: CompletePlan) =>
  Promise.resolve(test(plan));
const pauses = ({ faults }: Plan) =>
  faults.filter((fault): fault is Extract<Fault, { kind: 'pause' }> => fault.kind === 'pause');

const BUSY = planOf({
  instances: 5,
  clients: 4,
  network: { leastUs: 77, mostUs: 5_000, lossShare: 0.01, jitterShare: 1 },
  clocks: { driftPpm: 5_000, offsetMs: 1_000 },
  workload: { rounds: 37, resources: 3, extends: 0.3, aborts: 0.05, waitMs: 777, thinkMs: 19, workMs: 33 },
  faults: [
    { kind: 'reset', client: 'c1', instance: 'i1', atMs: 5 },
    { kind: 'pause', node: 'c2', atMs: 312, forMs: 2_345 },
    { kind: 'kill', node: 'c4', atMs: 400, forMs: 9 },
    { kind: 'pause', node: 'i5', atMs: 512, forMs: 1_000 },
  ],
});

describe('shrinking a failing plan', () => {
  it("removes everything that the failure doesn't depend on", async () => {
    const { plan, isSmallest } = await shrink(
      BUSY,
      failsIf(() => true),
    );
    expect(isSmallest).toBe(true);
    expect(plan).toEqual({
      ...planOf({
        clients: 1,
        network: { leastUs: 77, mostUs: 77, lossShare: 0, jitterShare: 1 },
        workload: { rounds: 1, waitMs: 0, thinkMs: 0, workMs: 0 },
      }),
    });
  });

  it('keeps the fault that causes the failure, as short and as early as possible', async () => {
    const { plan } = await shrink(
      BUSY,
      failsIf((one) => pauses(one).some(({ forMs, atMs }) => forMs >= 1_500 && atMs >= 30)),
    );
    expect(plan.faults).toEqual([{ kind: 'pause', node: 'c1', atMs: 30, forMs: 1_500 }]);
  });

  it('keeps only the clients, rounds and client behaviours that the failure needs', async () => {
    const { plan } = await shrink(
      BUSY,
      failsIf(({ clients, workload }) => clients >= 2 && workload.rounds >= 7 && workload.extends > 0),
    );
    expect([plan.clients, plan.workload.rounds, plan.workload.extends]).toEqual([2, 7, 0.3]);
    expect(plan.workload.aborts).toBe(0);
  });

  it('stops at the run limit and returns the smallest plan so far', async () => {
    let asked = 0;
    const shrunk = await shrink(
      BUSY,
      () => {
        asked++;
        return Promise.resolve(true);
      },
      { mostRuns: 3 },
    );
    expect([asked, shrunk.runs, shrunk.isSmallest]).toEqual([3, 3, false]);
    expect(shrunk.plan.faults).toEqual([]);
  });

  it('stops when its signal is aborted', async () => {
    const { runs } = await shrink(
      BUSY,
      failsIf(() => true),
      { signal: AbortSignal.abort() },
    );
    expect(runs).toBe(0);
  });

  it('tries only valid plans, never tries one twice, and returns a plan that still fails', async () => {
    await fc.assert(
      fc.property(planArbitrary(fc), fc.nat(), async (plan, salt) => {
        const asked: string[] = [];
        const fails = (one: Plan) => (JSON.stringify(one).length * 31 + salt) % 3 > 0;
        const shrunk = await shrink(
          plan,
          failsIf((one) => {
            checkPlan(one);
            asked.push(JSON.stringify(one));
            return fails(one);
          }),
        );
        expect(new Set(asked).size).toBe(asked.length);
        expect(shrunk.plan === plan || fails(shrunk.plan)).toBe(true);
      }),
      { numRuns: 50 },
    );
  });
});
