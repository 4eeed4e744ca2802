/**
 * Whatever an engine held, it can load again and receive again with the same heap. Each step runs in a process with
 * little memory, which V8 aborts if its heap fills up.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { sampleCases } from '../../../support/effort.ts';
import { runProgram } from '../../../support/program.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const HEAP_MB = Number(process.env.TEST_HEAP_MB ?? 48);
const FILLED_FRACTION = 0.7;
const DOES_NOT_FIT = 'does not fit into the Node.js heap';

/** For each shape of data: the code that adds item `i`, and the command that counts the items. */
const SHAPES: readonly (readonly [title: string, write: string, count: string])[] = [
  ['short strings', "call('SET', 'key:' + i, 'value:' + i)", 'DBSIZE'],
  ['strings with TTLs', "call('SET', 'key:' + i, text(i, 100), 'EX', 9999)", 'DBSIZE'],
  ['long strings', "call('SET', 'key:' + i, text(i, 20000))", 'DBSIZE'],
  ['small lists', "call('RPUSH', 'key:' + i, ...items(i))", 'DBSIZE'],
  ['small sets', "call('SADD', 'key:' + i, ...items(i))", 'DBSIZE'],
  ['small hashes', "call('HSET', 'key:' + i, ...items(i).flatMap((item, at) => ['f' + at, item]))", 'DBSIZE'],
  [
    'small sorted sets',
    "call('ZADD', 'key:' + i, ...items(i).flatMap((item, at) => [at / 3, item]))",
    'DBSIZE',
  ],
  ['small streams', "call('XADD', 'key:' + i, '1-1', 'field', text(i, 50))", 'DBSIZE'],
  [
    'small JSON documents',
    "call('JSON.SET', 'key:' + i, '$', JSON.stringify({ i, items: items(i) }))",
    'DBSIZE',
  ],
  ['small vector sets', "call('VADD', 'key:' + i, 'VALUES', 2, i, 1, text(i, 2000))", 'DBSIZE'],
  ['one list', "call('RPUSH', 'k', 'element:' + i)", 'LLEN k'],
  ['one set', "call('SADD', 'k', 'member:' + i)", 'SCARD k'],
  ['one hash', "call('HSET', 'k', 'field:' + i, 'value:' + i)", 'HLEN k'],
  [
    'one hash with field TTLs',
    "call('HSETEX', 'k', 'EX', 9999, 'FIELDS', 1, 'field:' + i, 'value:' + i)",
    'HLEN k',
  ],
  ['one sorted set', "call('ZADD', 'k', i / 3, 'member:' + i)", 'ZCARD k'],
  ['one stream', "call('XADD', 'k', '*', 'field', text(i, 500))", 'XLEN k'],
  [
    'one stream with pending entries',
    `if (i === 0) call('XGROUP', 'CREATE', 'k', 'g', 0, 'MKSTREAM');
     call('XADD', 'k', '*', 'field', i);
     if (i % 50 === 49) call('XREADGROUP', 'GROUP', 'g', 'c' + (i % 3), 'STREAMS', 'k', '>')`,
    'XLEN k',
  ],
  [
    'one JSON document',
    `if (i === 0) call('JSON.SET', 'k', '$', '[]');
     call('JSON.ARRAPPEND', 'k', '$', JSON.stringify({ i, text: text(i, 100) }))`,
    'JSON.ARRLEN k',
  ],
  [
    'one vector set',
    "call('VADD', 'k', 'VALUES', 2, i % 97, i % 89, 'e' + i, 'M', 4, 'EF', 4, 'SETATTR', JSON.stringify({ text: text(i, 500) }))",
    'VCARD k',
  ],
];

const PRELUDE = `
  import { Engine } from 'tidelock';
  const until = async (test) => { while (!test()) await new Promise((resolve) => setTimeout(resolve, 20)); };
  const infoOf = (engine, field) => new RegExp(field + ':(.*)').exec(engine.call('INFO'))?.[1];
`;

