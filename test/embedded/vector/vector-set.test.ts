/**
 * Tests vector set behaviour that the differential tests cannot cover: propagation, copies, snapshots, AOFs and
 * replicas.
 */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Engine, type OpenOptions } from '../../../src/index.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { canonicalizeReply, isInstalled, RawConnection, requireOracle } from '../../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

/** Too many elements for a search to use a linear scan. */
const COUNT = 1200;

const valuesOf = (seed: number): string[] =>
  Array.from({ length: 8 }, (_, at) => Math.sin(seed * 7 + at * seed).toFixed(4));

/** Creates sets of every precision, one with attributes, one with a projection, and a large one. */
const REQUESTS: readonly (readonly string[])[] = [
  ...Array.from({ length: 30 }, (_, at) => at + 1).flatMap((seed) => [
    [
      'VADD',
      'bytes',
      'VALUES',
      '8',
      ...valuesOf(seed),
      `e${seed}`,
      'SETATTR',
      seed % 2 ? `{"n":${seed}}` : '',
    ],
    ['VADD', 'floats', 'VALUES', '8', ...valuesOf(seed), `e${seed}`, 'NOQUANT', 'M', '4'],
    ['VADD', 'bits', 'VALUES', '8', ...valuesOf(seed), `e${seed}`, 'BIN'],
    ['VADD', 'projected', 'REDUCE', '5', 'VALUES', '8', ...valuesOf(seed), `e${seed}`],
  ]),
  ['VREM', 'bytes', 'e7'],
  ...Array.from({ length: COUNT }, (_, at) => [
    'VADD',
    'large',
    'VALUES',
    '8',
    ...valuesOf(at + 1),
    `${at}`,
    'EF',
    '20',
  ]),
];
const KEYS = ['bytes', 'floats', 'bits', 'projected', 'large'];

/** Queries for everything that clients can observe about the sets. */
const STATE_QUERIES: readonly (readonly string[])[] = KEYS.flatMap((key) => [
  ['VCARD', key],
  ['VEMB', key, 'e3'],
  ['VGETATTR', key, 'e3'],
  ['VSIM', key, 'VALUES', '8', ...valuesOf(2.5), 'WITHSCORES', 'TRUTH', 'COUNT', '40'],
]);

function fill(engine: Engine): void {
  for (const [name = '', ...words] of REQUESTS) engine.call(name, ...words);
}

function visibleState(engine: Engine): readonly unknown[] {
  return STATE_QUERIES.map(([name = '', ...words]) => engine.call(name, ...words));
}

/** Returns the links of some elements, ignoring their order. An AOF does not preserve links. */
function linksIn(engine: Engine): readonly unknown[] {
  return KEYS.flatMap((key) =>
    ['e3', 'e20', '5', '600'].map((element) =>
      (engine.call('VLINKS', key, element) as string[][] | null)?.map((linked) => linked.toSorted()),
    ),
  );
}

