/** Single errors of the real file system at the moments when they could lose data. The slow suite tries all moments. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';
import { info } from '../aof/simulated-engine.ts';
import { type FsCall, interceptFs, systemError } from './intercept-fs.ts';

let dir = '';
beforeEach(() => {
  dir = createTemporaryDirectory();
});

function failCalls(code: string, matches: (call: FsCall) => boolean): Disposable {
  return interceptFs(dir, (call) => {
    if (matches(call)) throw systemError(code, call);
  });
}

/** Matches the first fsync of a directory after the manifest has been replaced. */
function isSyncAfterManifest(): (call: FsCall) => boolean {
  let state: 'before' | 'renamed' | 'failed' = 'before';
  return ({ name, path }) => {
    if (state === 'before' && name === 'rename' && path.includes('appendonlydir')) state = 'renamed';
    if (state !== 'renamed' || name !== 'open' || basename(path) !== 'appendonlydir') return false;
    state = 'failed';
    return true;
  };
}

async function openWithOldValue(appendonly: boolean): Promise<Engine> {
  const engine = await Engine.open({ dir, appendonly, clock: 'manual', onLog() {} });
  engine.call('SET', 'k', 'old');
  return engine;
}

async function readValue(): Promise<unknown> {
  await using engine = await Engine.open({ dir, onLog() {} });
  return engine.call('GET', 'k');
}

it.each(['dump.rdb', 'appendonly.aof'])(
  "an engine refuses to start, instead of starting empty, if it can't tell whether %s exists",
  async (name) => {
    if (name === 'dump.rdb') await (await openWithOldValue(false)).close();
    else writeFileSync(join(dir, name), encodeCommands('SET k old'));
    {
      using _ = failCalls('EIO', ({ path }) => basename(path) === name);
      await expect(Engine.open({ dir })).rejects.toThrow('EIO');
    }
    expect(await readValue()).toBe('old');
  },
);

it("close() doesn't take an inaccessible directory for a deleted one, and can be repeated", async () => {
  const engine = await openWithOldValue(false);
  {
    using _ = failCalls('ESTALE', () => true);
    await expect(engine.close()).rejects.toThrow('the last changes are not saved');
  }
  await engine.close();
  expect(await readValue()).toBe('old');
});

it("close() reports unsaved changes if the snapshot's name is longer than the file system allows", async () => {
  const engine = await Engine.open({ dir, dbfilename: `${'n'.repeat(256)}.rdb` });
  engine.call('SET', 'k', 'old');
  await expect(engine.close()).rejects.toThrow('the last changes are not saved');
  await engine.save(join(dir, 'dump.rdb'));
  engine.call('SHUTDOWN', 'NOSAVE');
  await engine.close();
  expect(await readValue()).toBe('old');
});

it('a failed background fsync stops writes until the AOF has been rewritten', async () => {
  let isFailing = false;
  using _ = failCalls('EIO', ({ name }) => isFailing && name === 'fdatasync');
  const engine = await openWithOldValue(true);
  isFailing = true;
  engine.clock.advance(1_000);
  await expect.poll(() => info(engine, 'aof_last_write_status')).toBe('err');
  isFailing = false;
  expect(() => engine.call('SET', 'k', 'new')).toThrow('Input/output error');
  await engine.close();
  expect(await readValue()).toBe('old');
});

