/** The matrix of client, protocol, decoding option and Lua type. An option must not change the reply of a typed script. */

import { inspect } from 'node:util';
import { RESP_TYPES, VerbatimString } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Cluster, ReplicaSet } from '../../../src/index.ts';
import { defineScript, type ScriptClient } from '../../../src/scripts.ts';
import { sampleCases } from '../../support/effort.ts';
import { MASTER_NAME } from '../../support/redis/redis-sentinel.ts';
import { CLIENT_ROWS, type ClientRow, SENTINEL_ROWS } from '../client-version.ts';
import { traceCalls } from '../wrapper.ts';

/** These have the same reply on every client and protocol. */
const DECLARED: Readonly<Record<string, unknown>> = {
  '7': 7,
  '-1.5': -1,
  '2^53 + 2': 2 ** 53 + 2,
  "'7'": '7',
  "'é'": 'é',
  "''": '',
  true: 1,
  false: null,
  "{ok = 'OK'}": 'OK',
  "{0, '0', {1, 'a'}, {}}": [0, '0', [1, 'a'], []],
};

/** Each library and protocol has its own form of these, which is the one to keep. */
const RESP3_VALUES = [
  '{double = 1.5}',
  '{double = 1/0}',
  '{double = -1/0}',
  '{double = 1e300}',
  "{big_number = '12345678901234567890123'}",
  "{big_number = '9007199254740993'}",
  '{map = {a = 1}}',
  "{map = {a = '1'}}",
  '{set = {a = true}}',
  "{verbatim_string = {format = 'txt', string = '7'}}",
];

const script = defineScript({
  name: 'values.lua',
  source: `return {${[...Object.keys(DECLARED), ...RESP3_VALUES].join(', ')}}`,
  keys: 1,
});

const { NUMBER, DOUBLE, BIG_NUMBER, BLOB_STRING, SIMPLE_STRING, VERBATIM_STRING, MAP, SET } = RESP_TYPES;
const TYPE_MAPPINGS = [
  { [NUMBER]: String },
  { [BLOB_STRING]: Buffer, [SIMPLE_STRING]: Buffer },
  { [DOUBLE]: String, [BIG_NUMBER]: String },
  { [MAP]: Map, [SET]: Set, [VERBATIM_STRING]: VerbatimString },
];

function listProtocols({ library, title }: ClientRow): readonly object[] {
  if (library === 'node-redis') return [{ RESP: 2 }, { RESP: 3 }];
  return title.includes('ioredis 6')
    ? [{ protocol: 2 }, { protocol: 3 }, { protocol: 3, replyMapping: 'resp3' }]
    : [{}];
}

/** Lists the options of a client, first without a decoding option, and then with each one in each place that takes it. */
function listOptions({ library, isCluster, isSentinel }: ClientRow, protocol: object): readonly object[] {
  if (library === 'ioredis')
    return [protocol, { ...protocol, stringNumbers: true }].map((each) =>
      isCluster ? { redisOptions: each } : each,
    );
  const forNodes = isCluster ? 'defaults' : isSentinel ? 'nodeClientOptions' : undefined;
  const options = TYPE_MAPPINGS.map((typeMapping) => ({ commandOptions: { typeMapping } }));
  const nested = forNodes === undefined ? [] : options.map((each) => ({ [forNodes]: each }));
  return [{}, ...options, ...nested].map((each) => ({ ...protocol, ...each }));
}

let cluster: Cluster;
let group: ReplicaSet;

beforeAll(async () => {
  [cluster, group] = await Promise.all([
    Cluster.start({ masters: 1 }),
    ReplicaSet.start({ name: MASTER_NAME, sentinels: 1 }),
  ]);
});
afterAll(() => Promise.all([cluster.close(), group.close()]));

async function callEachWay(row: ClientRow, options: object) {
  const server = row.isCluster ? cluster.nodes[0] : row.isSentinel ? group.sentinels[0] : group.master;
  const { client: opened, end } = await row.open(server?.port ?? 0, options);
  onTestFinished(async () => void (await end()));
  const client = opened as ScriptClient;
  const wrapped = traceCalls(client);
  return {
    wrapped: await Promise.all([script(wrapped, 'key'), script(wrapped, 'key')]),
    direct: (await script(client, 'key')) as unknown[],
    buffers: await script.buffer(client, 'key'),
  };
}

// node-redis 4 has no decoding options.
const ALL_ROWS = [...CLIENT_ROWS, ...SENTINEL_ROWS].filter(({ title }) => !title.includes('node-redis 4'));
const isNewest = ({ title }: ClientRow) => /newest (ioredis|node-redis) 6/.test(title);
const ROWS = [
  ...ALL_ROWS.filter(isNewest),
  ...sampleCases(
    ALL_ROWS.filter((row) => !isNewest(row)),
    3,
  ),
];

describe.each(ROWS.map((row) => [row.title, row] as const))('on %s', (_, row) => {
  it.each(listProtocols(row))('no decoding option changes a reply, with %j', async (protocol) => {
    const [plain = {}, ...others] = listOptions(row, protocol);
    const expected = await callEachWay(row, plain);
    expect(expected.direct.slice(0, -RESP3_VALUES.length)).toEqual(Object.values(DECLARED));
    expect(expected.wrapped).toEqual([expected.direct, expected.direct]);
    for (const options of others)
      expect(await callEachWay(row, options), inspect(options, { depth: 3, breakLength: Infinity })).toEqual(
        expected,
      );
  });
});
