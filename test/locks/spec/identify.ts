/** The specification of identify.lua: how a server stores the lists of the quorums that use it. No other request reads its fields. */
import { ADMISSION_CODES, type IdentifyParams } from '../../../src/locks/redlock/script/identify.ts';
import { answer, type Reply, type Server } from './state.ts';

interface Lease {
  id: string;
  details: string;
  rank: number;
  readAtMs: number;
  endsAtMs: number;
}

export function identify({ record, nowMs, host }: Server, params: IdentifyParams): Reply {
  const { identity = params.name, identified = '', asker = '-', since = 0 } = record;
  if (since > nowMs) return ['paused'];
  const process = host.offers.info ? host.id : '-';
  const [storedAtMs, storedProcess] = identified.split(' ');
  const identifiedAtMs = storedProcess === process ? Number(storedAtMs) : nowMs;
  const live = parseLeases(record.lists).filter(
    (lease) => lease.endsAtMs > nowMs && (mayHoldLocks(lease) || !params.withdrawn.includes(lease.id)),
  );
  const lists = renewLease(live, params, nowMs)
    .map((lease) => Object.values(lease).join(';'))
    .join('|');
  Object.assign(record, { identity, identified: `${identifiedAtMs} ${process}`, asker: params.name, lists });
  const isUsedAlone = ['', ':new', ':disk', ':disk:new'].some(
    (options) => record[`checked:${params.graceMs}${options}`],
  );
  return answer('identified', {
    identity,
    now_ms: nowMs,
    process,
    age_ms: nowMs - Math.max(identifiedAtMs, since),
    previous_request: asker,
    alone: isUsedAlone ? 'yes' : '-',
    lists: lists || '-',
  });
}

/** Whether a client of this list has been admitted. A first list, which has no identities, is always replaced by another. */
function mayHoldLocks({ id, details }: Lease): boolean {
  const hasIdentity = id
    .split(',')
    .slice(1)
    .some((word) => !word.startsWith('?'));
  return hasIdentity && !details.startsWith(ADMISSION_CODES.never);
}

/** A lease is never shortened, and its rank never rises. A new list ranks behind all others. */
function renewLease(
  leases: Lease[],
  { list, admission, rank, readAtMs, leaseMs }: IdentifyParams,
  nowMs: number,
): Lease[] {
  if (list === undefined) return leases;
  const stored = leases.find(({ id }) => id === list.id);
  const kept = admission === 'never' && stored !== undefined && mayHoldLocks(stored) ? 'earlier' : admission;
  const ranks = [rank, stored?.rank].filter((each) => each !== undefined);
  return [
    ...leases.filter((lease) => lease !== stored),
    {
      id: list.id,
      details: [ADMISSION_CODES[kept], ...list.servers.map(({ name }) => name)].join(','),
      rank: ranks.length > 0 ? Math.min(...ranks) : Math.max(nowMs, ...leases.map((each) => each.rank + 1)),
      readAtMs: Math.max(readAtMs, stored?.readAtMs ?? 0),
      endsAtMs: Math.max(nowMs + leaseMs, stored?.endsAtMs ?? 0),
    },
  ];
}

function parseLeases(field: string | undefined): Lease[] {
  return (field ? field.split('|') : []).map((entry) => {
    const [id = '', details = '', rank, readAtMs, endsAtMs] = entry.split(';');
    return { id, details, rank: Number(rank), readAtMs: Number(readAtMs), endsAtMs: Number(endsAtMs) };
  });
}
