/** The lab's renamed exports and options: the new and the deprecated name must mean the same. */
import fc from 'fast-check';
import { describe, expect, expectTypeOf, it } from 'vitest';
import * as lab from '../../../src/lab.ts';

it('tidelock/lab still exports its deprecated names as aliases', () => {
  expect(lab.judge).toBe(lab.checkHistory);
  expect(lab.BrokenPromise).toBe(lab.GuaranteeViolation);
  expectTypeOf<lab.BrokenPromise>().toEqualTypeOf<lab.GuaranteeViolation>();
  expectTypeOf<lab.PromiseName>().toEqualTypeOf<lab.GuaranteeName>();
  expectTypeOf<lab.PromiseResult>().toEqualTypeOf<lab.GuaranteeResult>();
  expectTypeOf<lab.PromiseTally>().toEqualTypeOf<lab.GuaranteeTally>();
  expectTypeOf<lab.JudgedRun>().toEqualTypeOf<lab.CheckedRun>();
  expectTypeOf<lab.JudgedViolation>().toEqualTypeOf<lab.CheckedViolation>();
});

it('a fault plan gets the same replay token whether it uses the new or the deprecated option names', () => {
  const tokenOf = (plan: lab.Plan) => lab.writeToken({ library: 'any', level: 'port', seed: 1, plan });
  const plan = lab.planOf({ assumptions: { dataLoss: 2 }, guarantees: { bypass: 5 } });
  expect(plan).toMatchObject({ assumptions: { amnesia: 2 }, promises: { bypass: 5 } });
  expect(tokenOf(plan)).toBe(tokenOf(lab.planOf({ assumptions: { amnesia: 2 }, promises: { bypass: 5 } })));
});

it.each<[lab.SpaceChanges, lab.SpaceChanges]>([
  [{ assume: { dataLoss: 0 } }, { assume: { amnesia: 0 } }],
  [{ assume: { ...lab.SPACE.assume, dataLoss: 0 } }, { assume: { amnesia: 0 } }],
  [{ beyond: ['dataLoss'] }, { beyond: ['amnesia'] }],
  [{ guarantees: { bypass: 5 } }, { promises: { bypass: 5 } }],
])(
  'generates the same fault plans for the options %j as for their deprecated spelling %j',
  (current, deprecated) => {
    const plans = (space: lab.SpaceChanges) => [...Array(20).keys()].map(lab.planner(fc, space));
    expect(plans(current)).toEqual(plans(deprecated));
    expect(plans(current)).not.toEqual(plans({}));
  },
);

describe.each(['directory', 'folder'])('the option `%s`', (name) => {
  const option = { [name]: '/nowhere' };
  const adapter = lab.libraryOf('redlock@5').open();
  const suite = () =>
    new Promise((resolve) =>
      lab.lockSafetySuite(adapter, {
        ...option,
        seeds: 1,
        runner: {
          describe: (_, body) => body(),
          it: (title, body) => title.startsWith('exclusion') && resolve(body()),
        },
      }),
    );

  it.each([
    ['run', () => lab.run({ seed: 1, plan: lab.planOf(), adapter, packages: option })],
    ['search', () => lab.search({ adapter, planOf: () => lab.planOf(), seeds: 1, ...option })],
    ['explore', () => lab.explore({ adapter, late: 0, ...option })],
    ['lockSafetySuite', suite],
  ])('sets the directory from which %s loads the library', async (_, start) => {
    await expect(start()).rejects.toThrow(/Cannot find module 'redlock'.*nowhere/s);
  });
});
