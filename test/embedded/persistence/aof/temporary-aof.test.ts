/** With a directory and no other option, an engine keeps every acknowledged write, and leaves only a snapshot. */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { fromText } from '../../../../src/base/bytes.ts';
import { resolveDataPath } from '../../../../src/cli/data/data-path.ts';
import { openEngine } from '../../../../src/cli/serve/open-engine.ts';
import { settingsOf } from '../../../../src/cli/serve/setting.ts';
import { Engine, type OpenOptions } from '../../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';
import { RawConnection } from '../../../support/wire/raw-connection.ts';
import { interceptFs, systemError } from '../disk/intercept-fs.ts';
import { AOF, copyDataFiles, readTree, readValue, SNAPSHOT, split, tidelock } from '../open/directories.ts';
import { info } from './simulated-engine.ts';

/** Returns a directory whose snapshot has `old` in the key `k`. */
async function createFixture(): Promise<string> {
  const dir = createTemporaryDirectory();
  await tidelock(dir, false, 'SET k old; SAVE');
  return dir;
}

/** Returns what a kill leaves after these requests. */
async function killAfter(requests: string, options: Partial<OpenOptions> = {}): Promise<string> {
  const dir = options.dir ?? (await createFixture());
  await using engine = await Engine.open({ ...options, dir });
  engine.core.config['enable-debug-command'] = 'yes';
  for (const request of split(requests)) engine.call(...request);
  return copyDataFiles(dir);
}

it.each([
  ['APPEND k +new', 'old+new'],
  ['SAVE; APPEND k +new', 'old+new'],
  ['BGSAVE; APPEND k +new', 'old+new'],
  ['APPEND k +a; SAVE; APPEND k +b', 'old+a+b'],
  ['APPEND k +a; BGREWRITEAOF; APPEND k +b', 'old+a+b'],
  ['MULTI; APPEND k +a; APPEND k +b; EXEC', 'old+a+b'],
  ['PUBLISH news hello; APPEND k +new', 'old+new'],
  ['FLUSHALL; APPEND k +new', '+new'],
  ['DEBUG RELOAD; APPEND k +new', 'old+new'],
  ['CONFIG SET appendonly yes; APPEND k +new', 'old+new'],
])('a kill after %s loses nothing, and the next close leaves only a snapshot', async (requests, value) => {
  const dir = await killAfter(requests);
  expect(await readValue({ dir })).toBe(value);
  expect([readdirSync(dir), await readValue({ dir })]).toEqual([[SNAPSHOT], value]);
});

it('keeps the writes of several runs that were all killed', async () => {
  let dir = createTemporaryDirectory();
  for (const digit of '123') dir = await killAfter(`APPEND k ${digit}`, { dir });
  expect(await readValue({ dir })).toBe('123');
});

it("doesn't give a killed engine's writes to one with another dbfilename", async () => {
  const dir = await killAfter('APPEND k +new');
  const other = { dir, dbfilename: 'other.rdb' };
  await expect(Engine.open(other)).rejects.toThrow('a killed engine with the dbfilename dump.rdb');
  expect([await readValue({ dir }), await readValue(other)]).toEqual(['old+new', 'nothing']);
});

it('accepts BGSAVE during a rewrite, and shows it as in progress until the snapshot is written', async () => {
  const dir = await createFixture();
  await using engine = await Engine.open({ dir });
  for (const request of split('SET k new; BGREWRITEAOF; BGSAVE')) engine.call(...request);
  await until('the snapshot', () =>
    String(engine.call('INFO', 'persistence')).includes('rdb_bgsave_in_progress:0'),
  );
  expect(readFileSync(join(dir, SNAPSHOT), 'latin1')).toContain('\x01k\x03new');
});

it('keeps the data of restore() across a kill', async () => {
  const dir = await createFixture();
  await using other = new Engine();
  other.call('SET', 'k', 'restored');
  await using engine = await Engine.open({ dir });
  engine.restore(other.snapshot());
  expect(await readValue({ dir: copyDataFiles(dir) })).toBe('restored');
});

