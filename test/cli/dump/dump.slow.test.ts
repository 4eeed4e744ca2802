/** The output of `tidelock dump` and `tidelock check` for RDB files. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

describe('tidelock dump and tidelock check on an RDB file', () => {
  const dir = createTemporaryDirectory();
  const file = join(dir, 'dump.rdb');
  let tidelock: CommandLine;
  beforeAll(async () => {
    const engine = new Engine();
    engine.call('SET', 'greeting', 'hello', 'PXAT', 4_102_444_800_000);
    engine.call('RPUSH', 'list:ä', ...Array.from({ length: 100 }, (_, i) => `element ${i}`));
    engine.call('SELECT', 3);
    engine.call('HSET', 'hash', 'f', 'v');
    await engine.save(file);
    writeFileSync(join(dir, 'cut.rdb'), readFileSync(file).subarray(0, -20));
    tidelock = await buildCommandLine();
  });

  it('dump lists the keys, largest first', async () => {
    const { code, stdout } = await tidelock.run(['dump', file]);
    expect(code).toBe(0);
    expect(stdout).toMatch(/RDB version 10, written by version 7\.0/);
    expect(stdout).toMatch(/3 keys, 1 with a TTL/);
    expect(stdout).toMatch(
      /0 +list +100 +\d+ +- +"list:ä"\n0 +string +1 +5 +2100-01-01T00:00:00\.000Z +"greeting"\n3 +hash/,
    );
  });

  it('dump supports --limit and --json', async () => {
    expect((await tidelock.run(['dump', '--limit', '1', file])).stdout).toMatch(/the 1 largest/);
    const { keys, version } = JSON.parse((await tidelock.run(['dump', '--json', file])).stdout);
    expect(version).toBe(10);
    expect(keys).toHaveLength(3);
    expect(keys[1]).toEqual({
      db: 0,
      key: 'greeting',
      type: 'string',
      length: 1,
      bytes: 5,
      expiresAt: '2100-01-01T00:00:00.000Z',
    });
  });

  it('both find dump.rdb in a data directory written by Engine.open', async () => {
    expect((await tidelock.run(['dump', dir])).stdout).toContain('"greeting"');
    expect(await tidelock.run(['check', dir])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/dump\.rdb: RDB version[\s\S]*No damage found\./),
    });
    expect(await tidelock.run(['dump', join(dir, 'none')])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/^cannot read .*none: no such file or directory\n$/),
    });
  });

  it('both reject a text file as not being an RDB file', async () => {
    const text = join(dir, 'redis.conf');
    writeFileSync(text, '# Redis configuration file\nport 6379\n');
    for (const command of ['dump', 'check'])
      expect(await tidelock.run([command, text])).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/this is not an RDB file: it starts with "# Re/),
      });
  });

  it('check accepts an intact file, and reports a truncated one', async () => {
    expect(await tidelock.run(['check', file])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/No damage found\./),
    });
    const { code, stderr } = await tidelock.run(['check', join(dir, 'cut.rdb')]);
    expect(code).toBe(1);
    expect(stderr).toMatch(/^cannot read .*cut\.rdb: .*bytes are missing \(at byte \d+\)\n$/);
  });
});
