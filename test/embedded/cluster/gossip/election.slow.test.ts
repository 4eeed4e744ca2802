import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Simulation } from '../../../support/cluster/simulation.ts';
import { quickOrFull } from '../../../support/effort.ts';

/** One slot of each of the initial masters. */
const SLOTS = [0, 8000, 16_383];
/** Time for all nodes of a healed cluster to converge: enough for an election and one retry. */
const AGREEMENT_MS = 30_000;

function expectAgreement(simulation: Simulation): string {
  const [first = '', ...others] = simulation.nodes.map((_, index) => simulation.viewOf(index));
  for (const other of others) expect(other).toBe(first);
  expect(first).toMatch(/^ok\n/);
  return first;
}

describe('failure of a master', () => {
  it('promotes its replica, and the old master rejoins as a replica of the new one', () => {
    const simulation = new Simulation({ masters: 3, replicas: 1, seed: 1 });
    const [lost, , , successor] = simulation.nodes;
    simulation.stop(0);
    simulation.run(5000);
    expect(simulation.serversOf(0)).toEqual([successor?.state.myself.id]);
    simulation.start(0);
    simulation.run(5000);
    expect(lost?.state.myself.master?.id).toBe(successor?.state.myself.id);
    expectAgreement(simulation);
  });

  it('promotes the replica with the highest replication offset', () => {
    const simulation = new Simulation({ masters: 3, replicas: 2, seed: 2 });
    const newest = simulation.nodes[6];
    if (newest !== undefined) newest.data.replicationOffset = 100;
    simulation.run(2000);
    simulation.stop(0);
    simulation.run(6000);
    expect(simulation.serversOf(0)).toEqual([newest?.state.myself.id]);
  });

  it('takes the cluster down if the master has no replica', () => {
    const simulation = new Simulation({ masters: 3, replicas: 0, seed: 3 });
    simulation.stop(0);
    simulation.run(3000);
    expect(SLOTS.flatMap((slot) => simulation.serversOf(slot))).toEqual([]);
    simulation.start(0);
    simulation.run(10_000);
    expectAgreement(simulation);
  });
});

describe('replica migration', () => {
  it('gives an orphaned master a replica from a master that has two', () => {
    const simulation = new Simulation({ masters: 3, replicas: 2, seed: 5 });
    for (const replica of [3, 6]) simulation.stop(replica);
    simulation.run(10_000);
    const masters = simulation.nodes.map(({ state }) => state.myself.master?.id);
    const [orphan] = simulation.nodes;
    const working = masters.filter(
      (id, index) => id === orphan?.state.myself.id && index !== 3 && index !== 6,
    );
    expect(working).toHaveLength(1);
  });
});

describe('network partition', () => {
  it('stops the minority side from serving while the majority stays available', () => {
    const simulation = new Simulation({ masters: 3, replicas: 1, seed: 4 });
    for (const other of [1, 2, 3, 4, 5]) simulation.cut(0, other);
    simulation.run(5000);
    expect(simulation.serversOf(0)).toHaveLength(1);
    expect(simulation.nodes[0]?.state.isOk).toBe(false);
    simulation.heal();
    simulation.run(5000);
    expectAgreement(simulation);
  });
});

const MASTERS = 3;
const NODES = 9;
const node = fc.nat({ max: NODES - 1 });
const fault = fc.oneof(
  fc.record({ kind: fc.constant('stop' as const), node }),
  fc.record({ kind: fc.constant('stop' as const), node: fc.nat({ max: MASTERS - 1 }) }),
  fc.record({ kind: fc.constant('start' as const), node }),
  fc.record({ kind: fc.constant('cut' as const), node, other: node }),
  fc.record({ kind: fc.constant('heal' as const) }),
);
const faults = fc.array(fc.record({ fault, ms: fc.integer({ min: 10, max: 4000 }) }), { maxLength: 12 });

describe('random node and link failures', () => {
  it('never produce two masters in one epoch, and all nodes converge after recovery', async () => {
    await fc.assert(
      fc.property(faults, fc.integer(), (events, seed) => {
        const simulation = new Simulation({ masters: MASTERS, replicas: NODES / MASTERS - 1, seed });
        const served = new Map<number, string>();
        simulation.onChange(() => {
          for (const { state } of simulation.nodes)
            for (const slot of SLOTS) {
              if (state.slotOwners.ownerOf(slot) !== state.myself) continue;
              const { id, configEpoch: epoch } = state.myself;
              if ((served.get(epoch) ?? id) !== id) throw new Error(`epoch ${epoch} has two masters`);
              served.set(epoch, id);
            }
        });
        for (const { fault, ms } of events) {
          if (fault.kind === 'stop') simulation.stop(fault.node);
          else if (fault.kind === 'start') simulation.start(fault.node);
          else if (fault.kind === 'cut') simulation.cut(fault.node, fault.other);
          else simulation.heal();
          simulation.run(ms);
        }
        simulation.heal();
        for (let index = 0; index < NODES; index++) simulation.start(index);
        simulation.run(AGREEMENT_MS);
        expectAgreement(simulation);
      }),
      { numRuns: quickOrFull(20, 200) },
    );
  });
});
