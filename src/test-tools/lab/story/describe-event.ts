/** Describes each kind of event in plain words, for stories and for the picture's tooltips. */
import type { EventKind, EventOf, LabEvent } from '../history/event.ts';
import { formatDuration } from '../history/format-time.ts';
import { capitalize, displayName } from './display-name.ts';
import { formatSeconds } from './duration.ts';

type EventFormatters = { readonly [Kind in EventKind]: (event: EventOf<Kind>) => string };

const PARTITION_TEXTS = {
  to: (client: string, instance: string) => `The network drops all messages from ${client} to ${instance}.`,
  from: (client: string, instance: string) => `The network drops all messages from ${instance} to ${client}.`,
  both: (client: string, instance: string) => `The network between ${client} and ${instance} is cut.`,
};
const LOSS_CAUSE_TEXTS = {
  deadline: 'has expired',
  lost: 'was lost',
  failed: "couldn't be renewed",
} as const;
const DATA_LOSS_TEXTS = {
  kept: 'with all its data',
  stale: 'without its latest writes',
  empty: 'with no data',
} as const;

const ensureTrailingPeriod = (text: string): string => (text.endsWith('.') ? text : `${text}.`);

const createMisbehaviourFormatter =
  (words: string) =>
  ({ client, text }: { client: string; text: string }): string =>
    `${client}'s library ${words}: ${ensureTrailingPeriod(text)}`;

const formatTokenSuffix = (token: number | undefined): string =>
  token === undefined ? '' : ` with fencing token ${token}`;

