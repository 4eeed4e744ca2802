/** An AOF with a command that can't be applied is refused, because loading the rest would lose a write. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { seedEngine } from '../../../../src/cli/data/source.ts';
import { checkPath } from '../../../../src/cli/dump/check.ts';
import { AofFileError, Engine, type LoadReport } from '../../../../src/index.ts';
import { IS_WINDOWS } from '../../../support/platform.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { captureWarnings, expectWarning } from '../../../support/warnings.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';

const FIRST = encodeCommands('SELECT 0', 'SET first 1');
const LAST = encodeCommands('SET last 1');
const SKIP = { config: { 'skip-unsupported-data': true } };

let dir = '';
let file = '';
beforeEach(() => {
  dir = createTemporaryDirectory();
  mkdirSync(join(dir, 'appendonlydir'));
  writeFileSync(
    join(dir, 'appendonlydir/appendonly.aof.manifest'),
    'file appendonly.aof.1.incr.aof seq 1 type i\n',
  );
  file = join(dir, 'appendonlydir/appendonly.aof.1.incr.aof');
});

const filesIn = (path: string) => readdirSync(path, { recursive: true }).sort();

it.each([
  [['SET k v NEWOPTION'], `'SET' at byte ${FIRST.length}, which failed (ERR syntax error)`],
  [['LPUSH first x'], `'LPUSH' at byte ${FIRST.length}, which failed (WRONGTYPE`],
  [['NEWCOMMAND k'], `'NEWCOMMAND' at byte ${FIRST.length}, which tidelock does not support`],
  [['INCR n 1 2'], `'INCR' at byte ${FIRST.length}, which tidelock does not support`],
  [['MULTI', 'INCR n', 'SET k v NEWOPTION', 'EXEC'], `'SET' in the transaction at byte ${FIRST.length}`],
])('rejects an AOF that contains the unsupported or failing commands %j', async (commands, message) => {
  const content = FIRST + encodeCommands(...commands) + LAST;
  writeFileSync(file, content);
  const before = filesIn(dir);
  const error = await Engine.open({ dir }).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(AofFileError);
  expect(error).toMatchObject({ file, offset: FIRST.length, message: expect.stringContaining(message) });
  for (const [path, fixes] of [
    [dir, false],
    [dir, true],
    [file, false],
  ] as const) {
    const verdict = await checkPath(path, { fixes });
    expect([verdict?.isIntact, verdict?.lines.at(-1)]).toEqual([false, expect.stringContaining(message)]);
  }
  await using engine = new Engine();
  await expect(seedEngine(engine, { data: dir })).rejects.toThrow(message);
  expect([filesIn(dir), readFileSync(file, 'utf8')]).toEqual([before, content]);
});

it('skips and reports commands that cannot be applied with skip-unsupported-data', async () => {
  writeFileSync(file, FIRST + encodeCommands('NEWCOMMAND a', 'NEWCOMMAND b', 'SET k v NEWOPTION') + LAST);
  const log: string[] = [];
  let report: LoadReport | undefined;
  await using engine = await Engine.open({
    dir,
    ...SKIP,
    onLog: (line) => log.push(line),
    onLoaded: (given) => (report = given),
  });
  expect(engine.call('MGET', 'first', 'k', 'last')).toEqual(['1', null, '1']);
  expect(report?.dropped?.map(({ count }) => count)).toEqual([2, 1]);
  expect(log).toContain('Not loaded: NEWCOMMAND commands that could not be applied (2 times)');
});

it('emits a process warning about skipped data if no callback receives the report', async () => {
  writeFileSync(file, FIRST + encodeCommands('NEWCOMMAND a'));
  const warnings = captureWarnings();
  await (await Engine.open({ dir, ...SKIP })).close();
  expect(warnings).toEqual([expect.stringContaining('NEWCOMMAND')]);
});

it('rejects SELECT 20 in an AOF even with skip-unsupported-data, but `tidelock check` accepts it', async () => {
  writeFileSync(file, FIRST + encodeCommands('SELECT 20') + LAST);
  await expect(Engine.open({ dir, ...SKIP })).rejects.toThrow('Increase the databases setting');
  expect((await checkPath(dir, { fixes: false }))?.isIntact).toBe(true);
});

it('opens an AOF in which tidelock 0.1 set the last bit of a 512 MiB bitmap, and reports that write as dropped', async () => {
  writeFileSync(file, FIRST + encodeCommands('SETBIT bits 4294967295 1') + LAST);
  const reports: LoadReport[] = [];
  await using engine = await Engine.open({ dir, onLoaded: (report) => reports.push(report) });
  expect(engine.call('GET', 'last')).toBe('1');
  expect(reports[0]?.dropped).toMatchObject([{ count: 1, key: 'bits' }]);
});

it('warns when an AOF loaded as data for a script ends in a truncated write', async () => {
  writeFileSync(file, FIRST + LAST.slice(0, -3));
  const print = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => print.mockRestore());
  await using engine = new Engine();
  await seedEngine(engine, { data: dir });
  expect(engine.call('KEYS', '*')).toEqual(['first']);
  expect(print.mock.calls).toEqual([[expect.stringMatching(/^Warning: The last write to .* was cut off/)]]);
});

it('opens an AOF from tidelock 0.2 that lacks the DEL for a key that expired during DEBUG RELOAD', async () => {
  writeFileSync(file, FIRST + encodeCommands('SET k text PXAT 2000', 'HSET k f v'));
  await using engine = await Engine.open({ dir });
  expect(engine.call('HGET', 'k', 'f')).toBe('v');
});

it.each([
  ['a restored hash field whose TTL was removed in time', 'HPERSIST copy FIELDS 1 f', 'HGET copy f', 'v'],
  [
    'a key that had expired before DEBUG RELOAD',
    'PEXPIRE text 1|wait|DEBUG RELOAD|APPEND text new',
    'GET text',
    'new',
  ],
])(
  'replaying the AOF on restart restores the right value for %s',
  async (_title, commands, question, expected) => {
    writeFileSync(file, '');
    const first = await Engine.open({ dir, clock: 'manual' });
    const call = (engine: Engine, line: string) => engine.call(...(line.split(' ') as [string, ...string[]]));
    for (const line of ['DEBUG SET-ACTIVE-EXPIRE 0', 'SET text old', 'HSETEX h PX 100 FIELDS 1 f v'])
      call(first, line);
    first.call('RESTORE', 'copy', 0, first.callBuffer('DUMP', 'h') as Buffer);
    for (const line of commands.split('|')) line === 'wait' ? first.clock.advance(10) : call(first, line);
    await first.close();
    await using second = await Engine.open({ dir });
    expect(call(second, question)).toBe(expected);
  },
);

it('the error for an unknown command in an AOF suggests `tidelock serve --skip-unsupported-data yes`', async () => {
  writeFileSync(file, FIRST + encodeCommands('NEWCOMMAND a'));
  await expect(Engine.open({ dir })).rejects.toThrow(
    `\`tidelock serve --dir ${IS_WINDOWS ? `"${dir}"` : dir} --skip-unsupported-data yes\``,
  );
});

it.each([
  ['JSON.ARRPOP with FORMAT', ['JSON.SET k $ [1,2]', 'JSON.ARRPOP k FORMAT EXPAND $'], 'JSON.GET k', '[1]'],
  [
    'an integer that wrapped around',
    ['JSON.SET k $ 9223372036854775807', 'JSON.NUMINCRBY k $ 1'],
    'JSON.GET k',
    '-9223372036854775808',
  ],
  ['a renamed key of DEBUG POPULATE', ['RPUSH k old', 'RENAME key:0 k', 'APPEND k new'], 'GET k', 'new'],
])('opens an AOF in which tidelock 0.3 wrote %s', async (_title, commands, question, expected) => {
  writeFileSync(file, encodeCommands(...commands));
  await using engine = await Engine.open({ dir, compat: 'redis-8.8', onLoaded: () => {} });
  expect(engine.call(...(question.split(' ') as [string]))).toBe(expected);
});

it.each([true, false])(
  'stored functions load at startup even on a machine slow enough to exceed the load timeout (appendonly: %s)',
  async (appendonly) => {
    if (!appendonly) expectWarning('TIDELOCK_FILE_KEPT');
    const library = `#!lua name=slow
    local sum = 0 for i = 1, 1e6 do sum = sum + 1 end
    redis.register_function('sum', function() return sum end)`;
    writeFileSync(file, '');
    const first = await Engine.open({ dir, appendonly, clock: 'manual' });
    first.call('FUNCTION', 'LOAD', library);
    await first.close();
    const world = new ManualWorld();
    let nowMs = 0;
    world.monotonicMs = () => (nowMs += 1000);
    await using second = await Engine.open({ dir, world });
    second.call('DEBUG', 'RELOAD');
    expect(() => second.call('FUNCTION', 'LOAD', 'REPLACE', library)).toThrow('FUNCTION LOAD timeout');
    expect(second.call('FCALL', 'sum', 0)).toBe(1e6);
  },
);

it('replays a RESTORE without the hash fields that had already expired', async () => {
  writeFileSync(file, '');
  const first = await Engine.open({ dir, clock: 'manual' });
  first.call('HSET', 'h', 'count', 5, 'other', 1);
  first.call('HPEXPIRE', 'h', 10, 'FIELDS', 1, 'count');
  const payload = first.callBuffer('DUMP', 'h') as Buffer;
  first.clock.advance(20);
  first.call('RESTORE', 'copy', 0, payload);
  first.call('HINCRBY', 'copy', 'count', 1);
  await first.close();
  await using second = await Engine.open({ dir });
  expect(second.call('HGET', 'copy', 'count')).toBe('1');
});

it('replays a BITFIELD that only created its key, because its write overflowed', async () => {
  writeFileSync(file, '');
  const first = await Engine.open({ dir });
  first.call('BITFIELD', 'bits', 'OVERFLOW', 'FAIL', 'INCRBY', 'u8', 9, -1);
  await first.close();
  await using second = await Engine.open({ dir });
  expect(second.call('STRLEN', 'bits')).toBe(3);
});

it.each([
  ['all of', 'EXEC', 3],
  ['none of', 'PING', 0],
])(
  'replays %s a transaction that is too large to hold in memory, if it ends with %s',
  async (_, last, length) => {
    const push = `RPUSH list ${'x'.repeat(200_000)}`;
    writeFileSync(file, encodeCommands('MULTI', push, push, push, last));
    await using engine = await Engine.open({ dir, save: '' });
    expect(engine.call('LLEN', 'list')).toBe(length);
  },
);

it('each file of an AOF starts in database 0, as in redis-server', async () => {
  const manifest = ['1', '2'].map((n) => `file appendonly.aof.${n}.incr.aof seq ${n} type i\n`).join('');
  writeFileSync(join(dir, 'appendonlydir/appendonly.aof.manifest'), manifest);
  writeFileSync(file, encodeCommands('SELECT 3', 'SET first 1'));
  writeFileSync(join(dir, 'appendonlydir/appendonly.aof.2.incr.aof'), LAST);
  await using engine = await Engine.open({ dir });
  expect(engine.call('KEYS', '*')).toEqual(['last']);
});
