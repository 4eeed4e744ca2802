/** Every kind of tidelock lock, each with the plans that exercise it in the lab. */
import fc from 'fast-check';
import type { PortAdapter } from '../../../src/test-tools/lab/adapter/adapter.ts';
import { type TidelockOptions, tidelockAdapter } from '../../../src/test-tools/lab/adapter/tidelock.ts';
import type { Plan } from '../../../src/test-tools/lab/run/plan.ts';
import { planner } from '../../../src/test-tools/lab/search/plan-arbitrary.ts';
import { SPACE, type SpaceChanges } from '../../../src/test-tools/lab/search/space.ts';

import { dropInAdapter } from './drop-in.ts';

export interface LockUnderTest {
  readonly adapter: PortAdapter;
  readonly planOf: (seed: number) => Plan;
}

export const JOB_AND_LEADER_SPACE: SpaceChanges = {
  instances: [1, 3],
  habits: ['schedules', 'leads', 'transfers', 'aborts', 'joins'],
  faults: [
    ...SPACE.faults.filter((kind) => kind !== 'flush' && kind !== 'crash'),
    'snapshot',
    'slow-start',
    'failback',
  ],
};

const KINDS: readonly (readonly [TidelockOptions, SpaceChanges])[] = [
  [{}, {}],
  [{ name: 'tidelock, jobs, leaders and transfers' }, JOB_AND_LEADER_SPACE],
  [{ name: 'tidelock, fair', kind: { fair: true } }, {}],
  [{ name: 'tidelock, two permits', kind: { permits: 2 } }, {}],
  [{ name: 'tidelock, readers and writers', sharing: true }, {}],
];

export function listLocksUnderTest(
  rounds: number,
  without: TidelockOptions['without'] = {},
): readonly LockUnderTest[] {
  return KINDS.map(([options, space]) => ({
    adapter: tidelockAdapter({ ...options, without }),
    planOf: planner(fc, { ...space, rounds }),
  }));
}

export function dropInLockUnderTest(rounds: number): LockUnderTest {
  return { adapter: dropInAdapter, planOf: planner(fc, { rounds }) };
}
