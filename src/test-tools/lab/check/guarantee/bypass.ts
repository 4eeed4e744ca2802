/**
 * The `bypass` guarantee (bounded overtaking): only a limited number of later callers may overtake a waiting caller.
 */
import type { EventOf } from '../../history/event.ts';
import { formatInstant } from '../../history/format-time.ts';
import { type Call, formatCallId, type RunFacts } from '../facts/run-facts.ts';
import { type AssumptionName, type Checker, LEASE_ASSUMPTIONS, type Violation } from './violation.ts';

const REQUIRED_ASSUMPTIONS: readonly AssumptionName[] = [...LEASE_ASSUMPTIONS, 'delayUs', 'pauseUs'];

export const bypassChecker: Checker = {
  guarantee: 'bypass',
  description: 'Only a limited number of later callers overtake a waiting caller.',
  appliesTo: ({ header }) => header.promises.bypass !== undefined,
  *findViolations(facts) {
    const bound = facts.header.promises.bypass ?? Number.POSITIVE_INFINITY;
    const waiting = new Map<string, Map<Call, number>>();
    for (const { call, isStart } of listWaitBoundaries(facts)) {
      const { resources = [call.resource] } = call.requestEvent as EventOf<'acquire'>;
      for (const resource of resources) {
        const queue = waiting.getOrInsertComputed(resource, () => new Map());
        // Only track callers that wait for a single resource. A caller that wants several needs them all at once, so
        // others may legitimately overtake it on any one of them.
        if (isStart && resources.length === 1) queue.set(call, 0);
        if (isStart) continue;
        queue.delete(call);
        yield* findOvertakeViolations(call, queue, bound);
      }
    }
  },
};

interface WaitStartOrEnd {
  readonly atUs: number;
  readonly call: Call;
  readonly isStart: boolean;
}

/**
 * Returns when each `acquire` call started and stopped waiting, in order. A call also stops waiting if it is aborted,
 * its client dies, or the run ends.
 */
function listWaitBoundaries({ calls, endAtUs }: RunFacts): readonly WaitStartOrEnd[] {
  return calls
    .filter(({ requestEvent }) => requestEvent.kind === 'acquire')
    .flatMap((call) => [
      { atUs: call.requestEvent.at, call, isStart: true },
      {
        atUs: Math.min(call.outcome?.at ?? endAtUs, call.abortedAtUs ?? endAtUs, call.killedAtUs ?? endAtUs),
        call,
        isStart: false,
      },
    ])
    .sort((a, b) => a.atUs - b.atUs || Number(b.isStart) - Number(a.isStart));
}

/**
 * Counts a grant as overtaking every earlier caller that is still waiting, and yields a violation for each caller that
 * is now overtaken more than `bound` times.
 */
function* findOvertakeViolations(
  granted: Call,
  queue: Map<Call, number>,
  bound: number,
): Iterable<Violation> {
  if (granted.outcome?.kind !== 'granted') return;
  for (const [waiter, count] of queue) {
    if (waiter.requestEvent.at >= granted.requestEvent.at) continue;
    queue.set(waiter, count + 1);
    if (count + 1 === bound + 1) yield createViolation(waiter, granted, count + 1);
  }
}

function createViolation({ requestEvent, resource }: Call, granted: Call, count: number): Violation {
  const atUs = granted.outcome?.at ?? granted.requestEvent.at;
  return {
    promise: 'bypass',
    sinceUs: requestEvent.at,
    atUs,
    untilUs: atUs,
    locks: [
      formatCallId(requestEvent.client, requestEvent.op),
      formatCallId(granted.requestEvent.client, granted.requestEvent.op),
    ],
    resource,
    sentence: `${requestEvent.client} has been waiting for ${resource} since ${formatInstant(requestEvent.at)}, but ${granted.requestEvent.client} asked later and acquires it at ${formatInstant(atUs)}, so ${requestEvent.client} has been overtaken ${count === 1 ? 'once' : `${count} times`}.`,
    reliesOn: REQUIRED_ASSUMPTIONS,
  };
}
