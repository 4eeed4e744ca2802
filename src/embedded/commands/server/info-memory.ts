/**
 * The Memory section of INFO. `used_memory` covers this engine only. The allocator fields describe V8's heap, which the
 * whole process shares.
 */

import { type MemoryUsage, measureMemoryUsage, readProcessMemory } from '../../core/memory/used-memory.ts';
import type { Context } from '../../core/run/context.ts';
import type { Server } from '../../core/run/server.ts';
import type { InfoFields } from './newer-info.ts';

/** Memory used by the Lua VMs. Always 0, because it is part of the JS heap and cannot be measured separately. */
const LUA_VM_BYTES = 0;

export function memoryFields({ server }: Context): readonly InfoFields[] {
  const usage = measureMemoryUsage(server);
  const { rss, heapUsed, heapTotal, external, machineBytes } = readProcessMemory(server);
  const allocatorActive = heapTotal + external;
  const heap: ProcessMemoryBytes = {
    allocatorAllocated: heapUsed + external,
    allocatorActive,
    allocatorResident: Math.min(rss, allocatorActive),
    rss,
    systemTotal: machineBytes,
  };
  return [
    usedMemoryFields(usage, heap),
    scriptMemoryFields(server),
    {
      maxmemory: server.config.maxmemory,
      maxmemory_human: bytesToHuman(server.config.maxmemory),
      maxmemory_policy: server.config['maxmemory-policy'],
    },
    fragmentationFields(usage, heap),
    {
      mem_not_counted_for_evict: usage.exemptBytes,
      mem_replication_backlog: server.replication.ifCreated?.getInfo().repl_backlog_histlen ?? 0,
      mem_total_replication_buffers: 0,
      mem_clients_slaves: usage.replicaBytes,
      mem_clients_normal: usage.clientBytes - usage.replicaBytes,
      mem_cluster_links: 0,
      mem_aof_buffer: 0,
      mem_allocator: 'v8',
      active_defrag_running: 0,
      lazyfree_pending_objects: 0,
      lazyfreed_objects: 0,
    },
  ];
}

interface ProcessMemoryBytes {
  readonly allocatorAllocated: number;
  readonly allocatorActive: number;
  readonly allocatorResident: number;
  /** The resident set size of the process. */
  readonly rss: number;
  /** Total system memory. */
  readonly systemTotal: number;
}

function usedMemoryFields(
  { totalBytes, peakBytes, startupBytes, datasetBytes }: MemoryUsage,
  heap: ProcessMemoryBytes,
): InfoFields {
  return {
    used_memory: totalBytes,
    used_memory_human: bytesToHuman(totalBytes),
    used_memory_rss: heap.rss,
    used_memory_rss_human: bytesToHuman(heap.rss),
    used_memory_peak: peakBytes,
    used_memory_peak_human: bytesToHuman(peakBytes),
    used_memory_peak_perc: percent(totalBytes, peakBytes),
    used_memory_overhead: totalBytes - datasetBytes,
    used_memory_startup: startupBytes,
    used_memory_dataset: datasetBytes,
    used_memory_dataset_perc: percent(datasetBytes, totalBytes - startupBytes),
    allocator_allocated: heap.allocatorAllocated,
    allocator_active: heap.allocatorActive,
    allocator_resident: heap.allocatorResident,
    total_system_memory: heap.systemTotal,
    total_system_memory_human: bytesToHuman(heap.systemTotal),
  };
}

function scriptMemoryFields({ scripts: { ifCreated: runner } }: Server): InfoFields {
  const { count, sourceBytes } = runner?.usage() ?? { count: 0, sourceBytes: 0 };
  const functions = runner?.functions.usage() ?? { count: 0, libraries: 0, bytes: 0 };
  const sources = sourceBytes + functions.bytes;
  return {
    used_memory_lua: LUA_VM_BYTES,
    used_memory_vm_eval: LUA_VM_BYTES,
    used_memory_lua_human: bytesToHuman(LUA_VM_BYTES),
    used_memory_scripts_eval: sourceBytes,
    number_of_cached_scripts: count,
    number_of_functions: functions.count,
    number_of_libraries: functions.libraries,
    used_memory_vm_functions: LUA_VM_BYTES,
    used_memory_vm_total: LUA_VM_BYTES,
    used_memory_vm_total_human: bytesToHuman(LUA_VM_BYTES),
    used_memory_functions: functions.bytes,
    used_memory_scripts: sources,
    used_memory_scripts_human: bytesToHuman(sources),
  };
}

function fragmentationFields(
  { totalBytes }: MemoryUsage,
  { allocatorAllocated, allocatorActive, allocatorResident, rss }: ProcessMemoryBytes,
): InfoFields {
  return {
    allocator_frag_ratio: (allocatorActive / allocatorAllocated).toFixed(2),
    allocator_frag_bytes: allocatorActive - allocatorAllocated,
    allocator_rss_ratio: (allocatorResident / allocatorActive).toFixed(2),
    allocator_rss_bytes: allocatorResident - allocatorActive,
    rss_overhead_ratio: (rss / allocatorResident).toFixed(2),
    rss_overhead_bytes: rss - allocatorResident,
    mem_fragmentation_ratio: (rss / totalBytes).toFixed(2),
    mem_fragmentation_bytes: rss - totalBytes,
  };
}

function percent(part: number, whole: number): string {
  return `${(whole === 0 ? 0 : (part / whole) * 100).toFixed(2)}%`;
}

/** Formats a size like Redis's bytesToHuman: `512B`, `1.50K`, `3.20M`. */
function bytesToHuman(size: number): string {
  if (size < 1024) return `${size}B`;
  const units = ['K', 'M', 'G', 'T'];
  let value = size / 1024;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value.toFixed(2)}${units[unit]}`;
}
