/** The output of `tidelock dump` and `tidelock check` for AOFs, and how `--fix` repairs them. */
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

describe('tidelock dump and tidelock check on an AOF', () => {
  const dir = createTemporaryDirectory();
  const directory = join(dir, 'appendonlydir');
  const file = join(directory, 'appendonly.aof.1.incr.aof');
  let tidelock: CommandLine;
  beforeAll(async () => {
    const engine = await Engine.open({ dir, save: '', appendonly: true });
    for (let i = 0; i < 9; i++) engine.call('RPUSH', 'list', `element ${i}`);
    engine.call('SET', 'last', 1);
    await engine.close();
    tidelock = await buildCommandLine();
  });

  it.each([() => dir, () => directory, () => file])(
    'list its keys and report no damage, given its data directory, AOF directory or file',
    async (path) => {
      const { code, stdout } = await tidelock.run(['dump', path()]);
      expect([code, stdout]).toEqual([0, expect.stringMatching(/0 +list +9 +81 +- +"list"\n0 +string/)]);
      const checked = await tidelock.run(['check', path()]);
      expect(checked).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/11 commands\nNo damage found\.\n$/),
      });
    },
  );

  it('repair a damaged AOF with --fix, and keep a copy of the original', async () => {
    const content = readFileSync(file);
    content[content.indexOf('element 5')] = 0;
    writeFileSync(file, content);
    const { code, stdout } = await tidelock.run(['check', dir]);
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(
        /\(the next write is damaged\)\nThis AOF cannot be loaded\. `tidelock check --fix/,
      ),
    ]);
    await expect(Engine.open({ dir })).rejects.toThrow(`tidelock check --fix ${directory}`);
    expect(await tidelock.run(['check', '--fix', directory])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('.damaged'),
    });
    expect(readFileSync(`${file}.damaged`)).toEqual(content);
    const engine = await Engine.open({ dir, save: '' });
    expect(engine.call('LLEN', 'list')).toBe(5);
    expect(await tidelock.run(['check', '--fix', dir])).toMatchObject({ code: 0 });
    await engine.close();
  });

  it('rename the files that follow a truncated one to *.damaged with --fix, so that the AOF has no gap', async () => {
    const manifest = join(directory, 'appendonly.aof.manifest');
    const next = 'appendonly.aof.2.incr.aof';
    appendFileSync(manifest, `file ${next} seq 2 type i\n`);
    writeFileSync(join(directory, next), '*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n');
    appendFileSync(file, '*3\r\n$3\r\nSET\r\n$1\r\n');
    await expect(Engine.open({ dir })).rejects.toThrow(/it is not the last file of the AOF\. .*check --fix/);
    expect((await tidelock.run(['check', '--fix', dir])).code).toBe(0);
    expect(readFileSync(manifest, 'latin1')).not.toContain(next);
    expect(readdirSync(directory)).toContain(`${next}.damaged`);
    const engine = await Engine.open({ dir, save: '' });
    expect(engine.call('EXISTS', 'a')).toBe(0);
    await engine.close();
  });
});
