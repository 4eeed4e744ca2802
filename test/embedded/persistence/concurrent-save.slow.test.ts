/** Tests saves that overlap with each other, with a long script, with `close()` or with the end of the process. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';
import { info, readSnapshot, reopen, startWithSnapshot } from './aof/simulated-engine.ts';

const TO_REDIS = { onBegin: () => {}, valkeyVersion: undefined };
const PATH = join('/data', 'dump.rdb');
const COPY = join('/backup', 'copy.rdb');

/** Starts a script that sets `k` to `half`, then pauses between time slices, and finally sets it to `new`. */
function startLongScript(engine: Engine): () => Promise<void> {
  const connection = new EngineConnection(engine);
  const source = `redis.call('SET', 'k', 'half')
    for i = 1, 3e7 do end
    return redis.call('SET', 'k', 'new')`;
  expect(connection.call(['EVAL', source, '0'])).toBe('');
  return () => until('the script', () => connection.received.length > 0);
}

describe('save(path)', () => {
  it('waits for a running BGSAVE, and includes the writes made since that began', async () => {
    const { engine, disk } = await startWithSnapshot();
    disk.takesTime = true;
    engine.call('BGSAVE');
    engine.call('SET', 'k', 'new');
    await engine.save(COPY);
    expect(await readSnapshot(disk.afterPowerLoss(PATH))).toBe('old');
    expect(await readSnapshot(disk.afterPowerLoss(COPY))).toBe('new');
  });

  it('rejects, and leaves no file, if FLUSHALL aborts it', async () => {
    const { engine, disk } = await startWithSnapshot();
    disk.takesTime = true;
    const saved = engine.save(COPY);
    await nextTurn();
    engine.call('FLUSHALL');
    await expect(saved).rejects.toThrow('the snapshot was aborted');
    expect(disk.files).toEqual([PATH]);
  });

  it('makes all of a file durable that is large enough to be synced in several steps', async () => {
    const { engine, disk } = await startWithSnapshot();
    engine.call('CONFIG', 'SET', 'rdbcompression', 'no');
    engine.call('SET', 'k', 'x'.repeat(9 * 2 ** 20));
    await engine.save(COPY);
    expect(await readSnapshot(disk.afterPowerLoss(COPY))).toHaveLength(9 * 2 ** 20);
  });
});

describe('close()', () => {
  it('rejects writes that its final snapshot would miss, but still answers PING', async () => {
    const { engine, disk } = await startWithSnapshot();
    const connection = new EngineConnection(engine);
    engine.call('SET', 'k', 'new');
    disk.takesTime = true;
    const closed = engine.close();
    while (info(engine, 'rdb_bgsave_in_progress') !== '1') await nextTurn();
    expect(connection.call(['SET', 'k', 'too late'])).toMatch(/^-/);
    expect(connection.call(['PING'])).toBe('+PONG\r\n');
    await closed;
    expect(await readSnapshot(disk.afterPowerLoss(PATH))).toBe('new');
  });

  it('resolves if FLUSHALL aborts its final snapshot, because that writes its own', async () => {
    const { engine, disk, snapshots } = await startWithSnapshot();
    engine.call('SET', 'k', 'new');
    disk.takesTime = true;
    const closed = engine.close();
    await nextTurn();
    snapshots.onFlushAll();
    await closed;
    expect(await readSnapshot(disk.afterPowerLoss(PATH))).toBe('new');
  });
});

describe('when the process exits without close()', () => {
  it('unsaved changes are saved', async () => {
    const { engine, disk, snapshots } = await startWithSnapshot();
    engine.call('SET', 'k', 'new');
    expect(snapshots.saveAtExit()).toBeUndefined();
    expect(await readSnapshot(disk.afterPowerLoss(PATH))).toBe('new');
  });

  it("a running script's partial writes are not saved, and the loss is reported", async () => {
    const { engine, disk, snapshots } = await startWithSnapshot();
    engine.call('SET', 'other', 'unsaved');
    const finishScript = startLongScript(engine);
    expect(snapshots.saveAtExit()).toMatch(/the last changes are not saved in .*: a script was running/);
    expect(await readSnapshot(disk.afterPowerLoss(PATH))).toBe('old');
    await finishScript();
  });
});

