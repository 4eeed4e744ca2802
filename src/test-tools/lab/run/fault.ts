/** Injects faults. A table defines, for each kind of fault, how it starts, how it ends, and what is recorded. */

import { US_PER_MS } from '../../../base/clock/time-units.ts';
import type { Recorder } from '../history/recorder.ts';
import type { Server } from '../instance/server.ts';
import type { Link } from '../network/link.ts';
import type { Machine } from '../world/machine.ts';
import type { Timeline } from '../world/timeline.ts';
import type { Client } from './client.ts';
import type { Fault, FaultKind } from './plan.ts';

/** The parts of the simulation that faults change. */
export interface FaultTargets {
  readonly timeline: Timeline;
  readonly recorder: Recorder;
  readonly findClient: (name: string) => Pick<Client, 'machine' | 'kill' | 'restart'> | undefined;
  readonly findServer: (name: string) => Server | undefined;
  readonly findLinks: (client: string, instance?: string) => readonly Link[];
}

/** Begins a fault; returns the function that ends it. */
type FaultStarter<Kind extends FaultKind> = (
  fault: Extract<Fault, { kind: Kind }>,
  targets: FaultTargets,
) => (() => void) | undefined;

const PARTS_PER_MILLION = 1_000_000;

const FAULT_STARTERS: { readonly [Kind in FaultKind]: FaultStarter<Kind> } = {
  pause: ({ node, forMs }, targets) =>
    pauseOrSuspendMachine(
      { node, forMs, kind: 'pause' },
      targets,
      (machine) => machine.pause(),
      (machine) => machine.resume(),
    ),
  suspend: ({ node, forMs }, targets) =>
    pauseOrSuspendMachine(
      { node, forMs, kind: 'suspend' },
      targets,
      (machine) => machine.suspend(),
      (machine) => machine.wakeFromSuspend(),
    ),
  kill: ({ node }, { findClient, findLinks, recorder }) => {
    const killed = findClient(node);
    if (killed === undefined || killed.machine.state === 'dead') return undefined;
    recorder.write({ kind: 'kill', client: node });
    killed.kill();
    for (const link of findLinks(node)) link.resetWithoutRecording();
    return () => {
      const machine = killed.machine.createRestartedMachine();
      for (const link of findLinks(node)) link.rebindClient(machine);
      recorder.write({ kind: 'restart', client: node });
      killed.restart(machine);
    };
  },
  'clock-step': ({ node, byMs }, targets) => {
    machineOf(node, targets)?.stepWallClock(byMs * US_PER_MS);
    targets.recorder.write({ kind: 'clock-step', node, byUs: byMs * US_PER_MS });
    return undefined;
  },
  'clock-rate': ({ node, driftPpm }, targets) => {
    machineOf(node, targets)?.setDrift(driftPpm);
    targets.recorder.write({ kind: 'clock-rate', node, rate: 1 + driftPpm / PARTS_PER_MILLION });
    return undefined;
  },
  crash: ({ node, losesMs }, { findServer }) => {
    const crashed = findServer(node);
    if (crashed?.engine === undefined) return undefined;
    crashed.crash();
    const loss =
      losesMs === 'all' ? losesMs : losesMs === 0 ? 'nothing' : { lossWindowUs: losesMs * US_PER_MS };
    return () => crashed.restart(loss);
  },
  failover: ({ node, lagMs }, { findServer }) => {
    findServer(node)?.failover(lagMs * US_PER_MS);
    return undefined;
  },
  lag: ({ node, byMs }, { findServer }) => {
    findServer(node)?.setReplicationLag(byMs * US_PER_MS);
    return () => findServer(node)?.setReplicationLag(0);
  },
  isolate: ({ node }, { findServer }) => {
    findServer(node)?.isolate();
    return () => findServer(node)?.rejoin();
  },
  flush: ({ node }, { findServer }) => {
    findServer(node)?.flush();
    return undefined;
  },
  snapshot: ({ node, agoMs, losesShare }, { findServer, timeline }) => {
    const crashed = findServer(node);
    if (crashed?.engine === undefined) return undefined;
    const takenAtUs = timeline.nowUs - agoMs * US_PER_MS;
    crashed.crash();
    return () => crashed.restart({ takenAtUs, missingKeyFraction: losesShare });
  },
  'slow-start': ({ node, agoMs }, { findServer, timeline }) => {
    const crashed = findServer(node);
    if (crashed?.engine === undefined) return undefined;
    const { nowUs } = timeline;
    crashed.crash();
    return () =>
      crashed.restart({ takenAtUs: nowUs - agoMs * US_PER_MS, missingKeyFraction: 0, loadingSinceUs: nowUs });
  },
  failback: ({ node, lagMs }, { findServer }) => {
    findServer(node)?.failback(lagMs * US_PER_MS);
    return undefined;
  },
  evict: ({ node }, { findServer }) => {
    findServer(node)?.evictOldestLockKey();
    return undefined;
  },
  partition: ({ client, instance, way }, targets) =>
    startLinkFault(targets.findLinks(client, instance), (link) => link.block(way)),
  slow: ({ client, instance, byMs }, targets) =>
    startLinkFault(targets.findLinks(client, instance), (link) => link.setExtraDelay(byMs * US_PER_MS)),
  loss: ({ client, instance, share }, targets) =>
    startLinkFault(targets.findLinks(client, instance), (link) => link.setLossRate(share)),
  reset: ({ client, instance }, targets) => {
    for (const link of targets.findLinks(client, instance)) link.resetConnections();
    return undefined;
  },
  unsubscribe: ({ client, instance, forMs }, targets) => {
    const links = targets.findLinks(client, instance);
    targets.recorder.write({ kind: 'unsubscribe', client, instance, forUs: forMs * US_PER_MS });
    for (const link of links) link.dropSubscriptions();
    return () => {
      for (const link of links) link.refusesSubscriptions = false;
    };
  },
};

