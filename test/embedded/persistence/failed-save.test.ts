/** Tests that a snapshot that fails, is aborted or is overtaken by a newer one never loses data silently. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { PersistenceManager } from '../../../src/embedded/persistence/persistence-manager.ts';
import { info, readSnapshot, reopen, startWithSnapshot } from './aof/simulated-engine.ts';
import { SimulatedDisk } from './snapshot/simulated-disk.ts';

const PATH = join('/data', 'dump.rdb');
const NOT_SHUT_DOWN = 'ERR Errors trying to SHUTDOWN';

function failNextOperation(disk: SimulatedDisk): void {
  disk.failsAt = disk.operations + 1;
}

/** Returns the value of `k` in the snapshot file after a power loss. */
const readSavedValue = (disk: SimulatedDisk, path = PATH) => readSnapshot(disk.afterPowerLoss(path));

const readAof = (disk: SimulatedDisk): Promise<unknown> => reopen(disk, (engine) => engine.call('GET', 'k'));

/** The disk operations with which every snapshot ends. */
const LAST_OPERATIONS = ['sync', 'close', 'rename', 'syncDirectory'] as const;

/** Starts a BGSAVE with one unsaved change, and resolves while it is waiting for this disk operation. */
async function runBackgroundSaveUntil(
  operation: (typeof LAST_OPERATIONS)[number],
  engine: Engine,
  disk: SimulatedDisk,
): Promise<void> {
  const before = disk.operations;
  // An export takes the same steps, but isn't followed by an update of the AOF's manifest.
  await engine.save(join('/backup', 'copy.rdb'));
  const operationsPerSave = disk.operations - before;
  engine.call('SET', 'k', 'old');
  const remaining = LAST_OPERATIONS.length - LAST_OPERATIONS.indexOf(operation);
  const stopsAt = disk.operations + operationsPerSave - remaining;
  disk.takesTime = true;
  engine.call('BGSAVE');
  while (disk.operations < stopsAt) await nextTurn();
}

describe('a command whose snapshot fails', () => {
  it.each([
    [['SAVE'], /^ERR$/],
    [['DEBUG', 'RELOAD'], /^ERR$/],
    [['SHUTDOWN'], NOT_SHUT_DOWN],
    [['SHUTDOWN', 'SAVE'], NOT_SHUT_DOWN],
  ] as const)('returns an error, and leaves the changes for close() to save: %j', async (request, error) => {
    const { engine, disk, log } = await startWithSnapshot();
    engine.call('SET', 'k', 'new');
    failNextOperation(disk);
    const [name, ...args]: readonly [string, ...string[]] = request;
    expect(() => engine.call(name, ...args)).toThrow(error);
    expect(log).toContainEqual(expect.stringContaining('Error trying to save the DB: ENOSPC'));
    expect(await readSavedValue(disk)).toBe('old');
    await engine.close();
    expect(await readSavedValue(disk)).toBe('new');
  });

  it('keeps the AOF on if it is CONFIG SET appendonly no', async () => {
    const { engine, disk } = await startWithSnapshot({ appendonly: true });
    failNextOperation(disk);
    expect(() => engine.call('CONFIG', 'SET', 'appendonly', 'no')).toThrow('so the AOF stays on');
    engine.call('SET', 'k', 'new');
    await engine.close();
    expect([...disk.durableFiles.keys()]).toContainEqual(expect.stringContaining('.incr.aof'));
    expect(await readAof(disk)).toBe('new');
  });
});

