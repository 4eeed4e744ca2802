/** Fails each file system call in an engine's life in turn, or evicts the engine before it. No acknowledged write is lost. */
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { quickOrFull } from '../../../support/effort.ts';
import { IS_WINDOWS } from '../../../support/platform.ts';
import { SEED } from '../../../support/seed.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';
import { info } from '../aof/simulated-engine.ts';
import { type FsCall, interceptFs, systemError } from './intercept-fs.ts';

/** Outside a soak run, the seed chooses one in this many calls. Their count varies a little with the lock's checks. */
const STRIDE = quickOrFull(3, 1);
/** Every scenario makes more calls than this, unless the interception has stopped working. */
const MIN_CALLS = 50;

type Request = readonly [string, ...string[]];

type OnWrite = (value: string, write: () => boolean) => void;

interface Scenario {
  /** Creates a data directory whose list is `['old']`. */
  prepare(dir: string): void | Promise<void>;
  readonly appendonly?: boolean;
  readonly requests: readonly Request[];
}

const AOF_ON: Request = ['CONFIG', 'SET', 'appendonly', 'yes'];
const AOF_OFF: Request = ['CONFIG', 'SET', 'appendonly', 'no'];

async function createWithEngine(dir: string, appendonly: boolean): Promise<void> {
  await using engine = await Engine.open({ dir, appendonly });
  engine.call('SAVE');
  engine.call('RPUSH', 'list', 'old');
  if (appendonly) engine.call('CONFIG', 'SET', 'save', '');
}

function createSingleFileAof(dir: string): void {
  mkdirSync(dir);
  writeFileSync(join(dir, 'appendonly.aof'), encodeCommands('RPUSH list old'));
}

const TAKEOVER = 'takes over from an owner that may be paused';
const PAUSED_OWNER = '.tidelock-0000000000000000.lock';

const SCENARIOS = {
  'saves snapshots': { prepare: (dir) => createWithEngine(dir, false), requests: [['SAVE'], ['BGSAVE']] },
  'turns the AOF on': { prepare: (dir) => createWithEngine(dir, false), requests: [AOF_ON] },
  'rewrites the AOF': { prepare: (dir) => createWithEngine(dir, true), requests: [['BGREWRITEAOF']] },
  'turns the AOF off and on': { prepare: (dir) => createWithEngine(dir, true), requests: [AOF_OFF, AOF_ON] },
  'turns the AOF off': { prepare: (dir) => createWithEngine(dir, true), requests: [AOF_OFF] },
  'starts with the AOF turned off': {
    prepare: (dir) => createWithEngine(dir, true),
    appendonly: false,
    requests: [],
  },
  [TAKEOVER]: {
    async prepare(dir) {
      await createWithEngine(dir, true);
      writeFileSync(join(dir, PAUSED_OWNER), 'copied from elsewhere\n');
      writeFileSync(join(dir, 'appendonlydir', 'temp-tidelock-00.rdb'), '');
    },
    requests: [],
  },
  'upgrades a single-file AOF': { prepare: createSingleFileAof, requests: [] },
  'turns a single-file AOF off': { prepare: createSingleFileAof, appendonly: false, requests: [] },
  'turns off an AOF with an old single-file AOF beside it': {
    async prepare(dir) {
      await createWithEngine(dir, true);
      writeFileSync(join(dir, 'appendonly.aof'), encodeCommands('RPUSH list outdated'));
    },
    requests: [AOF_OFF],
  },
} as const satisfies Record<string, Scenario>;

const isIdle = (engine: Engine): boolean =>
  info(engine, 'aof_rewrite_in_progress') === '0' && info(engine, 'rdb_bgsave_in_progress') === '0';

/** Writes before and after each request. Any step may fail, as long as it says so. */
async function run(dir: string, { appendonly, requests }: Scenario, onWrite: OnWrite): Promise<void> {
  const options = {
    dir,
    clock: 'manual',
    onLog() {},
    ...(appendonly !== undefined && { appendonly }),
  } as const;
  const engine = await Engine.open(options).catch(() => undefined);
  if (engine === undefined) return;
  const attempt = (request: Request): boolean => {
    try {
      engine.call(...request);
      return true;
    } catch {
      return false;
    }
  };
  for (const [index, request] of [['PING'] as const, ...requests].entries()) {
    attempt(request);
    while (!isIdle(engine)) await nextTurn();
    onWrite(`${index}`, () => attempt(['RPUSH', 'list', `${index}`]));
  }
  await engine.close().catch(() => engine.close());
}

interface Trial {
  /** Runs before the chosen call. */
  interfere(call: FsCall): void;
  readonly onWrite: OnWrite;
  check(): void | Promise<void>;
}

