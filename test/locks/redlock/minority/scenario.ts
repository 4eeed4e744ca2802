/** Runs one workload on six clients while a minority of the servers is faulty, and reports what the callers saw. */
import type DropIn from '../../../../src/node-redlock.ts';
import type { LockOptions, Redlock } from '../../../../src/redlock.ts';
import { DISTANCES, type Link, type LinkState, Network } from '../../../support/redlock/virtual-network.ts';

const CLIENTS = 6;
const TTL_MS = 10_000;
/** Waits are measured from this long after the fault. */
const DETECTION_MS = 1_000;
const FLAP_MS = 700;

/** The classes of one version of tidelock. */
export interface Version {
  readonly Redlock: typeof Redlock;
  readonly DropIn: typeof DropIn;
}

const setAll = (state: LinkState) => (links: readonly Link[]) => {
  for (const link of links) link.setState(state);
};

/** Each is given all connections to one server. */
export const FAULTS = {
  none: () => {},
  refused: setAll('refused'),
  silent: setAll('silent'),
  slow: setAll('slow'),
  'replying with errors': setAll('errors'),
  'down from the start': setAll('refused'),
  'cut off from some clients': (links) => setAll('silent')(links.filter((_, client) => client % 2 === 0)),
  flapping: function flap(links, network, isUp = false): void {
    setAll(isUp ? 'up' : 'refused')(links);
    network.after(FLAP_MS, () => flap(links, network, !isUp));
  },
} satisfies Record<string, (links: readonly Link[], network: Network, isUp?: boolean) => void>;

/** Runs `work` under a lock, and resolves to whether it did. Only a call that doesn't wait may skip it. */
type Call = (client: Client, name: string, work: () => Promise<void>, waits: boolean) => Promise<boolean>;

interface Client {
  readonly index: number;
  readonly locks: Redlock;
  readonly dropIn: DropIn;
}

const callWith =
  (optionsOf: (client: Client) => LockOptions, namesOf = (name: string) => [name]): Call =>
  async (client, name, work, waits) =>
    waits
      ? client.locks.using(namesOf(name), optionsOf(client), work).then(() => true)
      : (await client.locks.tryUsing(namesOf(name), optionsOf(client), work)).ran;

export const CALLS = {
  mutex: callWith(() => ({})),
  fair: callWith(() => ({ fair: true })),
  'read-write': callWith(({ index }) => ({ shared: index < CLIENTS / 2 })),
  semaphore: callWith(() => ({ permits: 2 })),
  'two names': callWith(
    () => ({}),
    (name) => [name, `${name}:other`],
  ),
  runOnce: async ({ locks }, name, work) => (await locks.runOnce(name, { periodMs: 60_000 }, work)).ran,
  'drop-in': ({ dropIn }, name, work, waits) =>
    dropIn.using([name], TTL_MS, { retryCount: waits ? 50 : 0 }, work).then(
      () => true,
      (error: Error) => {
        if ((error.cause as { isContention?: boolean } | undefined)?.isContention && !waits) return false;
        throw error;
      },
    ),
} satisfies Record<string, Call>;

export interface Scenario {
  readonly workload: keyof typeof WORKLOADS;
  readonly call: keyof typeof CALLS;
  readonly fault: keyof typeof FAULTS;
  readonly servers: 3 | 5;
  readonly distance: keyof typeof DISTANCES;
  readonly seed: number;
}

export interface Observations {
  /** How long each call took, apart from its work. */
  readonly waitsMs: number[];
  readonly errors: Error[];
  /** The races in which every client was told that the lock is taken. */
  unwonRaces: number;
}

interface Run {
  readonly network: Network;
  readonly clients: readonly Client[];
  /** The longest round trip to a healthy server. */
  readonly roundTripMs: number;
  readonly startFault: () => void;
  /** Makes a call, and records its duration or its error. */
  readonly call: (
    client: Client,
    name: string,
    work: () => Promise<void>,
    waits: boolean,
  ) => Promise<boolean | undefined>;
  readonly seen: Observations;
}

const times = <T>(length: number, create: (index: number) => T) =>
  Array.from({ length }, (_, index) => create(index));