describe('vector sets', () => {
  it('are identical after COPY, fork(), and DUMP and RESTORE', () => {
    const engine = new Engine();
    fill(engine);
    const before = [visibleState(engine), linksIn(engine)];
    const fork = engine.fork();
    for (const key of KEYS) {
      expect(engine.call('COPY', key, `${key}2`)).toBe(1);
      const payload = engine.callBuffer('DUMP', key) as Buffer;
      engine.call('DEL', key);
      expect(engine.call('RESTORE', key, '0', payload)).toBe('OK');
      engine.call('VREM', `${key}2`, 'e3');
    }
    expect([visibleState(engine), linksIn(engine)]).toEqual(before);
    expect([visibleState(fork), linksIn(fork)]).toEqual(before);
    expect(engine.call('VCARD', 'bytes2')).toBe(28);
  });

  it.each([
    [
      '8.0.2',
      '0781bde72da2bb1eb40002020203025001020005016305027f7f020702030200020202200202020102813f3504f33fb504f30501620502007f020702020200020202200201020302813f8000003f80000005016105027f00020702010200020202200202020302813f8000003f800000000c008ea61758966b5cec',
    ],
    [
      '8.0.6',
      '0781bde72da2bb1eb40002020203025001020005016305027f7f02080203028001000000020202200202020102813e95f61a0000000002813f3504f33fb504f30501620502007f02080202028001000000020202200201020302813f8000000000000002813f8000003f80000005016105027f0002080201028001000000020202200202020302813f8000000000000002813f8000003f800000000c003cee651238d06666',
    ],
  ])('can be restored from a DUMP payload of redis-server %s', (_version, payload) => {
    const engine = new Engine();
    engine.call('RESTORE', 'v', 0, Buffer.from(payload, 'hex'));
    expect(engine.call('VSIM', 'v', 'ELE', 'a')).toEqual(['a', 'c', 'b']);
    expect(engine.call('VLINKS', 'v', 'a')).toEqual([['b', 'c']]);
  });

  it.each<[string, Omit<OpenOptions, 'dir'>]>([
    ['a snapshot', { save: '' }],
    ['a log', { appendonly: true }],
    ['an AOF without an RDB preamble', { appendonly: true, config: { 'aof-use-rdb-preamble': 'no' } }],
  ])('survive a restart from %s', async (_title, options) => {
    const dir = createTemporaryDirectory();
    const engine = await Engine.open({ ...options, dir });
    fill(engine);
    if (options.appendonly) engine.call('BGREWRITEAOF');
    engine.call('VADD', 'bytes', 'VALUES', '8', ...valuesOf(99), 'late');
    if (!options.appendonly) await engine.save();
    const before = visibleState(engine);
    await engine.close();
    const again = await Engine.open({ ...options, dir });
    expect(visibleState(again)).toEqual(before);
    await again.close();
  });

  it('propagate only writes that change something, including vector updates', () => {
    const engine = new Engine();
    const effects: string[] = [];
    engine.on('effect', (group) => effects.push(...group.map(({ argv }) => argv.join(' '))));
    const requests = [
      'VADD v VALUES 2 1 0 a CAS',
      'VADD v VALUES 2 1 1 a',
      'VSETATTR v a {}',
      'VSETATTR v b {}',
      'VREM v b',
      'VREM v a',
    ];
    for (const [name = '', ...words] of requests.map((request) => request.split(' ')))
      engine.call(name, ...words);
    expect(effects).toEqual([...requests.slice(0, 3), 'VREM v a']);
    expect(engine.call('EXISTS', 'v')).toBe(0);
  });

  it('are unavailable when emulating a server that lacks them', () => {
    for (const compat of ['redis-7.0', 'valkey-9.1'] as const)
      expect(() => new Engine({ compat }).call('VCARD', 'v')).toThrow('unknown command');
    expect(new Engine({ compat: 'redis-8.0' }).call('VCARD', 'v')).toBe(0);
  });
});

describe.skipIf(!isInstalled('redis-server-8'))('RDB files with vector sets (needs redis-server-8)', () => {
  it('can be exchanged with redis-server, including the graph links', async () => {
    const dir = createTemporaryDirectory();
    const engine = await Engine.open({ dir, save: '', compat: 'redis-8.0' });
    fill(engine);
    await engine.save(join(dir, 'dump.rdb'));
    const ours = new EngineConnection(engine);
    // After loading a set, a server returns equidistant elements in a different order.
    const shown = (reply: string): string =>
      canonicalizeReply(reply, reply.startsWith('*') ? 'pairs' : 'exact');
    const here = STATE_QUERIES.map((question) => shown(ours.call(question)));
    const server = await requireOracle([], { dir, server: 'redis-server-8' });
    const theirs = await RawConnection.connect(server.port);
    for (const [at, question] of STATE_QUERIES.entries())
      expect(shown(await theirs.call(...question))).toBe(here[at]);
    expect(await theirs.call('SAVE')).toBe('+OK\r\n');
    const back = await Engine.load(join(dir, 'dump.rdb'));
    expect(linksIn(back)).toEqual(linksIn(engine));
    theirs.close();
    await server.stop();
    await engine.close();
  });
});
