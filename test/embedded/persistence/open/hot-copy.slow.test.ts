/** Copies a running engine's files at every combination of moments, and checks that the newest data in them is loaded. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';
import { info } from '../aof/simulated-engine.ts';
import { AOF, copyDataFiles, MANIFEST, readValue, SNAPSHOT } from './directories.ts';

const STEPS = [
  'SAVE',
  'write',
  'SAVE',
  'write',
  'BGREWRITEAOF',
  'write',
  'SAVE',
  'FLUSHALL',
  'write',
  'close',
];

/** A copy of the directory, and the number of changes that each of its files contains. */
interface Moment {
  readonly dir: string;
  readonly snapshot: number;
  readonly aof: number;
}

async function recordMoments(appendonly: true | undefined) {
  const dir = createTemporaryDirectory();
  const engine = await Engine.open({ dir, appendonly });
  const values: unknown[] = ['nothing'];
  const moments: Moment[] = [];
  for (const step of STEPS) {
    if (step === 'close') await engine.close();
    else if (step === 'write') engine.call('SET', 'k', values.length);
    else engine.call(step);
    if (step === 'BGREWRITEAOF')
      await until('the rewrite', () => info(engine, 'aof_rewrite_in_progress') === '0');
    if (step === 'write' || step === 'FLUSHALL') values.push(engine.call('GET', 'k') ?? 'nothing');
    const aof = values.length - 1;
    const isSaved = ['SAVE', 'FLUSHALL', 'close'].includes(step);
    moments.push({ dir: copyDataFiles(dir), aof, snapshot: isSaved ? aof : moments.at(-1)!.snapshot });
  }
  return { moments, values };
}

describe.each([true, undefined] as const)('with appendonly: %s', (appendonly) => {
  it('restore and a start take the newer file, whenever each was copied', async () => {
    const { moments, values } = await recordMoments(appendonly);
    const withAof = moments.filter(({ dir }) => existsSync(join(dir, AOF)));
    for (const first of moments)
      for (const second of withAof) {
        const title = `snapshot after step ${moments.indexOf(first)}, AOF after ${moments.indexOf(second)}`;
        const expected = values[Math.max(first.snapshot, second.aof)];
        const backup = copyDataFiles(second.dir);
        cpSync(join(first.dir, SNAPSHOT), join(backup, SNAPSHOT));
        const dir = createTemporaryDirectory();
        await Engine.restoreBackup(backup, { dir, onLog() {} });
        expect(await readValue({ dir }), title).toBe(expected);
        const start = readValue({ dir: backup, appendonly, onLog() {} });
        if (first.snapshot < second.snapshot && appendonly === undefined)
          await expect(start, title).rejects.toThrow('is older than the AOF');
        else expect(await start, title).toBe(expected);
      }
  }, 120_000);

  it.each([
    ['was copied before the manifest', (earlier: Buffer) => earlier],
    ['ends in zeros after a power failure', (earlier: Buffer) => Buffer.concat([earlier, Buffer.alloc(500)])],
  ])('the snapshot is loaded if the incremental file %s', async (_title, damage) => {
    const live = createTemporaryDirectory();
    const increment = join(AOF, 'appendonly.aof.1.incr.aof');
    await using engine = await Engine.open({ dir: live, appendonly });
    engine.call('SET', 'k', 'old');
    const earlier = readFileSync(join(live, increment));
    engine.call('SET', 'k', 'new');
    await engine.save();
    const [dir, restored] = [copyDataFiles(live), createTemporaryDirectory()];
    writeFileSync(join(dir, increment), damage(earlier));
    await Engine.restoreBackup(dir, { dir: restored, onLog() {} });
    for (const each of [restored, dir]) {
      expect(await readValue({ dir: each, onLog() {} })).toBe('new');
      expect(existsSync(join(each, MANIFEST))).toBe(appendonly === true);
    }
    expect(readdirSync(dir)).toContain(`${AOF}.outdated`);
  });

  it('a standby that has had writes of its own asks before it loads a newer snapshot', async () => {
    const live = createTemporaryDirectory();
    await using engine = await Engine.open({ dir: live, appendonly });
    engine.call('SET', 'k', 'old');
    const standby = copyDataFiles(live);
    await using other = await Engine.open({ dir: standby });
    other.call('SET', 'k', 'standby');
    const dir = copyDataFiles(standby);
    engine.call('SET', 'k', 'new');
    await engine.save();
    rmSync(join(dir, SNAPSHOT), { force: true });
    cpSync(join(live, SNAPSHOT), join(dir, SNAPSHOT));
    await expect(readValue({ dir })).rejects.toThrow('may be outdated');
  });
});
