/** Translates the specification's states and hosts to Redis keys and INFO replies. */
import type { ResourceKeys } from '../../../../src/locks/redlock/message/key.ts';
import { type Entry, fieldOf, type Host as ScriptHost } from '../../model/machine/server.ts';
import type { Expiring, Host, Resource, State, Witness } from '../state.ts';
import { PERMIT_WAITERS } from './draw.ts';
import { encodeJobs } from './job.ts';

export const RECORD = 'lock:record';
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

export function encodeState({ record, witnesses, resources }: State, isPlain: boolean): readonly Entry[] {
  const { expiresAtMs = -1, ...fields } = record;
  const pairs = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined || value === '' ? [] : [[FIELD_NAMES[name] ?? name, String(value)]],
  );
  for (const { name, backup } of resources) {
    const content = backup?.holder ? `${backup.holder.value}|${backup.holder.token}` : 'readers';
    if (backup) pairs.push([`held:${keysOf(name, isPlain).lock}`, `${backup.endsAtMs} ${content}`]);
  }
  const entries: Entry[] = [
    ...(pairs.length > 0
      ? [{ key: RECORD, type: 'hash', words: pairs.sort().flat(), expiresAtMs } as const]
      : []),
    ...Object.entries(witnesses).flatMap(([name, witness]) => encodeWitness(name, witness)),
    ...resources.flatMap((resource) => encodeResource(resource, keysOf(resource.name, isPlain))),
    ...encodeJobs(resources),
  ];
  return entries.sort((a, b) => (a.key < b.key ? -1 : 1));
}

/** Makes the next backup that a script writes begin a sweep. */
export function withSweepDue(entry: Entry): Entry {
  return fieldOf(entry, 'evicts') === '1' ? { ...entry, words: [...entry.words, 'sweep', '0 15'] } : entry;
}

/**
 * Leaves out the fields of the record that mean the same as missing ones: those that are empty, and expired backups. So the
 * specification needn't say when those are swept, which ../../backup.test.ts checks.
 */
export function withoutIdleFields(entry: Entry, nowMs: number): Entry {
  const { type, words } = entry;
  const isIdle = (field = '', value = '') =>
    value === '' || field === 'sweep' || (field.startsWith('held:') && Number.parseInt(value, 10) <= nowMs);
  return type === 'hash'
    ? { ...entry, words: words.filter((_, at) => !isIdle(words[at & ~1], words[at | 1])) }
    : entry;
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
      waiters.map((each) => [`${each.client} ${each.ttlMs} 0${each.queuedAtMs} ${each.value}`, each.ticket]),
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
    evicted_keys: host.hasEvicted ? 7 : 0,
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
