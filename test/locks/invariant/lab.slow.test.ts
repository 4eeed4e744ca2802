/** The protocol's invariants in the lab, whose clients make many calls at once, and whose messages have random delays. */
import { expect, it } from 'vitest';
import { quickOrFull } from '../../support/effort.ts';
import { editScripts } from '../../support/lab/edited-script.ts';
import { dropInLockUnderTest, listLocksUnderTest } from '../../support/lab/subject.ts';
import { SEED } from '../../support/seed.ts';
import { InvariantLab } from './lab.ts';

const lab = new InvariantLab();

it.each([...listLocksUnderTest(12), dropInLockUnderTest(12)])(
  `$adapter.name keeps the invariants at every step (seed ${SEED})`,
  async ({ adapter, planOf }) => {
    for (let seed = Number(SEED); seed < Number(SEED) + quickOrFull(4, 40); seed++)
      expect({ seed, broken: (await lab.run(seed, planOf(seed), adapter)).broken }).toEqual({
        seed,
        broken: [],
      });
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
    { scripts: editScripts(['if shown_high then', 'if false then', 'acquire']) },
    'acquire.lua stores a token that its counter has not reached',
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
