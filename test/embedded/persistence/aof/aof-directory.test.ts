/** Tests an AOF with a custom `appenddirname` and `appendfilename`. */
import { readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { checkPath } from '../../../../src/cli/dump/check.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { AofDirectory } from '../../../../src/embedded/persistence/aof/aof-directory.ts';
import { AofFileError } from '../../../../src/index.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const CONFIG = { appenddirname: 'log', appendfilename: 'redis-6380.aof' };

let dir = '';
beforeEach(() => {
  dir = createTemporaryDirectory();
});

async function write(config: Partial<typeof CONFIG>): Promise<void> {
  const engine = await Engine.open({ dir, save: '', appendonly: true, config });
  engine.call('INCR', 'n');
  await engine.close();
}

describe('an AOF with a custom name', () => {
  it('is written under that name, and loaded again on restart', async () => {
    await write(CONFIG);
    expect(readdirSync(join(dir, 'log'))).toEqual([
      'redis-6380.aof.1.base.rdb',
      'redis-6380.aof.1.incr.aof',
      'redis-6380.aof.manifest',
    ]);
    const engine = await Engine.open({ dir, save: '', config: CONFIG });
    expect(engine.call('GET', 'n')).toBe('1');
    expect(engine.call('CONFIG', 'GET', 'appendfilename')).toEqual({ appendfilename: 'redis-6380.aof' });
    engine.call('CONFIG', 'SET', 'appendonly', 'no');
    expect(readdirSync(dir)).not.toContain('log');
    await engine.close();
  });

  it('makes an engine with a different appendfilename fail to open, and is left untouched', async () => {
    await write({ appendfilename: 'ours.aof' });
    const files = readdirSync(join(dir, 'appendonlydir'));
    for (const appendonly of [true, false]) {
      const opened = Engine.open({ dir, appendonly });
      await expect(opened).rejects.toThrow(AofFileError);
      await expect(opened).rejects.toThrow(
        /named ours\.aof, but appendfilename is appendonly\.aof\. To load it/,
      );
    }
    expect(readdirSync(join(dir, 'appendonlydir'))).toEqual(files);
  });

  it('is found by `tidelock check` without being given the name', async () => {
    await write(CONFIG);
    const verdict = await checkPath(join(dir, 'log'), { fixes: false });
    expect(verdict?.lines).toEqual([
      expect.stringContaining('redis-6380.aof.1.base.rdb'),
      expect.stringContaining('2 commands'),
      'No damage found.',
    ]);
    rmSync(join(dir, 'log'), { recursive: true });
    await write({ appendfilename: 'ours.aof' });
    expect((await AofDirectory.findIn(dir).readFilePaths()).length).toBe(2);
  });

  // Older versions wrote names unquoted and in Latin-1. The server also treated each byte of a name as a separate
  // character.
  it.each([
    ['my log.aof', 'my log.aof'],
    ['日本.aof', '日本.aof'],
    ['ö.aof', 'ö.aof'],
    ['ö.aof', 'Ã¶.aof'],
  ])(
    'is found if an older tidelock stored the appendfilename %s unquoted, as %s',
    async (appendfilename, written) => {
      await write({ appendfilename });
      const log = join(dir, 'appendonlydir');
      for (const file of readdirSync(log))
        renameSync(join(log, file), join(log, file.replace(appendfilename, written)));
      const lines = `file ${written}.1.base.rdb seq 1 type b\nfile ${written}.1.incr.aof seq 1 type i\n`;
      writeFileSync(join(log, `${written}.manifest`), lines, 'latin1');
      for (const n of ['2', '3']) {
        const engine = await Engine.open({ dir, save: '', config: { appendfilename } });
        engine.call('INCR', 'n');
        expect(engine.call('GET', 'n')).toBe(n);
        expect(engine.call('CONFIG', 'GET', 'appendfilename')).toEqual({ appendfilename });
        await engine.close();
      }
    },
  );

  it.skipIf(!oracleAvailable).each([
    CONFIG,
    ...['my log', '日本', 'a"b', 'ö'].map((name) => ({
      appenddirname: name,
      appendfilename: `${name}.aof`,
    })),
  ])(
    'can be continued by redis-server and then loaded by tidelock again: $appendfilename',
    async (CONFIG) => {
      await write(CONFIG);
      const settings = Object.entries(CONFIG).flatMap(([name, value]) => [`--${name}`, value]);
      const oracle = await requireOracle(['--appendonly', 'yes', ...settings], { dir });
      const theirs = await RawConnection.connect(oracle.port);
      expect(await theirs.call('INCR', 'n')).toBe(':2\r\n');
      theirs.close();
      await oracle.stop({ keepsDir: true });
      const engine = await Engine.open({ dir, save: '', config: CONFIG });
      expect(engine.call('GET', 'n')).toBe('2');
      await engine.close();
    },
  );
});

it('removes the files of an interrupted rewrite at the next start, and no others', async () => {
  await write({});
  const directory = join(dir, 'appendonlydir');
  writeFileSync(join(directory, 'backup.aof.2.base.rdb'), '');
  const kept = readdirSync(directory);
  const leftovers = ['appendonly.aof.1.base.aof', 'temp-appendonly.aof.manifest', 'temp-tidelock-01.rdb'];
  for (const name of leftovers) writeFileSync(join(directory, name), 'x');
  writeFileSync(join(directory, 'appendonly.aof.2.incr.aof'), '');
  await write({});
  expect(readdirSync(directory)).toEqual(kept);
});

it('keeps the files of a newer AOF, if an older one was copied over it', async () => {
  await write({});
  const directory = join(dir, 'appendonlydir');
  const newer = ['appendonly.aof.2.base.rdb', 'appendonly.aof.2.incr.aof'];
  for (const name of newer) writeFileSync(join(directory, name), 'x');
  const log: string[] = [];
  await (await Engine.open({ dir, onLog: (message) => log.push(message) })).close();
  for (const name of newer) {
    expect(readdirSync(directory)).toContain(`${name}.outdated`);
    expect(log).toContainEqual(expect.stringContaining(`${name}.outdated`));
  }
});

it('logs a truncated AOF as a warning', async () => {
  await write({});
  writeFileSync(join(dir, 'appendonlydir/appendonly.aof.1.incr.aof'), '*2\r\n$4\r\nIN', { flag: 'a' });
  const log: string[] = [];
  const onLoading = (engine: Engine): void => void engine.on('log', ({ message }) => log.push(message));
  await (await Engine.open({ dir, save: '', config: { loglevel: 'warning' }, onLoading })).close();
  expect(log).toEqual([expect.stringContaining('was cut off')]);
});
