/** MEMORY DOCTOR and MALLOC-STATS: human-readable reports on the memory of this engine and its process. */
import { heapLimitBytes, heapRoomBytes, heapSpaces } from '../../base/memory/heap.ts';
import { type MemoryUsage, memoryUsage } from '../../core/memory/used-memory.ts';
import type { Server } from '../../core/run/server.ts';

const MIB = 2 ** 20;
/** Below this much data, the ratios are meaningless. */
const LITTLE_BYTES = 5 * MIB;
const MANY_SCRIPTS = 1000;

interface Facts {
  readonly core: Server;
  readonly usage: MemoryUsage;
}

/** Each check returns a description of a problem and its fix, or undefined if there is no problem. */
const CHECKS: readonly ((facts: Facts) => string | undefined)[] = [
  () =>
    heapRoomBytes() < heapLimitBytes() / 10
      ? `V8's heap is nearly full, and writes are refused when it is. Its limit is ${inMib(heapLimitBytes())}; node --max-old-space-size gives it more.`
      : undefined,
  ({ core }) =>
    core.config.maxmemory > heapLimitBytes() / 2
      ? `maxmemory is more than half of V8's heap (${inMib(heapLimitBytes())}). Garbage needs room beside the data: lower it, or start node with a greater --max-old-space-size.`
      : undefined,
  ({ usage: { clientBytes, totalBytes } }) =>
    clientBytes > totalBytes / 4
      ? `The buffers of clients take ${inMib(clientBytes)}. CLIENT LIST shows whose (qbuf, omem); maxmemory-clients limits them.`
      : undefined,
  ({ core }) => {
    const count = core.scripts.used?.usage().count ?? 0;
    return count > MANY_SCRIPTS
      ? `${count} scripts are cached. Do not build a source for each call: pass what changes as KEYS and ARGV.`
      : undefined;
  },
];

export function diagnosis(server: Server): string {
  const usage = memoryUsage(server);
  const found = CHECKS.flatMap((check) => check({ core: server, usage }) ?? []);
  if (found.length > 0) return found.map((problem) => `* ${problem}\n`).join('');
  if (usage.totalBytes < LITTLE_BYTES) return 'There is too little data to tell a problem.\n';
  return `No problem was found. ${usage.keyCount} keys take ${inMib(usage.totalBytes)} of a heap of ${inMib(heapLimitBytes())}.\n`;
}

/** Lists the spaces of V8's heap, one per line. */
export function heapReport(): string {
  const lines = heapSpaces().map(
    ({ name, size, used }) =>
      `${name.padEnd(26)} ${String(used).padStart(14)} of ${String(size).padStart(14)} bytes`,
  );
  return `${lines.join('\n')}\n`;
}

function inMib(size: number): string {
  return `${(size / MIB).toFixed(1)} MiB`;
}