/** A handle on the scheduled faults of a run. */
export interface ScheduledFaults {
  readonly areHealed: boolean;
  /** Schedules one more fault, which begins at `atUs` instead of its `atMs`. */
  add(fault: Fault, atUs: number): void;
  /** Ends all active faults, and cancels those that haven't started. */
  heal(): void;
}

/** Schedules the beginning and the end of every fault. */
export function scheduleFaults(faults: readonly Fault[], targets: FaultTargets): ScheduledFaults {
  const open = new Set<() => void>();
  let isHealed = false;
  const add = (fault: Fault, atUs: number) =>
    void targets.timeline.scheduleExternal(atUs, () => {
      if (isHealed) return;
      const start = FAULT_STARTERS[fault.kind] as FaultStarter<FaultKind>;
      const end = start(fault as never, targets);
      if (end === undefined) return;
      open.add(end);
      const forMs = 'forMs' in fault ? fault.forMs : 0;
      targets.timeline.scheduleExternal(targets.timeline.nowUs + forMs * US_PER_MS, () => {
        if (open.delete(end)) end();
      });
    });
  for (const fault of faults) add(fault, fault.atMs * US_PER_MS);
  return {
    add,
    get areHealed() {
      return isHealed;
    },
    heal: () => {
      isHealed = true;
      for (const end of open) end();
      open.clear();
    },
  };
}

function pauseOrSuspendMachine(
  { node, forMs, kind }: { node: string; forMs: number; kind: 'pause' | 'suspend' },
  targets: FaultTargets,
  stop: (machine: Machine) => void,
  restart: (machine: Machine) => void,
): (() => void) | undefined {
  const machine = machineOf(node, targets);
  if (machine?.state !== 'running') return undefined;
  stop(machine);
  const isClient = targets.findClient(node) !== undefined;
  if (isClient) targets.recorder.write({ kind, client: node });
  else targets.recorder.write({ kind: 'slow', instance: node, forUs: forMs * US_PER_MS });
  return () => {
    if (machine.state !== 'paused') return;
    if (isClient) targets.recorder.write({ kind: 'resume', client: node });
    restart(machine);
  };
}

function startLinkFault(links: readonly Link[], begin: (link: Link) => void): () => void {
  for (const link of links) begin(link);
  return () => {
    for (const link of links) link.heal();
  };
}

function machineOf(node: string, { findClient, findServer }: FaultTargets): Machine | undefined {
  return findClient(node)?.machine ?? findServer(node)?.machine;
}