describe('a long script', () => {
  it('delays an AOF rewrite, whose base would otherwise contain half of its writes', async () => {
    const { engine, disk } = await startWithSnapshot({ appendonly: true, appendfsync: 'always' });
    engine.call('BGREWRITEAOF');
    const finishScript = startLongScript(engine);
    await finishScript();
    await until('the rewrite', () => info(engine, 'aof_rewrite_in_progress') === '0');
    const base = [...disk.durableFiles].findLast(([path]) => path.endsWith('.base.rdb'));
    expect(await readSnapshot(base?.[1])).toBe('new');
  });

  it("delays the snapshot for a replica's full sync", async () => {
    const { engine, snapshots } = await startWithSnapshot();
    const finishScript = startLongScript(engine);
    const chunks: Buffer[] = [];
    const streamed = snapshots.streamSnapshot({
      ...TO_REDIS,
      onChunk: async (chunk) => void chunks.push(Buffer.from(chunk)),
    });
    await Promise.all([finishScript(), streamed]);
    expect(await readSnapshot(Buffer.concat(chunks))).toBe('new');
  });
});

it("the snapshot for a replica's full sync fails if FLUSHALL aborts it, instead of ending early", async () => {
  const { engine, snapshots } = await startWithSnapshot();
  const streamed = snapshots.streamSnapshot({
    ...TO_REDIS,
    onChunk: async () => void engine.call('FLUSHALL'),
  });
  await expect(streamed).rejects.toThrow('the snapshot was aborted');
});

describe('the AOF', () => {
  it('is synced once a snapshot has finished, if no-appendfsync-on-rewrite has delayed that', async () => {
    const { engine, disk, snapshots } = await startWithSnapshot({ appendonly: true });
    engine.call('CONFIG', 'SET', 'no-appendfsync-on-rewrite', 'yes');
    const { promise: isSent, resolve: finishSending } = Promise.withResolvers<void>();
    const streamed = snapshots.streamSnapshot({ ...TO_REDIS, onChunk: () => isSent });
    engine.call('SET', 'k', 'new');
    engine.clock.advance(3000);
    await nextTurn();
    expect(await reopen(disk, (reopened) => reopened.call('GET', 'k'))).not.toBe('new');
    finishSending();
    await streamed;
    engine.clock.advance(1000);
    await nextTurn();
    expect(await reopen(disk, (reopened) => reopened.call('GET', 'k'))).toBe('new');
  });

  it('stays intact if the disk fills up while close() appends its last annotation', async () => {
    const { engine, disk } = await startWithSnapshot({ appendonly: true });
    engine.call('SET', 'k', 'new');
    const aof = disk.files.find((path) => path.endsWith('.incr.aof')) as string;
    const before = disk.read(aof);
    disk.roomForGrowth = 3;
    await engine.close();
    expect(disk.read(aof)).toEqual(before);
    expect(await reopen(disk, (reopened) => reopened.call('GET', 'k'))).toBe('new');
  });
});

it('SHUTDOWN leaves a snapshot alone that is up to date', async () => {
  const dir = createTemporaryDirectory();
  const log: string[] = [];
  const engine = await Engine.open({ dir, onLog: (message) => log.push(message) });
  for (const request of ['SET k old', 'SAVE', 'SHUTDOWN'])
    new EngineConnection(engine).call(request.split(' '));
  await engine.close();
  expect(log.join('\n')).not.toContain('final RDB snapshot');
  expect(await readSnapshot(readFileSync(join(dir, 'dump.rdb')))).toBe('old');
});

it('the exit handler saves nothing after SHUTDOWN NOSAVE', async () => {
  const { engine, disk, snapshots } = await startWithSnapshot();
  for (const request of ['SET k new', 'SHUTDOWN NOSAVE'])
    new EngineConnection(engine).call(request.split(' '));
  expect(snapshots.saveAtExit()).toBeUndefined();
  expect(await readSnapshot(disk.afterPowerLoss(PATH))).toBe('old');
});
