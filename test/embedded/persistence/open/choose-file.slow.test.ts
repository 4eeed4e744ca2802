/**
 * The table of every case in which a data directory can be opened: which files exist, who wrote them, and each
 * `appendonly` setting. redis-server opens a copy of each directory too. The manual has the short version.
 */
import {
  cpSync,
  existsSync,
  readdirSync,
  renameSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';
import {
  AGREE,
  AOF,
  crashAfterSnapshot,
  DIVERGE,
  earlierTidelock,
  MANIFEST,
  readTree,
  readValue,
  redis,
  restoreAfter,
  SINGLE_FILE,
  SNAPSHOT,
  tidelock,
  withOtherName,
} from './directories.ts';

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

const KEPT_SUFFIX_PATTERN = /\.(outdated|superseded).*/;
const KEEPS_SNAPSHOT = `aof, keeps ${SNAPSHOT}`;
const KEEPS_AOF = `snapshot, keeps ${AOF}`;
const UNNAMED = { ours: ['refuses', KEEPS_SNAPSHOT, KEEPS_AOF], theirs: ['aof', 'snapshot'] } as const;
const NAMED = { ours: ['aof', 'aof', KEEPS_SNAPSHOT], theirs: ['aof', 'snapshot'] } as const;
const TRUSTS_AOF = {
  ours: [KEEPS_SNAPSHOT, KEEPS_SNAPSHOT, KEEPS_SNAPSHOT],
  theirs: ['aof', 'snapshot'],
} as const;
const BOTH_KEEPS_SNAPSHOT = `both, keeps ${SNAPSHOT}`;
const SAME_DATA_FROM_REDIS = {
  ours: ['refuses', BOTH_KEEPS_SNAPSHOT, `both, keeps ${AOF}`],
  theirs: ['both', 'both'],
} as const;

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
      ours:
        server === tidelock
          ? ['both', 'both', BOTH_KEEPS_SNAPSHOT]
          : [BOTH_KEEPS_SNAPSHOT, BOTH_KEEPS_SNAPSHOT, BOTH_KEEPS_SNAPSHOT],
      theirs: ['both', 'both'],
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
    ...NAMED,
  },
  {
    title: "tidelock's AOF, which began from a snapshot of redis",
    prepare: (dir) => redis(dir, false, 'SET k snapshot; SAVE').then(() => tidelock(dir, true, 'SET k aof')),
    ...NAMED,
  },
  ...['SAVE', 'PING'].map(
    (request): Row => ({
      title: `tidelock's AOF, and its snapshot from before a ${request} with another dbfilename`,
      prepare: (dir) => tidelock(dir, true, DIVERGE).then(() => withOtherName(dir, request)),
      ...NAMED,
    }),
  ),
  {
    title: "tidelock's AOF, and its snapshot from before CONFIG SET dbfilename",
    prepare: (dir) => tidelock(dir, true, `${DIVERGE}; CONFIG SET dbfilename other.rdb; SAVE; BGREWRITEAOF`),
    ...NAMED,
  },
  {
    title: "tidelock's AOF, and its snapshot, which was renamed to match a new dbfilename",
    async prepare(dir) {
      await withOtherName(dir, DIVERGE);
      renameSync(join(dir, 'other.rdb'), join(dir, SNAPSHOT));
    },
    ...NAMED,
  },
  {
    title: "tidelock's AOF, and a snapshot that a crash kept out of the manifest before dbfilename changed",
    async prepare(dir) {
      await crashAfterSnapshot(dir);
      await withOtherName(dir, 'SAVE; SAVE');
    },
    ...UNNAMED,
  },
  {
    title: "tidelock's AOF, which has only been used with another dbfilename",
    prepare: (dir) =>
      tidelock(dir, false, 'SET k snapshot; SAVE').then(() => withOtherName(dir, 'SET k aof')),
    ...UNNAMED,
  },
  {
    title: "tidelock's AOF, and a restored backup that was saved under another dbfilename",
    async prepare(dir) {
      await tidelock(dir, true, 'SAVE; SET k snapshot; CONFIG SET dbfilename backup.rdb; SAVE; SET k aof');
      cpSync(join(dir, 'backup.rdb'), join(dir, SNAPSHOT));
    },
    ...UNNAMED,
  },
  {
    title: "tidelock's AOF, and a restored backup of its snapshot",
    async prepare(dir) {
      await tidelock(dir, true, 'SET k snapshot; SAVE');
      await restoreAfter(join(dir, SNAPSHOT), () => tidelock(dir, true, 'SET k aof; SAVE'));
    },
    ...UNNAMED,
  },
  {
    title: "tidelock's AOF, and a snapshot from another directory",
    async prepare(dir) {
      await tidelock(dir, true, 'SET k aof');
      await tidelock(join(dir, 'other'), false, 'SET k snapshot; SAVE; SAVE');
      cpSync(join(dir, 'other', SNAPSHOT), join(dir, SNAPSHOT));
    },
    ...UNNAMED,
  },
  {
    title: "tidelock's AOF, and a snapshot that redis wrote later",
    prepare: (dir) =>
      tidelock(dir, true, 'SET k aof; SAVE').then(() => redis(dir, false, 'SET k snapshot; SAVE')),
    ...UNNAMED,
  },
  {
    title: "tidelock's AOF, which redis has continued and saved",
    prepare: (dir) => tidelock(dir, true, DIVERGE).then(() => redis(dir, true, AGREE)),
    ...SAME_DATA_FROM_REDIS,
  },
  {
    title: "tidelock's AOF, and a snapshot that a crash kept out of the manifest",
    prepare: crashAfterSnapshot,
    ...NAMED,
  },
  {
    title: "an older copy of tidelock's AOF, and its latest snapshot",
    async prepare(dir) {
      await tidelock(dir, true, 'SET k aof; SAVE');
      cpSync(dir, `${dir}-later`, { recursive: true });
      await tidelock(`${dir}-later`, true, 'SET k snapshot; SAVE');
      cpSync(join(`${dir}-later`, SNAPSHOT), join(dir, SNAPSHOT));
    },
    ...UNNAMED,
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
    async prepare(dir) {
      await redis(dir, true, 'SET k snapshot; SAVE');
      await earlierTidelock(dir, true, 'SET k aof');
      // Unlike this version, 0.4 left the snapshot in place.
      renameSync(join(dir, `${SNAPSHOT}.outdated`), join(dir, SNAPSHOT));
    },
    ...TRUSTS_AOF,
  },
  {
    title: 'the same data in both, from redis',
    prepare: (dir) => redis(dir, true, AGREE),
    ...SAME_DATA_FROM_REDIS,
  },
  {
    title: "redis's AOF, and its older snapshot",
    prepare: (dir) => redis(dir, true, DIVERGE),
    ...UNNAMED,
  },
  {
    title: "redis's AOF, and its newer snapshot",
    prepare: (dir) => redis(dir, true, 'SET k aof; CONFIG SET appendonly no; SET k snapshot; SAVE'),
    ...UNNAMED,
  },
  {
    title: "redis's AOF, and a snapshot from tidelock",
    prepare: (dir) => tidelock(dir, false, 'SET k snapshot; SAVE').then(() => redis(dir, true, 'SET k aof')),
    ...UNNAMED,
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

describe.skipIf(!oracleAvailable).each(ROWS)(
  'a directory with $title (needs redis-server)',
  ({ prepare, ours, theirs }) => {
    let original = '';
    beforeAll(async () => {
      original = createTemporaryDirectory();
      await prepare(original);
    });

    function copy(snapshotAgeSeconds: number): string {
      const dir = createTemporaryDirectory();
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
        const listKept = () => readdirSync(dir).filter((name) => KEPT_SUFFIX_PATTERN.test(name));
        const kept = listKept();
        const names = kept.map((name) => name.replace(KEPT_SUFFIX_PATTERN, ''));
        expect(kept.length === 0 ? value : `${value}, keeps ${names.join(' and ')}`).toBe(expected);
        for (const [index, name] of kept.entries()) {
          expect(readTree(join(dir, name))).toEqual(readTree(join(original, names[index]!)));
          expect(log).toContainEqual(expect.stringContaining(join(dir, name)));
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
