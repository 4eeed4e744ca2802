/** Things that operators do to a data directory. The same code runs against redis-server and tidelock. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { buildCommandLine } from '../../../support/cli/command-line.ts';
import { findOnPath } from '../../../support/installed.ts';
import { freePort, startGuarded } from '../../../support/redis/guarded-server.ts';
import { WRITE_AOF_BEFORE_REPLY } from '../../../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { RawConnection } from '../../../support/wire/raw-connection.ts';

const PROGRAMS = {
  'redis-server': async () => ['redis-server', ...WRITE_AOF_BEFORE_REPLY],
  tidelock: async () => [process.execPath, (await buildCommandLine()).path, 'serve'],
};

const CLEAN_UPS = [
  'find data -mindepth 1 -type d -empty -delete',
  "find data -type f \\( -name '.*' -o -name '*.lock' -o -name 'temp-*' -o -empty \\) ! -name '*.aof' -delete",
  'find data -exec touch -t 200101010000 {} + && chmod -R go-rwx data',
  // Retries, because `find` fails if the server writes its V8 code cache at the same moment.
  'for _ in $(seq 100); do find tmp -mindepth 1 -delete && exit; sleep 0.1; done; exit 1',
];

/** Each of these copies `data` to the directory that it is named after. */
const BACKUPS = {
  cp: 'cp -R data cp',
  tar: 'mkdir tar && tar -C data -cf - . | tar -C tar -xf -',
  loop: 'mkdir loop && for f in $(ls -A data); do if [ $f = appendonlydir ]; then cp -R data/$f loop; else cp data/$f loop; fi; done',
  ...(findOnPath('rsync') !== undefined && { rsync: 'rsync -a data/ rsync' }),
};

describe.each(Object.entries(PROGRAMS))('the data directory of %s', (title, program) => {
  const isMissing = title === 'redis-server' && findOnPath(title) === undefined;

  function workspace() {
    const root = createTemporaryDirectory();
    for (const name of ['data', 'tmp']) mkdirSync(join(root, name));
    const shell = (line: string) => execFileSync('sh', ['-ec', line], { cwd: root });
    async function start(name: string, appendonly: string) {
      const [dir, port] = [join(root, name), await freePort()];
      const options = ['--port', `${port}`, '--bind', '127.0.0.1', '--dir', dir, '--appendonly', appendonly];
      const argv = ['env', `TMPDIR=${join(root, 'tmp')}`, ...(await program()), ...options];
      const server = await startGuarded({ title, argv, dir, ready: 'Ready to accept connections' });
      const kill = () => server.stop({ keepsDir: true });
      onTestFinished(kill);
      const connection = await RawConnection.connect(port);
      onTestFinished(() => connection.close());
      return { call: (line: string) => connection.call(...line.split(' ')), kill };
    }
    return { root, shell, start };
  }

  it.skipIf(isMissing).each(['yes', 'no'])(
    'survives clean-up jobs and backups with appendonly %s',
    async (appendonly) => {
      const { shell, start } = workspace();
      const server = await start('data', appendonly);
      for (const [index, line] of CLEAN_UPS.entries()) {
        shell(line);
        expect([line, await server.call('INCR count')]).toEqual([line, `:${index + 1}\r\n`]);
      }
      expect(await server.call('SAVE')).toBe('+OK\r\n');
      for (const line of Object.values(BACKUPS)) shell(line);
      expect(await server.call('INCR count')).toBe(`:${CLEAN_UPS.length + 1}\r\n`);
      for (const name of Object.keys(BACKUPS)) {
        const restored = await start(name, appendonly);
        expect([name, await restored.call('INCR count')]).toEqual([name, `:${CLEAN_UPS.length + 1}\r\n`]);
      }
    },
  );

  it.skipIf(isMissing)('is reopened after a crash without duplicating the AOF file on disk', async () => {
    const { root, shell, start } = workspace();
    const crashed = await start('data', 'yes');
    await crashed.call('INCR count');
    await crashed.kill();
    // In a copy, the lock file proves nothing about its owner, as in a new container.
    shell('cp -R data moved');
    const directory = join(root, 'moved/appendonlydir');
    const inodes = () =>
      readdirSync(directory).flatMap((name) =>
        name.endsWith('.incr.aof') ? [statSync(join(directory, name)).ino] : [],
      );
    const before = inodes();
    const restarted = await start('moved', 'yes');
    expect(await restarted.call('INCR count')).toBe(':2\r\n');
    expect(inodes()).toEqual(expect.arrayContaining(before));
    await restarted.kill();
    if (findOnPath('redis-server') === undefined) return;
    const report = shell('redis-check-aof moved/appendonlydir/appendonly.aof.manifest');
    expect(`${report}`).toContain('All AOF files and manifest are valid');
  });
});
