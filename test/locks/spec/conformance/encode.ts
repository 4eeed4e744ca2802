/** Translates the specification's states and hosts to Redis keys and INFO replies. */
import { hash } from 'node:crypto';
import type { ResourceKeys } from '../../../../src/locks/redlock/message/key.ts';
import type { Entry, Host as ScriptHost } from '../../model/machine/server.ts';
import type { Expiring, Host, Resource, State, Witness } from '../state.ts';
import { PERMIT_WAITERS } from './draw.ts';
import { encodeJobs } from './job.ts';

export const RECORD = 'lock:record';
export const SIGHTINGS = 'lock:evictions';
const FIELD_NAMES: Readonly<Record<string, string>> = { tokenId: 'token-id', tokenTerm: 'token-term' };

/** The keys are spelled out here, because released clients must find the same ones. */
export function keysOf(name: string, isPlain: boolean): ResourceKeys {
  const [lock, queue] = [isPlain ? name : `lock:{${name}}`, `lock:wait:{${name}}`];
  const [tokenCounter, tombstonePrefix] = [`lock:token:{${name}}`, `lock:gone:{${name}}:`];
  return { resource: name, lock, tokenCounter, queue, tombstonePrefix, channel: isPlain ? queue : lock };
}

export function inboxOf({ channel, queue }: ResourceKeys, client: string): string {
  return `${PERMIT_WAITERS.includes(client) ? queue : channel}:to:${client}`;
}

export const lineKeysOf = (name: string) => ({
  queueKey: `lock:line:{${name}}`,
  livenessKey: `lock:alive:{${name}}`,
});

export function encodeState(
  { record, witnesses, resources, sightings }: State,
  isPlain: boolean,
): readonly Entry[] {
  const { expiresAtMs = -1, ...fields } = record;
  const pairs = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined || value === '' ? [] : [[FIELD_NAMES[name] ?? name, String(value)]],
  );
  for (const resource of resources)
    pairs.push(...encodeBackups(resource, keysOf(resource.name, isPlain).lock));
  const sightingWords = Object.entries(sightings).sort().flat();
  const entries: Entry[] = [
    ...(pairs.length > 0
      ? [{ key: RECORD, type: 'hash', words: pairs.sort().flat(), expiresAtMs } as const]
      : []),
    ...Object.entries(witnesses).flatMap(([name, witness]) => encodeWitness(name, witness)),
    ...resources.flatMap((resource) => encodeResource(resource, keysOf(resource.name, isPlain))),
    ...encodeJobs(resources),
    ...(sightingWords.length > 0
      ? [{ key: SIGHTINGS, type: 'hash', words: sightingWords, expiresAtMs: -1 } as const]
      : []),
  ];
  return entries.sort((a, b) => (a.key < b.key ? -1 : 1));
}

/**
 * Leaves out the fields of the record that mean the same as missing ones: those that are empty, and expired backups. So the
 * specification needn't say when those are swept, which ../../backup.slow.test.ts checks.
 */
export function withoutIdleFields(entry: Entry, nowMs: number): Entry {
  const { type, words } = entry;
  const isIdle = (field = '', value = '') =>
    value === '' || field === 'sweep' || (field.startsWith('held:') && Number.parseInt(value, 10) <= nowMs);
  if (type !== 'hash') return entry;
  const kept = words.filter((_, at) => !isIdle(words[at & ~1], words[at | 1]));
  return {
    ...entry,
    words: kept.map((word, at) => (kept[at - 1]?.startsWith('held: ') ? withLiveReaders(word, nowMs) : word)),
  };
}

function withLiveReaders(list: string, nowMs: number): string {
  const readers = list.match(/ \d+ \S+/g)?.filter((each) => Number.parseInt(each, 10) > nowMs) ?? [];
  return Number.parseInt(list, 10) + readers.sort().join('');
}

function encodeBackups({ backup, listedReaders = new Map() }: Resource, lock: string): string[][] {
  const bucketOf = ([value]: [string, number]) => Number.parseInt(hash('sha1', value).slice(0, 2), 16) % 64;
  const lists = [...Map.groupBy(listedReaders, bucketOf)].map(([bucket, readers]) => [
    `held: ${bucket} ${lock}`,
    [Math.max(...readers.map(([, ms]) => ms)), ...readers.flatMap(([value, ms]) => [ms, value])].join(' '),
  ]);
  if (backup === undefined) return lists;
  const content = backup.holder ? `${backup.holder.value}|${backup.holder.token}` : 'readers';
  return [...lists, [`held:${lock}`, `${backup.isListed ? 0 : ''}${backup.endsAtMs} ${content}`]];
}

function encodeWitness(name: string, witness: Witness | undefined): readonly Entry[] {
  if (witness === undefined) return [];
  const { isFresh, aofId = '1', expiresAtMs = -1 } = witness;
  return [
    {
      key: `${RECORD}:${name}`,
      type: isFresh ? 'raw' : 'string',
      words: [isFresh ? '1' : aofId],
      expiresAtMs,
    },
  ];
}

