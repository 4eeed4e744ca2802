/** Every way to stop an engine leaves its data in the directory, whatever has happened to the files meanwhile. */
import { readdirSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import type { PersistenceManager } from '../../../src/embedded/persistence/persistence-manager.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { IS_WINDOWS } from '../../support/platform.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { info, readSnapshot } from './aof/simulated-engine.ts';

let dir = '';
beforeEach(() => void (dir = createTemporaryDirectory()));

const STOPS: Readonly<Record<string, (engine: Engine) => void>> = {
  'close()': () => {},
  SHUTDOWN: (engine) => expect(new EngineConnection(engine).call(['SHUTDOWN'])).toBe(''),
  'the exit of the process'(engine) {
    expect((engine.core.persistence.get() as PersistenceManager).saveAtExit()).toBeUndefined();
    new EngineConnection(engine).call(['SHUTDOWN', 'NOSAVE']);
  },
};

const remove = (name: string) => () => rmSync(join(dir, name), { recursive: true });

async function readValue(): Promise<unknown> {
  await using engine = await Engine.open({ dir, onLog() {} });
  return engine.call('GET', 'k');
}

describe.each(Object.entries(STOPS))('%s', (_way, stop) => {
  it.each<readonly [string, boolean, () => void]>([
    ['the snapshot was deleted', false, remove('dump.rdb')],
    ['the snapshot was truncated', false, () => truncateSync(join(dir, 'dump.rdb'), 150)],
    // Windows can't delete a directory while a file in it is open.
    ...(IS_WINDOWS ? [] : [["the AOF's directory was deleted", true, remove('appendonlydir')] as const]),
    ["the AOF's manifest was deleted", true, remove('appendonlydir/appendonly.aof.manifest')],
    ["the AOF's base file was deleted", true, remove('appendonlydir/appendonly.aof.1.base.rdb')],
  ])('saves unchanged data again if %s', async (_title, appendonly, damage) => {
    const engine = await Engine.open({ dir, appendonly, onLog() {}, ...(appendonly && { save: '' }) });
    engine.call('SET', 'k', 'v');
    if (!appendonly) engine.call('SAVE');
    damage();
    stop(engine);
    await engine.close();
    expect(await readValue()).toBe('v');
  });

  it('keeps a backup that was copied over the snapshot while the engine was running', async () => {
    const log: string[] = [];
    const engine = await Engine.open({ dir, onLog: (message) => log.push(message) });
    engine.call('SAVE');
    const backup = readFileSync(join(dir, 'dump.rdb'));
    engine.call('SET', 'k', 'v');
    engine.call('SAVE');
    writeFileSync(join(dir, 'dump.rdb'), backup);
    stop(engine);
    await engine.close();
    expect([await readValue(), readFileSync(join(dir, 'dump.rdb.outdated'))]).toEqual(['v', backup]);
    expect(log).toContainEqual(expect.stringContaining('dump.rdb.outdated'));
  });
});

it("save(path) counts as the directory's snapshot, however its path is spelled", async () => {
  const engine = await Engine.open({ dir, appendonly: true });
  engine.call('SET', 'k', 'v');
  await engine.save(relative('.', join(dir, 'dump.rdb')));
  expect(info(engine, 'rdb_changes_since_last_save')).toBe('0');
  await engine.close();
  expect(readdirSync(dir)).toEqual(['appendonlydir', 'dump.rdb']);
});

it.each([
  ['SAVE', true],
  ['FLUSHALL', true],
  ['DEBUG RELOAD NOSAVE', false],
])('a backup that was copied over the snapshot is not lost to %s', async (request, isRenamed) => {
  await using engine = await Engine.open({ dir, onLog() {} });
  engine.call('SET', 'k', 'backup');
  await engine.save(join(dir, 'backup.rdb'));
  engine.call('SAVE');
  renameSync(join(dir, 'backup.rdb'), join(dir, 'dump.rdb'));
  for (const each of [request, 'SAVE']) new EngineConnection(engine).call(each.split(' '));
  const path = join(dir, isRenamed ? 'dump.rdb.outdated' : 'dump.rdb');
  expect(await readSnapshot(readFileSync(path))).toBe('backup');
  expect(readdirSync(dir).filter((name) => name.includes('outdated'))).toHaveLength(isRenamed ? 1 : 0);
});
