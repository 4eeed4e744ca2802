/**
 * Breaks down an engine's memory usage for INFO and MEMORY STATS. The sizes cover only this engine, whereas the process
 * may also contain other engines, the application and garbage.
 */

import { machineMemoryBytes } from '../../../base/memory/free-memory.ts';
import { process } from '../../../base/platform/node.ts';
import type { StringPool } from '../../../base/structs/string-pool.ts';
import type { World } from '../../../base/world.ts';
import type { Database } from '../../keyspace/database.ts';
import {
  EXPIRY_OVERHEAD_BYTES,
  estimateEntryBytes,
  KEY_OVERHEAD_BYTES,
} from '../../keyspace/usage/key-sizes.ts';
import type { MemoryGuard, ProcessMemory } from '../../keyspace/usage/memory-guard.ts';
import { type ClientSizeContext, estimateClientBytes, freeQueryBufferBytes } from '../client/client-size.ts';
import type { PeerInfo, Session } from '../client/session.ts';

/** The memory used by an empty engine. */
const EMPTY_ENGINE_BYTES = 50_000;
/** The number of keys sampled per database to estimate its size, when sizes aren't being tracked. */
const KEY_SAMPLE_SIZE = 256;

/** How long the process's memory statistics are cached, as in Redis. Querying the OS takes 0.1 ms. */
const PROCESS_MEMORY_CACHE_MS = 100;

export interface MemoryUsage {
  /** The highest `totalBytes` measured so far. */
  readonly peakBytes: number;
  /** Total usage. `maxmemory` limits all of it except `exemptBytes`. */
  readonly totalBytes: number;
  readonly startupBytes: number;
  readonly clientBytes: number;
  /** The part of `clientBytes` that belongs to replicas. */
  readonly replicaBytes: number;
  /** The part of `clientBytes` that replicas, subscribers and monitors haven't read yet. */
  readonly exemptBytes: number;
  readonly scriptBytes: number;
  readonly functionBytes: number;
  readonly keyCount: number;
  /** The keys and values, excluding the overhead of the databases' key and expiry tables. */
  readonly datasetBytes: number;
}

/** The parts of an engine that use memory. */
export interface MemoryConsumers extends ClientSizeContext {
  readonly memory: MemoryGuard;
  readonly keyspace: ClientSizeContext['keyspace'] & {
    readonly databases: readonly Database[];
    readonly fieldNames: StringPool;
  };
  readonly clients: { readonly sessions: ReadonlyMap<number, Session> };
  readonly executor: { readonly client: Session | undefined };
  readonly scripts: { readonly ifCreated: StoredScripts | undefined };
  /** `eviction` is defined if `maxmemory` is set. It tracks the size of the data, which then needn't be estimated. */
  readonly limits: { readonly eviction: { readonly dataBytes: number } | undefined };
}

/** The script cache and the function libraries. */
interface StoredScripts {
  usage(): { readonly sourceBytes: number };
  readonly functions: { usage(): { readonly bytes: number } };
}

export function measureMemoryUsage(consumers: MemoryConsumers): MemoryUsage {
  const dataBytes = consumers.limits.eviction?.dataBytes ?? estimateDataBytes(consumers);
  let clientBytes = 0;
  let replicaBytes = 0;
  let exemptBytes = 0;
  for (const session of consumers.clients.sessions.values()) {
    const peerInfo = session.peer.describe();
    const bytes = estimateOwnBytes(consumers, session, peerInfo);
    clientBytes += bytes;
    if (session.isReplica) replicaBytes += bytes;
    exemptBytes += exemptOutputBytes(session, peerInfo);
  }
  const scriptBytes = consumers.scripts.ifCreated?.usage().sourceBytes ?? 0;
  const functionBytes = consumers.scripts.ifCreated?.functions.usage().bytes ?? 0;
  let keyCount = 0;
  let tableBytes = 0;
  for (const db of consumers.keyspace.databases) {
    keyCount += db.size;
    tableBytes += db.size * KEY_OVERHEAD_BYTES + db.volatileSize * EXPIRY_OVERHEAD_BYTES;
  }
  const totalBytes = EMPTY_ENGINE_BYTES + dataBytes + clientBytes + scriptBytes + functionBytes;
  if (totalBytes > consumers.memory.peakBytes) {
    consumers.memory.peakBytes = totalBytes;
    consumers.memory.peakAtMs = consumers.keyspace.nowMs();
  }
  return {
    peakBytes: consumers.memory.peakBytes,
    totalBytes,
    startupBytes: EMPTY_ENGINE_BYTES,
    clientBytes,
    replicaBytes,
    exemptBytes,
    scriptBytes,
    functionBytes,
    keyCount,
    datasetBytes: Math.max(0, dataBytes - tableBytes),
  };
}

