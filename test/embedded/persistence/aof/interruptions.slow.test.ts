/** Saves and rewrites that overlap with writes, with each other, with a shutdown or with a disk failure lose no data. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { PersistenceManager } from '../../../../src/embedded/persistence/persistence-manager.ts';
import { until } from '../../../support/until.ts';
import { SimulatedDisk } from '../snapshot/simulated-disk.ts';
import { engineOn, info, reopen } from './simulated-engine.ts';

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));
const isRewriting = (engine: Engine) => info(engine, 'aof_rewrite_in_progress') === '1';
const RANGE = Array.from({ length: 1_500 }, (_, index) => index);
const FILLER = 'x'.repeat(200);

/** For each type that is written in chunks: the command that adds one element. */
const ADD: Record<string, (index: number) => [string, ...(string | number)[]]> = {
  list: (index) => ['RPUSH', 'k', FILLER + index],
  hash: (index) => ['HSET', 'k', index, FILLER],
  stream: (index) => ['XADD', 'k', `${index + 1}-0`, 'field', FILLER],
  'vector set': (index) => [
    'VADD',
    'k',
    'VALUES',
    2,
    index,
    1,
    FILLER + index,
    'M',
    4,
    'EF',
    4,
    'SETATTR',
    `{"n":${index}}`,
  ],
};

function describeData(engine: Engine): unknown {
  const type = engine.call('TYPE', 'k');
  if (type === 'stream') return [engine.call('DEBUG', 'DIGEST'), engine.call('XPENDING', 'k', 'group')];
  if (type !== 'vectorset') return engine.call('DEBUG', 'DIGEST');
  return [
    engine.call('VCARD', 'k'),
    engine.call('VGETATTR', 'k', `${FILLER}7`),
    engine.call('VEMB', 'k', `${FILLER}7`),
  ];
}

describe.each(['yes', 'no'])('with aof-use-rdb-preamble %s', (preamble) => {
  describe.each(Object.entries(ADD))('a large %s', (type, add) => {
    async function startRewrite() {
      const disk = new SimulatedDisk();
      const subject = await engineOn(disk, 'no');
      const { engine } = subject;
      engine.call('MULTI');
      for (const index of RANGE) engine.call(...add(index));
      engine.call('EXEC');
      if (type === 'stream') {
        engine.call('XGROUP', 'CREATE', 'k', 'group', 0);
        engine.call('XREADGROUP', 'GROUP', 'group', 'consumer', 'COUNT', 20, 'STREAMS', 'k', '>');
      }
      engine.call('CONFIG', 'SET', 'aof-use-rdb-preamble', preamble, 'appendfsync', 'always');
      disk.takesTime = true;
      engine.call('BGREWRITEAOF');
      return { ...subject, disk };
    }

    it('keeps the writes that arrive during a rewrite, exactly once', async () => {
      const { engine, disk } = await startRewrite();
      for (let index = RANGE.length; isRewriting(engine); await nextTurn()) engine.call(...add(index++));
      expect([info(engine, 'aof_rewrites'), info(engine, 'aof_last_bgrewrite_status')]).toEqual(['1', 'ok']);
      expect(await reopen(disk, describeData)).toEqual(describeData(engine));
    });

    it('is intact if the engine closes in the middle of a rewrite', async () => {
      const { engine, disk, snapshots } = await startRewrite();
      const isWritingBase = () =>
        disk.files.some((path) => /temp/.test(path) && (disk.read(path)?.length ?? 0) > 1_000);
      while (!isWritingBase()) await nextTurn();
      engine.call(...add(RANGE.length));
      await snapshots.close();
      expect(info(engine, 'aof_rewrites')).toBe('0');
      expect(await reopen(disk, describeData)).toEqual(describeData(engine));
    });
  });
});

it('a rewrite that is requested during a snapshot starts after it', async () => {
  const disk = new SimulatedDisk();
  const { engine } = await engineOn(disk);
  disk.takesTime = true;
  engine.call('INCR', 'n');
  engine.call('BGSAVE');
  expect(engine.call('BGREWRITEAOF')).toBe('Background append only file rewriting scheduled');
  engine.call('INCR', 'n');
  await until('the rewrite', () => {
    engine.clock.advance(100);
    return info(engine, 'aof_rewrites') === '1';
  });
  expect(await reopen(disk, (again) => again.call('GET', 'n'))).toBe('2');
});

