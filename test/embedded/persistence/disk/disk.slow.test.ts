/** Snapshots and the AOF on file systems with other rules than those of Linux, which a patched node:fs simulates. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runProgram } from '../../../support/program.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const PROGRAM = `
  import fs from 'node:fs';
  import { syncBuiltinESMExports } from 'node:module';
  import { tmpdir } from 'node:os';
  import { join } from 'node:path';
  let code = '';
  const refuse = () => { throw Object.assign(new Error(code + ': fsync'), { code }); };
  const { fsyncSync } = fs;
  const { open } = fs.promises;
  fs.fsyncSync = (fd) => (fs.fstatSync(fd).isDirectory() ? refuse() : fsyncSync(fd));
  fs.promises.open = async (...given) => {
    const handle = await open(...given);
    if ((await handle.stat()).isDirectory()) handle.sync = async () => refuse();
    return handle;
  };
  syncBuiltinESMExports();
  const { Engine } = await import('tidelock');
  const attempt = async (appendonly) => {
    const dir = fs.mkdtempSync(join(tmpdir(), 'tidelock-unsynced-'));
    try {
      const engine = await Engine.open({ dir, appendonly });
      engine.call('SET', 'a', 1);
      engine.call('SAVE');
      await engine.save();
      engine.call('SET', 'a', 2);
      await engine.close();
      return (await Engine.load(join(dir, 'dump.rdb'))).call('GET', 'a');
    } catch (error) {
      return error.message;
    } finally {
      fs.rmSync(dir, { recursive: true });
    }
  };
  for (code of ['EINVAL', 'EBADF', 'ENOTSUP', 'EPERM', 'EIO']) console.log(code, await attempt(false), await attempt(true));`;

it("snapshots and AOFs are still written if the file system can't fsync directories, but EIO fails the save", async () => {
  expect((await runProgram(PROGRAM)).trim().split('\n')).toEqual([
    ...['EINVAL', 'EBADF', 'ENOTSUP', 'EPERM'].map((code) => `${code} 2 2`),
    'EIO ERR EIO: fsync',
  ]);
});

it.each([
  ['a short path', 'data'],
  ['a path of over 260 characters', join(...Array<string>(3).fill('long name '.repeat(9).trim()))],
])(
  'data in %s survives restarts on Windows, while a virus scanner or backup tool holds files open',
  async (_, dir) => {
    const home = createTemporaryDirectory();
    const output = await runProgram(`
    import { readdirSync } from 'node:fs';
    import { resolve } from 'node:path';
    import { holdOpen } from '${new URL('windows-rules.mjs', import.meta.url)}';
    // On other systems, the named pipe is a file in the working directory.
    process.chdir(${JSON.stringify(home)});
    const { Engine } = await import('tidelock');
    const dir = ${JSON.stringify(dir)};
    let engine;
    const restart = async (step) => {
      await engine?.close();
      engine = await Engine.open({ dir, save: '' });
      console.log(step, engine.call('INCR', 'n'));
    };
    const rewritten = async () => {
      while (engine.call('INFO').includes('aof_rewrite_in_progress:1')) await new Promise(setImmediate);
      console.log(/aof_last_bgrewrite_status:\\w+/.exec(engine.call('INFO'))[0]);
    };

    await restart('new');
    await Engine.open({ dir }).catch((error) => console.log(/in use/.exec(error.message)[0]));
    engine.call('SAVE');
    await engine.save();
    await restart('saved');

    let close = holdOpen(resolve(dir, 'dump.rdb'));
    try { engine.call('SAVE'); } catch { console.log('cannot save', readdirSync(dir).length); }
    close();
    engine.call('CONFIG', 'SET', 'appendonly', 'yes');
    await rewritten();
    await restart('logged');
    engine.call('BGREWRITEAOF');
    await rewritten();
    await restart('rewritten');

    close = holdOpen(resolve(dir, 'appendonlydir/appendonly.aof.2.incr.aof'));
    engine.call('CONFIG', 'SET', 'appendonly', 'no');
    close();
    await restart('turned off');
    await engine.close();
    console.log(readdirSync(dir, { recursive: true }).filter((name) => /\\.(aof|lock)$|temp/.test(name)));`);
    expect(output.trim().split('\n')).toEqual([
      'new 1',
      'in use',
      'saved 2',
      // The old snapshot and the lock file.
      'cannot save 2',
      'aof_last_bgrewrite_status:ok',
      'logged 3',
      'aof_last_bgrewrite_status:ok',
      'rewritten 4',
      'turned off 5',
      '[]',
    ]);
  },
);
