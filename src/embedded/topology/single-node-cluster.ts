/**
 * Runs a server as a single-node cluster, as `cluster-enabled yes` does. It gets its slots through CLUSTER ADDSLOTS,
 * and other nodes can't join it.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { TICK_MS } from '../cluster/gossip/tick.ts';
import { LocalNode } from '../cluster/local-node.ts';
import { Bus } from '../cluster/node/bus.ts';
import { createSingleNodeState } from '../cluster/node/initial-state.ts';
import type { ClusterState } from '../cluster/state/cluster-state.ts';
import { busPortOf } from '../cluster/state/member.ts';
import { assignedSlotRanges } from '../cluster/subcommand/describe.ts';
import { newRoutingMode } from '../core/client/routing-mode.ts';
import type { Core } from '../core/core.ts';

const NODE_ID_BYTES = 20;

export interface SingleNodeOptions {
  readonly port: number;
  /** The text last passed to `saveConfig`, in the format of nodes.conf. Undefined on the first start. */
  readonly savedConfig: string | undefined;
  /** Called with the node's id, epochs and slots when they have changed. */
  readonly saveConfig: (text: string) => void;
}

/** Whether a nodes.conf lists at most one node. */
export function isSingleNodeConfig(text: string): boolean {
  return text.split('\n').filter((line) => /^[0-9a-f]{40} /.test(line)).length <= 1;
}

export function startSingleNodeCluster(
  core: Core,
  { port, savedConfig, saveConfig }: SingleNodeOptions,
): void {
  const { world } = core;
  const id = /^[0-9a-f]{40}(?= )/m.exec(savedConfig ?? '')?.[0] ?? world.randomName(NODE_ID_BYTES);
  // Announce an empty IP, which tells clients to keep using the address that they connected to.
  const address = { ip: '', port, busPort: busPortOf(port), hostname: '' };
  const state = createSingleNodeState({ id: bytes(id) as ByteString, address }, world.nowMs());
  state.isSingleNodeCluster = true;
  if (savedConfig !== undefined) loadNodesConf(state, savedConfig);
  const node = new LocalNode(core, state, new Bus());
  // Enable cluster routing for clients that connected while the data was loading.
  for (const session of core.clients.sessions.values()) {
    session.routing ??= newRoutingMode();
    session.refreshGuardFlags();
  }
  let known = savedConfig;
  const saveChanges = (): void => {
    const text = formatNodesConf(state);
    if (text !== known) saveConfig(text);
    known = text;
  };
  // Like redis-server, save the cluster state before replying, so that an acknowledged change survives a shutdown or a
  // crash.
  node.afterSubcommand = saveChanges;
  const tick = (): void => {
    if (core.isClosed) return;
    node.tick();
    saveChanges();
    world.setTimer(tick, TICK_MS);
  };
  tick();
}

/** Formats the state for nodes.conf: a line as in CLUSTER NODES, and a line with the epochs. */
function formatNodesConf(state: ClusterState): string {
  const { id, address, configEpoch } = state.myself;
  const slots = assignedSlotRanges(state).map(({ first, last }) =>
    first === last ? `${first}` : `${first}-${last}`,
  );
  const place = `${address.ip}:${address.port}@${address.busPort}`;
  const args = [id, place, 'myself,master', '-', 0, 0, configEpoch, 'connected', ...slots];
  const epochs = `vars currentEpoch ${state.currentEpoch} lastVoteEpoch ${state.lastVoteEpoch}`;
  return `${args.join(' ')}\n${epochs}\n`;
}

function loadNodesConf(state: ClusterState, saved: string): void {
  const [, , , , , , configEpoch, , ...ranges] = (saved.split('\n')[0] ?? '').split(' ');
  state.myself.configEpoch = Number(configEpoch) || 0;
  state.currentEpoch = Number(/currentEpoch (\d+)/.exec(saved)?.[1] ?? 0);
  state.lastVoteEpoch = Number(/lastVoteEpoch (\d+)/.exec(saved)?.[1] ?? 0);
  for (const range of ranges) {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
    for (let slot = Number(first); slot <= Number(last); slot++) state.assignSlot(slot, state.myself);
  }
}
