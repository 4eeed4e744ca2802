/** Whatever the user typed is used, or tidelock says that it isn't. The first table covers every option of every subcommand. */
import { join } from 'node:path';
import type { Command, Option } from 'commander';
import { describe, expect, it } from 'vitest';
import { createProgram } from '../../../src/cli/program.ts';
import { usageOf } from '../../../src/cli/usage/declaration.ts';
import { commandsBelow, parseCommandLine, pathOf, SILENT_RUN } from '../../support/cli/parse-command-line.ts';
import { ROOT } from '../../support/project-files.ts';

/** The arguments that each subcommand requires. */
const REQUIRED: Readonly<Record<string, string>> = {
  eval: 'a.lua',
  debug: 'a.lua',
  play: 'a.lua',
  profile: 'a.lua',
  definitions: 'types',
  fuzz: 'npm test',
  coverage: 'npm test',
  portable: 'npm test',
  exec: 'npm test',
  lock: 'job npm test',
  'pause-locks': '1s',
  race: 'a.mjs',
  'lab run': '--library tidelock',
  'lab explore': '--library tidelock',
  'lab replay': 'token',
  dump: 'dump.rdb',
  check: 'dump.rdb',
  restore: 'dump.rdb --dir data',
};

/** Two valid items for each option that takes a list. */
const LIST_ITEMS: Readonly<Record<string, readonly [string, string]>> = {
  '--target': ['cluster', 'dragonfly'],
  '--faults': ['crash', 'pause'],
  'race --faults': ['crash', 'lost-lock'],
  '--habits': ['extends', 'abandons'],
  '--beyond': ['clock-step', 'data-loss'],
  '--libraries': ['tidelock', 'redlock@5'],
  '--addresses': ['a:1', 'b:2'],
  '--port': ['7000', '7001'],
  '--reporter': ['lcov', 'json'],
  '--ignore': ['lost-expiry', 'syntax'],
  '--globals': ['a', 'b'],
};

const SHARED_WITH_TEST_RUNNERS =
  '--all --config --debug --exclude --format --ignore --include --output --port --reporter --root --seed'.split(
    ' ',
  );

const SUBCOMMANDS = commandsBelow(createProgram())
  .filter(({ commands }) => commands.length === 0)
  .map((command) => [pathOf(command), command] as const);

const valueOptionsOf = ({ options }: Command): readonly Option[] =>
  options.filter(({ required }) => required);

describe.each(SUBCOMMANDS)('%s', (path, command) => {
  const required = REQUIRED[path] ?? '';
  const parse = (options: string) => parseCommandLine(`${path} ${options} ${required}`);
  /** Returns the messages, whether they are warnings or the option's parser has refused the value. */
  const messagesFor = async (options: string) => (await parse(options)).stderr.join('\n');

  it('is silent with only its required arguments', async () => {
    expect(await parse('')).toEqual(SILENT_RUN);
  });

  it('reports each value that an unset variable leaves behind', async () => {
    const silent: string[] = [];
    for (const { long } of valueOptionsOf(command))
      for (const value of ['""', '--', long]) {
        const messages = await messagesFor(`${long} ${value}`);
        if (!new RegExp(`${long} (is empty|takes the next|<.*is invalid)`).test(messages))
          silent.push(`${long} ${value}`);
      }
    const meaningful = ['--prefix', '--order'].filter((flag) =>
      command.options.some(({ long }) => long === flag),
    );
    expect(silent).toEqual(meaningful.map((flag) => `${flag} ""`));
  });

  it('uses both values of a repeated list, or says that it only uses the last', async () => {
    const lists = command.options.filter(({ description }) => description.includes('comma-separated'));
    const dropped: string[] = [];
    for (const { long = '', parseArg } of lists) {
      const [first, second] = LIST_ITEMS[`${path} ${long}`] ?? LIST_ITEMS[long]!;
      const { runs, stderr } = await parse(`${long} ${first} ${long} ${second}`);
      const addsUp = parseArg?.(second, parseArg<unknown[]>(first, [])).length === 2;
      if (!runs || addsUp === stderr.some((line) => line.includes(`only the last ${long}`)))
        dropped.push(long);
    }
    expect(dropped).toEqual([]);
  });

  it('takes -h with a value for a host, or fails', async () => {
    const hasHost = command.options.some(({ short }) => short === '-h');
    expect(await parse('-h cache')).toMatchObject(
      hasHost
        ? SILENT_RUN
        : {
            runs: false,
            code: 1,
            stderr: expect.arrayContaining([expect.stringContaining('-h asks for the help')]),
          },
    );
    expect(await parseCommandLine(`${path} ${hasHost ? '--help' : '-h'}`)).toEqual({
      ...SILENT_RUN,
      runs: false,
    });
  });

  it('only declares facts about its own options', () => {
    const { mayBeEmpty = [], refusedAfterCommand = [], modes = [] } = usageOf(command);
    const named = modes.flatMap((mode) => ('ignores' in mode ? mode.ignores : mode.usesOnly));
    const own = ['--', ...command.options.map(({ long }) => long)];
    // profile shares its modes with debug.
    const others = path === 'profile' ? ['--script', '--percent-encoded'] : [];
    expect([...mayBeEmpty, ...refusedAfterCommand, ...named].filter((flag) => !own.includes(flag))).toEqual(
      others,
    );
  });
});