it('the AOF is rewritten automatically when it has grown, and keeps every write', async () => {
  const disk = new SimulatedDisk();
  const { engine } = await engineOn(disk);
  engine.call('CONFIG', 'SET', 'auto-aof-rewrite-min-size', 2_000);
  let count = 0;
  await until('the rewrite', () => {
    for (let index = 0; index < 20; index++) count = engine.call('INCR', 'n') as number;
    engine.clock.advance(100);
    return info(engine, 'aof_rewrites') !== '0';
  });
  expect(await reopen(disk, (again) => again.call('GET', 'n'))).toBe(String(count));
});

it('CONFIG SET appendonly no fails if the RDB snapshot cannot be saved, or an AOF rewrite is running', async () => {
  const disk = new SimulatedDisk();
  const { engine } = await engineOn(disk);
  const turnOff = () => engine.call('CONFIG', 'SET', 'appendonly', 'no');
  engine.call('INCR', 'n');
  disk.failsAt = disk.operations + 1;
  expect(turnOff).toThrow();
  engine.call('BGREWRITEAOF');
  expect(turnOff).toThrow('in progress');
  await until('the rewrite', () => !isRewriting(engine));
  engine.call('INCR', 'n');
  expect([info(engine, 'aof_enabled'), await reopen(disk, (again) => again.call('GET', 'n'))]).toEqual([
    '1',
    '2',
  ]);
});

it('a partial write that could not be truncated is removed before the next write', async () => {
  const disk = new SimulatedDisk();
  const { engine } = await engineOn(disk);
  disk.roomForGrowth = 10;
  disk.failsToTruncate = true;
  expect(() => engine.call('RPUSH', 'list', 'a')).toThrow('MISCONF');
  disk.roomForGrowth = Number.POSITIVE_INFINITY;
  disk.failsToTruncate = false;
  engine.clock.advance(1_000);
  engine.call('RPUSH', 'list', 'b');
  expect(await reopen(disk, (again) => again.call('LRANGE', 'list', 0, -1))).toEqual(['a', 'b']);
});

it('close() rejects if the last fsync of the AOF fails, and saves the data when it is retried', async () => {
  const disk = new SimulatedDisk();
  const { engine, snapshots } = await engineOn(disk, 'no');
  engine.call('CONFIG', 'SET', 'save', '');
  engine.call('SET', 'key', 'value');
  disk.failsToSync = true;
  await expect(snapshots.close()).rejects.toThrow('They are still in memory');
  disk.failsToSync = false;
  await snapshots.close();
  expect(await reopen(disk, (again) => again.call('GET', 'key'))).toBe('value');
});

it('DEBUG RELOAD keeps the data if the snapshot cannot be written', async () => {
  const disk = new SimulatedDisk();
  const { engine } = await engineOn(disk, 'no', false);
  engine.call('SET', 'key', 'value');
  disk.failsAt = disk.operations + 1;
  expect(() => engine.call('DEBUG', 'RELOAD')).toThrow('ERR');
  expect(engine.call('GET', 'key')).toBe('value');
});

it('until the first base file is written, WAITAOF confirms nothing and DEBUG LOADAOF keeps the data', async () => {
  const disk = new SimulatedDisk();
  const engine = new Engine({ clock: 'manual', compat: 'redis-8.0' });
  engine.core.persistence.set(new PersistenceManager(engine.core, { directory: join('/data'), disk }));
  disk.takesTime = true;
  engine.call('CONFIG', 'SET', 'appendfsync', 'always', 'appendonly', 'yes');
  const isDurable = () => [...disk.durableFiles.values()].some((file) => file.includes('base.rdb seq'));
  let count = 0;
  for (; !isDurable(); await nextTurn()) {
    expect(engine.call('INCR', 'n')).toBe(++count);
    expect(engine.call('WAITAOF', 1, 0, 0)).toEqual([0, 0]);
    expect(() => engine.call('DEBUG', 'LOADAOF')).toThrow('in progress');
  }
  await until('the rewrite', () => !isRewriting(engine));
  expect(engine.call('WAITAOF', 1, 0, 0)).toEqual([1, 0]);
  expect(await reopen(disk, (again) => again.call('GET', 'n'))).toBe(String(count));
});

