/**
 * The table of every case in which a data directory can be opened: which files exist, who wrote them, and each
 * `appendonly` setting. redis-server opens a copy of each directory too. The manual has the short version.
 */

import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { resolveDataPath } from '../../../../src/cli/data/data-path.ts';
import { Engine, type OpenOptions } from '../../../../src/embedded/engine/engine.ts';
import { IS_WINDOWS } from '../../../support/platform.ts';
import { ROOT, readProjectFile } from '../../../support/project-files.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';

const SNAPSHOT = 'dump.rdb';
const AOF = 'appendonlydir';
const SINGLE_FILE = 'appendonly.aof';
const MANIFEST = join(AOF, 'appendonly.aof.manifest');

/** Runs requests in a directory, and stops without a final snapshot. */
type Server = (dir: string, appendonly: boolean, requests: string) => Promise<void>;

const split = (requests: string) =>
  requests.split('; ').map((request) => request.split(' ') as [string, ...string[]]);

const tidelock: Server = async (dir, appendonly, requests) => {
  await using engine = await Engine.open({ dir, appendonly, save: '', onLog() {} });
  engine.core.config['enable-protected-configs'] = 'yes';
  for (const request of split(requests)) engine.call(...request);
};

/** Like tidelock 0.4.0, which didn't mention the snapshot in the manifest. */
const earlierTidelock: Server = async (dir, appendonly, requests) => {
  await tidelock(dir, appendonly, requests);
  writeFileSync(join(dir, MANIFEST), readFileSync(join(dir, MANIFEST), 'utf8').replace(/^#.*\n/m, ''));
};

const redis: Server = async (dir, appendonly, requests) => {
  const oracle = await requireOracle(['--appendonly', appendonly ? 'yes' : 'no'], { dir });
  const connection = await RawConnection.connect(oracle.port);
  for (const request of split(requests)) await connection.call(...request);
  connection.close();
  await oracle.stop({ keepsDir: true });
};

/** Runs `step`, and then puts a file back as it was before. */
async function restoreAfter(path: string, step: () => Promise<void>): Promise<void> {
  const backup = readFileSync(path);
  await step();
  writeFileSync(path, backup);
}

/** The key `k` is `snapshot` in the snapshot and `aof` in the AOF, or `both` where they agree. */
const DIVERGE = 'SET k snapshot; SAVE; SET k aof';
const AGREE =
  'SET k both; SADD set b a; HSET hash f 1; ZADD zset 1 a; RPUSH list a; INCR n; EXPIRE n 9999; SAVE';

/** What tidelock loads, and which file it renames. */
type Outcome = `${'nothing' | 'snapshot' | 'aof' | 'both'}${'' | `, keeps ${string}`}` | 'refuses';

interface Row {
  readonly title: string;
  prepare(dir: string): unknown;
  /** With `appendonly` unset, yes and no. */
  readonly ours: readonly [Outcome, Outcome, Outcome];
  /** With `appendonly` yes and no. Its default is no. */
  readonly theirs: readonly [Outcome, Outcome];
}

const KEEPS_SNAPSHOT = `aof, keeps ${SNAPSHOT}`;
const KEEPS_AOF = `snapshot, keeps ${AOF}`;
const ASKS = { ours: ['refuses', KEEPS_SNAPSHOT, KEEPS_AOF], theirs: ['aof', 'snapshot'] } as const;
const TRUSTS_AOF = {
  ours: [KEEPS_SNAPSHOT, KEEPS_SNAPSHOT, KEEPS_SNAPSHOT],
  theirs: ['aof', 'snapshot'],
} as const;
const SAME_DATA = { ours: ['both', 'both', 'both'], theirs: ['both', 'both'] } as const;

const ROWS: readonly Row[] = [
  {
    title: 'no files',
    prepare() {},
    ours: ['nothing', 'nothing', 'nothing'],
    theirs: ['nothing', 'nothing'],
  },
  ...Object.entries({ tidelock, redis }).map(
    ([name, server]): Row => ({
      title: `only a snapshot from ${name}`,
      prepare: (dir) => server(dir, false, 'SET k snapshot; SAVE'),
      ours: ['snapshot', 'snapshot', 'snapshot'],
      theirs: ['nothing', 'snapshot'],
    }),
  ),
  ...Object.entries({ tidelock, earlierTidelock }).flatMap(([name, server]): Row[] => [
    {
      title: `only an AOF from ${name}`,
      prepare: (dir) => server(dir, true, 'SET k aof'),
      ours: ['aof', 'aof', 'aof'],
      theirs: ['aof', 'nothing'],
    },
    {
      title: `the same data in both, from ${name}`,
      prepare: (dir) => server(dir, true, AGREE),
      ...SAME_DATA,
    },
  ]),
  {
    title: 'only an AOF from redis',
    prepare: (dir) => redis(dir, true, 'SET k aof'),
    ours: ['aof', 'aof', `aof, keeps ${AOF}`],
    theirs: ['aof', 'nothing'],
  },
  {
    title: 'only a single-file AOF',
    prepare: (dir) => writeFileSync(join(dir, SINGLE_FILE), encodeCommands('SET k aof')),
    ours: [`aof, keeps ${SINGLE_FILE}`, `aof, keeps ${SINGLE_FILE}`, `aof, keeps ${SINGLE_FILE}`],
    theirs: ['aof', 'nothing'],
  },
  {
    title: "tidelock's AOF, and the snapshot that it supersedes",
    prepare: (dir) => tidelock(dir, true, DIVERGE),
    ours: ['aof', 'aof', KEEPS_SNAPSHOT],
    theirs: ['aof', 'snapshot'],
  },
  {
    title: "tidelock's AOF, which began from a snapshot of redis",
    prepare: (dir) => redis(dir, false, 'SET k snapshot; SAVE').then(() => tidelock(dir, true, 'SET k aof')),
    ours: ['aof', 'aof', KEEPS_SNAPSHOT],
    theirs: ['aof', 'snapshot'],
  },
  ...['SAVE', 'PING'].map(
    (request): Row => ({
      title: `tidelock's AOF, and its snapshot from before a ${request} with another dbfilename`,
      async prepare(dir) {
        await tidelock(dir, true, DIVERGE);
        await using engine = await Engine.open({ dir, dbfilename: 'other.rdb', save: '' });
        engine.call(request);
      },
      ours: ['aof', 'aof', KEEPS_SNAPSHOT],
      theirs: ['aof', 'snapshot'],
    }),
  ),
  {
    title: "tidelock's AOF, and its snapshot from before CONFIG SET dbfilename",
    prepare: (dir) => tidelock(dir, true, `${DIVERGE}; CONFIG SET dbfilename other.rdb; SAVE; BGREWRITEAOF`),
    ours: ['aof', 'aof', KEEPS_SNAPSHOT],
    theirs: ['aof', 'snapshot'],
  },
  {
    title: "tidelock's AOF, and a restored backup that was saved under another dbfilename",
    async prepare(dir) {
      await tidelock(dir, true, 'SAVE; SET k snapshot; CONFIG SET dbfilename backup.rdb; SAVE; SET k aof');
      cpSync(join(dir, 'backup.rdb'), join(dir, SNAPSHOT));
    },
    ...ASKS,
  },
  {
    title: "tidelock's AOF, and a restored backup of its snapshot",
    async prepare(dir) {
      await tidelock(dir, true, 'SET k snapshot; SAVE');
      await restoreAfter(join(dir, SNAPSHOT), () => tidelock(dir, true, 'SET k aof; SAVE'));
    },
    ...ASKS,
  },
  {
    title: "tidelock's AOF, and a snapshot from another directory",
    async prepare(dir) {
      await tidelock(dir, true, 'SET k aof');
      await tidelock(join(dir, 'other'), false, 'SET k snapshot; SAVE; SAVE');
      cpSync(join(dir, 'other', SNAPSHOT), join(dir, SNAPSHOT));
    },
    ...ASKS,
  },
  {
    title: "tidelock's AOF, and a snapshot that redis wrote later",
    prepare: (dir) =>
      tidelock(dir, true, 'SET k aof; SAVE').then(() => redis(dir, false, 'SET k snapshot; SAVE')),
    ...ASKS,
  },
  {
    title: "tidelock's AOF, which redis has continued and saved",
    prepare: (dir) => tidelock(dir, true, DIVERGE).then(() => redis(dir, true, AGREE)),
    ours: ['both', 'both', `both, keeps ${AOF}`],
    theirs: ['both', 'both'],
  },
  {
    title: "tidelock's AOF, and a snapshot that a crash kept out of the manifest",
    async prepare(dir) {
      await tidelock(dir, true, 'SAVE');
      await restoreAfter(join(dir, MANIFEST), () => tidelock(dir, true, DIVERGE));
    },
    ...TRUSTS_AOF,
  },
  {
    title: "tidelock's AOF, and an empty snapshot file",
    prepare: (dir) => tidelock(dir, true, DIVERGE).then(() => truncateSync(join(dir, SNAPSHOT))),
    ours: ['aof', 'aof', 'aof'],
    theirs: ['aof', 'refuses'],
  },
  {
    title: "tidelock's AOF, and a truncated snapshot",
    prepare: (dir) => tidelock(dir, true, DIVERGE).then(() => truncateSync(join(dir, SNAPSHOT), 150)),
    ours: [KEEPS_SNAPSHOT, KEEPS_SNAPSHOT, 'refuses'],
    theirs: ['aof', 'refuses'],
  },
  {
    title: 'different data in both, from earlierTidelock',
    prepare: (dir) => earlierTidelock(dir, true, DIVERGE),
    ...TRUSTS_AOF,
  },
  {
    title: "redis's AOF, which earlierTidelock has continued",
    prepare: (dir) =>
      redis(dir, true, 'SET k snapshot; SAVE').then(() => earlierTidelock(dir, true, 'SET k aof')),
    ...TRUSTS_AOF,
  },
  {
    title: 'the same data in both, from redis',
    prepare: (dir) => redis(dir, true, AGREE),
    ours: ['both', 'both', `both, keeps ${AOF}`],
    theirs: ['both', 'both'],
  },
  { title: "redis's AOF, and its older snapshot", prepare: (dir) => redis(dir, true, DIVERGE), ...ASKS },
  {
    title: "redis's AOF, and its newer snapshot",
    prepare: (dir) => redis(dir, true, 'SET k aof; CONFIG SET appendonly no; SET k snapshot; SAVE'),
    ...ASKS,
  },
  {
    title: "redis's AOF, and a snapshot from tidelock",
    prepare: (dir) => tidelock(dir, false, 'SET k snapshot; SAVE').then(() => redis(dir, true, 'SET k aof')),
    ...ASKS,
  },
  {
    title: 'a single-file AOF, and a snapshot',
    async prepare(dir) {
      await redis(dir, false, 'SET k snapshot; SAVE');
      writeFileSync(join(dir, SINGLE_FILE), encodeCommands('SET k aof'));
    },
    ours: ['refuses', `aof, keeps ${SINGLE_FILE} and ${SNAPSHOT}`, `snapshot, keeps ${SINGLE_FILE}`],
    theirs: ['aof', 'snapshot'],
  },
  {
    title: 'an AOF whose first base file is unfinished, and a snapshot',
    async prepare(dir) {
      await tidelock(dir, true, DIVERGE);
      writeFileSync(join(dir, MANIFEST), '# tidelock: the first base is not written yet\n');
    },
    ours: ['snapshot', 'snapshot', 'snapshot'],
    theirs: ['nothing', 'snapshot'],
  },
];

/** Returns the contents of every file at or below a path. */
function readTree(path: string): unknown {
  if (!statSync(path).isDirectory()) return readFileSync(path, 'latin1');
  return Object.fromEntries(readdirSync(path).map((name) => [name, readTree(join(path, name))]));
}

async function readValue(options: OpenOptions): Promise<unknown> {
  await using engine = await Engine.open(options);
  return engine.call('GET', 'k') ?? 'nothing';
}

let home = '';
beforeAll(() => void (home = mkdtempSync(join(tmpdir(), 'tidelock-choose-'))));
afterAll(() => rmSync(home, { recursive: true }));

describe.skipIf(!oracleAvailable).each(ROWS)(
  'a directory with $title (needs redis-server)',
  ({ prepare, ours, theirs }) => {
    let original = '';
    beforeAll(async () => {
      original = mkdtempSync(join(home, 'original-'));
      await prepare(original);
    });

    function copy(snapshotAgeSeconds: number): string {
      const dir = mkdtempSync(join(home, 'copy-'));
      cpSync(original, dir, { recursive: true });
      const time = Date.now() / 1000 - snapshotAgeSeconds;
      if (existsSync(join(dir, SNAPSHOT))) utimesSync(join(dir, SNAPSHOT), time, time);
      return dir;
    }

    it.each([
      ['unset', ours[0], {}],
      ['yes', ours[1], { appendonly: true }],
      ['no', ours[2], { appendonly: false }],
    ])('with appendonly %s: %s', async (_setting, expected, options) => {
      for (const snapshotAgeSeconds of [-86_400, 86_400]) {
        const dir = copy(snapshotAgeSeconds);
        const log: string[] = [];
        const onLog = (message: string) => log.push(message);
        const value = await readValue({ dir, onLog, ...options }).catch(() => 'refuses');
        const listKept = () => readdirSync(dir).flatMap((name) => /^(.*)\.outdated/.exec(name)?.[1] ?? []);
        const kept = listKept();
        expect(kept.length === 0 ? value : `${value}, keeps ${kept.join(' and ')}`).toBe(expected);
        for (const name of kept) {
          expect(readTree(join(dir, `${name}.outdated`))).toEqual(readTree(join(original, name)));
          expect(log).toContainEqual(expect.stringContaining(join(dir, `${name}.outdated`)));
        }
        if (value === 'refuses') expect(readTree(dir)).toEqual(readTree(original));
        // The choice has been made, so the next start needs no setting, and renames nothing.
        else expect([await readValue({ dir, onLog }), listKept()]).toEqual([value, kept]);
      }
    });

    it(`in redis-server: ${theirs[0]} with appendonly yes, and ${theirs[1]} with no`, async () => {
      const load = async (setting: string): Promise<string> => {
        const oracle = await requireOracle(['--appendonly', setting], { dir: copy(0) }).catch(
          () => undefined,
        );
        if (oracle === undefined) return 'refuses';
        const connection = await RawConnection.connect(oracle.port);
        const reply = await connection.call('GET', 'k');
        connection.close();
        await oracle.stop();
        return reply.split('\r\n')[1] || 'nothing';
      };
      expect(await Promise.all(['yes', 'no'].map(load))).toEqual(theirs);
    });
  },
);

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