describe.each([
  ...['eval', 'debug', 'play', 'profile'].map((path) => [path, 'a.lua key', []] as const),
  ...['debug', 'play', 'profile', 'fuzz', 'coverage', 'portable', 'exec'].map(
    (path) => [path, 'npm test', SHARED_WITH_TEST_RUNNERS] as const,
  ),
  ['lock', 'job npm test', []] as const,
])('%s %s', (path, operands, shared: readonly string[]) => {
  const flags = createProgram(path).commands[0]!.options.map(({ long = '' }) => long);

  it('reports each of its options at the end, except those that test runners share', async () => {
    const silent: string[] = [];
    for (const flag of flags)
      if (!(await parseCommandLine(`${path} ${operands} ${flag}`)).stderr[0]?.includes(flag))
        silent.push(flag);
    expect(silent).toEqual(flags.filter((flag) => shared.includes(flag)));
  });

  it('passes all of them on in silence after --', async () => {
    expect(await parseCommandLine(`${path} -- ${operands} ${flags.join(' ')}`)).toEqual(SILENT_RUN);
  });
});

it.each([
  ['coverage npm test --lines=100', '--lines is passed to the command'],
  ['coverage --lines 80 npm test --lines 100', '--lines is passed to the command'],
  ['lock job backup --wait-for-disk', '--wait-for-disk is passed to the command'],
  ['eval a.lua key -h cache -p 6379', '-h is passed to the script'],
  ['eval a.lua key -p 6380 , 1', '-p is passed to the script'],
  ['eval a.lua key , 1 -h cache', '-h is passed to the script'],
  ['race a.mjs --order ab -n 5', '--schedules is ignored, because --order'],
  ['eval a.lua -- key', '-- is passed to the script, and tidelock ignores it. Remove it'],
  ['eval a.lua , --url https://example.com', '--url is passed to the script'],
  ['eval --url redis://a a.lua , --url redis://b', '--url is passed to the script'],
  ['debug a.lua key --url redis://a', '--url is passed to the script'],
  ['eval --url redis://a --url redis://b a.lua', 'only the last --url is used'],
  ['portable -u redis://a -u redis://b', 'only the last --url is used'],
  ['lint -t cluster -t upstash -t dragonfly', 'only the last --target is used'],
  ['lock job --prefix -- backup', '--prefix takes the next argument, --, as its value'],
  ['lock job --label -n -- backup', '--label takes the next argument, -n, as its value'],
  ['definitions ""', 'the argument <directory> is empty'],
  ['lock job --ttl 30000 -- backup', 'Write 30000ms or 30000s'],
  ['lock job --max-hold 5000 -- backup', 'Write 5000ms or 5000s'],
  ['pause-locks 60000', 'Write 60000ms or 60000s'],
  ['debug --data dump.rdb -b PING npm test', '--data and --before are ignored, because you passed a command'],
  ['profile --before PING npm test', '--before is ignored, because you passed a command'],
  ['debug --compat redis-8.0 npm test', 'TIDELOCK_COMPAT'],
  ['debug --script limit a.lua', '--script is ignored, because you passed a script'],
  ['profile --redirect -', '--redirect is ignored, because you passed a script'],
  ['debug --port 7000 --dap -- a.lua', '--port and the target are ignored, because with --dap'],
  ['fuzz --strict --debug 1 -- npm test', '--strict and the command are ignored, because --debug'],
  ['fuzz --play 1 --all', '--all is ignored, because --play'],
  ['play --last a.lua', 'the target is ignored, because --last'],
  ['play --data dump.rdb "#1.abc"', '--data is ignored, because a link'],
  ['coverage --per-file npm test', '--per-file is ignored, because there is no threshold'],
  ['coverage -r text -o out npm test', '--reports-dir is ignored'],
  ['portable --url redis://a --redirect npm test', '--redirect is ignored'],
  ['eval --cacert ca.pem --url redis://a a.lua', '--cacert is ignored, because no connection uses TLS'],
  ['locks --insecure --url redis://a', '--insecure is ignored, because no connection uses TLS'],
])('runs %s with one warning', async (line, text) => {
  expect(await parseCommandLine(line)).toEqual({ ...SILENT_RUN, stderr: [expect.stringContaining(text)] });
});

