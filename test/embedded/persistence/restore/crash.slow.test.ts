/** A restore leaves either the old data or the new, whichever step is the last, and whichever step fails. */
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { sampleCases } from '../../../support/effort.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';
import { interceptFs, systemError } from '../disk/intercept-fs.ts';
import { readTree, readValue, SINGLE_FILE, SNAPSHOT, tidelock } from '../open/directories.ts';
import { listCrashStates, type Tree, writeTree } from './crash-states.ts';

let home = '';
beforeAll(async () => {
  home = createTemporaryDirectory();
  await tidelock(join(home, 'backup'), true, 'SET k new; SAVE');
});

const onLog = (): void => {};

function create(tree: Tree = {}): string {
  const dir = createTemporaryDirectory();
  writeTree(dir, tree);
  return dir;
}

const withBoth = (dir: string) => tidelock(dir, true, 'SET k stale; SAVE; SET k old');

describe.each<readonly [string, string, (dir: string) => unknown]>([
  ['a snapshot over a snapshot', SNAPSHOT, (dir) => tidelock(dir, false, 'SET k old; SAVE')],
  ['a snapshot over a snapshot and an AOF', SNAPSHOT, withBoth],
  [
    'a directory over a snapshot, an AOF and a single-file AOF',
    '.',
    (dir) => withBoth(dir).then(() => writeFileSync(join(dir, SINGLE_FILE), encodeCommands('SET k stale'))),
  ],
  ['a snapshot into an empty directory', SNAPSHOT, () => {}],
])('restoring %s', (_title, backupName, prepare) => {
  let original: Tree = {};
  let oldValue: unknown;
  const restore = (dir: string) => Engine.restoreBackup(join(home, 'backup', backupName), { dir, onLog });

  beforeAll(async () => {
    const dir = create();
    await prepare(dir);
    original = readTree(dir) as Tree;
    oldValue = await readValue({ dir, onLog });
  });

  /** Returns the value that a start loads, after checking that the old files survive a successful restore. */
  async function start(dir: string, options: { readonly appendonly?: boolean } = {}): Promise<unknown> {
    const value = await readValue({ dir, onLog, save: '', ...options });
    expect([oldValue, 'new']).toContain(value);
    expect(readdirSync(dir).filter((name) => name.endsWith('.restore'))).toEqual([]);
    if (value === 'new' && oldValue === 'old')
      expect(readTree(join(dir, 'before-restore-1'))).toEqual(original);
    return value;
  }

  it('survives a kill or a power loss after every step', async () => {
    const dir = create(original);
    const { during, after } = await listCrashStates(dir, () => restore(dir));
    const values = new Set<unknown>();
    for (const state of during) values.add(await start(create(state)));
    expect([...values]).toEqual([oldValue, 'new']);
    expect(await start(create(after))).toBe('new');

    for (const state of sampleCases(during, 4)) {
      const value = await start(create(state), { appendonly: true });
      expect(await start(create(state), { appendonly: false })).toBe(value);
      const retried = create(state);
      await restore(retried);
      expect(await start(retried)).toBe('new');
    }
  });

  it('survives a second crash during the next start', async () => {
    const dir = create(original);
    const { during } = await listCrashStates(dir, () => restore(dir));
    for (const state of sampleCases(during, 1)) {
      const value = await start(create(state));
      const again = create(state);
      // Opening fails as soon as the interrupted restore is settled, so that only those steps are listed.
      const stop = new Error('settled');
      const onProgress = (): never => {
        throw stop;
      };
      const second = await listCrashStates(again, () =>
        readValue({ dir: again, onLog, onProgress }).catch((error) => expect(error).toBe(stop)),
      );
      for (const next of [...second.during, second.after]) expect(await start(create(next))).toBe(value);
    }
  });

  it('says which data the directory has if any call fails', async () => {
    async function failCall(failing: number) {
      const dir = create(original);
      let count = 0;
      using _ = interceptFs(dir, (call) => {
        if (++count === failing) throw systemError('EIO', call);
      });
      const outcome = await restore(dir).then(
        () => 'done',
        (error: Error) => error.message,
      );
      return { dir, count, outcome };
    }
    const calls = Array.from({ length: (await failCall(0)).count }, (_, index) => index + 1);
    for (const failing of sampleCases(calls, 15)) {
      const { dir, outcome } = await failCall(failing);
      // A lock file that couldn't be removed would make the next start wait.
      const copy = create();
      cpSync(dir, copy, { recursive: true, filter: (path) => !path.endsWith('.lock') });
      expect(await start(copy), outcome).toBe(/^done$|completes it$/.test(outcome) ? 'new' : oldValue);
    }
  });
});
