/** The specification of the semaphore's scripts. Each permit is a lock of lock.ts, and all share the queue of the first. */
import { acquire, type Claim, tokenOf } from './lock.ts';
import { enqueue, handOver, isUnheard, leave } from './queue.ts';
import { isChecked, nextToken, type Reply, type Resource, refusal, type Server } from './state.ts';

export interface Place {
  readonly client: string;
  readonly ticket: number;
  readonly previousValue: string;
  readonly waitsFor: 'grant' | 'reservation' | 'nothing';
}

/** Grants the first of the claim's resources that is free after older waiters have been served, or else queues the caller. */
export function permit(
  server: Server,
  claim: Claim,
  { client, ticket, previousValue, waitsFor }: Place,
): Reply {
  const { value, ttlMs } = claim;
  const [first, ...alternatives] = claim.resources as [Resource, ...Resource[]];
  if (!isChecked(server)) return ['unchecked'];
  const left = leave(first, client, ticket);
  const refused = ttlMs === 0 ? ['released', left] : refusal(server);
  if (refused !== undefined) return refused;
  const repeated = alternatives.findIndex((each) => tokenOf(each, value) !== undefined);
  if (repeated >= 0) return ['held', 0, 0, 'offer', repeated + 1, 0];
  const isLeftOver = (resource: Resource) => {
    if (resource.lock === undefined)
      handOver(server, resource, { lastToken: 0, mayGrant: false, queueOwner: first, beforeTicket: ticket });
    return resource.lock === undefined;
  };
  isLeftOver(first);
  const reply = acquire(
    server,
    { ...claim, resources: [first] },
    previousValue === '-' ? undefined : previousValue,
  );
  if (reply[0] !== 'held') return reply;
  const free = alternatives.find(isLeftOver);
  if (free !== undefined) {
    const token = nextToken(server, [free], claim.token, false);
    free.lock = { kind: 'exclusive', value, token, expiresAtMs: server.nowMs + ttlMs };
    return [...reply, 'offer', alternatives.indexOf(free) + 1, token];
  }
  if (waitsFor === 'nothing') return reply;
  const [isFirst, isDeaf] = [!first.queue?.waiters.length, isUnheard(server, client)];
  enqueue(server, first, {
    client: (isDeaf ? '?' : '+') + client,
    ticket,
    value,
    ttlMs: waitsFor === 'grant' ? ttlMs : 60_000,
  });
  return [...reply, ...(isFirst ? ['first'] : []), ...(isDeaf ? ['unheard'] : [])];
}

/** Reserves free permits for the waiters, and lists each permit's remaining time and holder. */
export function sweep(server: Server, permits: readonly Resource[], detail: 'holders' | 'free'): Reply {
  for (const free of permits.filter(({ lock }) => lock === undefined))
    if (!handOver(server, free, { lastToken: 0, mayGrant: false, queueOwner: permits[0]! })) break;
  const describe = ({ lock }: Resource) => {
    if (lock !== undefined && detail === 'free') return '?=';
    const name = lock?.kind === 'exclusive' && lock.value.includes('@') ? lock.value.split('@')[0] : '';
    return lock === undefined ? '-' : `${lock.expiresAtMs - server.nowMs}=${name}`;
  };
  return ['swept', ...permits.map(describe)];
}
