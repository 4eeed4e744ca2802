/** Decides whether the cluster state is `ok`: all slots are served, and this node can reach a majority of masters. */
import { SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import type { ClusterStep } from '../state/cluster-step.ts';
import { isMaster, type Member } from '../state/member.ts';

/**
 * A master rejects requests for this long after starting, so that it can learn whether it was replaced. Unlike in
 * redis-server, the wait ends early once all other masters have responded.
 */
const MASTER_STARTUP_DELAY_MS = 2000;
/**
 * After being in a minority partition, a master waits before it rejoins. The delay is the node timeout, clamped to
 * these bounds.
 */
const MIN_REJOIN_DELAY_MS = 500;
const MAX_REJOIN_DELAY_MS = 5000;

export function updateClusterHealth(step: ClusterStep): void {
  const { state, nowMs } = step;
  const { myself, settings } = state;
  const masters = state.mastersWithSlots();
  state.size = Math.max(1, masters.length);
  const isStarting =
    nowMs - state.startedAtMs < MASTER_STARTUP_DELAY_MS &&
    masters.some((master) => master !== myself && master.pongReceivedAtMs < state.startedAtMs);
  if (isMaster(myself) && !state.isOk && isStarting) return;
  const reachable = masters.filter(({ health }) => health === 'ok').length;
  const isMinority = masters.length > 0 && reachable < state.quorum;
  if (isMinority) state.lastInMinorityAtMs = nowMs;
  const works = !isMinority && (!settings.requiresFullCoverage || areAllSlotsCovered(masters));
  if (works === state.isOk) return;
  const rejoinMs = Math.min(Math.max(settings.nodeTimeoutMs, MIN_REJOIN_DELAY_MS), MAX_REJOIN_DELAY_MS);
  if (works && isMaster(myself) && nowMs - state.lastInMinorityAtMs < rejoinMs) return;
  state.isOk = works;
  state.version++;
}

function areAllSlotsCovered(masters: readonly Member[]): boolean {
  const served = masters.filter(({ health }) => health !== 'failed');
  return served.reduce((sum, { slots }) => sum + slots.size, 0) === SLOT_COUNT;
}
