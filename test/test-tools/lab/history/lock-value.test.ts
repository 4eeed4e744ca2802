/** A release writes the next waiter's value, so the lab must recognise every form of value in the waiter's request. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { tidelockAdapter } from '../../../../src/test-tools/lab/adapter/tidelock.ts';
import { checkHistory } from '../../../../src/test-tools/lab/check/check-run.ts';
import { EnginePool } from '../../../../src/test-tools/lab/instance/engine-pool.ts';
import { run } from '../../../../src/test-tools/lab/run/run.ts';
import { planner } from '../../../../src/test-tools/lab/search/plan-arbitrary.ts';

const pool = new EnginePool();
const planOf = planner(fc, { instances: [1], faults: [], rounds: 10 });

it.each([
  ['a permit', { kind: { permits: 1 } }],
  ['a lock with a label', { kind: { fair: false }, locks: { label: 'report' } }],
])('%s that a release hands over belongs to its waiter', async (_, options) => {
  for (let seed = 1; seed <= 5; seed++) {
    const history = await run({ seed, plan: planOf(seed), adapter: tidelockAdapter(options), pool });
    expect(checkHistory(history).violations.map(({ sentence }) => sentence)).toEqual([]);
  }
});