describe('an AOF that cannot be written', () => {
  it('stops SHUTDOWN if its fsync fails, and close() then rewrites it', async () => {
    const { engine, disk, log } = await startWithSnapshot({ appendonly: true });
    engine.call('CONFIG', 'SET', 'save', '');
    engine.call('SET', 'k', 'new');
    disk.failsToSync = true;
    expect(() => engine.call('SHUTDOWN')).toThrow(NOT_SHUT_DOWN);
    expect(log).toContainEqual(expect.stringContaining('Fail to fsync the AOF file: EIO'));
    disk.failsToSync = false;
    await engine.close();
    expect(await readAof(disk)).toBe('new');
  });

  it('makes close() reject, until the disk works again', async () => {
    const { engine, disk } = await startWithSnapshot({ appendonly: true });
    engine.call('SET', 'k', 'new');
    disk.failsToSync = true;
    await expect(engine.close()).rejects.toThrow(/the last changes are not saved in .*: EIO/);
    disk.failsToSync = false;
    await engine.close();
    expect(await readAof(disk)).toBe('new');
  });

  it('only causes a warning in close() after SHUTDOWN FORCE', async () => {
    const { engine, disk, log } = await startWithSnapshot({ appendonly: true });
    disk.roomForGrowth = 0;
    expect(() => engine.call('SET', 'k', 'new')).toThrow('MISCONF');
    engine.call('SHUTDOWN', 'FORCE');
    await engine.close();
    expect(log).toContainEqual(expect.stringMatching(/the last changes are not saved in .*No space left/));
  });

  it('is reported when the process exits, unless the last retry succeeds', async () => {
    const { engine, disk, snapshots } = await startWithSnapshot({ appendonly: true });
    engine.call('CONFIG', 'SET', 'appendfsync', 'always');
    disk.roomForGrowth = 0;
    expect(() => engine.call('SET', 'k', 'new')).toThrow('MISCONF');
    expect(snapshots.saveAtExit()).toMatch(/the last changes are not saved in .*No space left/);
    disk.roomForGrowth = Number.POSITIVE_INFINITY;
    expect(snapshots.saveAtExit()).toBeUndefined();
    expect(await readAof(disk)).toBe('new');
  });

  it('is reported when the process exits after a failed fsync, unless a new base file can be written', async () => {
    const { engine, disk, snapshots } = await startWithSnapshot({ appendonly: true, appendfsync: 'always' });
    disk.failsToSync = true;
    expect(() => engine.call('SET', 'k', 'new')).toThrow('MISCONF');
    Object.assign(disk, { failsToSync: false, failsToCreate: true });
    expect(snapshots.saveAtExit()).toMatch(/the last changes are not saved in .*ENOSPC/);
    disk.failsToCreate = false;
    expect(snapshots.saveAtExit()).toBeUndefined();
    expect(await readAof(disk)).toBe('new');
  });

  it('is not rewritten until its pending write has succeeded, so that the write is applied once', async () => {
    const { engine, disk } = await startWithSnapshot({ appendonly: true, appendfsync: 'always' });
    disk.roomForGrowth = 0;
    expect(() => engine.call('APPEND', 'k', '+')).toThrow('MISCONF');
    engine.call('BGREWRITEAOF');
    await nextTurn();
    expect(info(engine, 'aof_last_bgrewrite_status')).toBe('err');
    disk.roomForGrowth = Number.POSITIVE_INFINITY;
    await engine.close();
    expect(await readAof(disk)).toBe('old+');
  });

  it.each([0, 10])('still closes if it has only %i bytes left for its final annotation', async (room) => {
    const { engine, disk } = await startWithSnapshot({ appendonly: true, appendfsync: 'always' });
    const path = join('/data', 'appendonlydir', 'appendonly.aof.1.incr.aof');
    const before = disk.read(path);
    disk.roomForGrowth = room;
    await engine.close();
    expect(disk.read(path)).toEqual(before);
  });
});

it('a failed snapshot is reported when the process exits', async () => {
  const disk = new SimulatedDisk();
  const engine = new Engine({ clock: 'manual' });
  const snapshots = new PersistenceManager(engine.core, { directory: tmpdir(), disk });
  engine.core.persistence.set(snapshots);
  engine.call('CONFIG', 'SET', 'save', '3600 1');
  engine.call('SET', 'k', 'new');
  failNextOperation(disk);
  expect(snapshots.saveAtExit()).toMatch(/the last changes are not saved in .*ENOSPC/);
  expect(snapshots.saveAtExit()).toBeUndefined();
  expect(await readSavedValue(disk, join(tmpdir(), 'dump.rdb'))).toBe('new');
});

