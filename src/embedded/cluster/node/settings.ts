/**
 * Exposes an engine's `cluster-*` settings to the gossip logic. They are getters, so that CONFIG SET takes effect
 * immediately.
 */
import type { Config } from '../../core/parameter/config.ts';
import type { ClusterSettings } from '../state/cluster-state.ts';
import type { NodeAddress } from '../state/member.ts';

export function readClusterSettings(config: Config): ClusterSettings {
  return {
    get nodeTimeoutMs() {
      return config['cluster-node-timeout'];
    },
    get requiresFullCoverage() {
      return config['cluster-require-full-coverage'];
    },
    get allowsReadsWhenDown() {
      return config['cluster-allow-reads-when-down'];
    },
    get allowsShardPubSubWhenDown() {
      return config['cluster-allow-pubsubshard-when-down'];
    },
    get replicaValidityFactor() {
      return config['cluster-replica-validity-factor'];
    },
    get allowsReplicaMigration() {
      return config['cluster-allow-replica-migration'];
    },
    get preferredEndpoint() {
      return config['cluster-preferred-endpoint-type'];
    },
    get migrationBarrier() {
      return config['cluster-migration-barrier'];
    },
  };
}

/**
 * Returns the address that a node announces: its listening address `home`, overridden by the `cluster-announce-*`
 * settings.
 */
export function announcedAddress(config: Config, home: NodeAddress): NodeAddress {
  return {
    ip: config['cluster-announce-ip'] || home.ip,
    port: config['cluster-announce-port'] || home.port,
    busPort: config['cluster-announce-bus-port'] || home.busPort,
    hostname: config['cluster-announce-hostname'] || home.hostname,
  };
}
