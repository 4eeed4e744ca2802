/** Tests a directory in which redis-server first used an AOF, and later only snapshots. */
import {
  appendFileSync,
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { resolveDataPath } from '../../../../src/cli/data/data-path.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';

const AOF_DIRECTORY = 'appendonlydir';
/** The modification time of files in npm packages. */
const LONG_AGO = new Date('1985-10-26');

/** Makes the snapshot look as if it had been started a minute later. */
function postpone(snapshot: string): void {
  const bytes = readFileSync(snapshot);
  const at = bytes.indexOf('ctime') + 'ctime'.length + 1;
  bytes.writeInt32LE(bytes.readInt32LE(at) + 60, at);
  bytes.subarray(-8).fill(0); // Disables the file's checksum.
  writeFileSync(snapshot, bytes);
}

describe.skipIf(!oracleAvailable)(
  "choosing between a redis-server's AOF and a possibly newer RDB snapshot (needs redis-server)",
  () => {
    let made = '';
    beforeAll(async () => {
      const oracle = await requireOracle(['--appendonly', 'yes']);
      const theirs = await RawConnection.connect(oracle.port);
      await theirs.call('SET', 'key', 'old');
      await theirs.call('CONFIG', 'SET', 'appendonly', 'no');
      await theirs.call('SET', 'key', 'new');
      await theirs.call('SAVE');
      theirs.close();
      await oracle.stop({ keepsDir: true });
      made = oracle.dir;
      postpone(join(made, 'dump.rdb'));
    });
    afterAll(() => rmSync(made, { recursive: true, force: true }));

    async function withDirectory(use: (dir: string) => Promise<void>): Promise<void> {
      const dir = `${made}-copy`;
      cpSync(made, dir, { recursive: true, preserveTimestamps: true });
      try {
        await use(dir);
      } finally {
        rmSync(dir, { recursive: true, force: true });
      }
    }

    it.each([undefined, false, true])(
      'loads the snapshot if the AOF is older than it, with the option appendonly: %s',
      (appendonly) =>
        withDirectory(async (dir) => {
          const engine = await Engine.open({ dir, ...(appendonly !== undefined && { appendonly }) });
          expect(engine.call('GET', 'key')).toBe('new');
          expect(engine.call('CONFIG', 'GET', 'appendonly')).toEqual({
            appendonly: appendonly === false ? 'no' : 'yes',
          });
          engine.call('SET', 'later', 1);
          await engine.close();
          expect(existsSync(join(dir, `${AOF_DIRECTORY}.outdated`, 'appendonly.aof.manifest'))).toBe(true);

          const again = await Engine.open({ dir });
          expect(again.call('MGET', 'key', 'later')).toEqual(['new', '1']);
          await again.close();
        }),
    );

    it.each(['alone', "beside the AOF's directory"])(
      'also sets aside an outdated single-file AOF, %s',
      (where) =>
        withDirectory(async (dir) => {
          if (where === 'alone') rmSync(join(dir, AOF_DIRECTORY), { recursive: true });
          const old = encodeCommands('SET key old');
          writeFileSync(join(dir, 'appendonly.aof'), old);
          const savedAt = statSync(join(dir, 'dump.rdb')).mtime;
          utimesSync(join(dir, 'appendonly.aof'), savedAt, savedAt);
          await using engine = await Engine.open({ dir, appendonly: false });
          expect(engine.call('GET', 'key')).toBe('new');
          expect(readFileSync(join(dir, 'appendonly.aof.outdated'), 'latin1')).toBe(old);
        }),
    );

    it('leaves an outdated AOF in place if the snapshot cannot be loaded', () =>
      withDirectory(async (dir) => {
        const snapshot = join(dir, 'dump.rdb');
        const bytes = readFileSync(snapshot);
        writeFileSync(snapshot, bytes.subarray(0, bytes.length - 12));
        const before = readdirSync(dir);
        await expect(Engine.open({ dir })).rejects.toThrow('dump.rdb');
        expect(readdirSync(dir).filter((name) => name.startsWith(AOF_DIRECTORY))).toEqual(
          before.filter((name) => name.startsWith(AOF_DIRECTORY)),
        );
      }));

    it('loads an up-to-date AOF even if its files have very old modification times', async () => {
      const oracle = await requireOracle(['--appendonly', 'yes']);
      const theirs = await RawConnection.connect(oracle.port);
      await theirs.call('SAVE');
      await theirs.call('SET', 'key', 'in the log');
      theirs.close();
      await oracle.stop({ keepsDir: true });
      try {
        const log = join(oracle.dir, AOF_DIRECTORY);
        for (const name of readdirSync(log)) utimesSync(join(log, name), LONG_AGO, LONG_AGO);
        const engine = await Engine.open({ dir: oracle.dir });
        expect(engine.call('GET', 'key')).toBe('in the log');
        await engine.close();
      } finally {
        rmSync(oracle.dir, { recursive: true, force: true });
      }
    });

    it.each([
      ['newer than the snapshot', 600, 'in the log'],
      ['older than the snapshot', -30, 'new'],
    ])(
      'loads the newer data when an archive has shifted the file times by hours and the AOF is %s',
      (_what, seconds, value) =>
        withDirectory(async (dir) => {
          const snapshot = join(dir, 'dump.rdb');
          const log = join(dir, AOF_DIRECTORY);
          const savedSeconds = statSync(snapshot).mtimeMs / 1000 + 60 - 5 * 3600;
          utimesSync(snapshot, savedSeconds, savedSeconds);
          const increment = readdirSync(log).find((name) => name.endsWith('.incr.aof')) as string;
          appendFileSync(join(log, increment), '*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$10\r\nin the log\r\n');
          for (const name of readdirSync(log))
            utimesSync(join(log, name), savedSeconds + seconds, savedSeconds + seconds);
          const engine = await Engine.open({ dir });
          expect(engine.call('GET', 'key')).toBe(value);
          await engine.close();
        }),
    );

    it('`tidelock dump` shows the snapshot if the AOF is outdated', () =>
      withDirectory(async (dir) => expect(await resolveDataPath(dir)).toBe(join(dir, 'dump.rdb'))));

    it('never treats the AOF as outdated if tidelock wrote the snapshot', () =>
      withDirectory(async (dir) => {
        const engine = await Engine.open({ dir });
        engine.call('SAVE');
        await engine.close();
        postpone(join(dir, 'dump.rdb'));
        await (await Engine.open({ dir })).close();
        expect(readdirSync(dir).filter((name) => name.startsWith(AOF_DIRECTORY))).toEqual([
          AOF_DIRECTORY,
          `${AOF_DIRECTORY}.outdated`,
        ]);
      }));
  },
);
