import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { HnswGraph } from '../../../../src/embedded/vector/search/graph.ts';
import { type Quantization, VectorRows } from '../../../../src/embedded/vector/search/rows.ts';
import { scanRows } from '../../../../src/embedded/vector/search/scan.ts';
import { normalise } from '../../../../src/embedded/vector/search/unit-vector.ts';
import { quickSample } from '../../../support/quick-sample.ts';
import { SEED } from '../../../support/seed.ts';

const DIMENSION = 24;
const EFFORT = 60;
const WANTED = 10;
const CLUSTERS = 12;

/** Returns a seeded random number generator. The seed is in the test title. */
function seededRandom(): () => number {
  const world = new ManualWorld({ seed: Number(SEED) });
  return () => world.random();
}

/** Generates clustered vectors, like real embeddings. */
function vectorSource(random: () => number): () => Float32Array {
  const any = (): Float32Array => Float32Array.from({ length: DIMENSION }, () => random() - 0.5);
  const centres = Array.from({ length: CLUSTERS }, any);
  return () => {
    const centre = centres[Math.floor(random() * CLUSTERS)]!;
    const noise = any();
    return normalise(centre.map((component, at) => component + 0.6 * noise[at]!)).components;
  };
}

/** Returns the fraction of the true nearest neighbours that a search finds. */
function recall(graph: HnswGraph, next: () => Float32Array): number {
  let found = 0;
  const searches = 40;
  for (let i = 0; i < searches; i++) {
    graph.vectors.setQuery(next());
    const { distances } = scanRows(graph.vectors, { ef: WANTED }, (row) => row);
    const limit = distances.at(-1) as number;
    found += graph
      .search({ ef: EFFORT })
      .distances.slice(0, WANTED)
      .filter((distance) => distance <= limit).length;
  }
  return found / searches / WANTED;
}

function expectConsistent(graph: HnswGraph): void {
  const wrong: string[] = [];
  for (const [level, layer] of graph.layers.entries())
    for (let row = 0; row < graph.vectors.count; row++) {
      if (!layer.has(row)) continue;
      const links = [...layer.linksOf(row)];
      if (new Set(links).size < links.length || links.includes(row))
        wrong.push(`${level}: ${row} has ${links}`);
      for (const other of links) if (!layer.isLinked(other, row)) wrong.push(`${level}: ${row} > ${other}`);
      if (level === 0 && links.length === 0 && graph.vectors.count > 1) wrong.push(`${row} is alone`);
    }
  expect(wrong).toEqual([]);
}

describe.each<Quantization>(quickSample(['float', 'byte', 'bit'], 1))(
  `nearest-neighbour graph with %s precision (seed ${SEED})`,
  (precision) => {
    it('finds almost all nearest neighbours, even after removals', () => {
      const random = seededRandom();
      const next = vectorSource(random);
      const vectors = new VectorRows(precision, DIMENSION);
      const graph = new HnswGraph(vectors, 8);
      for (let i = 0; i < 1500; i++) graph.add(vectors.add(next()), EFFORT, random());
      expectConsistent(graph);
      expect(recall(graph, next)).toBeGreaterThan(0.95);
      for (let i = 0; i < 900; i++) graph.remove(Math.floor(random() * vectors.count));
      for (let i = 0; i < 200; i++) graph.add(vectors.add(next()), EFFORT, random());
      expectConsistent(graph);
      expect(recall(graph, next)).toBeGreaterThan(0.95);
      while (vectors.count > 0) graph.remove(Math.floor(random() * vectors.count));
      expect(graph.search({ ef: 1 }).rows).toEqual([]);
    });
  },
);

describe('nearest-neighbour graph', () => {
  it('stays consistent when 300 identical vectors are added with a low limit on links per node', () => {
    const random = seededRandom();
    const vectors = new VectorRows('byte', 3);
    const graph = new HnswGraph(vectors, 4);
    for (let i = 0; i < 300; i++) graph.add(vectors.add(Float32Array.of(1, 0, 0)), 20, random());
    expectConsistent(graph);
  });

  it('returns only vectors that pass the filter, and stops at the visit limit', () => {
    const random = seededRandom();
    const next = vectorSource(random);
    const vectors = new VectorRows('float', DIMENSION);
    const graph = new HnswGraph(vectors, 16);
    for (let i = 0; i < 1000; i++) graph.add(vectors.add(next()), EFFORT, random());
    vectors.setQuery(next());
    const acceptsRow = (row: number): boolean => row % 100 === 7;
    expect(graph.search({ ef: 100, acceptsRow }).rows.toSorted((a, b) => a - b)).toEqual(
      Array.from({ length: 10 }, (_, at) => at * 100 + 7),
    );
    const visited = new Set<number>();
    graph.search({ ef: 100, maxVisited: 50, acceptsRow: (row) => visited.add(row) && false });
    expect(visited.size).toBeLessThan(50 + 32);
  });
});
