/**
 * MEMORY STATS, with the same fields as Redis 7.0. There is no jemalloc here, so the allocator fields describe the Node
 * process: `allocated` is what V8 uses, `active` is what it has reserved, and `resident` is how much of that is in
 * physical memory.
 */
import { Double, MapReply, type Reply } from '../../../base/reply.ts';
import { isReleaseInRange, NEVER_INTRODUCED, releaseOf, type SinceVersions } from '../../compat/release.ts';
import { measureMemoryUsage, readProcessMemory } from '../../core/memory/used-memory.ts';
import type { Server } from '../../core/run/server.ts';
import type { Database } from '../../keyspace/database.ts';
import { EXPIRY_OVERHEAD_BYTES, KEY_OVERHEAD_BYTES } from '../../keyspace/usage/key-sizes.ts';

export function memoryStatsReply(server: Server): Reply {
  const usage = measureMemoryUsage(server);
  const overhead = usage.totalBytes - usage.datasetBytes;
  const netBytes = Math.max(1, usage.totalBytes - usage.startupBytes);
  return MapReply.of(
    withNewerFields(server, [
      ['peak.allocated', usage.peakBytes],
      ['total.allocated', usage.totalBytes],
      ['startup.allocated', usage.startupBytes],
      ['replication.backlog', 0],
      ['clients.slaves', usage.replicaBytes],
      ['clients.normal', usage.clientBytes - usage.replicaBytes],
      ['cluster.links', 0],
      ['aof.buffer', 0],
      ['lua.caches', usage.scriptBytes],
      ['functions.caches', usage.functionBytes],
      ...server.keyspace.databases.filter((db) => db.size > 0).map((db) => databaseField(db, server.compat)),
      [AFTER_DATABASES_MARKER, 0],
      ['overhead.total', overhead],
      ['keys.count', usage.keyCount],
      ['keys.bytes-per-key', usage.keyCount === 0 ? 0 : Math.floor(netBytes / usage.keyCount)],
      ['dataset.bytes', usage.datasetBytes],
      ['dataset.percentage', percentage(usage.datasetBytes, netBytes)],
      ['peak.percentage', percentage(usage.totalBytes, usage.peakBytes)],
      ...processMemoryFields(server, usage.totalBytes),
    ]),
  );
}

type Field = readonly [name: string, value: Reply];

/** A placeholder that marks the position after the per-database fields. */
const AFTER_DATABASES_MARKER = '';

const REDIS_7_4: SinceVersions = ['7.4', '8.0'];
/**
 * The fields that newer server versions added. `after` names the field that precedes them in the reply. tidelock has
 * nothing to report for these fields, so all are 0.
 */
const NEWER_FIELDS: readonly (readonly [after: string, since: SinceVersions, names: string])[] = [
  ['replication.backlog', ['8.0', NEVER_INTRODUCED], 'replica.fullsync.buffer'],
  ['replication.backlog', [NEVER_INTRODUCED, '9.0'], 'replicas.repl.buffer'],
  ['clients.normal', ['8.8', NEVER_INTRODUCED], 'clients.normal.shared clients.normal.unshared'],
  ['cluster.links', [NEVER_INTRODUCED, '9.0'], 'cluster.slot_import cluster.slot_export'],
  ['functions.caches', ['8.0', NEVER_INTRODUCED], 'script.VMs'],
  [AFTER_DATABASES_MARKER, REDIS_7_4, 'overhead.db.hashtable.lut overhead.db.hashtable.rehashing'],
  ['overhead.total', REDIS_7_4, 'db.dict.rehashing.count'],
  ['allocator.resident', REDIS_7_4, 'allocator.muzzy'],
];

function withNewerFields({ compat }: Server, fields: readonly Field[]): readonly Field[] {
  if (compat.server === 'redis-7.0') return fields.filter(([name]) => name !== AFTER_DATABASES_MARKER);
  const release = releaseOf(compat);
  const added = NEWER_FIELDS.filter(([, since]) => isReleaseInRange(release, since));
  return fields.flatMap((field) => [
    ...(field[0] === AFTER_DATABASES_MARKER ? [] : [field]),
    ...added
      .filter(([after]) => after === field[0])
      .flatMap(([, , names]) => names.split(' ').map((name): Field => [name, 0])),
  ]);
}

function databaseField(db: Database, { server }: Server['compat']): Field {
  const tables = MapReply.of([
    ['overhead.hashtable.main', db.size * KEY_OVERHEAD_BYTES],
    ['overhead.hashtable.expires', db.volatileSize * EXPIRY_OVERHEAD_BYTES],
    ...(server === 'redis-7.0' ? [['overhead.hashtable.slot-to-keys', 0] as const] : []),
  ]);
  return [`db.${db.index}`, tables];
}

function processMemoryFields(server: Server, totalBytes: number): readonly Field[] {
  const { heapUsed, heapTotal, external, rss } = readProcessMemory(server);
  const allocated = heapUsed + external;
  const active = heapTotal + external;
  const resident = Math.min(rss, active);
  return [
    ['allocator.allocated', allocated],
    ['allocator.active', active],
    ['allocator.resident', resident],
    ['allocator-fragmentation.ratio', new Double(active / allocated)],
    ['allocator-fragmentation.bytes', active - allocated],
    ['allocator-rss.ratio', new Double(resident / active)],
    ['allocator-rss.bytes', resident - active],
    ['rss-overhead.ratio', new Double(rss / resident)],
    ['rss-overhead.bytes', rss - resident],
    ['fragmentation', new Double(rss / totalBytes)],
    ['fragmentation.bytes', rss - totalBytes],
  ];
}

function percentage(part: number, whole: number): Double {
  return new Double((part * 100) / whole);
}
