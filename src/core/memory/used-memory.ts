/**
 * What the memory of an engine is used for, as INFO and MEMORY STATS show it. Sizes are those of the engine alone: the
 * process may have more engines, a program around them, and garbage.
 */

import { machineMemoryBytes } from '../../base/memory/free-memory.ts';
import type { World } from '../../base/world.ts';
import type { Database } from '../../keyspace/database.ts';
import { EXPIRY_BYTES, KEY_BYTES, keyBytes } from '../../keyspace/usage/key-sizes.ts';
import type { Memory, ProcessMemory } from '../../keyspace/usage/memory.ts';
import { process } from '../../platform/node.ts';
import type { StringPool } from '../../structs/string-pool.ts';
import { bytesOfClient, type SizeTerms } from '../client/client-size.ts';
import type { Session } from '../client/session.ts';

/** What an engine without any key takes. */
const ENGINE_BYTES = 50_000;
/** How many keys of each database are measured when no sizes are kept. */
const SAMPLED_KEYS = 256;

/** The process is asked anew after this time, as by the server: the system takes 0.1 ms to answer. */
const ASKED_EVERY_MS = 100;

export interface MemoryUsage {
  /** The greatest total that was ever looked at. */
  readonly peakBytes: number;
  /** Everything: what `maxmemory` limits. */
  readonly totalBytes: number;
  readonly startBytes: number;
  readonly clientBytes: number;
  readonly scriptBytes: number;
  readonly functionBytes: number;
  readonly keyCount: number;
  /** Part of the data: the tables of the databases. */
  readonly tableBytes: number;
  /** The rest of the data: keys and values. */
  readonly datasetBytes: number;
}

/** Whatever takes memory in an engine. */
export interface MemoryUsers extends SizeTerms {
  readonly memory: Memory;
  readonly keyspace: SizeTerms['keyspace'] & {
    readonly databases: readonly Database[];
    readonly fieldNames: StringPool;
  };
  readonly clients: { readonly sessions: ReadonlyMap<number, Session> };
  readonly scripts: { readonly used: StoredScripts | undefined };
  /** It knows the size of the data. */
  readonly limits: { readonly eviction: { readonly dataBytes: number } | undefined };
}

/** The sources that are kept. */
interface StoredScripts {
  usage(): { readonly sourceBytes: number };
  readonly functions: { usage(): { readonly bytes: number } };
}

export function memoryUsage(users: MemoryUsers): MemoryUsage {
  const dataBytes = users.limits.eviction?.dataBytes ?? estimateData(users);
  const clientBytes = clientsBytes(users);
  const scriptBytes = users.scripts.used?.usage().sourceBytes ?? 0;
  const functionBytes = users.scripts.used?.functions.usage().bytes ?? 0;
  let keyCount = 0;
  let tableBytes = 0;
  for (const db of users.keyspace.databases) {
    keyCount += db.size;
    tableBytes += db.size * KEY_BYTES + db.volatileSize * EXPIRY_BYTES;
  }
  const totalBytes = ENGINE_BYTES + dataBytes + clientBytes + scriptBytes + functionBytes;
  users.memory.peakBytes = Math.max(users.memory.peakBytes, totalBytes);
  return {
    peakBytes: users.memory.peakBytes,
    totalBytes,
    startBytes: ENGINE_BYTES,
    clientBytes,
    scriptBytes,
    functionBytes,
    keyCount,
    tableBytes,
    datasetBytes: Math.max(0, dataBytes - tableBytes),
  };
}

/** What INFO and MEMORY say of the process. */
export function processMemory({
  memory,
  world,
}: {
  readonly memory: Memory;
  readonly world: World;
}): ProcessMemory {
  const nowMs = world.monotonicMs();
  const known = memory.ofProcess;
  if (known !== undefined && nowMs - known.askedAtMs < ASKED_EVERY_MS) return known;
  memory.ofProcess = { ...process.memoryUsage(), machine: machineMemoryBytes(), askedAtMs: nowMs };
  return memory.ofProcess;
}

/** All but the data. */
export function bytesBesideData(users: MemoryUsers): number {
  const functions = users.scripts.used?.functions.usage().bytes ?? 0;
  return ENGINE_BYTES + clientsBytes(users) + (users.scripts.used?.usage().sourceBytes ?? 0) + functions;
}

/** Without `maxmemory` no sizes are kept: then they are estimated from some of the keys. */
function estimateData({ keyspace: { databases, fieldNames } }: MemoryUsers): number {
  let sum = 0;
  for (const db of databases) {
    const looked = Math.min(db.size, SAMPLED_KEYS);
    let bytes = 0;
    for (let i = 0; i < looked; i++)
      bytes += keyBytes(db.keyInSlot(Math.floor((i * db.size) / looked)), { samples: 5, names: fieldNames });
    if (looked > 0) sum += Math.round((bytes * db.size) / looked);
  }
  return sum;
}

function clientsBytes(users: MemoryUsers): number {
  let sum = 0;
  for (const session of users.clients.sessions.values()) sum += bytesOfClient(users, session);
  return sum;
}
