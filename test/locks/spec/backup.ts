/** The specification of the lock scripts, part 5 of 5: how locks survive eviction. */
import { answer, type Host, isChecked, type Reply, type Resource, type Server } from './state.ts';

/** Stands in for the readers that a client of 0.17 hasn't listed. */
const EVICTED_READERS = 'evicted';
const RESTORING_SCRIPTS = ['extend', 'raise', 'release'];
/** These do nothing at all on a server that needs a check. */
const RESTORING_IF_CHECKED = ['acquire', 'join', 'share', 'wait', 'adopt', 'peek'];

/** Returns a string that only stays the same while one master process evicts nothing. Scripts only see a reset in their own INFO. */
export function evictionStampOf(host: Host): string | undefined {
  const { id, secondId, evictionPolicy, evictionCount, wasReset, offers } = host;
  if (evictionPolicy === undefined || (wasReset && offers.info)) return undefined;
  return [id, secondId, evictionPolicy, evictionCount].join('/');
}

/** Whether a missing lock was granted after the server's last possible eviction. */
function wasDeleted({ record, host }: Server, token: number): boolean {
  const [stamp, high] = record.unevicted?.split(' ') ?? [];
  return host.offers.info && token > Number(high) && stamp === evictionStampOf(host);
}

/** Puts back the locks that are missing although their backups are live. A call does this before any of its requests. */
export function restore(server: Server, script: string, resources: readonly Resource[]): void {
  const restores =
    RESTORING_SCRIPTS.includes(script) || (RESTORING_IF_CHECKED.includes(script) && isChecked(server));
  for (const resource of restores ? resources : []) {
    if (resource.lock !== undefined || resource.backup === undefined) continue;
    if (resource.backup.endsAtMs > server.nowMs) resource.lock = restoredLockOf(server, resource);
    if (resource.lock === undefined) resource.backup = undefined;
  }
}

function restoredLockOf(server: Server, resource: Resource): Resource['lock'] {
  const { holder, endsAtMs, isListed } = resource.backup!;
  const isDeleted = wasDeleted(server, (holder ?? resource.counter)?.token ?? 1);
  if (holder !== undefined)
    return isDeleted ? undefined : { kind: 'exclusive', ...holder, expiresAtMs: endsAtMs };
  if (isDeleted) return (resource.listedReaders = undefined);
  const deadlines = new Map([...(resource.listedReaders ?? [])].filter(([, ms]) => ms > server.nowMs));
  if (!isListed) deadlines.set(EVICTED_READERS, endsAtMs);
  return deadlines.size > 0
    ? { kind: 'shared', deadlines, expiresAtMs: Math.max(...deadlines.values()) }
    : undefined;
}

/** Makes the backup match a lock that isn't shared. Reservations and the locks of the `redlock` package have none. */
export function backUp(resource: Resource): void {
  const { lock, backup } = resource;
  if (lock?.kind === 'shared') return;
  if (lock?.token) {
    const isSame = backup?.holder?.value === lock.value && backup.holder.token === lock.token;
    const endsAtMs = Math.max(lock.expiresAtMs, isSame ? backup.endsAtMs : 0);
    resource.backup = { holder: { value: lock.value, token: lock.token }, endsAtMs };
  } else resource.backup = undefined;
}

/** Lists a reader with the deadline that it has in the lock, and makes the lock's backup last as long. */
export function listReader(resource: Resource, value: string): void {
  const { lock, backup } = resource;
  const deadlineMs = (lock?.kind === 'shared' && lock.deadlines.get(value)) || 0;
  const kept = backup !== undefined && backup.holder === undefined ? backup : { endsAtMs: 0, isListed: true };
  (resource.listedReaders ??= new Map()).set(value, deadlineMs);
  resource.backup = { ...kept, endsAtMs: Math.max(kept.endsAtMs, deadlineMs) };
}

/**
 * Repeats a `touch` on the backups.
 * @param amount the new TTL, or the number of locks that were released
 */
export function touchBackup(
  { nowMs }: Server,
  { resources, value }: { resources: readonly Resource[]; value: string },
  action: 'extend' | 'extend-if-any' | 'release',
  amount: number,
): Reply {
  const own = resources.filter(({ backup, listedReaders }) => {
    if (backup === undefined || backup.endsAtMs <= nowMs) return false;
    return backup.holder ? backup.holder.value === value : (listedReaders?.get(value) ?? 0) > nowMs;
  });
  for (const resource of own) {
    const backup = resource.backup!;
    const list = backup.holder ? undefined : resource.listedReaders;
    if (action !== 'release') {
      backup.endsAtMs = Math.max(backup.endsAtMs, nowMs + amount);
      list?.set(value, Math.max(list.get(value)!, nowMs + amount));
    } else if (list === undefined) resource.backup = undefined;
    else list.delete(value);
  }
  if (action === 'release') return ['released', amount];
  return [action === 'extend' && own.length < resources.length ? 'lost' : 'extended'];
}

/** Returns the first sighting of a node's eviction stamp. A sighting is `stamp@ms`. */
export function dateEvictions({ sightings }: Server, node: string, sighting: string): Reply {
  if (sightings[node]?.split('@')[0] !== sighting.split('@')[0]) sightings[node] = sighting;
  return answer('dated', { evictions: sightings[node] });
}