/** Returns the process's memory statistics, for INFO and MEMORY. */
export function readProcessMemory({
  memory,
  world,
}: {
  readonly memory: MemoryGuard;
  readonly world: World;
}): ProcessMemory {
  const nowMs = world.monotonicMs();
  const known = memory.cachedProcessMemory;
  if (known !== undefined && nowMs - known.measuredAtMs < PROCESS_MEMORY_CACHE_MS) return known;
  memory.cachedProcessMemory = {
    ...process.memoryUsage(),
    machineBytes: machineMemoryBytes(),
    measuredAtMs: nowMs,
  };
  return memory.cachedProcessMemory;
}

/** Returns the memory used by everything except the keyspace and the clients. */
export function estimateFixedBytes({ scripts: { ifCreated: scripts } }: MemoryConsumers): number {
  return EMPTY_ENGINE_BYTES + (scripts?.usage().sourceBytes ?? 0) + (scripts?.functions.usage().bytes ?? 0);
}

/** Returns how much of a client's memory counts towards `maxmemory`. */
export function estimateCountedBytes(consumers: MemoryConsumers, session: Session): number {
  const peerInfo = session.peer.describe();
  return estimateOwnBytes(consumers, session, peerInfo) - exemptOutputBytes(session, peerInfo);
}

/** Leaves out the shared query buffer that the running client has borrowed, or INFO would report more than `maxmemory`. */
function estimateOwnBytes(consumers: MemoryConsumers, session: Session, peerInfo: PeerInfo): number {
  const isBorrowing = consumers.compat.sharesRequestRoom && consumers.executor.client === session;
  const borrowedBytes = isBorrowing ? freeQueryBufferBytes(consumers, session, peerInfo) : 0;
  return estimateClientBytes(consumers, session, peerInfo) - borrowedBytes;
}

/**
 * The output of replicas, subscribers and monitors grows with other clients' commands, and even with evictions. If it
 * counted towards `maxmemory`, one stalled peer could evict every key, so only the output limits apply to it.
 * Unread messages stay exempt after UNSUBSCRIBE or RESET. redis-server exempts only replicas.
 */
function exemptOutputBytes(session: Session, { outputBytes, unreadMessageBytes = 0 }: PeerInfo): number {
  return session.isReplica || session.isSubscribed || session.isMonitor ? outputBytes : unreadMessageBytes;
}

/** Estimates the data size from a sample of keys, since sizes are only tracked when `maxmemory` is set. */
function estimateDataBytes({ keyspace: { databases, fieldNames } }: MemoryConsumers): number {
  let sum = 0;
  for (const db of databases) {
    const looked = Math.min(db.size, KEY_SAMPLE_SIZE);
    let bytes = 0;
    for (let i = 0; i < looked; i++)
      bytes += estimateEntryBytes(db.keyInSlot(Math.floor((i * db.size) / looked)), {
        maxSamples: 5,
        fieldNames: fieldNames,
      });
    if (looked > 0) sum += Math.round((bytes * db.size) / looked);
  }
  return sum;
}
