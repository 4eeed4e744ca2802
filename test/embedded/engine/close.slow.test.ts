/** Tests closing an engine whose data cannot be saved: data is never lost silently, and nothing hangs. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { runProgram } from '../../support/program.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

let dir = '';
beforeEach(() => {
  dir = createTemporaryDirectory();
});

/** Puts a directory at the file's path, which not even root can replace. */
const blockSnapshotFile = (directory = dir): string | undefined =>
  mkdirSync(join(directory, 'dump.rdb', 'x'), { recursive: true });
const unblockSnapshotFile = (): void => rmSync(join(dir, 'dump.rdb'), { recursive: true });

async function read(key: string, directory = dir): Promise<unknown> {
  const engine = await Engine.open({ dir: directory });
  try {
    return engine.call('GET', key);
  } finally {
    await engine.close();
  }
}

describe('close() when the final snapshot fails', () => {
  it('rejects, keeps the data, and succeeds once the file can be written', async () => {
    const engine = await Engine.open({ dir });
    engine.call('SET', 'order', 42);
    blockSnapshotFile();
    for (let attempt = 0; attempt < 2; attempt++)
      await expect(engine.close()).rejects.toThrow(
        `the last changes are not saved in the snapshot, only in the AOF in ${dir}: EISDIR`,
      );
    expect(engine.call('GET', 'order')).toBe('42');
    expect(() => engine.call('SET', 'order', 43)).toThrow('The engine is closed');
    const copy = join(dir, 'copy.rdb');
    await engine.save(copy);
    expect((await Engine.load(copy)).call('GET', 'order')).toBe('42');
    unblockSnapshotFile();
    await Promise.all([engine.close(), engine.close()]);
    await engine.close();
    expect(await read('order')).toBe('42');
  });

  it('rejects and keeps the data if the only unsaved change came from restore()', async () => {
    const engine = await Engine.open({ dir });
    engine.call('SET', 'order', 42);
    const snapshot = engine.snapshot();
    engine.call('DEL', 'order');
    await engine.save();
    engine.restore(snapshot);
    rmSync(join(dir, 'dump.rdb'));
    blockSnapshotFile();
    for (let attempt = 0; attempt < 2; attempt++) await expect(engine.close()).rejects.toThrow('not saved');
    unblockSnapshotFile();
    await engine.close();
    expect(await read('order')).toBe('42');
  });

  it('does not affect other engines', async () => {
    const directories = [dir, join(dir, 'other')];
    const engines = await Promise.all(directories.map((directory) => Engine.open({ dir: directory })));
    for (const engine of engines) engine.call('SET', 'order', 42);
    blockSnapshotFile();
    const ends = await Promise.allSettled(engines.map((engine) => engine.close()));
    expect(ends.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
    expect(await read('order', directories[1])).toBe('42');
    unblockSnapshotFile();
    await engines[0]?.close();
  });

  it('resolves if the data directory was removed, as in test cleanup', async () => {
    const log: string[] = [];
    const engine = await Engine.open({ dir, onLog: (line) => log.push(line) });
    engine.call('SET', 'order', 42);
    rmSync(dir, { recursive: true });
    await engine.close();
    expect(log).toContain(`${dir} no longer exists, so the unsaved changes were discarded`);
  });

  it('resolves if the AOF contains all the data', async () => {
    const engine = await Engine.open({ dir, appendonly: true });
    engine.call('SET', 'order', 42);
    blockSnapshotFile();
    await engine.close();
    unblockSnapshotFile();
    expect(await read('order')).toBe('42');
  });
});

it('preserves the data when the AOF was enabled just before close()', async () => {
  const engine = await Engine.open({ dir, save: '' });
  engine.call('SET', 'order', 42);
  engine.call('CONFIG', 'SET', 'appendonly', 'yes');
  await engine.close();
  expect(await read('order')).toBe('42');
});

it.each([
  ['without close', ''],
  ['by process.exit', 'process.exit(0);'],
  // With a server, a timer and a client that would keep the process alive.
  [
    'after a close that failed',
    "await engine.listen({ port: 0 }); engine.ioredis(); await engine.close().catch(() => console.error('rejected'));",
  ],
])("a process that exits %s prints an error about the changes that it couldn't save", async (how, ending) => {
  const source = `
    import { mkdirSync } from 'node:fs';
    import { Engine } from 'tidelock';
    const engine = await Engine.open({ dir: ${JSON.stringify(dir)} });
    engine.call('SET', 'a', 1);
    mkdirSync(${JSON.stringify(join(dir, 'dump.rdb', 'x'))}, { recursive: true });
    ${ending}`;
  const error = await runProgram(source).then(
    () => undefined,
    (failure: { readonly code: number; readonly stderr: string }) => failure,
  );
  expect(error?.code).toBe(1);
  expect(error?.stderr).toContain(
    `tidelock: the last changes are not saved in the snapshot, only in the AOF in ${dir}: EISDIR`,
  );
  expect(error?.stderr.includes('rejected')).toBe(how.includes('close that failed'));
});