/** One formatter for each kind of event. `describeEvent` replaces ids with display names before it calls them. */
const EVENT_FORMATTERS: EventFormatters = {
  acquire: ({ client, resource, resources = [resource], ttlUs, mode, limit }) => {
    const lock = limit > 1 ? `one of ${limit} permits` : mode === 'shared' ? 'a read lock' : 'the lock';
    return `${client} requests ${lock} on ${resources.map(displayName).join(' and ')}, with a TTL of ${formatDuration(ttlUs)}.`;
  },
  extend: ({ client, ttlUs }) => `${client} asks to extend its lock, with a TTL of ${formatDuration(ttlUs)}.`,
  release: ({ client }) => `${client} releases its lock.`,
  abort: ({ client }) => `${client} cancels its call.`,
  granted: ({ client, untilUs, token }) =>
    `${client} is granted the lock${untilUs === undefined ? '' : ` until ${formatSeconds(untilUs)}`}${formatTokenSuffix(token)}.`,
  refused: ({ client, error }) => `${client} is refused: ${ensureTrailingPeriod(error)}`,
  failed: ({ client, error }) => `${client}'s call fails: ${ensureTrailingPeriod(error)}`,
  settled: ({ client }) => `${client}'s release completes.`,
  told: ({ client, cause }) => `${client} is told that its lock ${LOSS_CAUSE_TEXTS[cause]}.`,
  asked: ({ client, held }) =>
    `${client} checks its lock, and the library says that it ${held ? 'is still' : 'is no longer'} held.`,
  ran: ({ client, periodUs }) => `${client} runs the job, whose period is ${formatDuration(periodUs)}.`,
  adopted: ({ client, ticket }) => `${client} has adopted a ticket from ${displayName(clientOf(ticket))}.`,
  enter: ({ client }) => `${client} starts working under the lock.`,
  leave: ({ client }) => `${client} finishes its work.`,
  write: ({ client, resource, read, value, accepted, token }) =>
    `${client} writes ${value} to ${resource}${formatTokenSuffix(token)}, after reading ${read}. The write is ${accepted ? 'accepted' : 'rejected'}.`,
  pause: ({ client }) => `${client}'s process is paused.`,
  suspend: ({ client }) => `${client}'s machine is suspended.`,
  resume: ({ client }) => `${client} resumes.`,
  kill: ({ client }) => `${client} is killed.`,
  restart: ({ client }) => `${client} restarts.`,
  'clock-step': ({ node, byUs }) =>
    `${node}'s clock jumps ${byUs < 0 ? 'back' : 'forward'} by ${formatDuration(Math.abs(byUs))}.`,
  'clock-rate': ({ node, rate }) => `${node}'s clock now runs at ${rate} times normal speed.`,
  'key-granted': (event) => `${event.instance} sets ${describeKey(event)}.`,
  'key-extended': (event) =>
    `${event.instance} extends ${describeKey(event)}${event.by === undefined ? '' : `, at the request of ${event.by}`}.`,
  'key-released': (event) => `${event.instance} deletes ${describeKey(event)}.`,
  'key-expired': (event) => `${describeKey(event)} expires on ${event.instance}.`,
  'key-evicted': (event) => `${event.instance} evicts ${describeKey(event)}.`,
  crash: ({ instance }) => `${instance} crashes.`,
  slow: ({ instance, forUs }) => `${instance} is busy for ${formatDuration(forUs)}.`,
  lag: ({ instance, byUs }) =>
    byUs === 0
      ? `${instance}'s replicas no longer lag.`
      : `${instance}'s replicas now lag by ${formatDuration(byUs)}.`,
  isolated: ({ instance }) =>
    `${instance} is cut off from its replicas and sentinels, but clients can still reach it.`,
  rejoined: ({ instance }) => `${instance} can reach its replicas and sentinels again.`,
  back: ({ instance, memory }) => `${instance} restarts ${DATA_LOSS_TEXTS[memory]}.`,
  flush: ({ instance }) => `${instance} is flushed.`,
  failover: ({ instance, memory }) => `${instance} fails over to a replica, ${DATA_LOSS_TEXTS[memory]}.`,
  partition: ({ client, instance, way }) => PARTITION_TEXTS[way](client, instance),
  heal: ({ client, instance }) => `The network between ${client} and ${instance} recovers.`,
  reset: ({ client, instance }) => `The connection between ${client} and ${instance} is reset.`,
  delay: ({ client, instance, byUs }) =>
    `Messages between ${client} and ${instance} are ${byUs === 0 ? 'no longer delayed' : `delayed by ${formatDuration(byUs)}`}.`,
  unsubscribe: ({ client, instance, forUs }) =>
    `${instance} drops ${client}'s subscriptions, and refuses new ones for ${formatDuration(forUs)}.`,
  sent: (event) => describeMessage(event, 'is sent'),
  delivered: (event) => describeMessage(event, 'arrives'),
  lost: (event) => describeMessage(event, 'is lost'),
  'leaked-timer': createMisbehaviourFormatter('leaks a timer'),
  'unhandled-rejection': createMisbehaviourFormatter('causes an unhandled rejection'),
  'real-time': createMisbehaviourFormatter('uses real time'),
  'busy-loop': createMisbehaviourFormatter('blocks the event loop'),
  threw: createMisbehaviourFormatter('throws an uncaught error'),
  'lost-error': createMisbehaviourFormatter("swallows the callback's error"),
  healed: () => 'All faults are over.',
  end: () => 'The run ends.',
};

/** Describes an event in plain words. */
export function describeEvent(event: LabEvent): string {
  const named = {
    ...event,
    ...('client' in event && { client: displayName(event.client) }),
    ...('instance' in event && { instance: displayName(event.instance) }),
    ...('node' in event && { node: displayName(event.node) }),
    ...('resource' in event && { resource: displayName(event.resource) }),
  };
  return capitalize((EVENT_FORMATTERS[event.kind] as (event: LabEvent) => string)(named));
}

/** Whether the event is a network message being sent, delivered or lost. */
export function isMessage(event: LabEvent): event is EventOf<'sent' | 'delivered' | 'lost'> {
  return event.kind === 'sent' || event.kind === 'delivered' || event.kind === 'lost';
}

/** Extracts the client's id from a lock's owner, which has the form `client/op`. */
export function clientOf(owner: string): string {
  const slash = owner.lastIndexOf('/');
  return slash < 0 ? owner : owner.slice(0, slash);
}

function describeKey({ key, owner }: { readonly key: string; readonly owner: string }): string {
  return `${displayName(clientOf(owner))}'s key for ${displayName(key)}`;
}

function describeMessage(
  { client, instance, way, text }: EventOf<'sent' | 'delivered' | 'lost'>,
  outcome: string,
): string {
  const [from, to] = way === 'to' ? [client, instance] : [instance, client];
  return `A message from ${from} to ${to} ${outcome}: ${text}`;
}
