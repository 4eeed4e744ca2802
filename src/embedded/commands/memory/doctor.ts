/** MEMORY DOCTOR and MALLOC-STATS: human-readable reports on the memory of this engine and its process. */
import { heapLimitBytes, heapRoomBytes, heapSpaces } from '../../../base/memory/heap.ts';
import { type MemoryUsage, measureMemoryUsage } from '../../core/memory/used-memory.ts';
import type { Server } from '../../core/run/server.ts';

const MIB = 2 ** 20;
/** Below this much data, MEMORY DOCTOR reports that there is too little to diagnose. */
const MIN_DIAGNOSED_BYTES = 5 * MIB;
const MANY_SCRIPTS_THRESHOLD = 1000;

interface DoctorCheckInput {
  readonly server: Server;
  readonly usage: MemoryUsage;
}

/** Each check returns a description of a problem and its fix, or undefined if there is no problem. */
const MEMORY_DOCTOR_CHECKS: readonly ((input: DoctorCheckInput) => string | undefined)[] = [
  () =>
    heapRoomBytes() < heapLimitBytes() / 10
      ? `V8's heap is nearly full, and writes will be rejected once it fills up. The limit is ${formatMib(heapLimitBytes())}; raise it with node --max-old-space-size.`
      : undefined,
  ({ server }) =>
    server.config.maxmemory > heapLimitBytes() / 2
      ? `maxmemory is more than half of V8's heap (${formatMib(heapLimitBytes())}). The garbage collector needs headroom, so lower maxmemory or start node with a larger --max-old-space-size.`
      : undefined,
  ({ usage: { clientBytes, totalBytes } }) =>
    clientBytes > totalBytes / 4
      ? `Client buffers use ${formatMib(clientBytes)}. Check qbuf and omem in CLIENT LIST to find the clients, and set maxmemory-clients to limit them.`
      : undefined,
  ({ server }) => {
    const count = server.scripts.ifCreated?.usage().count ?? 0;
    return count > MANY_SCRIPTS_THRESHOLD
      ? `${count} scripts are cached. Instead of generating a script for each call, pass the values that change in KEYS and ARGV.`
      : undefined;
  },
];

export function memoryDoctorReport(server: Server): string {
  const usage = measureMemoryUsage(server);
  const found = MEMORY_DOCTOR_CHECKS.flatMap((check) => check({ server: server, usage }) ?? []);
  if (found.length > 0) return found.map((problem) => `* ${problem}\n`).join('');
  if (usage.totalBytes < MIN_DIAGNOSED_BYTES)
    return 'There is too little data to diagnose memory problems.\n';
  return `No problems found. ${usage.keyCount} keys use ${formatMib(usage.totalBytes)}, and the heap limit is ${formatMib(heapLimitBytes())}.\n`;
}

/** Lists the spaces of V8's heap, one per line. */
export function heapReport(): string {
  const lines = heapSpaces().map(
    ({ name, size, used }) =>
      `${name.padEnd(26)} ${String(used).padStart(14)} of ${String(size).padStart(14)} bytes`,
  );
  return `${lines.join('\n')}\n`;
}

function formatMib(size: number): string {
  return `${(size / MIB).toFixed(1)} MiB`;
}
