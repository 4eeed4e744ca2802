/**
 * Finds elapsed time that neither of a client's clocks shows. Setting the wall clock back hides time from that clock,
 * and suspending the machine hides time from the monotonic clock. Either alone is still visible on the other clock. If
 * both happen during one lease, no library can notice, so the lab treats this as a broken assumption.
 */
import type { EventOf } from '../history/event.ts';
import { formatInstant } from '../history/format-time.ts';
import type { RunFacts } from './facts/run-facts.ts';
import type { Span } from './facts/span.ts';
import type { AssumptionName } from './guarantee/violation.ts';

interface ClockBlindSpot extends Span {
  readonly assumption: AssumptionName;
  readonly description: string;
}

/**
 * Returns a span for each pair of a backward clock jump and a suspension of the same client. A violation is only
 * excused if its period overlaps both faults. To express that, the span starts at the later of their start times, and
 * ends at the earlier of their end times.
 */
export function findClockBlindSpots({ events, endAtUs }: RunFacts): readonly ClockBlindSpot[] {
  const steps: EventOf<'clock-step'>[] = [];
  const spans: (Span & { readonly client: string })[] = [];
  const asleep = new Map<string, number>();
  const wake = (client: string, untilUs: number) => {
    const fromUs = asleep.get(client);
    if (fromUs === undefined) return;
    asleep.delete(client);
    spans.push({ client, fromUs, untilUs });
  };
  for (const event of events) {
    if (event.kind === 'clock-step' && event.byUs < 0) steps.push(event);
    else if (event.kind === 'suspend') asleep.set(event.client, event.at);
    else if (event.kind === 'resume' || event.kind === 'kill') wake(event.client, event.at);
  }
  for (const client of [...asleep.keys()]) wake(client, endAtUs);
  return steps.flatMap(({ at, node }) =>
    spans
      .filter(({ client }) => client === node)
      .map(({ fromUs, untilUs }) => ({
        assumption: 'clockStepUs' as const,
        fromUs: Math.max(at, fromUs),
        untilUs: Math.min(at, untilUs),
        description: `At ${formatInstant(at)}, ${node}'s wall clock jumps back, and its machine is suspended from ${formatInstant(fromUs)} to ${formatInstant(untilUs)}, so neither of its clocks shows how much time has passed.`,
      })),
  );
}
