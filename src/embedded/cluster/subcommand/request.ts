/** The context that CLUSTER subcommand handlers receive. */
import type { ByteString } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Core } from '../../core/core.ts';
import type { BusMessageStats } from '../node/bus-message-stats.ts';
import type { SlotKeyIndex } from '../node/slot-key-index.ts';
import type { SlotMigrations } from '../node/slot-migrations.ts';
import type { ClusterStep } from '../state/cluster-step.ts';
import type { NodeAddress } from '../state/member.ts';

export interface ClusterRequest {
  readonly step: ClusterStep;
  readonly core: Core;
  readonly slotKeys: SlotKeyIndex;
  readonly migrations: SlotMigrations;
  /** The arguments after the subcommand. */
  readonly args: readonly ByteString[];
  readonly messageStats: BusMessageStats;
  /** Whether the node at this address is reachable. */
  isConnected(address: NodeAddress): boolean;
}

/** Handles one subcommand. @throws ErrorReply if the request is invalid */
export type ClusterHandler = (request: ClusterRequest) => Reply;
