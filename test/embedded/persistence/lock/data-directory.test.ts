/** Tests that a path that cannot hold data is rejected with the root cause, not with a later symptom. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { IS_WINDOWS } from '../../../support/platform.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

let dir = '';
beforeEach(() => {
  dir = createTemporaryDirectory();
});

it('the error names a directory that is in the place of the snapshot file', async () => {
  const snapshot = join(dir, 'dump.rdb');
  mkdirSync(snapshot);
  await expect(Engine.open({ dir })).rejects.toThrow(`cannot read ${snapshot}: it is a directory`);
  rmSync(snapshot, { recursive: true });
  // This is the AOF's name before Redis 7.0. redis-server also ignores a directory there.
  mkdirSync(join(dir, 'appendonly.aof'));
  await (await Engine.open({ dir, appendonly: true })).close();
});

it('the error names a file that is in the place of the AOF directory', async () => {
  writeFileSync(join(dir, 'appendonlydir'), '');
  await expect(Engine.open({ dir, appendonly: true })).rejects.toThrow(/EEXIST.*appendonlydir/);
});

// macOS has no path that even root can't create.
it.skipIf(process.platform === 'darwin')(
  'a directory that cannot be created is rejected at once',
  async () => {
    const path = IS_WINDOWS ? 'B:\\nobody\\data' : '/proc/nobody/data';
    await expect(Engine.open({ dir: path })).rejects.toThrow(
      `${path} cannot be created: ${IS_WINDOWS ? '' : 'no such file or directory'}`,
    );
  },
);

it('listen() checks a Unix socket path first, because the OS error would be misleading', async () => {
  const engine = new Engine();
  const missing = join(dir, 'run', 'x.sock');
  for (const [path, reason] of [
    [missing, `the directory ${join(dir, 'run')}/ does not exist`],
    [dir, `${dir} already exists and is a directory`],
  ] as const)
    await expect(engine.listen({ path })).rejects.toThrow(IS_WINDOWS ? 'must be a named pipe' : reason);
  await engine.close();
});
