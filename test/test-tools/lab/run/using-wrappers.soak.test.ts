/** Seeded runs of every kind of tidelock lock, and of periodic jobs, leader elections and lock transfers. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { LabAdapter, PortAdapter } from '../../../../src/test-tools/lab/adapter/adapter.ts';
import { tidelockAdapter } from '../../../../src/test-tools/lab/adapter/tidelock.ts';
import { checkHistory } from '../../../../src/test-tools/lab/check/check-run.ts';
import type { GuaranteeName } from '../../../../src/test-tools/lab/check/guarantee/violation.ts';
import { EnginePool } from '../../../../src/test-tools/lab/instance/engine-pool.ts';
import { type Plan, planOf } from '../../../../src/test-tools/lab/run/plan.ts';
import { run } from '../../../../src/test-tools/lab/run/run.ts';
import { planner } from '../../../../src/test-tools/lab/search/plan-arbitrary.ts';
import { sampleCases } from '../../../support/effort.ts';
import { type Edit, editScripts } from '../../../support/lab/edited-script.ts';
import { seedsUpTo } from '../../../support/lab/seeds.ts';
import { JOB_AND_LEADER_SPACE, listLocksUnderTest } from '../../../support/lab/subject.ts';

const pool = new EnginePool();

async function bugsIn(adapter: LabAdapter, plan: Plan, seed = 1) {
  const history = await run({ seed, plan, adapter, pool });
  const bugs = checkHistory(history).violations.filter(({ verdict }) => verdict === 'inside');
  return { bugs, kinds: history.events.map(({ kind }) => kind) };
}

it.each(listLocksUnderTest(20))(
  '$adapter.name violates no guarantee in random runs',
  async ({ adapter, planOf }) => {
    for (const seed of sampleCases(seedsUpTo(12), 4))
      expect([seed, (await bugsIn(adapter, planOf(seed), seed)).bugs]).toEqual([seed, []]);
  },
);

it('random plans include periodic jobs and lock transfers', async () => {
  const seen = new Set<string>();
  for (const seed of seedsUpTo(8))
    for (const kind of (await bugsIn(tidelockAdapter(), planner(fc, JOB_AND_LEADER_SPACE)(seed), seed)).kinds)
      seen.add(kind);
  expect([seen.has('ran'), seen.has('adopted')]).toEqual([true, true]);
});

const broken = (...edits: readonly Edit[]) =>
  tidelockAdapter({ without: { scripts: editScripts(...edits) } });

/** tidelock's locks, with a broken leader election that every candidate wins. */
const EVERYONE_LEADS: PortAdapter = {
  ...tidelockAdapter(),
  start: (context) => ({
    ...tidelockAdapter().start(context),
    elect: (_, routine) => {
      void routine({ signal: new AbortController().signal });
      return async () => {};
    },
  }),
};

it.each<[GuaranteeName, Partial<Plan['workload']>, LabAdapter]>([
  [
    'once-per-period',
    { schedules: 1 },
    broken(['now - ARGV[3] >= due_ms - math.min(tolerance_ms, stored_period_ms / 4)', 'true']),
  ],
  [
    'one-adopter',
    { transfers: 0.8 },
    broken([
      'if token_of(holder, sender) and not is_spent then',
      "sender = string.match(holder or '', '^[^|]*') if holder then",
    ]),
  ],
  ['exclusion', { leads: 1 }, EVERYONE_LEADS],
])(
  'a deliberately broken library violates the %s guarantee with the workload %j',
  async (guarantee, workload, adapter) => {
    const plan = planOf({ instances: 1, workload });
    expect((await bugsIn(tidelockAdapter(), plan)).bugs).toEqual([]);
    expect((await bugsIn(adapter, plan)).bugs.map(({ promise }) => promise)).toContain(guarantee);
  },
);

it.each([
  { kind: 'failback', node: 'i1', atMs: 300, lagMs: 200 },
  { kind: 'slow-start', node: 'i1', atMs: 300, forMs: 30, agoMs: 200 },
] as const)(
  "the $kind fault causes a duplicate fencing token only if the scripts don't protect tokens",
  async (fault) => {
    const plan = planOf({
      instances: 1,
      faults: [fault],
      workload: { workMs: 300, rounds: 5 },
      assumptions: { dataLoss: 1 },
    });
    const cheap = tidelockAdapter({ locks: { restart: 'nothing' } });
    const unguarded = tidelockAdapter({
      locks: { restart: 'nothing' },
      without: { scripts: editScripts(['(record.high_token and not is_same_data) or ', '']) },
    });
    const found = new Set<string>();
    for (const seed of seedsUpTo(3)) {
      expect((await bugsIn(tidelockAdapter(), plan, seed)).bugs).toEqual([]);
      expect((await bugsIn(cheap, plan, seed)).bugs.map(({ promise }) => promise)).not.toContain('tokens');
      for (const { promise } of (await bugsIn(unguarded, plan, seed)).bugs) found.add(promise);
    }
    expect(found).toContain('tokens');
  },
);
