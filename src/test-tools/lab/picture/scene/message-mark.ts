/**
 * Builds the marks for network messages. Each runs from the time the message was sent to the time it arrived or was
 * lost.
 */
import type { EventOf, LabEvent } from '../../history/event.ts';
import { formatDuration } from '../../history/format-time.ts';
import { displayName } from '../../story/display-name.ts';
import type { LaneLookup, Mark } from './mark.ts';

type Message = EventOf<'sent' | 'delivered' | 'lost'>;

export function createAllMessageMarks(events: readonly LabEvent[], index: LaneLookup): readonly Mark[] {
  const underway = new Map<number, Message>();
  const marks: Mark[] = [];
  for (const event of events) {
    if (event.kind === 'sent') underway.set(event.message, event);
    else if (event.kind === 'delivered' || event.kind === 'lost') {
      const sent = underway.get(event.message) ?? event;
      underway.delete(event.message);
      marks.push(...createMessageMarks(sent, event, index));
    }
  }
  for (const sent of underway.values())
    marks.push(...createMessageMarks(sent, { ...sent, kind: 'lost' }, index));
  return marks;
}

function createMessageMarks(sent: Message, arrival: Message, index: LaneLookup): readonly Mark[] {
  const laneIndex = index.byLink.get(`${sent.client} ${sent.instance}`);
  if (laneIndex === undefined) return [];
  const { client, instance, way } = sent;
  const isLost = arrival.kind === 'lost';
  const [from, to] = way === 'to' ? [client, instance] : [instance, client];
  const outcome = isLost ? 'lost' : `took ${formatDuration(arrival.at - sent.at)}`;
  const text = `${displayName(from)} → ${displayName(to)}, ${outcome}: ${sent.text}`;
  const span = { fromUs: sent.at, untilUs: arrival.at };
  return [
    {
      kind: 'message',
      laneIndex,
      clientIndex: index.clientIndexOf(client),
      ...span,
      text,
      direction: way,
      isLost,
    },
  ];
}
