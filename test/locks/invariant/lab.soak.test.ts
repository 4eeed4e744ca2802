/** The protocol's invariants in the lab, whose clients make many calls at once, and whose messages have random delays. */
import { expect, it } from 'vitest';
import { quickOrFull } from '../../support/effort.ts';
import { editScripts } from '../../support/lab/edited-script.ts';
import {
  dropInLockUnderTest,
  listLocksUnderDataLoss,
  listLocksUnderTest,
} from '../../support/lab/subject.ts';
import { SEED } from '../../support/seed.ts';
import { InvariantLab } from './lab.ts';

const lab = new InvariantLab();

it.each([...listLocksUnderTest(12), dropInLockUnderTest(12), ...listLocksUnderDataLoss()])(
  `$adapter.name keeps its guarantees, and the invariants at every step (seed ${SEED})`,
  async ({ adapter, planOf }) => {
    for (let seed = Number(SEED); seed < Number(SEED) + quickOrFull(4, 40); seed++) {
      const { broken, bugs } = await lab.run(seed, planOf(seed), adapter);
      expect({ seed, broken, bugs }).toEqual({ seed, broken: [], bugs: [] });
    }
  },
);

it.each([
  [
    'a client that ignores clock drift',
    { drift: false },
    'a client relies on a lock for longer than a quorum has promised',
  ],
  [
    'a script that forgets to raise `high`',
    { scripts: editScripts(["'high', shown, 'held:'", "'held:'", 'acquire']) },
    'acquire.lua stores a token that its counter has not reached',
  ],
  [
    'a script that raises a counter without raising `high`',
    { scripts: editScripts(['counters.raise_high(record, token + 1)', '']) },
    'wait.lua raises a counter above high',
  ],
])('%s breaks an invariant in the first run', async (_, without, text) => {
  const { adapter, planOf } = listLocksUnderTest(4, without)[0]!;
  const { broken } = await new InvariantLab('scripts' in without ? without.scripts : undefined).run(
    1,
    planOf(1),
    adapter,
  );
  expect(broken).toContain(text);
});

it('a new process only stays out of a server that has lost its record because its first lock waits', async () => {
  const { adapter, planOf } = listLocksUnderDataLoss()[0]!;
  const scripts = editScripts(['if not client.distrusts_new or client.is_test', 'if true or client.is_test']);
  const mutant = listLocksUnderDataLoss({ scripts })[0]!.adapter;
  const { bugs } = await new InvariantLab(scripts).run(2550, planOf(2550), mutant);
  expect(bugs.map(({ promise }) => promise)).toContain('exclusion');
  expect((await lab.run(2550, planOf(2550), adapter)).violations).toEqual([]);
});
