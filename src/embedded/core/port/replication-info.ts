/**
 * Builds the replication ID, offset and backlog fields of INFO replication. They are needed even for an engine that has
 * never used replication.
 */
import type { ServerIdentity } from '../observe/server-identity.ts';
import type { Config } from '../parameter/config.ts';
import type { ReplicationInfo } from './replication.ts';

/** The value of `master_replid2` when there is no previous replication ID. */
export const NO_REPLICATION_ID = '0'.repeat(40);

/** The state of a replication history (src/embedded/replication/stream/replication-history.ts). */
interface ReplicationHistoryState {
  readonly id: string;
  readonly secondId: string;
  readonly secondOffset: number;
  readonly offset: number;
  readonly backlog: { readonly length: number } | undefined;
}

export function buildReplicationHistoryInfo(
  history: ReplicationHistoryState,
  backlogLimit: number,
): ReplicationInfo {
  const { backlog, offset } = history;
  return {
    master_replid: history.id,
    master_replid2: history.secondId,
    master_repl_offset: offset,
    second_repl_offset: history.secondOffset,
    repl_backlog_active: backlog === undefined ? 0 : 1,
    repl_backlog_size: backlogLimit,
    repl_backlog_first_byte_offset: backlog === undefined ? 0 : offset - backlog.length + 1,
    repl_backlog_histlen: backlog?.length ?? 0,
  };
}

export function infoWithoutReplication({
  config,
  identity: { initialReplicationId: id },
}: {
  readonly config: Config;
  readonly identity: ServerIdentity;
}): ReplicationInfo {
  const history = { id, secondId: NO_REPLICATION_ID, secondOffset: -1, offset: 0, backlog: undefined };
  return {
    role: 'master',
    connected_slaves: 0,
    master_failover_state: 'no-failover',
    ...buildReplicationHistoryInfo(history, config['repl-backlog-size']),
  };
}
