/**
 * Estimates from a sweep's runs how many schedules a complete search needs at least.
 *
 * Steps that write to one resource don't commute, so each of their orders needs its own schedule. The runs form a lattice in
 * which a node is how far each caller has got, and those orders are its paths. The length of a section would be a poor guide,
 * because steps behind a row lock can't interleave.
 */

import type { Run } from '../run/runner.ts';
import type { Step } from '../runtime/actor.ts';

/** For each node and caller, the nodes to which that caller's next step has led. */
type Lattice = Map<string, readonly Set<string>[]>;

const START = '';

export class InterleavingCounter {
  /** For each caller that may lose its lock, a lattice for each resource. */
  readonly #lattices = [new Map<string, Lattice>(), new Map<string, Lattice>()];
  readonly #successorStepCounts: number[] = [];

  add({ events }: Run): void {
    const loss = events.find((event) => event.kind === 'lost lock');
    if (loss === undefined || loss.isNoticed) return;
    const steps = events.filter(
      (event): event is Step => event.kind === 'step' && !event.operations[0]?.lockRole,
    );
    this.#successorStepCounts.push(
      steps.filter(({ actor, isUnderLock }) => actor.index !== loss.caller && isUnderLock).length,
    );
    for (const resource of new Set(steps.flatMap(({ footprint }) => [...footprint.writes]))) {
      const lattices = this.#lattices[loss.caller]!;
      const lattice = lattices.getOrInsertComputed(resource, () => new Map());
      addPath(
        lattice,
        steps.filter(({ footprint }) => footprint.writes.has(resource)),
      );
    }
  }

  /** The average number of steps under the lock after a takeover. It is low if the successor finds that the work has been claimed. */
  get successorStepCount(): number {
    const counts = this.#successorStepCounts;
    return counts.reduce((sum, count) => sum + count, 0) / Math.max(1, counts.length);
  }

  count(): number {
    const countLargest = (lattices: Map<string, Lattice>) =>
      Math.max(0, ...[...lattices.values()].map((each) => countPaths(each)));
    return this.#lattices.reduce((sum, each) => sum + countLargest(each), 0);
  }
}

function addPath(lattice: Lattice, steps: readonly Step[]): void {
  const histories = ['', ''];
  let node = START;
  for (const { actor, operations, wasBlocked } of steps) {
    const successors = lattice.getOrInsertComputed(node, () => [new Set(), new Set()]);
    histories[actor.index] += `${operations[0]?.name}${wasBlocked ? '!' : ' '}`;
    node = histories.join('|');
    successors[actor.index]!.add(node);
  }
}

function countPaths(lattice: Lattice, node = START, known = new Map<string, number>()): number {
  // If the data decides what a caller does next, only one branch is possible after any given path, so take the smallest.
  const countAfter = (nodes: Set<string>) =>
    nodes.size === 0 ? 0 : Math.min(...[...nodes].map((next) => countPaths(lattice, next, known)));
  const count = known.get(node) ?? lattice.get(node)?.reduce((sum, nodes) => sum + countAfter(nodes), 0) ?? 1;
  known.set(node, count);
  return count;
}
