/** Opening a directory, and turning its AOF on or off, keeps every file whose data wasn't loaded. */
import { appendFileSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { resolveDataPath } from '../../../../src/cli/data/data-path.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { expectWarning } from '../../../support/warnings.ts';
import {
  AOF,
  DIVERGE,
  MANIFEST,
  readTree,
  readValue,
  restoreAfter,
  SNAPSHOT,
  tidelock,
} from './directories.ts';

describe('a restored backup', () => {
  async function restoreBackup(): Promise<string> {
    const dir = createTemporaryDirectory();
    await tidelock(dir, true, 'SET k snapshot; SAVE');
    await restoreAfter(join(dir, SNAPSHOT), () => tidelock(dir, true, 'SET k aof; SAVE'));
    return dir;
  }

  it('causes a process warning about the renamed file if nobody reads the log', async () => {
    const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => emitWarning.mockRestore());
    await readValue({ dir: await restoreBackup(), appendonly: true });
    expect(emitWarning.mock.calls).toEqual([
      [expect.stringContaining('dump.rdb.outdated'), { type: 'TidelockWarning', code: 'TIDELOCK_FILE_KEPT' }],
    ]);
  });

  const DAMAGE: readonly (readonly [string, (dir: string) => void])[] = [
    [
      'a damaged file',
      (dir) => writeFileSync(join(dir, AOF, 'appendonly.aof.1.base.rdb'), 'REDIS0010 damaged'),
    ],
    ['a missing file', (dir) => rmSync(join(dir, AOF, 'appendonly.aof.1.base.rdb'))],
    ['a damaged manifest', (dir) => appendFileSync(join(dir, MANIFEST), 'damage\n')],
  ];

  it.each([...DAMAGE, ['no manifest', (dir: string) => rmSync(join(dir, MANIFEST))] as const])(
    'is loaded with appendonly no, even if the AOF has %s',
    async (_title, damage) => {
      const dir = await restoreBackup();
      damage(dir);
      const before = readTree(join(dir, AOF));
      await expect(Engine.open({ dir, appendonly: true })).rejects.toThrow('cannot read');
      expect(await readValue({ dir, appendonly: false, onLog() {} })).toBe('snapshot');
      expect(readTree(join(dir, `${AOF}.outdated`))).toEqual(before);
    },
  );

  it.each(DAMAGE)(
    'differs from the snapshot that the manifest names, which never replaces an AOF with %s',
    async (_title, damage) => {
      const dir = createTemporaryDirectory();
      await tidelock(dir, true, DIVERGE);
      damage(dir);
      await expect(Engine.open({ dir, appendonly: false })).rejects.toThrow('cannot read');
    },
  );

  it('is replaced with a current snapshot, even if nothing is written', async () => {
    const dir = await restoreBackup();
    await readValue({ dir, appendonly: true, onLog() {} });
    await using saved = await Engine.load(join(dir, SNAPSHOT));
    expect(saved.call('GET', 'k')).toBe('aof');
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

  it('makes `tidelock dump` ask which file to read', async () => {
    const dir = await restoreBackup();
    await expect(resolveDataPath(dir)).rejects.toThrow(`pass ${join(dir, SNAPSHOT)} or ${join(dir, AOF)}`);
  });
});

it('`tidelock dump` says that it reads the AOF if the snapshot is an earlier one', async () => {
  const printError = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => printError.mockRestore());
  const dir = createTemporaryDirectory();
  await using engine = await Engine.open({ dir, appendonly: true, save: '' });
  await engine.save();
  await restoreAfter(join(dir, SNAPSHOT), () => engine.save());
  expect(await resolveDataPath(dir)).toBe(dir);
  expect(printError.mock.calls).toEqual([[expect.stringContaining(join(dir, SNAPSHOT))]]);
});

describe("files that are set aside don't pile up", () => {
  it.each([
    [SNAPSHOT, true],
    [AOF, false],
  ])('if the same %s is put back before every start', async (name, appendonly) => {
    const [dir, seed] = [createTemporaryDirectory(), createTemporaryDirectory()];
    await tidelock(dir, appendonly, 'SET k own; SAVE');
    await tidelock(seed, true, 'SET k seed; SAVE');
    for (let start = 0; start < 3; start++) {
      cpSync(join(seed, name), join(dir, name), { recursive: true });
      expect(await readValue({ dir, appendonly, onLog() {} })).toBe('own');
    }
    expect(readdirSync(dir).filter((each) => each.includes('outdated'))).toEqual([`${name}.outdated`]);
    expect(readTree(join(dir, `${name}.outdated`))).toEqual(readTree(join(seed, name)));
  });

  it('but one of the same size with other data is kept too', async () => {
    const dir = createTemporaryDirectory();
    await tidelock(dir, true, 'SET k own');
    const contents = ['a', 'b'].map((last) => last.padStart(300_000));
    for (const content of contents) {
      writeFileSync(join(dir, SNAPSHOT), content);
      await tidelock(dir, true, 'PING');
    }
    expect(['', '.2'].map((end) => readTree(join(dir, `${SNAPSHOT}.outdated${end}`)))).toEqual(contents);
  });

  it('if the AOF is turned on and off again and again', async () => {
    const dir = createTemporaryDirectory();
    for (const appendonly of [true, false, true, false]) await tidelock(dir, appendonly, 'SAVE; INCR k');
    expect(readdirSync(dir)).toEqual([SNAPSHOT, `${SNAPSHOT}.superseded`]);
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
    const dir = createTemporaryDirectory();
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
  expectWarning('TIDELOCK_FILE_KEPT');
  const [dir, other] = [createTemporaryDirectory(), createTemporaryDirectory()];
  await tidelock(other, true, 'SET k aof');
  await using engine = await Engine.open({ dir });
  cpSync(join(other, AOF), join(dir, AOF), { recursive: true });
  engine.call('CONFIG', 'SET', 'appendonly', 'yes');
  await expect.poll(() => engine.call('INFO', 'persistence')).toContain('aof_rewrites:1');
  expect(readTree(join(dir, `${AOF}.outdated`))).toEqual(readTree(join(other, AOF)));
});