function encodeResource(resource: Resource, keys: ResourceKeys): readonly Entry[] {
  const { name, lock, counter, confirmed, tombstones, queue, line } = resource;
  const { queueKey, livenessKey } = lineKeysOf(name);
  const places = [...(line?.places ?? [])];
  const waiters = queue?.waiters ?? [];
  return [
    ...(lock?.kind === 'shared'
      ? sortedSet(keys.lock, lock, [...lock.deadlines])
      : string(keys.lock, lock, lock?.token === undefined ? lock?.value : `${lock.value}|${lock.token}`)),
    ...string(keys.tokenCounter, counter, counter?.token),
    ...string(`${keys.tombstonePrefix}older`, confirmed, confirmed?.token),
    ...[...tombstones].flatMap(([value, { adopter, ...key }]) =>
      string(
        keys.tombstonePrefix + value.split('@')[0],
        key,
        adopter ? `${adopter.value}|${adopter.token}` : '',
      ),
    ),
    ...sortedSet(
      keys.queue,
      queue,
      waiters.map((each) => [`${each.client} ${each.ttlMs} 00${each.queuedAtMs} ${each.value}`, each.ticket]),
    ),
    ...sortedSet(
      queueKey,
      line,
      places.map(([client, { ticket }]) => [client, ticket]),
    ),
    ...sortedSet(
      livenessKey,
      line,
      places.map(([client, { aliveUntilMs }]) => [client, aliveUntilMs]),
    ),
  ];
}

function string(key: string, item: Expiring | undefined, text: unknown): readonly Entry[] {
  return item === undefined
    ? []
    : [{ key, type: 'string', words: [String(text)], expiresAtMs: item.expiresAtMs }];
}

function sortedSet(key: string, item: Expiring | undefined, members: [string, number][]): readonly Entry[] {
  members.sort(([a, aScore], [b, bScore]) => aScore - bScore || (a < b ? -1 : 1));
  const words = members.flatMap(([member, score]) => [String(score), member]);
  return item === undefined ? [] : [{ key, type: 'zset', words, expiresAtMs: item.expiresAtMs }];
}

/** Returns a reply to INFO. There are several ways in which it can show a promotion, and `variant` chooses one. */
export function encodeInfo(host: Host, variant: number): string {
  const { id, offers, uptimeS, secondId, wasPromoted, hasReplicated, loadMs, hasAof, evictionPolicy } = host;
  const offsets = wasPromoted
    ? [
        [900, -1, 0],
        [0, 901, 1],
      ][hasReplicated ? variant % 2 : 1]
    : [
        [0, -1, 0],
        [0, 901, 901],
      ][variant % 2];
  const [inputBytes, secondOffset, backlogOffset] = wasPromoted === undefined ? [] : (offsets ?? []);
  const fields = {
    redis_version: '7.0.15',
    [offers.runId ? 'run_id' : 'master_replid']: id,
    uptime_in_seconds: uptimeS,
    // One second for each key and each megabyte, of which 3 are in memory and 2 in the AOF.
    rdb_last_load_keys_loaded: loadMs === undefined ? undefined : loadMs / 1_000 - 5,
    used_memory: 3_000_000,
    aof_current_size: 2_000_000,
    maxmemory: variant % 3 === 0 ? 0 : 1_000,
    maxmemory_policy: evictionPolicy,
    evicted_keys: host.evictionCount,
    'cmdstat_config|resetstat': host.wasReset ? 'calls=1,usec=9' : undefined,
    cmdstat_flushall: `calls=${Number(host.wasFlushed)},usec=9`,
    aof_enabled: Number(hasAof),
    total_net_repl_input_bytes: inputBytes,
    master_replid2: secondId || '0'.repeat(40),
    second_repl_offset: secondOffset,
    repl_backlog_active: Number(hasReplicated && inputBytes === 0),
    repl_backlog_first_byte_offset: backlogOffset,
  };
  const lines = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}:${value}\r\n`,
  );
  return `# Server\r\n${lines.join('')}`;
}

export function encodeHost(
  host: Host,
  { nowMs, resources }: State,
  isPlain: boolean,
  variant: number,
): ScriptHost {
  const { cluster, listeners } = host;
  const nodeEpoch = cluster?.nodeEpoch === undefined ? '' : `cluster_my_epoch:${cluster.nodeEpoch}\r\n`;
  return {
    nowMs,
    info: host.offers.info && encodeInfo(host, variant),
    hasAcl: host.hasAcl,
    allowsObject: host.offers.witness,
    allowsPubsub: listeners.areVisible,
    node: cluster?.node ?? false,
    cluster: `cluster_state:ok\r\ncluster_current_epoch:${cluster?.epoch}\r\n${nodeEpoch}`,
    channels: resources.flatMap(({ name }) => {
      const { channel } = keysOf(name, isPlain);
      return [
        ...listeners.clients.map((client) => inboxOf(keysOf(name, isPlain), client)),
        ...new Array(listeners.others).fill(channel),
      ];
    }),
  };
}
