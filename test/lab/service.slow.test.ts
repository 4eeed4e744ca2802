/** Seeded property tests of reclaims, jobs, leaders and transfers, and a mutant for each of their safeguards. */
import { describe, expect, it } from 'vitest';
import { seedsBeginningWith, seedsUpTo } from '../support/lab/seeds.ts';
import { huntInServices, SERVICE_MUTANTS } from '../support/lab/service/mutant.ts';
import { planFor, type ServiceSpace, SHORT_RUNS } from '../support/lab/service/plan.ts';
import type { Referee } from '../support/lab/service/referee.ts';
import { simulate } from '../support/lab/service/simulation.ts';

const SEEDS = 12;
const RECLAIMS: Partial<ServiceSpace> = { workloads: ['locks'], longShares: [0.5, 1], length: 5 };

describe('under clock drift, pauses, kills and partitions', () => {
  it.each<[string, Partial<ServiceSpace>, keyof Referee['counts']]>([
    [
      'holders reclaim their locks after a restart',
      { ...RECLAIMS, losses: ['snapshot', 'slow-start', 'empty'] },
      'survivals',
    ],
    [
      'holders reclaim their locks after a failover',
      { ...RECLAIMS, losses: ['failover', 'failback'] },
      'survivals',
    ],
    [
      'holders reclaim their locks while the old master lives on',
      { ...RECLAIMS, losses: ['overlap'] },
      'survivals',
    ],
    [
      'holders reclaim their locks on a quorum',
      { ...RECLAIMS, instances: [3], identities: ['all'], lossCounts: [2] },
      'survivals',
    ],
    ['a job runs once per period', { workloads: ['jobs'] }, 'runs'],
    ['an election has one leader', { workloads: ['leader'] }, 'handOvers'],
    ['a ticket has one adopter', { workloads: ['transfer'] }, 'adoptions'],
  ])('%s', async (_, space, exercised) => {
    let count = 0;
    for (const seed of seedsUpTo(SEEDS)) {
      const { violations, counts } = await simulate(planFor(seed, { ...SHORT_RUNS, ...space }));
      expect({ seed, bugs: violations.filter(({ limit }) => limit === undefined) }).toEqual({
        seed,
        bugs: [],
      });
      count += counts[exercised];
    }
    expect(count).toBeGreaterThanOrEqual(SEEDS / 2);
  });
});

it.each(SERVICE_MUTANTS)('without $name, a run breaks the guarantee $breaks', async (mutant) => {
  const caught = await huntInServices(mutant, seedsBeginningWith(mutant.seenAt));
  expect(caught?.guarantee).toBe(mutant.breaks);
});