/** Writes until the data takes its share of the heap, or the engine refuses more. */
const fill = (write: string): string => `
  const call = (...request) => engine.call(...request);
  const text = (i, length) => Buffer.from(String(i).padEnd(length, 'x')).toString('latin1');
  const items = (i) => Array.from({ length: 10 }, (_, at) => 'item:' + i + ':' + at);
  const usedBytes = () => (gc(), process.memoryUsage().heapUsed);
  const [startBytes, fullBytes] = [usedBytes(), ${HEAP_MB * FILLED_FRACTION} * 2 ** 20];
  try {
    for (let i = 0, end = 200, used = startBytes; used < fullBytes; used = usedBytes()) {
      if (i > 0) end += Math.ceil(Math.min(4, 0.01 + 0.8 * (fullBytes - used) / Math.max(1, used - startBytes)) * i);
      while (i < end) {
        call('MULTI');
        for (const last = Math.min(end, i + 200); i < last; i++) { ${write} }
        call('EXEC');
      }
    }
  } catch (error) {
    if (!error.message.includes('OOM')) throw error;
    try { call('DISCARD'); } catch {}
  }
  const filledFraction = usedBytes() / 2 ** 20 / ${HEAP_MB};
`;

async function run(source: string, heapMb = HEAP_MB): Promise<unknown> {
  return JSON.parse(await runProgram(PRELUDE + source, [`--max-old-space-size=${heapMb}`, '--expose-gc']));
}

describe.each(sampleCases(SHAPES, 1))('%s at 70% of the heap', (_title, write, countCommand) => {
  it('load from a snapshot, an AOF and a master, and cause an error in a smaller heap', async () => {
    const home = createTemporaryDirectory();
    const [dir, replicaDir, backup] = ['data', 'replica', 'backup.rdb'].map((name) =>
      JSON.stringify(join(home, name)),
    );
    const count = `engine.call(...${JSON.stringify(countCommand.split(' '))})`;
    const print = (value: string): string => `console.log(JSON.stringify(${value})); await engine.close();`;
    const options = "save: '', config: { 'auto-aof-rewrite-percentage': 0, appendfsync: 'no' }";

    const [filledFraction, expected] = (await run(`
      const engine = await Engine.open({ dir: ${dir}, appendonly: true, ${options} });
      ${fill(write)}
      await engine.save(${backup});
      ${print(`[filledFraction, ${count}]`)}`)) as [number, number];
    expect(filledFraction).toBeGreaterThan(0.6);

    const fromAof = `const engine = await Engine.open({ dir: ${dir}, ${options} });`;
    expect(await run(`${fromAof} engine.call('DEBUG', 'LOADAOF'); ${print(count)}`)).toBe(expected);
    const fromSnapshot = `const engine = await Engine.load(${backup});`;
    expect(await run(`${fromSnapshot} engine.call('DEBUG', 'RELOAD'); ${print(count)}`)).toBe(expected);

    await using master = await Engine.load(join(home, 'backup.rdb'));
    const { port } = await master.listen();
    const openReplica = `const engine = await Engine.open({ dir: ${replicaDir}, appendonly: true, ${options} });`;
    const sync = `
      engine.call('REPLICAOF', '127.0.0.1', ${port});
      await until(() => infoOf(engine, 'master_link_status') === 'up' || infoOf(engine, 'replica_error'));`;
    // A promotion changes the replication ID, and so does a restart with an AOF. Each is followed by a full sync.
    const syncTwice = `${openReplica} ${sync} engine.call('REPLICAOF', 'NO', 'ONE'); ${sync}`;
    const state = `[infoOf(engine, 'master_link_status'), ${count}]`;
    expect(await run(`${syncTwice} ${print(state)}`)).toEqual(['up', expected]);
    expect(await run(`${openReplica} ${print(count)}`)).toBe(expected);
    expect(String(master.call('INFO', 'stats'))).toContain('sync_full:2');

    const files = readdirSync(home, { recursive: true });
    const refusal = `.then(() => 'loaded', (error) => error.message)`;
    const refusals = `
      const messages = [await Engine.load(${backup})${refusal}, await Engine.open({ dir: ${dir} })${refusal}];
      const engine = new Engine();
      ${sync}
      ${print("[...messages, infoOf(engine, 'replica_error')]")}`;
    expect(await run(refusals, HEAP_MB / 2)).toEqual(Array(3).fill(expect.stringContaining(DOES_NOT_FIT)));
    expect(readdirSync(home, { recursive: true })).toEqual(files);
  }, 300_000);
});