describe('a background snapshot', () => {
  it('that fails is retried after five seconds', async () => {
    const { engine, disk } = await startWithSnapshot();
    engine.call('CONFIG', 'SET', 'save', '1 1');
    engine.call('SET', 'k', 'new');
    failNextOperation(disk);
    engine.call('BGSAVE');
    await nextTurn();
    engine.clock.advance(4000);
    await nextTurn();
    expect(await readSavedValue(disk)).toBe('old');
    engine.clock.advance(2000);
    await nextTurn();
    expect(await readSavedValue(disk)).toBe('new');
  });

  it('finishes before the snapshot for a replica begins', async () => {
    const { engine, disk, snapshots } = await startWithSnapshot();
    engine.call('SET', 'k', 'new');
    disk.takesTime = true;
    engine.call('BGSAVE');
    const chunks: Buffer[] = [];
    let savesAtBegin: string | undefined;
    await snapshots.streamSnapshot({
      onBegin: () => void (savesAtBegin = info(engine, 'rdb_saves')),
      onChunk: async (chunk) => void chunks.push(Buffer.from(chunk)),
      valkeyVersion: undefined,
    });
    const values = [await readSavedValue(disk), await readSnapshot(Buffer.concat(chunks))];
    expect([savesAtBegin, values]).toEqual(['2', ['new', 'new']]);
  });

  it('is followed by another at the next save point if it lacks the last write, although no command follows', async () => {
    const { engine, disk } = await startWithSnapshot();
    engine.call('CONFIG', 'SET', 'save', '1 1');
    const resumeSnapshot = disk.holdNextAsyncOperation();
    engine.call('BGSAVE');
    engine.call('SET', 'k', 'new');
    engine.clock.advance(500);
    resumeSnapshot();
    await nextTurn();
    engine.clock.advance(2000);
    await nextTurn();
    expect(await readSavedValue(disk)).toBe('new');
  });

  it("to another path doesn't postpone the save points, however often it is repeated", async () => {
    const { engine, disk } = await startWithSnapshot();
    engine.call('CONFIG', 'SET', 'save', '1 1');
    engine.call('SET', 'k', 'new');
    for (let ms = 0; ms < 2_000; ms += 40) {
      await engine.save(join('/backup', 'copy.rdb'));
      engine.clock.advance(40);
    }
    expect(await readSavedValue(disk)).toBe('new');
  });

  it('is followed by another in close() if it lacks the last write', async () => {
    const { engine, disk } = await startWithSnapshot();
    disk.takesTime = true;
    engine.call('BGSAVE');
    engine.call('SET', 'k', 'new');
    await engine.close();
    expect([await readSavedValue(disk), info(engine, 'rdb_saves')]).toEqual(['new', '3']);
  });

  it('makes close() reject if a command aborts it, and the next close() saves the data', async () => {
    const disk = new SimulatedDisk();
    const engine = new Engine({ clock: 'manual' });
    // close() only reports unsaved changes if the directory exists. SimulatedDisk writes nothing to it.
    const directory = tmpdir();
    engine.core.persistence.set(new PersistenceManager(engine.core, { directory, disk }));
    engine.call('CONFIG', 'SET', 'save', '3600 1');
    engine.call('SET', 'k', 'new');
    disk.takesTime = true;
    const closed = engine.close();
    await nextTurn();
    expect(info(engine, 'rdb_bgsave_in_progress')).toBe('1');
    expect(() => engine.call('DEBUG', 'LOADAOF')).toThrow('The AOF is off');
    await expect(closed).rejects.toThrow(/the last changes are not saved in .*aborted/);
    await engine.close();
    expect(await readSavedValue(disk, join(directory, 'dump.rdb'))).toBe('new');
  });

  describe.each(LAST_OPERATIONS)('that is waiting for its %s', (operation) => {
    it.each([
      [['SHUTDOWN'], 'new'],
      [['FLUSHALL'], null],
      [['CONFIG', 'SET', 'appendonly', 'no'], 'new'],
    ] as const)('does not overwrite the newer snapshot of %j', async (request, expected) => {
      const { engine, disk } = await startWithSnapshot({ appendonly: true });
      await runBackgroundSaveUntil(operation, engine, disk);
      engine.call('SET', 'k', 'new');
      const [name, ...args]: readonly [string, ...string[]] = request;
      engine.call(name, ...args);
      for (const _ of LAST_OPERATIONS) await nextTurn();
      expect(disk.files).not.toContainEqual(expect.stringContaining('temp-'));
      expect(await readSavedValue(disk)).toBe(expected);
    });
  });

  it('that is aborted after its rename does not mark later writes as saved', async () => {
    const { engine, disk } = await startWithSnapshot();
    await runBackgroundSaveUntil('syncDirectory', engine, disk);
    engine.call('FLUSHALL');
    await nextTurn();
    engine.call('SET', 'k', 'new');
    await engine.close();
    expect(await readSavedValue(disk)).toBe('new');
  });
});

describe('close() saves the data of restore()', () => {
  async function startRestored() {
    const subject = await startWithSnapshot();
    const { engine } = subject;
    engine.call('SET', 'k', 'restored');
    const snapshot = engine.snapshot();
    engine.call('SET', 'k', 'old');
    engine.call('SAVE');
    engine.restore(snapshot);
    return subject;
  }

  it('after save(path) has written it elsewhere', async () => {
    const { engine, disk } = await startRestored();
    await engine.save(join('/backup', 'copy.rdb'));
    await engine.close();
    expect(await readSavedValue(disk)).toBe('restored');
  });

  it('after a background snapshot has failed', async () => {
    const { engine, disk } = await startRestored();
    failNextOperation(disk);
    await expect(engine.save()).rejects.toThrow('ENOSPC');
    await engine.close();
    expect(await readSavedValue(disk)).toBe('restored');
  });
});