describe('a background fsync that is still running when a rewrite switches files', () => {
  async function rewriteDuringFsync() {
    const disk = new SimulatedDisk();
    const { engine } = await engineOn(disk, 'everysec');
    engine.call('SET', 'k', 'old'.repeat(100));
    const releaseFsync = disk.holdNextAsyncOperation();
    engine.clock.advance(1_000);
    engine.call('BGREWRITEAOF');
    await until('the rewrite', () => !isRewriting(engine));
    engine.call('SET', 'k', 'new');
    const finishFsync = (): Promise<unknown> => {
      releaseFsync();
      return nextTurn();
    };
    return { disk, engine, finishFsync };
  }

  it('is followed by an fsync of the new file', async () => {
    const { disk, engine, finishFsync } = await rewriteDuringFsync();
    await finishFsync();
    engine.clock.advance(1_000);
    await nextTurn();
    expect(await reopen(disk, (again) => again.call('GET', 'k'))).toBe('new');
  });

  it("doesn't stop writes if it fails after the AOF was turned off", async () => {
    const { disk, engine, finishFsync } = await rewriteDuringFsync();
    engine.call('CONFIG', 'SET', 'appendonly', 'no');
    disk.failsToSync = true;
    await finishFsync();
    expect(engine.call('SET', 'k', 'later')).toBe('OK');
  });

  it('stops writes if it fails, until another rewrite has succeeded', async () => {
    const { disk, engine, finishFsync } = await rewriteDuringFsync();
    disk.failsToSync = true;
    await finishFsync();
    expect(() => engine.call('SET', 'k', 'refused')).toThrow('MISCONF');
    disk.failsToSync = false;
    engine.clock.advance(1_000);
    await until('the rewrite', () => info(engine, 'aof_last_write_status') === 'ok');
    expect(await reopen(disk, (again) => again.call('GET', 'k'))).toBe('new');
  });
});

it('a write that is too large to wait for the end of its command is kept', async () => {
  const disk = new SimulatedDisk();
  const { engine } = await engineOn(disk);
  engine.call('SET', 'large', 'x'.repeat(5 * 2 ** 20));
  expect(await reopen(disk, (again) => again.call('STRLEN', 'large'))).toBe(5 * 2 ** 20);
});

it('the AOF keeps the functions that restore() brings back', async () => {
  const disk = new SimulatedDisk();
  const { engine } = await engineOn(disk);
  engine.call('FUNCTION', 'LOAD', "#!lua name=lib\nredis.register_function('f', function() return 1 end)");
  const snapshot = engine.snapshot();
  engine.call('FUNCTION', 'FLUSH');
  engine.restore(snapshot);
  engine.call('SET', 'k', 'v');
  expect(await reopen(disk, (again) => again.call('FCALL', 'f', 0))).toBe(1);
});

it('a transaction that is too large to encode stops writes until a rewrite, and leaves the AOF readable', async () => {
  const disk = new SimulatedDisk();
  const { engine } = await engineOn(disk);
  const { effects, executor } = engine.core;
  engine.call('SET', 'k', 'old');
  const recordTransaction = (): void => {
    effects.record(0, ['SET', 'k', 'partial'] as never);
    effects.record(0, ['SET', 'huge', { length: 2 ** 60 }] as never);
  };
  expect(() => executor.runInternalWork(recordTransaction)).toThrow(RangeError);
  expect(() => engine.call('SET', 'k', 'new')).toThrow('MISCONF');
  expect(await reopen(disk, (again) => again.call('GET', 'k'))).toBe('old');
  engine.clock.advance(1_000);
  await until('the rewrite', () => info(engine, 'aof_last_write_status') === 'ok');
});
