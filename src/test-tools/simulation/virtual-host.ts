/** The parts of a `Host` that the lab and the race explorer share. */
import type { Host } from '../../base/host/host.ts';

export const VIRTUAL_HOST = {
  // Outages, delays and lost locks are deliberate.
  warn: () => {},
  warnOnce: () => {},
  setWatchdog: () => ({ cancel: () => {} }),
} satisfies Partial<Host>;

/**
 * Overrides for a quorum's `OverlapCheck`, which keep it from comparing its servers with those of other clients. The lab gives
 * all clients the same servers. The explorer leads all addresses to one engine, so the check would refuse the quorum.
 */
export const WITHOUT_OVERLAP_CHECK = { beforeRound: () => false };
