/**
 * The packed tarball still offers what each release did: its names, types, commands and options. It opens the data and
 * accepts the bundles that each release wrote. `npm run record` adds a release to `released/`.
 */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import type * as Tidelock from '../../src/index.ts';
import { listCommands } from './record/command-line.ts';
import { PublicTypes } from './record/public-types.ts';
import { SCRIPTS, WRITES } from './record/sample.ts';
import { TypeHistory } from './record/type-history.ts';
import { APP, run } from './run.ts';

const RECORDS = fileURLToPath(new URL('released', import.meta.url));
const PACKAGE = join(APP, 'node_modules/tidelock');
const CLI = join(PACKAGE, 'dist/cli.js');
const RELEASES = readdirSync(RECORDS).filter((name) => /^\d/.test(name) && !name.endsWith('.mts'));

/**
 * Differences in the types that only concern internals, each with the reason. Don't add a real break here: keep
 * the old name or form beside the new one.
 */
const HARMLESS: readonly RegExp[] = [
  // These parameters took objects that only tidelock could create.
  /value (ClusterNode|ReplicaSetNode|SentinelNode|Lock) new\(\d\) is gone/,
  /value (Cluster|ReplicaSet) \.start\(2\)\./,
  /value tidelockAdapter \(1\)\.without\.scripts\./,
  // The constructor takes a part of the finding that it took before.
  /value BrokenPromise new\(1\)\.\w+ is gone/,
  // These come from merging overloads: the new forms belong to new events and clients.
  /value Engine new\(\)\.on\(2\)\(1\) can now be object/,
  /value defineScript \(\)\.addTo\(1\)\.eval\(3\) can now be array/,
];

const read = (release: string, name: string): string => readFileSync(join(RECORDS, release, name), 'utf8');
const releasesWithFile = (name: string): readonly string[] =>
  RELEASES.filter((release) => existsSync(join(RECORDS, release, name)));
const tidelock = (directory: string, ...args: readonly string[]) =>
  run(directory, process.execPath, CLI, ...args);

describe('the public types', () => {
  const history = new TypeHistory(read('.', 'types.txt'));
  let types: PublicTypes;
  beforeAll(() => {
    types = new PublicTypes(PACKAGE);
  });

  it.each(RELEASES)('still compile a program written for %s', (release) => {
    const breaks = types.breaksOf(history.read(release));
    expect(breaks.filter((each) => !HARMLESS.some((pattern) => pattern.test(each)))).toEqual([]);
  });

  it('report a planted break for just the releases that had the declaration', () => {
    const planted = new TypeHistory(String(history));
    const intact = history.read('0.11.0');
    const withMember = intact.replace(/^tidelock\/redlock value Redlock .*\n/m, '$& .planted > number\n');
    const records = Object.entries({ a: withMember, b: withMember, c: intact, d: withMember });
    for (const [release, record] of records) planted.add(release, record);
    const stored = new TypeHistory(String(planted));
    const isBroken = (release: string) =>
      types.breaksOf(stored.read(release)).includes('tidelock/redlock value Redlock .planted is gone');
    expect(['0.11.0', 'a', 'b', 'c', 'd'].filter(isBroken)).toEqual(['a', 'b', 'd']);
  });

  it.each([
    ['tidelock value Missing > function', 'tidelock value Missing is gone'],
    ['tidelock type Clock = object\n .missing = number', 'tidelock type Clock .missing is gone'],
    ['tidelock type OpenOptions < object\n .save < string', 'tidelock type OpenOptions .dir is now required'],
    [
      'tidelock type EngineOptions < object\n .clock < "real"|"sundial"',
      'tidelock type EngineOptions .clock no longer accepts "sundial"',
    ],
    [
      'tidelock type LoadReport > object\n .dropped > array',
      'tidelock type LoadReport .dropped can now be undefined',
    ],
    [
      'tidelock/lint value lintScript > function\n () > array',
      'tidelock/lint value lintScript (1) is now required',
    ],
  ])('the compatibility check reports a breaking change against the recorded API %j', (record, message) => {
    expect(types.breaksOf(record)).toEqual([message]);
  });
});

it('the CLI still accepts the commands and options of every release', async () => {
  const pairsOf = (line: string): readonly string[] => {
    const [command, options = ''] = line.split(': ');
    return options.split(' ').map((option) => `${command} ${option}`);
  };
  const listed = new Set((await listCommands(CLI)).flatMap(pairsOf));
  const released = RELEASES.flatMap((release) => read(release, 'commands.txt').trim().split('\n')).flatMap(
    pairsOf,
  );
  expect(released).toContain('tidelock lab run --amnesia');
  // A deprecated option is hidden from the help. If it is still accepted, the parser only rejects the option after it.
  for (const pair of new Set(released.filter((each) => !listed.has(each)))) {
    const required = listed.has(pair.replace(/\S+$/, '--library')) ? ['--library', 'tidelock'] : [];
    const ended = tidelock(APP, ...pair.split(' ').slice(1), '1', ...required, '--no-such-option');
    await expect(ended, pair).rejects.toThrow("unknown option '--no-such-option'");
  }
});

describe.each(['snapshot', 'aof'])("a data directory's %s", (kind) => {
  it.each(releasesWithFile(kind))('written by version %s loads without data loss', async (release) => {
    const { Engine } = (await import(pathToFileURL(join(PACKAGE, 'dist/index.js')).href)) as typeof Tidelock;
    const dir = join(APP, `${kind}-${release}`);
    cpSync(join(RECORDS, release, kind), dir, { recursive: true });
    await using opened = await Engine.open({ dir });
    await using expected = new Engine();
    for (const [command, ...args] of WRITES) expected.call(command, ...args);
    const stateOf = (engine: Tidelock.Engine) => [
      engine.call('SELECT', 0),
      engine.call('DEBUG', 'DIGEST'),
      engine.call('PEXPIRETIME', 'string'),
      engine.call('XPENDING', 'stream', 'group'),
    ];
    expect(stateOf(opened)).toEqual(stateOf(expected));
  });
});

it.each(releasesWithFile('bundle.txt'))(
  'accepts the script bundle generated by version %s, and keeps its exports',
  async (release) => {
    const project = join(APP, `bundle-${release}`);
    const module = read(release, 'bundle.txt');
    const sources = Object.entries(SCRIPTS).filter(([name]) => module.includes(name));
    mkdirSync(project);
    for (const [name, text] of [...sources, ['old.mjs', module] as const])
      writeFileSync(join(project, name), text);
    const names = sources.map(([name]) => name);
    await tidelock(project, 'bundle', ...names, '--out', 'old.mjs', '--check');
    await tidelock(project, 'bundle', ...names, '--out', 'new.mjs');
    const exportsOf = async (name: string) =>
      Object.keys(await import(pathToFileURL(join(project, name)).href));
    expect(await exportsOf('new.mjs')).toEqual(expect.arrayContaining(await exportsOf('old.mjs')));
  },
);