describe('CONFIG SET appendonly no', () => {
  const turnOff = (engine: Engine) => engine.call('CONFIG', 'SET', 'appendonly', 'no');

  async function expectLaterWriteToSurvive(engine: Engine): Promise<void> {
    engine.call('SET', 'k', 'new');
    await engine.close();
    expect(await readValue()).toBe('new');
  }

  it("keeps the AOF on if its manifest can't be replaced", async () => {
    const engine = await openWithOldValue(true);
    {
      using _ = failCalls('ENOSPC', ({ name, path }) => name === 'open' && path.includes('appendonlydir'));
      expect(() => turnOff(engine)).toThrow('The AOF could not be turned off (ENOSPC');
    }
    expect(info(engine, 'aof_enabled')).toBe('1');
    await expectLaterWriteToSurvive(engine);
  });

  it.each([
    ["the replaced manifest can't be synced", isSyncAfterManifest],
    ["its files can't be deleted", () => (call: FsCall) => call.name === 'mkdir'],
  ])('turns the AOF off if %s', async (_, createMatcher) => {
    const engine = await openWithOldValue(true);
    {
      using _ = failCalls('EIO', createMatcher());
      turnOff(engine);
    }
    expect(info(engine, 'aof_enabled')).toBe('0');
    await expectLaterWriteToSurvive(engine);
  });

  it('renames an old single-file AOF, which the next start would otherwise load', async () => {
    const engine = await openWithOldValue(true);
    const path = join(dir, 'appendonly.aof');
    writeFileSync(path, encodeCommands('SET k outdated'));
    writeFileSync(`${path}.outdated`, 'earlier');
    turnOff(engine);
    await expectLaterWriteToSurvive(engine);
    expect([`${path}.outdated`, `${path}.outdated.2`].map((kept) => readFileSync(kept, 'latin1'))).toEqual([
      'earlier',
      encodeCommands('SET k outdated'),
    ]);
  });

  it('keeps a snapshot that has the name of a single-file AOF', async () => {
    const options = { dir, dbfilename: 'appendonly.aof' };
    await (await openWithOldValue(true)).close();
    const engine = await Engine.open(options);
    turnOff(engine);
    await engine.close();
    await (await Engine.open({ ...options, appendonly: false })).close();
    await using reopened = await Engine.open(options);
    expect(reopened.call('GET', 'k')).toBe('old');
  });

  it("works if the AOF's own volume became full before the first rewrite had finished", async () => {
    const engine = await openWithOldValue(false);
    let isFull = false;
    using _ = failCalls('ENOSPC', ({ name, path }) => {
      isFull ||= path.endsWith('.incr.aof');
      return isFull && name === 'open' && path.includes('appendonlydir');
    });
    engine.call('CONFIG', 'SET', 'appendonly', 'yes');
    await expect.poll(() => info(engine, 'aof_last_bgrewrite_status')).toBe('err');
    turnOff(engine);
    await expectLaterWriteToSurvive(engine);
  });
});

describe('a takeover on a full disk', () => {
  beforeEach(async () => {
    await (await openWithOldValue(true)).close();
    writeFileSync(join(dir, '.tidelock-0000000000000000.evicted'), '');
  });

  it("continues in the old AOF file if a new one can't be created", async () => {
    using _ = failCalls('ENOSPC', ({ name, path }) => name === 'open' && path.endsWith('.2.incr.aof'));
    const log: string[] = [];
    const engine = await Engine.open({ dir, save: '', onLog: (line) => log.push(line) });
    engine.call('SET', 'k', 'new');
    await engine.close();
    expect(log).toContainEqual(expect.stringContaining('The disk is full'));
    expect(await readValue()).toBe('new');
  });

  it('refuses to start if the old AOF file is already sealed, because writes to it would be ignored', async () => {
    using _ = failCalls('ENOSPC', isSyncAfterManifest());
    await expect(Engine.open({ dir })).rejects.toThrow('ENOSPC');
    expect(await readValue()).toBe('old');
  });
});

describe('an engine whose lock file was deleted', () => {
  const listLockFiles = () => readdirSync(dir).filter((name) => name.endsWith('.lock'));

  async function openAndDeleteLockFile(): Promise<Engine> {
    const engine = await openWithOldValue(true);
    for (const name of listLockFiles()) rmSync(join(dir, name));
    return engine;
  }

  it('gives up the directory if a rival claims it while the file is being replaced', async () => {
    await using engine = await openAndDeleteLockFile();
    const rival = '.tidelock-0000000000000000.lock';
    using _ = interceptFs(dir, ({ name, path }) => {
      if (name === 'open' && path.endsWith('.lock')) writeFileSync(join(dir, rival), '');
    });
    expect(() => engine.call('SET', 'k', 'new')).toThrow('MISCONF');
    expect(listLockFiles()).toEqual([rival]);
  });

  it.each(['.evicted', '.manifest'])(
    "doesn't acknowledge a write while it can't check the %s file for signs of a rival",
    async (suffix) => {
      const engine = await openAndDeleteLockFile();
      {
        using _ = failCalls('EIO', ({ path }) => path.endsWith(suffix));
        expect(() => engine.call('SET', 'k', 'new')).toThrow('MISCONF');
        expect(listLockFiles()).toEqual([]);
      }
      await engine.close();
      expect(existsSync(join(dir, 'dump.rdb'))).toBe(true);
    },
  );
});

it('close() only warns if the directory is deleted during the final snapshot', async () => {
  const log: string[] = [];
  const engine = await Engine.open({ dir, onLog: (message) => log.push(message) });
  engine.call('SET', 'k', 'old');
  using _ = interceptFs(dir, ({ name, path }) => {
    if (name === 'open' && basename(path).startsWith('temp-')) rmSync(dir, { recursive: true, force: true });
  });
  await engine.close();
  expect(log.join('\n')).toContain('no longer exists, so the unsaved changes were discarded');
});
