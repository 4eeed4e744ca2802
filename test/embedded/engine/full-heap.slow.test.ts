/**
 * Tests data that fills the heap. Each scenario runs in a process with little memory, which would crash if tidelock did
 * not reject writes.
 */
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sampleCases } from '../../support/effort.ts';
import { runProgram } from '../../support/program.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { encodeCommands } from '../../support/wire/encode-commands.ts';

const HEAP = ['--max-old-space-size=100'];
const OOM = "OOM command not allowed when used memory > 'maxmemory'.";

/** Code shared by all scenarios. `fill` repeats a write until it is rejected, and returns how many succeeded. */
const PRELUDE = `
  import { Redis } from 'ioredis';
  import { CommandError, Engine } from 'tidelock';
  const engine = new Engine();
  function attempt(action) {
    try { return action(); } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      return error.message;
    }
  }
  function fill(write, most = 5e6) {
    for (let i = 0; i < most; i++) if (String(attempt(() => write(i))).startsWith('OOM')) return i;
    throw new Error('never refused');
  }
  function goesOn() {
    engine.call('FLUSHALL');
    for (let i = 0; i < 10_000; i++) engine.call('SET', 'new' + i, 'value');
    return engine.call('DBSIZE') === 10_000;
  }
  const say = (...words) => console.log(...words);
`;

/** Each scenario prints `true` for every check that passes. */
const PROGRAMS: readonly (readonly [title: string, source: string])[] = [
  [
    'SET',
    `const count = fill((i) => engine.call('SET', 'key' + i, 'value' + i));
     let whole = engine.call('DBSIZE') === count && count > 50_000;
     for (let i = 0; i < count; i++) whole &&= engine.call('GET', 'key' + i) === 'value' + i;
     say(whole, engine.call('DEL', 'key0') === 1, goesOn());`,
  ],
  [
    'LPUSH, HSET and ZADD',
    `const text = 'x'.repeat(200);
     for (const write of [
       (i) => engine.call('LPUSH', 'k', text + i),
       (i) => engine.call('HSET', 'k', 'field' + i, text + i),
       (i) => engine.call('ZADD', 'k', i, text + i),
     ]) say(fill(write) > 10_000, goesOn());`,
  ],
  [
    'large values, written at once or grown gradually',
    `const text = 'x'.repeat(900_000);
     say(fill((i) => engine.call('SET', 'k' + i, text + i)) > 20, goesOn());
     say(fill((i) => engine.call('SETRANGE', 'k' + i, i % 1000, 'x'.repeat(500))) > 20_000, goesOn());
     say(fill((i) => engine.call('APPEND', 'k' + (i % 50_000), 'appended'.repeat(20))) > 50_000, goesOn());`,
  ],
  [
    'scripts',
    `say(fill((i) => engine.eval("for i = 1, 1000 do redis.call('SET', KEYS[1] .. i, ARGV[1] .. i) end", ['k' + i + ':'], ['v'])) > 100, goesOn());
     const endless = attempt(() => engine.eval("local i = 0 while true do i = i + 1 redis.call('SET', 'k' .. i, string.rep('v', 3000) .. i) end"));
     say(/memory/.test(endless), engine.call('STRLEN', 'k1') === 3001, goesOn());`,
  ],
  [
    'copies: fork, snapshot, restore, COPY',
    `const oom = ${JSON.stringify(OOM)};
     const copies = [];
     const tryAll = (copy) => { for (let i = 0; i < 100; i++) { const got = attempt(copy); if (got === oom) return true; copies.push(got); } };
     for (let i = 0; i < 100_000; i++) engine.call('HSET', 'h' + (i % 1000), 'field' + i, 'value' + i);
     const kept = engine.snapshot();
     const before = engine.call('DEBUG', 'DIGEST');
     say(fill((i) => engine.call('COPY', 'h' + (i % 1000), 'copy' + i)) > 100);
     engine.call('FLUSHALL');
     engine.restore(kept);
     say(engine.call('DEBUG', 'DIGEST') === before, tryAll(() => engine.fork()));
     copies.length = 0;
     say(engine.call('DEBUG', 'DIGEST') === before, goesOn());`,
  ],
  [
    'TCP and in-process clients',
    `const server = await engine.listen();
     for (const options of [{ port: server.port }, engine.ioredis()]) {
       const redis = new Redis(options);
       let refused = 0, done = 0;
       while (refused === 0) {
         const writes = Array.from({ length: 5000 }, () => redis.set('key' + done++, 'value'.repeat(40)).catch((error) => { refused += error.message === ${JSON.stringify(OOM)} ? 1 : 1e9; }));
         await Promise.all(writes);
       }
       say(refused < 1e9, (await redis.get('key0')).length === 200, await redis.dbsize() > 20_000, await redis.flushall() === 'OK', await redis.set('a', 1) === 'OK');
       redis.disconnect();
     }
     await engine.close();`,
  ],
];

describe('with a full heap, the process survives, data stays intact, and writes resume after deletions', () => {
  it.each(sampleCases(PROGRAMS, 2))('when the heap is filled through %s', async (_title, source) => {
    const said = await runProgram(PRELUDE + source, HEAP);
    expect(said).toMatch(/^(true[ \n])+$/);
  });
});

it("an AOF that doesn't fit into the heap is refused, and left unchanged", async () => {
  const dir = createTemporaryDirectory();
  const path = join(dir, 'appendonly.aof');
  const value = 'v'.repeat(1_000);
  writeFileSync(
    path,
    Array.from({ length: 60_000 }, (_, i) => encodeCommands(`SET key${i} ${value}`)).join(''),
  );
  const { size } = statSync(path);
  const said = await runProgram(
    `import { Engine } from 'tidelock';
    await Engine.open({ dir: ${JSON.stringify(dir)} }).catch((error) => console.log(error.message));`,
    ['--max-old-space-size=48'],
  );
  expect(said).toContain('does not fit into the Node.js heap');
  expect([readdirSync(dir), statSync(path).size]).toEqual([['appendonly.aof'], size]);
});
