/**
 * Workloads for the members of an adapter that the default search space never uses. Each gets runs of its own: an
 * election or a job may use other keys than `acquire`, and then doesn't exclude its holders.
 */
import type { BasicLock, LabAdapter } from '../adapter/adapter.ts';
import type { ClientBehaviour, Plan, Workload } from '../run/plan.ts';
import { type LockSetup, type Role, startLock } from './renewal-probe.ts';
import { resolveSearchSpace, type SpaceChanges } from './space.ts';

export interface ExtraWorkload {
  /** The member of the adapter or of its lock that the workload uses. */
  readonly member: string;
  /** The habit that also uses it. Undefined if that takes `callers` instead. */
  readonly habit?: ClientBehaviour;
  /** Set if every round calls the member in place of `using`, so that its lock may behave differently. */
  readonly role?: Role;
  readonly changes: Partial<Workload>;
  readonly isOfferedBy: (lock: BasicLock, adapter: LabAdapter<BasicLock>) => boolean;
}

const EXTRA_WORKLOADS: readonly ExtraWorkload[] = [
  {
    member: 'elect',
    habit: 'leads',
    role: 'leads',
    changes: { leads: 1, uses: 1 },
    isOfferedBy: ({ elect }) => elect !== undefined,
  },
  {
    member: 'runOnce',
    habit: 'schedules',
    role: 'schedules',
    changes: { schedules: 1, uses: 1 },
    isOfferedBy: ({ runOnce }) => runOnce !== undefined,
  },
  {
    member: 'transfer',
    habit: 'transfers',
    changes: { transfers: 0.5, uses: 0 },
    isOfferedBy: ({ transfer }) => transfer !== undefined,
  },
  {
    member: 'takesSeveral',
    habit: 'joins',
    changes: { joins: 0.5, resources: 3 },
    isOfferedBy: (_, { takesSeveral }) => takesSeveral === true,
  },
  // `holder` can't identify the lock of a `using` callback.
  { member: 'holder', changes: { callers: 3, uses: 0 }, isOfferedBy: ({ holder }) => holder !== undefined },
];

/**
 * Returns the workloads for a lock. A user who lists habits or callers gets only those, and a line for each member that
 * they leave unused.
 */
export async function pickExtraWorkloads(setup: LockSetup, changes: SpaceChanges) {
  const { instances, topologies, habits, callers } = resolveSearchSpace(changes);
  const lock = await startLock(setup, { instances: instances[0]!, topology: topologies[0]! });
  const offered = EXTRA_WORKLOADS.filter(({ isOfferedBy }) => lock && isOfferedBy(lock, setup.adapter));
  const extraWorkloads = offered.filter(({ habit }) => changes[habit ? 'habits' : 'callers'] === undefined);
  const omissions = offered
    .filter((each) => !extraWorkloads.includes(each))
    .filter(({ habit }) => (habit ? !habits.includes(habit) : callers.every((count) => count === 1)))
    .map(({ member, habit }) => {
      const fix = habit ? `add '${habit}' to space.habits` : 'add a number above 1 to space.callers';
      return `Your adapter's \`${member}\` wasn't used. To test it, ${fix}.`;
    });
  return { extraWorkloads, omissions };
}

export function withExtraWorkload(plan: Plan, { changes }: ExtraWorkload): Plan {
  return { ...plan, clients: Math.max(plan.clients, 2), workload: { ...plan.workload, ...changes } };
}
