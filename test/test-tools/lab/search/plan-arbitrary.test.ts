/**
 * Generated fault plans are valid, stay within the assumptions unless asked to exceed them, and vary their kinds of
 * faults (swarm testing).
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AssumptionName } from '../../../../src/test-tools/lab/check/guarantee/violation.ts';
import { checkPlan, type Fault } from '../../../../src/test-tools/lab/run/plan.ts';
import { planArbitrary, planner } from '../../../../src/test-tools/lab/search/plan-arbitrary.ts';
import { SPACE } from '../../../../src/test-tools/lab/search/space.ts';
import { sampleOf } from '../../../support/property.ts';

const { assume } = SPACE;
const RUNS = { numRuns: 300 };

function kindsOf(changes: Parameters<typeof planArbitrary>[1]): ReadonlySet<string> {
  return new Set(
    sampleOf(planArbitrary(fc, changes), { seed: 1, numRuns: 300 }).flatMap(({ faults }) =>
      faults.map(({ kind }) => kind),
    ),
  );
}

describe('a randomly generated fault plan', () => {
  it('is valid and lists its faults in chronological order', async () => {
    await fc.assert(
      fc.property(planArbitrary(fc), (plan) => {
        expect(() => checkPlan(plan)).not.toThrow();
        const times = plan.faults.map(({ atMs }) => atMs);
        expect(times).toEqual([...times].sort((a, b) => a - b));
      }),
      RUNS,
    );
  });

  it('stays within the declared assumptions', async () => {
    await fc.assert(
      fc.property(planArbitrary(fc), ({ faults, clocks }) => {
        expect(clocks.driftPpm / 1e6).toBeLessThanOrEqual(assume.clockRateBound);
        for (const fault of faults) expect(exceedsAssumptions(fault)).toBe(false);
        const forgetful = faults.filter(losesData).map((fault) => ('node' in fault ? fault.node : ''));
        expect(new Set(forgetful).size).toBeLessThanOrEqual(assume.amnesia);
        expect(faults.some(({ kind }) => kind === 'evict' || kind === 'failover')).toBe(false);
      }),
      RUNS,
    );
  });

  it('contains only the kinds of faults that the assumptions and the `faults` option allow', () => {
    const none = { clockRateBound: 0, clockStepUs: 0, amnesia: 0, evictions: 0, pauseUs: 0, delayUs: 0 };
    expect([...kindsOf({ assume: none })].sort()).toEqual(['crash', 'kill', 'loss', 'reset']);
    expect([...kindsOf({ faults: ['pause', 'reset'] })].sort()).toEqual(['pause', 'reset']);
    expect([...kindsOf({ faults: [] })]).toEqual([]);
  });

  it('applies failover faults to one replicated instance only, and never to standalone servers', async () => {
    const groups = planArbitrary(fc, { topologies: ['single', 'sentinel', 'cluster'] });
    const ofGroups = ['failover', 'lag', 'isolate'];
    const seen = new Set<string>();
    await fc.assert(
      fc.property(groups, (plan) => {
        expect(() => checkPlan(plan)).not.toThrow();
        const found = plan.faults.filter(({ kind }) => ofGroups.includes(kind));
        expect(new Set(found.map((fault) => 'node' in fault && fault.node)).size).toBeLessThanOrEqual(1);
        expect(plan.topology === 'single' && found.length > 0).toBe(false);
        for (const { kind } of found) seen.add(`${plan.topology} ${kind}`);
      }),
      RUNS,
    );
    expect(seen.size).toBe(6);
    const changes = { topologies: ['sentinel'], faults: ['snapshot', 'crash'], beyond: ['amnesia'] } as const;
    await fc.assert(
      fc.property(planArbitrary(fc, changes), (plan) => checkPlan(plan)),
      RUNS,
    );
  });

  it('uses only the client behaviours (such as extending) and the guarantee thresholds that the options specify', () => {
    const changes = { habits: ['extends'], promises: { orphanUs: 7 } } as const;
    const plans = sampleOf(planArbitrary(fc, changes), { seed: 1, numRuns: 100 });
    const habits = plans.map(({ workload }) => [workload.extends > 0, workload.abandons > 0]);
    expect(new Set(habits.map(String))).toEqual(new Set(['true,false', 'false,false']));
    expect(plans.every(({ promises }) => promises.orphanUs === 7)).toBe(true);
    expect(new Set(plans.map(({ healMs }) => healMs > 0)).size).toBe(2);
  });

  const beyond: readonly (readonly [AssumptionName, (fault: Fault) => boolean])[] = [
    ['clockStepUs', (fault) => fault.kind === 'clock-step' && exceedsAssumptions(fault)],
    ['clockRateBound', (fault) => fault.kind === 'clock-rate' && exceedsAssumptions(fault)],
    ['amnesia', (fault) => fault.kind === 'failover' || losesData(fault)],
    ['evictions', ({ kind }) => kind === 'evict'],
    ['pauseUs', (fault) => fault.kind === 'suspend' && exceedsAssumptions(fault)],
    ['delayUs', (fault) => fault.kind === 'partition' && exceedsAssumptions(fault)],
  ];
  for (const [name, isBeyond] of beyond)
    it(`includes faults beyond the declared ${name} limit when the \`beyond\` option lists it`, () => {
      const plans = sampleOf(planArbitrary(fc, { beyond: [name] }), { seed: 1, numRuns: 300 });
      expect(plans.some(({ faults }) => faults.some(isBeyond))).toBe(true);
    });

  it('sometimes has few kinds of faults and sometimes many (swarm testing)', () => {
    const counts = sampleOf(planArbitrary(fc), { seed: 1, numRuns: 300 }).map(
      ({ faults }) => new Set(faults.map(({ kind }) => kind)).size,
    );
    expect(counts.filter((count) => count <= 3).length).toBeGreaterThan(60);
    expect(counts.filter((count) => count >= 5).length).toBeGreaterThan(20);
  });

  it('is the same for the same seed', async () => {
    const [one, other] = [planner(fc), planner(fc)];
    expect(one(17)).toEqual(other(17));
    expect(one(17)).not.toEqual(other(18));
    expect([one(17)]).toEqual(await fc.sample(planArbitrary(fc), { seed: 17, numRuns: 1 }));
  });
});

function exceedsAssumptions(fault: Fault): boolean {
  if (fault.kind === 'clock-step')
    return Math.abs(fault.byMs) * 1_000 > assume.clockStepUs || fault.node.startsWith('i');
  if (fault.kind === 'clock-rate') return Math.abs(fault.driftPpm) / 1e6 > assume.clockRateBound;
  if (fault.kind === 'pause' || fault.kind === 'suspend') return fault.forMs * 1_000 > assume.pauseUs;
  return fault.kind === 'partition' && fault.forMs * 1_000 > assume.delayUs;
}

function losesData(fault: Fault): boolean {
  return fault.kind === 'flush' || (fault.kind === 'crash' && fault.losesMs !== 0);
}

describe('the names in a search space', () => {
  it.each([
    [{ faults: ['drift', 'step'] }, { faults: ['clock-rate', 'clock-step'] }],
    [{ beyond: ['clock-step', 'data-loss'] }, { beyond: ['clockStepUs', 'dataLoss'] }],
    [{ habits: ['releases-twice'] }, { habits: ['releasesTwice'] }],
  ])('may be those of the command line: %j', (given, standard) => {
    const plansOf = (changes: object) => sampleOf(planArbitrary(fc, changes), { seed: 1, numRuns: 20 });
    expect(plansOf(given)).toEqual(plansOf(standard));
  });

  it.each<[object, string]>([
    [{ faults: ['drif'] }, 'Unknown fault drif: expected one of pause, '],
    [{ faults: ['constructor'] }, 'Unknown fault constructor'],
    [{ faults: 'pause' }, 'faults must be an array of names, got pause'],
    [{ habits: ['renews'] }, 'Unknown habit renews: expected one of extends, '],
    [{ beyond: ['drift'] }, 'Unknown assumption drift: expected one of clock-rate, '],
    [{ topologies: ['ring'] }, 'Unknown topology ring: expected one of single, '],
  ])('are checked before any plan is generated: %j', (changes, message) =>
    expect(() => planArbitrary(fc, changes)).toThrow(message),
  );
});