/** All clients ask for a free lock within one round trip, and don't wait for each other. */
function race({ network, clients, roundTripMs, call }: Run, name: string, work: () => Promise<void>) {
  const startsMs = clients.map(() => roundTripMs * network.random());
  return Promise.all(
    clients.map((client) =>
      network.sleep(startsMs[client.index]!).then(() => call(client, name, work, false)),
    ),
  );
}

export const WORKLOADS = {
  /** The winners of races, some with a bare majority, keep their locks for longer than the TTL after the fault. */
  async hold(run: Run) {
    const end = run.network.sleep(2_000).then(() => {
      run.startFault();
      return run.network.sleep(1.2 * TTL_MS);
    });
    await Promise.all(
      times(8, (index) => run.network.sleep(50 * index).then(() => race(run, `job${index}`, () => end))),
    );
  },

  async race(run: Run) {
    const { network, seen } = run;
    run.startFault();
    const races = times(30, async (index) => {
      await network.sleep(300 * index);
      const outcomes = await race(run, `job${index}`, () => network.sleep(500));
      if (outcomes.every((ran) => ran === false)) seen.unwonRaces++;
    });
    await Promise.all(races);
  },

  /** Calls arrive at random, and keep one lock busy for about a third of the time. */
  async wait({ network, clients, roundTripMs, startFault, call }: Run) {
    const holdMs = 20 + roundTripMs;
    const calls: Promise<unknown>[] = [];
    startFault();
    for (let count = 0; count < 200; count++) {
      calls.push(
        call(clients[Math.floor(network.random() * CLIENTS)]!, 'job', () => network.sleep(holdMs), true),
      );
      await network.sleep(-3 * (holdMs + 2 * roundTripMs) * Math.log(1 - network.random()));
    }
    await Promise.all(calls);
  },
};

export async function runScenario(version: Version, scenario: Scenario): Promise<Observations> {
  const { workload, fault, servers, distance, seed } = scenario;
  const network = new Network(servers, DISTANCES[distance], seed);
  const createClient = (index: number): Client => {
    const instances = network.connect();
    return {
      index,
      locks: new version.Redlock(instances, { world: network.world }),
      dropIn: new version.DropIn(instances as never),
    };
  };
  const warmUp = (client: Client) =>
    CALLS[scenario.call](client, `warm${client.index}`, () => network.sleep(50), true);
  // A new quorum only starts when all its servers have answered.
  await network.run(warmUp(createClient(-1)));
  const clients = times(CLIENTS, createClient);
  const seen: Observations = { waitsMs: [], errors: [], unwonRaces: 0 };
  let faultAtMs: number | undefined;
  const startFault = () => {
    if (faultAtMs !== undefined) return;
    faultAtMs = network.nowMs;
    for (let offset = 0; offset < (servers - 1) / 2; offset++)
      FAULTS[fault](
        network.links.map((links) => links[(seed + offset) % servers]!),
        network,
      );
  };
  const call: Run['call'] = async (client, name, work, waits) => {
    const startMs = network.nowMs;
    let [workStartMs, workEndMs] = [startMs, startMs];
    const timedWork = async () => {
      workStartMs = network.nowMs;
      await work();
      workEndMs = network.nowMs;
    };
    const ran = await CALLS[scenario.call](client, name, timedWork, waits).catch(
      (error: Error) => void seen.errors.push(error),
    );
    const isMeasured = (atMs: number) => atMs >= (faultAtMs ?? Number.POSITIVE_INFINITY) + DETECTION_MS;
    if (isMeasured(workEndMs))
      seen.waitsMs.push((isMeasured(startMs) ? workStartMs - startMs : 0) + network.nowMs - workEndMs);
    return ran;
  };
  if (fault === 'down from the start') startFault();
  else await network.run(Promise.all(clients.map(warmUp)));
  await network.run(
    WORKLOADS[workload]({ network, clients, roundTripMs: DISTANCES[distance][1], startFault, call, seen }),
  );
  return seen;
}

export function percentile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) * share)] ?? 0;
}
