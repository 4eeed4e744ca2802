/** Every kind of tidelock lock, each with the plans that exercise it in the lab. */
import * as fc from 'fast-check';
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

const EARLY_FAULT_WINDOW_MS = 170;

const KINDS: readonly (readonly [TidelockOptions, SpaceChanges])[] = [
  [{}, {}],
  [{ name: 'tidelock, jobs, leaders and transfers' }, JOB_AND_LEADER_SPACE],
  [{ name: 'tidelock, fair', kind: { fair: true } }, {}],
  [{ name: 'tidelock, two permits', kind: { permits: 2 } }, {}],
  [{ name: 'tidelock, two of five permits', kind: { permits: 5, count: 2 } }, {}],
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

/**
 * Short runs with several data losses each. A loss in a long run rarely reaches back to the server's first lock, or
 * follows another loss closely.
 */
export function listLocksUnderDataLoss(without: TidelockOptions['without'] = {}): readonly LockUnderTest[] {
  const workloadOf = planner(fc, {
    instances: [1, 1, 3],
    clients: [3],
    habits: [...SPACE.habits, 'schedules', 'leads', 'transfers'],
    rounds: 8,
  });
  const faultsOf = planner(fc, {
    instances: [1],
    clients: [3],
    faults: ['snapshot', 'slow-start', 'failback', 'crash', 'kill', 'pause', 'reset'],
    mostFaults: 6,
  });
  const planOf = (seed: number): Plan => {
    // One plan often has no faults at all, so this combines those of four, and moves them to the start of the run.
    const faults = [0, 1, 2, 3]
      .flatMap((index) => faultsOf(4 * seed + index).faults)
      .map((fault) => ({ ...fault, atMs: fault.atMs % EARLY_FAULT_WINDOW_MS }))
      .sort((a, b) => a.atMs - b.atMs);
    return { ...workloadOf(seed), faults };
  };
  return KINDS.map(([{ name = 'tidelock', ...options }]) => ({
    adapter: tidelockAdapter({ ...options, name: `${name}, repeated data loss`, without }),
    planOf,
  }));
}

export function dropInLockUnderTest(rounds: number): LockUnderTest {
  return { adapter: dropInAdapter, planOf: planner(fc, { rounds }) };
}
