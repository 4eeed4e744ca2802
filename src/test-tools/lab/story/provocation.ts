/**
 * Says what the lab did before a violation that a normal caller or a healthy system wouldn't. Shrinking removes whatever
 * a violation doesn't need, so in a shrunk run, these are its preconditions.
 */
import { tryOrUndefined } from '../../../base/error.ts';
import type { Violation } from '../check/guarantee/violation.ts';
import type { EventKind, EventOf, LabEvent } from '../history/event.ts';
import type { History } from '../history/history.ts';
import type { CompletePlan } from '../run/plan.ts';
import { readToken } from '../search/replay-token.ts';
import { describeClockOffsets } from './clock-offsets.ts';
import { displayName } from './display-name.ts';

const LIST_FORMAT = new Intl.ListFormat('en-GB');

/** Something that the lab did, with `%` in place of the machines that it did it to. */
type Action = string | undefined;

const ACTIONS: { readonly [Kind in EventKind]?: (event: EventOf<Kind>) => Action } = {
  pause: () => 'paused %',
  suspend: () => 'suspended the machine of %',
  kill: () => 'killed %',
  abort: () => 'cancelled a call of %',
  'clock-step': () => 'made the clock of % jump',
  'clock-rate': () => 'let the clocks drift',
  crash: () => 'crashed %',
  back: ({ memory }) => (memory === 'kept' ? undefined : 'made % lose data'),
  flush: () => 'flushed %',
  'key-evicted': () => 'evicted a key from %',
  failover: () => 'made % fail over',
  slow: () => 'stalled %',
  lag: ({ byUs }) => (byUs > 0 ? 'delayed the replicas of %' : undefined),
  isolated: () => 'cut % off from the replicas',
  partition: ({ way }) => (way === 'from' ? 'held back the replies to %' : 'cut % off from a server'),
  delay: ({ byUs }) => (byUs > 0 ? 'delayed messages of %' : undefined),
  reset: () => 'reset the connection of %, losing any reply on its way',
  unsubscribe: () => 'dropped the subscriptions of %',
};

const LONG_WORK = 'let % work for longer than the TTL';
const SECOND_RELEASE = 'made % release the same lock twice';

/** Returns up to three lines. */
export function describeProvocations({ header, events }: History, { atUs }: Violation): readonly string[] {
  const machinesByAction = new Map<string, Set<string>>();
  const habits = findHabits(events, atUs);
  for (const event of events) {
    if (event.at > atUs) break;
    const action =
      habits.get(event) ?? (ACTIONS[event.kind] as ((event: LabEvent) => Action) | undefined)?.(event);
    if (action !== undefined)
      machinesByAction.set(action, (machinesByAction.get(action) ?? new Set<string>()).add(machineOf(event)));
  }
  const actions = [...machinesByAction].map(([action, machines]) =>
    action.replace('%', () => LIST_FORMAT.format([...machines].sort().map(displayName))),
  );
  const plan = tryOrUndefined(() => readToken(header.replay))?.plan;
  if (plan !== undefined) actions.unshift(...listUnrecordedActions(plan));
  return [
    actions.length > 0 ? `Before that, the lab ${actions.join('; ')}.` : undefined,
    machinesByAction.has(SECOND_RELEASE)
      ? "If your code never releases a lock twice, list the habits that it does have in space.habits, without 'releasesTwice'."
      : undefined,
    describeClockOffsets(header),
  ].filter((line) => line !== undefined);
}

/** Lists the parts of a plan that leave no event in the history. */
function listUnrecordedActions({ workload, network, faults }: CompletePlan): readonly string[] {
  return [
    workload.leads > 0 && 'held elections with `elect`',
    workload.schedules > 0 && 'ran jobs with `runOnce`',
    workload.transfers > 0 && 'transferred locks, and delivered their tickets repeatedly',
    workload.joins > 0 && 'locked two resources at once',
    workload.callers > 1 && `ran ${workload.callers} callers in each process`,
    (network.lossShare > 0 || faults.some(({ kind }) => kind === 'loss')) && 'dropped packets',
  ].filter((action) => action !== false);
}

function machineOf(event: LabEvent): string {
  if ('node' in event) return event.node;
  if ('client' in event) return event.client;
  return 'instance' in event ? event.instance : '';
}

/** Recognises the habits of clients, which have no events of their own. Calls are numbered across all clients. */
function findHabits(events: readonly LabEvent[], untilUs: number): ReadonlyMap<LabEvent, string> {
  const habits = new Map<LabEvent, string>();
  const ttlUs = events.find((event) => event.kind === 'acquire')?.ttlUs ?? 0;
  const unreleased = new Map<number, LabEvent>();
  const working = new Map<number, EventOf<'enter'>>();
  for (const event of events) {
    if (event.kind === 'enter') {
      working.set(event.lock, event);
      if (untilUs - event.at > ttlUs) habits.set(event, LONG_WORK);
    } else if (event.kind === 'leave') {
      const start = working.get(event.lock);
      if (start !== undefined && event.at - start.at <= ttlUs) habits.delete(start);
      working.delete(event.lock);
      unreleased.set(event.lock, event);
    } else if (event.kind === 'release' && !unreleased.delete(event.lock)) habits.set(event, SECOND_RELEASE);
    else if (event.kind === 'pause' || event.kind === 'suspend' || event.kind === 'kill')
      // The fault, not the work, is then what outlasts the TTL.
      for (const start of working.values())
        if (start.client === event.client && event.at - start.at <= ttlUs) habits.delete(start);
  }
  for (const event of unreleased.values()) habits.set(event, 'made % skip a release');
  return habits;
}
