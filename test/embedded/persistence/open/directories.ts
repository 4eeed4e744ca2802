/** Fills data directories with tidelock and redis-server, and reads them. */
import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Engine, type OpenOptions } from '../../../../src/embedded/engine/engine.ts';
import { RawConnection, requireOracle, WRITE_AOF_BEFORE_REPLY } from '../../../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

export const SNAPSHOT = 'dump.rdb';
export const AOF = 'appendonlydir';
export const SINGLE_FILE = 'appendonly.aof';
export const MANIFEST = join(AOF, 'appendonly.aof.manifest');

/** Runs requests in a directory, and stops without a final snapshot. */
type Server = (dir: string, appendonly: boolean, requests: string) => Promise<void>;

export const split = (requests: string) =>
  requests.split('; ').map((request) => request.split(' ') as [string, ...string[]]);

export const tidelock: Server = async (dir, appendonly, requests) => {
  await using engine = await Engine.open({ dir, appendonly, save: '', onLog() {} });
  engine.core.config['enable-protected-configs'] = 'yes';
  for (const request of split(requests)) engine.call(...request);
};

/** Like tidelock 0.4.0, which didn't mention the snapshot in the manifest. */
export const earlierTidelock: Server = async (dir, appendonly, requests) => {
  await tidelock(dir, appendonly, requests);
  writeFileSync(join(dir, MANIFEST), readFileSync(join(dir, MANIFEST), 'utf8').replace(/^#.*\n/gm, ''));
};

export const redis: Server = async (dir, appendonly, requests) => {
  const oracle = await requireOracle(['--appendonly', appendonly ? 'yes' : 'no', ...WRITE_AOF_BEFORE_REPLY], {
    dir,
  });
  const connection = await RawConnection.connect(oracle.port);
  for (const request of split(requests)) await connection.call(...request);
  connection.close();
  await oracle.stop({ keepsDir: true });
};

export async function withOtherName(dir: string, requests: string): Promise<void> {
  await using engine = await Engine.open({ dir, appendonly: true, dbfilename: 'other.rdb', save: '' });
  for (const request of split(requests)) engine.call(...request);
}

/** Runs `step`, and then puts a file back as it was before. */
export async function restoreAfter(path: string, step: () => Promise<void>): Promise<void> {
  const backup = readFileSync(path);
  await step();
  writeFileSync(path, backup);
}

/** Leaves the files of `DIVERGE` as after a crash between the snapshot's rename and the manifest's update. */
export async function crashAfterSnapshot(dir: string): Promise<void> {
  await tidelock(dir, true, 'SAVE');
  const engine = await Engine.open({ dir, appendonly: true, save: '' });
  await restoreAfter(join(dir, MANIFEST), async () => {
    for (const request of split(DIVERGE)) engine.call(...request);
    await engine.close();
  });
}

/** The key `k` is `snapshot` in the snapshot and `aof` in the AOF, or `both` where they agree. */
export const DIVERGE = 'SET k snapshot; SAVE; SET k aof';
export const AGREE =
  'SET k both; SADD set b a; HSET hash f 1; ZADD zset 1 a; RPUSH list a; INCR n; EXPIRE n 9999; SAVE';

/** Returns a new directory with the files that a kill would leave now, apart from the lock. */
export function copyDataFiles(dir: string): string {
  const copy = createTemporaryDirectory();
  cpSync(dir, copy, { recursive: true, filter: (path) => !basename(path).startsWith('.tidelock') });
  return copy;
}

/** Returns the contents of every file at or below a path. */
export function readTree(path: string): unknown {
  if (!statSync(path).isDirectory()) return readFileSync(path, 'latin1');
  return Object.fromEntries(readdirSync(path).map((name) => [name, readTree(join(path, name))]));
}

export async function readValue(options: OpenOptions): Promise<unknown> {
  await using engine = await Engine.open(options);
  return engine.call('GET', 'k') ?? 'nothing';
}
