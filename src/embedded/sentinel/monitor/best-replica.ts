/**
 * Chooses the replica to promote: the lowest `replica-priority` first, then the highest replication offset, then the
 * lowest run ID.
 */
import type { WatchedServer } from './watched-server.ts';

/** Returns the best candidate, or undefined if no replica is eligible. */
export function selectBestReplica(replicas: readonly WatchedServer[]): WatchedServer | undefined {
  return replicas
    .filter(({ priority, role }) => priority > 0 && role === 'replica')
    .sort((a, b) => a.priority - b.priority || b.offset - a.offset || (a.runId < b.runId ? -1 : 1))[0];
}
