/** The parts of a `Host` that the lab and the race explorer share. */
import type { Host } from '../../base/host/host.ts';

export const VIRTUAL_HOST = {
  // Outages, delays and lost locks are deliberate.
  warn: () => {},
  warnOnce: () => {},
  setWatchdog: () => ({ cancel: () => {} }),
  clonesProcesses: () => false,
  // The tool chooses the servers of all clients. Comparing them would also change the meaning of saved replay codes and tokens.
  mayMixServerLists: () => false,
} satisfies Partial<Host>;