it("doesn't replay a write on a key or field that had expired in the snapshot", async () => {
  const dir = createTemporaryDirectory();
  {
    await using engine = await Engine.open({ dir, clock: 'manual' });
    for (const request of split('SET k old PX 5; HSET h a 1 b 1; HPEXPIRE h 5 FIELDS 1 a'))
      engine.call(...request);
    await engine.save();
    cpSync(join(dir, SNAPSHOT), join(dir, 'expiring.rdb'));
  }
  await using engine = await Engine.open({
    dir,
    dbfilename: 'expiring.rdb',
    clock: 'manual',
    onLoading: ({ clock }) => void clock.advance(60_000),
  });
  for (const request of split('APPEND k new; HINCRBY h a 5')) engine.call(...request);
  await using again = await Engine.open({ dir: copyDataFiles(dir), dbfilename: 'expiring.rdb' });
  expect([again.call('GET', 'k'), again.call('HGET', 'h', 'a')]).toEqual(['new', '5']);
});

it.each([
  ['is gzipped', (content: Buffer) => gzipSync(content), {}],
  ['is followed by other bytes', (content: Buffer) => Buffer.concat([content, Buffer.from('x')]), {}],
  ['has a wrong checksum', (content: Buffer) => content.fill(1, content.length - 8), { checksum: false }],
])('recovers if the loaded snapshot %s', async (_title, change, options) => {
  const dir = await createFixture();
  writeFileSync(join(dir, SNAPSHOT), change(readFileSync(join(dir, SNAPSHOT))));
  expect(await readValue({ dir: await killAfter('APPEND k +new', { dir, ...options }) })).toBe('old+new');
});

it('recovers if the snapshot was deleted before the first write', async () => {
  const dir = await createFixture();
  await using engine = await Engine.open({ dir });
  rmSync(join(dir, SNAPSHOT));
  engine.call('APPEND', 'k', '+new');
  expect(await readValue({ dir: copyDataFiles(dir) })).toBe('old+new');
});

it('leaves a directory with every acknowledged write if it is killed at any disk operation', async () => {
  const dir = await createFixture();
  const states = new Map<string, { readonly copy: string; readonly allowed: readonly string[] }>();
  let allowed = ['old'];
  {
    using _interception = interceptFs(dir, ({ name }) => {
      if (name === 'read' || /stat|exists/.test(name)) return;
      const copy = copyDataFiles(dir);
      states.set(JSON.stringify([readTree(copy), allowed]), { copy, allowed });
    });
    await using engine = await Engine.open({ dir });
    for (const value of ['first', 'second']) {
      allowed = [...allowed, value];
      engine.call('SET', 'k', value);
      allowed = [value];
      engine.call('SAVE');
    }
  }
  expect(states.size).toBeGreaterThan(10);
  for (const { copy, allowed } of states.values()) expect(allowed).toContain(await readValue({ dir: copy }));
});

