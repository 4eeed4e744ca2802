/** The `lost-update` guarantee: every write that a fenced resource accepts is based on the previous accepted value. */
import type { EventOf } from '../../history/event.ts';
import { formatInstant } from '../../history/format-time.ts';
import { formatCallId } from '../facts/run-facts.ts';
import { type Checker, DATA_LOSS_ASSUMPTIONS, type Violation } from './violation.ts';

export const lostUpdateChecker: Checker = {
  guarantee: 'lost-update',
  description: 'A resource that checks fencing tokens never accepts a write based on a stale read.',
  appliesTo: ({ header }) => header.promises.fenced,
  *findViolations({ events }) {
    const last = new Map<string, EventOf<'write'>>();
    for (const event of events) {
      if (event.kind !== 'write' || !event.accepted) continue;
      const before = last.get(event.resource);
      if (before !== undefined && before.value !== event.read) yield createViolation(before, event);
      last.set(event.resource, event);
    }
  },
};

function createViolation(
  before: EventOf<'write'>,
  { at, client, lock, resource, read, value }: EventOf<'write'>,
): Violation {
  return {
    promise: 'lost-update',
    sinceUs: 0,
    atUs: at,
    untilUs: at,
    locks: [formatCallId(before.client, before.lock), formatCallId(client, lock)],
    resource,
    sentence: `${client} reads ${read} from ${resource} and writes ${value} at ${formatInstant(at)}, but ${before.client} wrote ${before.value} in between, so that update is lost.`,
    reliesOn: DATA_LOSS_ASSUMPTIONS,
  };
}
