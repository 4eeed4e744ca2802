/** Sums up a violation in one short sentence, for pictures. The checker's own sentence has the exact times. */

import { US_PER_MS } from '../../../base/clock/time-units.ts';
import { isMisbehaviour } from '../check/guarantee/clean.ts';
import type { GuaranteeName, Violation } from '../check/guarantee/violation.ts';
import type { LabEvent } from '../history/event.ts';
import { formatDuration } from '../history/format-time.ts';
import { clientOf, describeEvent } from './describe-event.ts';
import { capitalize, displayName } from './display-name.ts';

interface HeadlineParams {
  /** The clients involved, in the order of `Violation.locks`. */
  readonly firstClient: string;
  readonly lastClient: string;
  readonly allClients: string;
  readonly resource: string;
  readonly duration: string;
}

const LIST_FORMAT = new Intl.ListFormat('en-GB');

const HEADLINES: Readonly<Record<GuaranteeName, (details: HeadlineParams) => string>> = {
  exclusion: ({ firstClient, lastClient, allClients, resource, duration }) =>
    firstClient === lastClient
      ? `${firstClient} holds the lock on ${resource} twice, for ${duration}.`
      : `${allClients} both hold the lock on ${resource} for ${duration}.`,
  'readers-writers': ({ allClients, resource, duration }) =>
    `A reader and a writer (${allClients}) both hold the lock on ${resource} for ${duration}.`,
  permits: ({ allClients, resource }) =>
    `The semaphore on ${resource} hands out too many permits, to ${allClients}.`,
  failover: ({ firstClient, resource }) => `${firstClient} loses its lock on ${resource} in a failover.`,
  'lost-update': ({ firstClient, lastClient, resource }) =>
    `${lastClient} overwrites a write to ${resource} by ${firstClient} without having read it.`,
  tokens: ({ lastClient, resource }) =>
    `${lastClient} gets a missing, repeated or lower fencing token for ${resource}.`,
  linearizable: ({ firstClient, resource }) =>
    `${firstClient} is granted ${resource} when a correct lock would have refused.`,
  deadline: ({ firstClient, resource }) =>
    `${firstClient} believes it holds ${resource}, but the lock has expired or most servers don't have its key.`,
  told: ({ firstClient, resource, duration }) =>
    `${firstClient} isn't told for ${duration} that its lock on ${resource} has expired.`,
  settles: ({ firstClient, resource }) => `A call by ${firstClient} for ${resource} doesn't return in time.`,
  progress: ({ resource }) => `${resource} is free and all faults are over, but no waiting client gets it.`,
  bypass: ({ firstClient, resource }) =>
    `${firstClient} waits for ${resource} while too many later clients get it first.`,
  orphans: ({ firstClient, resource }) =>
    `${firstClient} leaves a key for ${resource} behind for longer than its TTL.`,
  'once-per-period': ({ lastClient, resource }) => `${lastClient} runs the job ${resource} again too early.`,
  'one-adopter': ({ lastClient }) => `${lastClient} adopts a ticket that has been adopted before.`,
  clean: () => 'The library misuses a timer or mishandles an error.',
};

/**
 * Returns the summary of a violation.
 *
 * @param events the run's events, which contain the details of a violation of the `clean` guarantee
 */
export function headlineOf(
  { promise, locks, resource, atUs, untilUs }: Violation,
  events: readonly LabEvent[],
): string {
  const finding =
    promise === 'clean' ? events.find((event) => event.at === atUs && isMisbehaviour(event)) : undefined;
  if (finding !== undefined) return describeEvent(finding);
  const clients = locks.map((lock) => displayName(clientOf(lock)));
  const [firstClient = 'a client'] = clients;
  return capitalize(
    HEADLINES[promise]({
      firstClient,
      lastClient: clients.at(-1) ?? firstClient,
      allClients: LIST_FORMAT.format(new Set(clients.toSorted())),
      resource: displayName(resource ?? 'the resource'),
      duration: untilUs - atUs < US_PER_MS ? 'less than 1 ms' : formatDuration(untilUs - atUs),
    }),
  );
}
