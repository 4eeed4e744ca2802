/** Keeps clients from using up the file descriptors that the server needs to save its data, as redis-server does. */
import { readFileSync } from 'node:fs';
import type { Core } from '../../embedded/core/core.ts';

/**
 * File descriptors that clients may not use. Node itself needs about 20, and the rest are for listening sockets,
 * snapshots, the AOF and rejected connections.
 */
const RESERVED_FILE_DESCRIPTORS = 48;

/**
 * Lowers `maxclients` to what the limit allows, and stops CONFIG SET from raising it again.
 * @throws Error if the limit leaves no room for clients
 */
export function capMaxClients(core: Core, limit = openFileLimit()): void {
  if (limit === undefined) return;
  const { config, log } = core;
  const maxClientsLimit = limit - RESERVED_FILE_DESCRIPTORS;
  if (maxClientsLimit < 1)
    throw new Error(
      `'ulimit -n' is ${limit}, but the server needs at least ${RESERVED_FILE_DESCRIPTORS + 1} open files`,
    );
  core.files = { ...core.files, maxClientsLimit };
  if (config.maxclients <= maxClientsLimit) return;
  log.write(
    'warning',
    `maxclients has been reduced from ${config.maxclients} to ${maxClientsLimit}, because this process can open only ${limit} files. If you need more clients, increase 'ulimit -n'.`,
  );
  config.maxclients = maxClientsLimit;
}

/**
 * Returns the soft limit on open files, which Node has already raised to the hard limit. Undefined if there is no
 * limit, as on Windows.
 */
function openFileLimit(): number | undefined {
  try {
    const [, limit] = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1')) ?? [];
    return limit === undefined ? undefined : Number(limit);
  } catch {
    // Without /proc, fall back to Node's diagnostic report, which is much slower.
    const report = process.report?.getReport() as { userLimits?: { open_files?: { soft: number | string } } };
    const limit = report?.userLimits?.open_files?.soft;
    return typeof limit === 'number' ? limit : undefined;
  }
}
