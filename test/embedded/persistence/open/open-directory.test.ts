/** Opening a directory, and turning its AOF on or off, keeps every file whose data wasn't loaded. */
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { resolveDataPath } from '../../../../src/cli/data/data-path.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { IS_WINDOWS } from '../../../support/platform.ts';
import { ROOT, readProjectFile } from '../../../support/project-files.ts';
import {
  AGREE,
  AOF,
  DIVERGE,
  readTree,
  readValue,
  restoreAfter,
  SNAPSHOT,
  split,
  tidelock,
} from './directories.ts';

let home = '';
beforeAll(() => void (home = mkdtempSync(join(tmpdir(), 'tidelock-choose-'))));
afterAll(() => rmSync(home, { recursive: true }));

describe('a restored backup', () => {
  async function restoreBackup(): Promise<string> {
    const dir = mkdtempSync(join(home, 'restored-'));
    await tidelock(dir, true, 'SET k snapshot; SAVE');
    await restoreAfter(join(dir, SNAPSHOT), () => tidelock(dir, true, 'SET k aof; SAVE'));
    return dir;
  }

  it('causes an error that names both files and both ways forward, unless appendonly is set', async () => {
    const dir = await restoreBackup();
    const { message } = await Engine.open({ dir }).then(
      () => new Error('opened'),
      (error: Error) => error,
    );
    for (const part of [join(dir, SNAPSHOT), join(dir, AOF), '--appendonly no', '--appendonly yes'])
      expect(message).toContain(part);
  });

  it('causes a process warning about the renamed file if nobody reads the log', async () => {
    const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => emitWarning.mockRestore());
    await readValue({ dir: await restoreBackup(), appendonly: true });
    expect(emitWarning.mock.calls).toEqual([
      [expect.stringContaining('dump.rdb.outdated'), { type: 'TidelockWarning', code: 'TIDELOCK_FILE_KEPT' }],
    ]);
  });

  it.skipIf(IS_WINDOWS).each([undefined, true, false])(
    "is loaded after the manual's recipe, with appendonly %s",
    async (appendonly) => {
      const cwd = mkdtempSync(join(home, 'recipe-'));
      const dir = join(cwd, 'data');
      await tidelock(dir, true, DIVERGE);
      cpSync(join(dir, SNAPSHOT), join(cwd, 'backup.rdb'));
      const page = readProjectFile(join(ROOT, 'docs/embedded/persistence.md'));
      execFileSync('sh', ['-ec', /## Restore a backup.*?```sh\n(.*?)```/s.exec(page)?.[1] ?? 'false'], {
        cwd,
      });
      expect(await readValue({ dir, ...(appendonly !== undefined && { appendonly }) })).toBe('snapshot');
      expect(await readValue({ dir: join(dir, 'before-restore') })).toBe('aof');
    },
  );

  it('is loaded even if the AOF is damaged', async () => {
    const dir = await restoreBackup();
    writeFileSync(join(dir, AOF, 'appendonly.aof.1.base.rdb'), 'REDIS0010 damaged');
    expect(await readValue({ dir, appendonly: false, onLog() {} })).toBe('snapshot');
  });

  it('can still be loaded after it was renamed by mistake', async () => {
    const dir = await restoreBackup();
    await readValue({ dir, appendonly: true, onLog() {} });
    cpSync(join(dir, `${SNAPSHOT}.outdated`), join(dir, SNAPSHOT));
    expect(await readValue({ dir, appendonly: false, onLog() {} })).toBe('snapshot');
  });

  it('is recognised even if an older backup was restored before it', async () => {
    const dir = await restoreBackup();
    const older = readFileSync(join(dir, SNAPSHOT));
    await tidelock(dir, true, 'SET k newer; SAVE; SAVE');
    await restoreAfter(join(dir, SNAPSHOT), async () => {
      writeFileSync(join(dir, SNAPSHOT), older);
      await tidelock(dir, false, 'PING');
      await tidelock(dir, true, 'SET k aof');
    });
    expect(await readValue({ dir, appendonly: false, onLog() {} })).toBe('newer');
  });

  it('makes `tidelock dump` say that it reads the AOF', async () => {
    const printError = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => printError.mockRestore());
    const dir = await restoreBackup();
    expect(await resolveDataPath(dir)).toBe(dir);
    expect(printError.mock.calls).toEqual([[expect.stringContaining(join(dir, SNAPSHOT))]]);
  });
});

describe('a snapshot counts as different from the AOF', () => {
  const LIBRARY = "#!lua name=lib\nredis.register_function('f', function() return 1 end)";
  const MANY = Array.from({ length: 20_000 }, (_, index) => `member${index}`);

  it.each([
    ...['SET k other', 'SET new 1', 'DEL k', 'MOVE k 1', 'PERSIST n', 'INCR n', 'SADD set c', 'SREM set a'],
    ...['HSET hash f 2', 'HEXPIRE hash 9999 FIELDS 1 f', 'ZADD zset 2 a', 'LSET list 0 b', 'RPUSH list b'],
    ...['XGROUP CREATE stream g 0', 'FUNCTION FLUSH', 'SADD large last', 'SREM large member19999', 'PING'],
  ])('after %s, unless that changed nothing', async (change) => {
    const dir = mkdtempSync(join(home, 'compare-'));
    const engine = await Engine.open({ dir, appendonly: true, save: '' });
    engine.call('FUNCTION', 'LOAD', LIBRARY);
    if (/large|PING/.test(change)) engine.call('SADD', 'large', ...MANY);
    for (const request of split(`XADD stream 1-1 f v; ${AGREE}; ${change}`)) engine.call(...request);
    await engine.close();
    await readValue({ dir, appendonly: false, onLog() {} });
    expect(existsSync(join(dir, `${SNAPSHOT}.outdated`))).toBe(change !== 'PING');
  });
});

describe('turning the AOF off', () => {
  const OTHER_FILES = ['before-upgrade.tar', 'backup.rdb', 'copy.aof.1.base.rdb', 'notes/readme.txt'];

  it.each(
    OTHER_FILES.flatMap((name) => [
      [name, 'CONFIG SET'],
      [name, 'the option'],
    ]),
  )("keeps %s in the AOF's directory, with %s", async (name, way) => {
    const dir = mkdtempSync(join(home, 'off-'));
    await tidelock(dir, true, 'SET k aof');
    mkdirSync(join(dir, AOF, 'notes'));
    writeFileSync(join(dir, AOF, name), 'kept');
    await tidelock(dir, way === 'CONFIG SET', 'CONFIG SET appendonly no');
    expect(readdirSync(join(dir, AOF))).not.toContainEqual(expect.stringMatching(/^appendonly\.aof\.\d/));
    for (const appendonly of [false, true]) expect(await readValue({ dir, appendonly })).toBe('aof');
    expect(readFileSync(join(dir, AOF, name), 'utf8')).toBe('kept');
  });
});

it('turning the AOF on keeps an AOF that was copied into the directory meanwhile', async () => {
  const [dir, other] = [mkdtempSync(join(home, 'on-')), mkdtempSync(join(home, 'on-'))];
  await tidelock(other, true, 'SET k aof');
  await using engine = await Engine.open({ dir });
  cpSync(join(other, AOF), join(dir, AOF), { recursive: true });
  engine.call('CONFIG', 'SET', 'appendonly', 'yes');
  await expect.poll(() => engine.call('INFO', 'persistence')).toContain('aof_rewrites:1');
  expect(readTree(join(dir, `${AOF}.outdated`))).toEqual(readTree(join(other, AOF)));
});
