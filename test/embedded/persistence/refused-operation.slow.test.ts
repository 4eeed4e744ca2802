/** Tests that a cancelled save, a refused reload or a refused start loses no data. */
import { appendFileSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { readSnapshot } from './aof/simulated-engine.ts';

let dir = '';
beforeEach(() => {
  dir = createTemporaryDirectory();
});

const snapshotPath = (): string => join(dir, 'dump.rdb');

/** Opens an engine whose key `k` is `old` in the snapshot, and `new` in memory. */
async function openWithUnsavedChange(): Promise<Engine> {
  const engine = await Engine.open({
    dir,
    compat: 'valkey-8.1',
    appendonly: false,
    save: '3600 1',
    onLog() {},
  });
  engine.call('SET', 'k', 'old');
  engine.call('SAVE');
  engine.call('SET', 'k', 'new');
  return engine;
}

const readSavedValue = (): Promise<unknown> => readSnapshot(readFileSync(snapshotPath()));

it('BGSAVE CANCEL keeps the old snapshot, and close() still saves the change', async () => {
  const engine = await openWithUnsavedChange();
  engine.call('BGSAVE');
  expect(engine.call('BGSAVE', 'CANCEL')).toBe('Background saving cancelled');
  expect(await readSavedValue()).toBe('old');
  await engine.close();
  expect(await readSavedValue()).toBe('new');
});

it('BGSAVE CANCEL of a scheduled save leaves the change for close() to save', async () => {
  const engine = await openWithUnsavedChange();
  engine.call('MULTI');
  engine.call('BGSAVE');
  engine.call('EXEC');
  expect(engine.call('BGSAVE', 'CANCEL')).toBe('Scheduled background saving cancelled');
  await engine.close();
  expect(await readSavedValue()).toBe('new');
});

it('BGSAVE CANCEL fails if no save is running or scheduled', async () => {
  await using engine = await openWithUnsavedChange();
  expect(() => engine.call('BGSAVE', 'CANCEL')).toThrow('currently not in progress or scheduled');
});

it('DEBUG RELOAD NOSAVE keeps the data in memory if the snapshot is damaged', async () => {
  await using engine = await openWithUnsavedChange();
  writeFileSync(snapshotPath(), readFileSync(snapshotPath()).subarray(0, -12));
  expect(() => engine.call('DEBUG', 'RELOAD', 'NOSAVE')).toThrow('Error trying to load the RDB dump');
  expect(engine.call('GET', 'k')).toBe('new');
});

it('DEBUG RELOAD NOFLUSH without MERGE refuses to overwrite a key', async () => {
  await using engine = await openWithUnsavedChange();
  expect(() => engine.call('DEBUG', 'RELOAD', 'NOSAVE', 'NOFLUSH')).toThrow(
    'Error trying to load the RDB dump',
  );
  expect(engine.call('GET', 'k')).toBe('new');
});

it('DEBUG RELOAD NOFLUSH only replaces a function library with MERGE', () => {
  const engine = new Engine();
  engine.call('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function() return 1 end)");
  expect(() => engine.call('DEBUG', 'RELOAD', 'NOFLUSH')).toThrow('Error trying to load the RDB dump');
  expect(engine.call('DEBUG', 'RELOAD', 'NOFLUSH', 'MERGE')).toBe('OK');
  expect(engine.call('FCALL', 'f', 0)).toBe(1);
});

it('DEBUG RELOAD NOFLUSH adds the keys of the snapshot, with their TTLs, to those in memory', async () => {
  await using engine = await openWithUnsavedChange();
  engine.call('EXPIRE', 'k', 3600);
  engine.call('SAVE');
  engine.call('RENAME', 'k', 'other');
  engine.call('DEBUG', 'RELOAD', 'NOSAVE', 'NOFLUSH');
  expect(engine.call('MGET', 'k', 'other')).toEqual(['new', 'new']);
  expect(engine.call('TTL', 'k')).toBeGreaterThan(0);
});

it('SHUTDOWN without unsaved changes writes the snapshot again if it was deleted', async () => {
  await using engine = await openWithUnsavedChange();
  engine.call('SAVE');
  rmSync(snapshotPath());
  new EngineConnection(engine).call(['SHUTDOWN']);
  expect(await readSavedValue()).toBe('new');
});

it.each([
  { savePoints: '3600 1', expected: 'new' },
  { savePoints: '', expected: 'old' },
])(
  'SHUTDOWN with the save points $savePoints leaves the $expected value on disk',
  async ({ savePoints, expected }) => {
    await using engine = await openWithUnsavedChange();
    engine.call('CONFIG', 'SET', 'save', savePoints);
    new EngineConnection(engine).call(['SHUTDOWN']);
    expect(await readSavedValue()).toBe(expected);
  },
);

it.each([
  ['zeros', ''],
  ['a batch that claims to be longer', '#SUM:7fffffff:00000000\r\n'],
])(
  'an AOF whose unreadable tail is too long for one crash is refused, not truncated: %s',
  async (_, start) => {
    const engine = await Engine.open({ dir, appendonly: true });
    engine.call('SET', 'k', 'v');
    await engine.close();
    const path = join(dir, 'appendonlydir', 'appendonly.aof.1.incr.aof');
    appendFileSync(path, start);
    const size = statSync(path).size + 2 ** 28 + 1;
    truncateSync(path, size);
    await expect(Engine.open({ dir, appendonly: true })).rejects.toThrow('tidelock check');
    expect(statSync(path).size).toBe(size);
  },
);