describe('the directory of a killed engine', () => {
  it.each([{ appendonly: false }, { save: '' }, { save: '60 1' }])(
    'moves into the snapshot with %o',
    async (options) => {
      const dir = await killAfter('SET k new');
      expect([await readValue({ dir, ...options }), readdirSync(dir)]).toEqual(['new', [SNAPSHOT]]);
    },
  );

  it('keeps its AOF for good with appendonly: true', async () => {
    const dir = await killAfter('SET k new');
    await readValue({ dir, appendonly: true });
    expect([await readValue({ dir }), readdirSync(dir)]).toEqual(['new', [AOF, SNAPSHOT]]);
  });

  it('is loaded by serve, which then keeps no AOF', async () => {
    const dir = await killAfter('SET k new');
    const settings = settingsOf([{ name: 'dir', args: [fromText(dir)], location: 'test' }]);
    await using engine = (await openEngine({ settings }, async () => {})) as Engine;
    expect(engine.call('APPEND', 'k', '!')).toBe('new!'.length);
    expect(readdirSync(copyDataFiles(dir))).toEqual([SNAPSHOT]);
  });

  it('is read from its AOF by dump and --data', async () => {
    const dir = await killAfter('SET k new');
    expect(await resolveDataPath(dir)).toBe(dir);
  });

  it('is restored as a snapshot, also over another such directory', async () => {
    const dir = await killAfter('SET k other');
    await Engine.restoreBackup(await killAfter('SET k new'), { dir });
    expect([readdirSync(dir), await readValue({ dir })]).toEqual([['before-restore-1', SNAPSHOT], 'new']);
  });

  it('asks which file to load if a backup was copied over the snapshot', async () => {
    const dir = await killAfter('SET k new');
    cpSync(join(await createFixture(), SNAPSHOT), join(dir, SNAPSHOT));
    await expect(readValue({ dir })).rejects.toThrow('may be outdated');
  });

  it('keeps the recovered writes at SHUTDOWN NOSAVE', async () => {
    const dir = await killAfter('SET k new');
    await shutDownWithoutSaving(await Engine.open({ dir }));
    expect(await readValue({ dir })).toBe('new');
  });
});

async function shutDownWithoutSaving(engine: Engine): Promise<void> {
  engine.call('SHUTDOWN', 'NOSAVE');
  await engine.close();
}

describe('a fixture stays unchanged', () => {
  it.each([
    ['reads', 'GET k; PUBLISH news hello', {}],
    ["writes with save: ''", 'SET k new', { save: '' }],
    ['writes with appendonly: false', 'SET k new', { appendonly: false }],
    ['writes with save points', 'SET k new', { save: '60 1' }],
  ])('if the process is killed after %s', async (_title, requests, options) => {
    const dir = await createFixture();
    const before = readTree(dir);
    expect(readTree(await killAfter(requests, { dir, ...options }))).toEqual(before);
  });

  it('after SHUTDOWN NOSAVE', async () => {
    const dir = await createFixture();
    const before = readTree(dir);
    const engine = await Engine.open({ dir });
    engine.call('SET', 'k', 'new');
    await shutDownWithoutSaving(engine);
    expect(readTree(dir)).toEqual(before);
  });
});

it('reports appendonly no, until CONFIG SET turns the AOF on for good', async () => {
  const dir = createTemporaryDirectory();
  const engine = await Engine.open({ dir });
  engine.call('SET', 'k', 'new');
  expect([engine.core.config.appendonly, info(engine, 'aof_enabled')]).toEqual([false, '0']);
  engine.call('CONFIG', 'SET', 'appendonly', 'yes');
  await engine.close();
  await using again = await Engine.open({ dir });
  expect([again.call('GET', 'k'), info(again, 'aof_enabled')]).toEqual(['new', '1']);
});

describe("if the AOF can't be created", () => {
  const fillDisk = (dir: string) =>
    interceptFs(dir, (call) => {
      if (call.name === 'mkdir' && basename(call.path) === AOF) throw systemError('ENOSPC', call);
    });

  it('the first write throws, and writes resume when there is room', async () => {
    const dir = await createFixture();
    await using engine = await Engine.open({ dir, clock: 'manual' });
    {
      using _fullDisk = fillDisk(dir);
      for (const value of ['+a', '+b']) expect(() => engine.call('APPEND', 'k', value)).toThrow('MISCONF');
    }
    await until('the retry', () => {
      engine.clock.advance(1_000);
      return info(engine, 'aof_last_write_status') === 'ok';
    });
    engine.call('APPEND', 'k', '+c');
    expect(await readValue({ dir: copyDataFiles(dir) })).toBe('old+a+c');
  });

  it("a client's first write isn't acknowledged", async () => {
    const dir = await createFixture();
    await using engine = await Engine.open({ dir });
    const connection = await RawConnection.connect((await engine.listen(0)).port);
    using _fullDisk = fillDisk(dir);
    await expect(connection.call('SET', 'k', 'new')).rejects.toThrow();
  });
});