it.each([
  ['eval a.lua key --url redis://a', 'Put --url before the script'],
  ['eval a.lua key , 1 --url=rediss://a', 'Put --url before the script'],
  ['eval a.lua -u unix:///redis.sock', 'Put --url before the script'],
  ['eval a.lua -uredis://a', 'Put --url before the script'],
  ['lock job -h cache -- backup', 'To choose a server, write --url'],
  ['lock job -h -- backup', 'takes no value'],
  ['lock job -h --ttl 5s -- backup', 'takes no value'],
  ['lock job -h --ttl=5s backup', 'takes no value'],
  ['-h cache lock job -- backup', 'takes no value'],
  ['-h lock job -- backup', 'takes no value'],
  ['lock job rsync -nv a b', "'-nv' could be meant for tidelock or for rsync"],
  ['lock job backup --ttl=5s', "'--ttl' could be meant for tidelock or for backup"],
  ['lock job npm test -- -t', "'--' could be meant for tidelock or for npm"],
])('refuses %s', async (line, text) => {
  const { runs, code, stderr } = await parseCommandLine(line);
  expect([runs, code, stderr[0]]).toEqual([false, 1, expect.stringContaining(text)]);
});

it.each([
  '-h',
  '-h lock',
  '-h lab run',
  'lab -h run',
  'lock job -h',
  'lock -h --quiet',
  'lock job -h --url redis://a',
  'lock --help job',
])('shows the help for %s', async (line) => {
  expect(await parseCommandLine(line)).toEqual({ ...SILENT_RUN, runs: false });
});

it.each([
  'eval a.lua 1 key',
  'eval a.lua "" , -5 "" redis://a',
  'eval a.lua key , -n -s -a -p --',
  'eval a.lua key , "-u redis://a"',
  'eval -- a.lua , --url redis://a',
  'eval --url redis://a --url redis://a a.lua',
  'eval --cacert ca.pem --url rediss://a a.lua',
  'lock -- env job',
  'lock job --ttl 3600 --wait 86400 --max-hold 30000s -- backup',
  'lock job --prefix=-- -- backup',
  'lock job --url redis://a --url rediss://b --cacert ca.pem -- backup',
  'lock job -- rsync -n --url a -h b',
  'lock job df -h /',
  'lint --format json --format github',
  'lint --target cluster --target cluster,upstash',
  'lint a.lua -- --all',
  'coverage npm test -- --lines 100',
  'coverage npx tidelock exec --redirect -- npm test',
  'coverage node_modules/.bin/tidelock exec --redirect npm test',
  'coverage c8 --lines 80 mocha',
  'coverage npx nyc --check-coverage --per-file mocha',
  'portable --url redis://a ./app --url redis://a',
  'coverage npx mocha -r setup.js -x',
  'exec npx vitest --config vitest.config.ts --help',
  'serve --save "" --user app on --include a.conf --port 7000',
  `play "${join(ROOT, 'lua').replaceAll('\\', '/')}" --port 3000`,
])('runs %s in silence', async (line) => {
  expect(await parseCommandLine(line)).toEqual(SILENT_RUN);
});

it('accepts a playground link that is too long to be a file name', async () => {
  expect(await parseCommandLine(`play "#1.${'a'.repeat(5_000)}"`)).toEqual(SILENT_RUN);
});

it.each([
  'exec npm test --requirepass=hunter22',
  'exec --master-name --requirepass=hunter22 npm test',
  'eval a.lua --url redis://:hunter22@a',
  'debug a.lua --url=redis://:hunter22@a',
  'play --last redis://:hunter22@a',
  'fuzz --debug 1 redis://:hunter22@a',
])('keeps the password out of its message about %s', async (line) => {
  const { stderr } = await parseCommandLine(line);
  expect(stderr).not.toEqual([]);
  expect(stderr.join()).not.toContain('hunter22');
});