/** Runs a scenario once for each of its file system calls, on a fresh copy of its directory. */
async function forEachCall(scenario: Scenario, createTrial: (dir: string) => Trial): Promise<void> {
  const home = createTemporaryDirectory();
  await scenario.prepare(join(home, 'original'));
  const calls: FsCall[] = [];
  const undisturbed = join(home, 'undisturbed');
  cpSync(join(home, 'original'), undisturbed, { recursive: true });
  {
    using _ = interceptFs(undisturbed, (call) => calls.push(call));
    await run(undisturbed, scenario, (_value, write) => write());
  }
  const callCount = calls.length;
  expect(callCount).toBeGreaterThan(MIN_CALLS);
  for (let chosen = Number(SEED) % STRIDE; chosen <= callCount; chosen += STRIDE) {
    const dir = join(home, `data-${chosen}`);
    cpSync(join(home, 'original'), dir, { recursive: true });
    const trial = createTrial(dir);
    calls.length = 0;
    try {
      {
        using _ = interceptFs(dir, (call) => {
          if (calls.push(call) === chosen + 1) trial.interfere(call);
        });
        await run(dir, scenario, trial.onWrite);
      }
      await trial.check();
    } catch (cause) {
      throw new Error(`at call ${chosen} (SEED=${SEED}), ${JSON.stringify(calls[chosen])}`, { cause });
    }
  }
}

const listLockFiles = (dir: string): string[] =>
  readdirSync(dir).flatMap((name) => (name.endsWith('.lock') ? [join(dir, name)] : []));

async function readList(dir: string, scenario?: Scenario): Promise<string[]> {
  // If an engine failed to remove its lock file, the next one would wait for ten seconds.
  for (const path of listLockFiles(dir)) rmSync(path);
  const open = (appendonly?: boolean) => Engine.open({ dir, save: '', onLog() {}, appendonly });
  // A start that was replacing the AOF with a snapshot can leave both. Then the next one needs the same setting.
  await using engine = await open().catch((error: Error) => {
    if (scenario?.appendonly !== false || !error.message.includes('may be outdated')) throw error;
    return open(false);
  });
  return engine.call('LRANGE', 'list', 0, -1) as string[];
}

const SCENARIO_TITLES = Object.keys(SCENARIOS) as (keyof typeof SCENARIOS)[];

it.each([
  // A full disk is tolerated in a few places, and all other errors are treated alike.
  ...SCENARIO_TITLES.map((title) => [title, 'ENOSPC'] as const),
  ...quickOrFull<typeof SCENARIO_TITLES>([TAKEOVER], SCENARIO_TITLES).map((title) => [title, 'EIO'] as const),
])('an engine that %s keeps every acknowledged write, whichever call fails with %s', (title, code) =>
  forEachCall(SCENARIOS[title], (dir) => {
    const acknowledged = ['old'];
    return {
      interfere(call) {
        throw systemError(code, call);
      },
      onWrite: (value, write) => write() && acknowledged.push(value),
      async check() {
        // A write that returned an error may still have been stored.
        expect(
          (await readList(dir, SCENARIOS[title])).filter((value) => acknowledged.includes(value)),
        ).toEqual(acknowledged);
      },
    };
  }),
);

it.each([TAKEOVER, 'rewrites the AOF'] as const)(
  'an engine that %s rejects writes and leaves the manifest unchanged after an eviction at any point',
  (title) =>
    forEachCall(SCENARIOS[title], (dir) => {
      const aofDirectory = join(dir, 'appendonlydir');
      const readManifest = () => readFileSync(join(aofDirectory, 'appendonly.aof.manifest'), 'utf8');
      const acknowledged = ['old'];
      let manifestAtEviction: string | undefined;
      return {
        // A successor renames the lock files, and deletes the temporary entries.
        interfere() {
          const locks = listLockFiles(dir);
          if (locks.every((path) => path.endsWith(PAUSED_OWNER))) return;
          for (const path of locks) renameSync(path, path.replace(/lock$/, 'evicted'));
          for (const name of readdirSync(aofDirectory).filter((each) => each.startsWith('temp-')))
            rmSync(join(aofDirectory, name), { recursive: true });
          manifestAtEviction = readManifest();
        },
        onWrite(value, write) {
          if (manifestAtEviction !== undefined) expect(write()).toBe(false);
          else if (write()) acknowledged.push(value);
        },
        async check() {
          if (manifestAtEviction !== undefined) expect(readManifest()).toBe(manifestAtEviction);
          expect((await readList(dir)).slice(0, acknowledged.length)).toEqual(acknowledged);
        },
      };
    }),
);

// Windows allows 32,767 characters. disk.slow.test.ts simulates its limit of 260 for some calls.
it.skipIf(IS_WINDOWS)(
  "an engine loses no write if some of its paths exceed the system's length limit",
  async () => {
    const maxLength = process.platform === 'darwin' ? 1023 : 4095;
    const home = realpathSync(createTemporaryDirectory());
    const scenario = SCENARIOS['turns the AOF off and on'];
    const parent = join(
      home,
      ...Array<string>(Math.floor((maxLength - home.length - 120) / 100)).fill('d'.repeat(99)),
    );
    mkdirSync(parent, { recursive: true });
    const writeCounts = new Set<number>();
    for (let room = 0; room < 100; room += STRIDE) {
      const [short, long] = [join(home, `data-${room}`), `${parent}/`.padEnd(maxLength - room, 'd')];
      await scenario.prepare(short);
      const acknowledged = ['old'];
      renameSync(short, long);
      await run(long, scenario, (value, write) => write() && acknowledged.push(value));
      renameSync(long, short);
      expect([room, await readList(short)]).toEqual([room, acknowledged]);
      writeCounts.add(acknowledged.length - 1);
    }
    // The longest paths were refused, and the shortest worked.
    expect([...writeCounts]).toEqual(expect.arrayContaining([0, 3]));
  },
);
