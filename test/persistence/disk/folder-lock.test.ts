/** A data directory has one owner at a time, and a dead owner keeps nobody out. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/engine/engine.ts';
import { DirectoryInUse } from '../../../src/persistence/disk/directory-in-use.ts';
import { lockFolder } from '../../../src/persistence/disk/folder-lock.ts';
import { runProgram } from '../../support/program.ts';

const LOCK_MODULE = new URL('../../../src/persistence/disk/folder-lock.ts', import.meta.url).href;
const REGISTER = new URL('../../support/source/register.mjs', import.meta.url).href;

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'tidelock-lock-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

function lockAndCrash(folder: string): void {
  const code = `const { lockFolder } = await import('${LOCK_MODULE}');
    await lockFolder(process.argv[1]); process.kill(process.pid, 'SIGKILL');`;
  spawnSync(process.execPath, ['--import', REGISTER, '--input-type=module', '-e', code, folder]);
  expect(readdirSync(folder)).toHaveLength(1);
}

/** The lock file of a process whose socket we cannot see, as in another container. */
function foreignLockFile(): string {
  const path = join(dir, '.tidelock-0123456789abcdef.lock');
  writeFileSync(path, '');
  return path;
}

describe('the lock of a data directory', () => {
  it('rejects a second owner until the first has released it, and leaves no file', async () => {
    const first = await lockFolder(dir);
    await expect(lockFolder(dir)).rejects.toThrow(DirectoryInUse);
    await expect(lockFolder(join(dir, '..', dir.split('/').at(-1) ?? ''))).rejects.toThrow(
      /another running engine or server/,
    );
    await first.release();
    await (await lockFolder(dir)).release();
    expect(readdirSync(dir)).toEqual([]);
  });

  it('goes to exactly one of many contenders after a crash', async () => {
    lockAndCrash(dir);
    const tries = await Promise.allSettled(Array.from({ length: 10 }, () => lockFolder(dir)));
    const taken = tries.filter((each) => each.status === 'fulfilled');
    expect(taken).toHaveLength(1);
    for (const each of taken) await each.value.release();
    expect(readdirSync(dir)).toEqual([]);
  });

  it.each(['a'.repeat(120), '数'.repeat(32)])('works below the long name %s', async (name) => {
    const [one, other] = [join(dir, name, 'one'), join(dir, name, 'other')];
    for (const folder of [one, other]) mkdirSync(folder, { recursive: true });
    const locks = [await lockFolder(one), await lockFolder(other)];
    await expect(lockFolder(one)).rejects.toThrow(DirectoryInUse);
    for (const lock of locks) await lock.release();
    await (await lockFolder(one)).release();
    expect(readdirSync(dir)).toEqual([name]);
  });

  it('respects an owner in another container while it renews its lock file', async () => {
    const path = foreignLockFile();
    let seconds = Date.now() / 1000;
    const renewing = setInterval(() => utimesSync(path, ++seconds, seconds), 10);
    await expect(lockFolder(dir).finally(() => clearInterval(renewing))).rejects.toThrow(DirectoryInUse);
    utimesSync(path, 1, 1);
    await (await lockFolder(dir)).release();
    expect(readdirSync(dir)).toEqual([]);
  });

  it('respects the socket of an earlier version', async () => {
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(join(dir, '.tidelock.sock'), resolve));
    await expect(lockFolder(dir)).rejects.toThrow(DirectoryInUse);
    server.close();
  });

  it('is released when the process exits without close()', async () => {
    await runProgram(
      `import { Engine } from 'tidelock'; await Engine.open({ dir: ${JSON.stringify(dir)} });`,
    );
    expect(readdirSync(dir)).toEqual([]);
  });

  it('lets fs.cp copy the directory while it is in use, and the copy opens', async () => {
    await using engine = await Engine.open({ dir: join(dir, 'data'), appendonly: true });
    engine.call('SET', 'greeting', 'hello');
    await cp(join(dir, 'data'), join(dir, 'copy'), { recursive: true });
    await using copy = await Engine.open({ dir: join(dir, 'copy') });
    expect(copy.call('GET', 'greeting')).toBe('hello');
    await expect(Engine.open({ dir: join(dir, 'data') })).rejects.toThrow(DirectoryInUse);
  });
});
