/** Whatever the user typed is obeyed or refused. The first table covers every option of every subcommand. */
import { join } from 'node:path';
import type { Command, Option, OptionValues } from 'commander';
import { describe, expect, it } from 'vitest';
import { createProgram } from '../../../src/cli/program.ts';
import { usageOf } from '../../../src/cli/usage/declaration.ts';
import {
  commandsBelow,
  loadCommand,
  parseCommandLine,
  pathOf,
  SILENT_RUN,
} from '../../support/cli/parse-command-line.ts';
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

/** Two valid values for each option that accepts neither a number nor arbitrary text, and has no list of choices. */
const VALUES: Readonly<Record<string, readonly [string, string]>> = {
  '--library': ['tidelock', 'redlock@5'],
  '--level': ['port', 'socket'],
  '--topology': ['single', 'sentinel'],
  '--config': ['a=1', 'b=2'],
  '--ttl': ['50', '60'],
};

/** The arguments without which an option is refused. */
const PREREQUISITES = Object.fromEntries(
  ['--cacert', '--cert', '--key', '--sni'].map((flag) => [flag, '--url rediss://a']),
);

/** The operands of the options that don't apply to those in REQUIRED. */
const OTHER_OPERANDS: Readonly<Record<string, string>> = {
  'debug --script': 'npm test',
  'debug --port': 'npm test',
  'profile --port': 'npm test',
  'debug --dap': '',
};

const SHARED_WITH_TEST_RUNNERS =
  '--all --config --debug --exclude --format --ignore --include --output --port --reporter --root --seed'.split(
    ' ',
  );

const SUBCOMMANDS = commandsBelow(createProgram())
  .filter(({ commands }) => commands.length === 0)
  .map((command) => [pathOf(command), command] as const);

const valueOptionsOf = ({ options }: Command): readonly Option[] =>
  options.filter(({ required, optional }) => required || optional);

describe.each(SUBCOMMANDS)('%s', (path, command) => {
  const required = REQUIRED[path] ?? '';
  const parse = (options: string) => parseCommandLine(`${path} ${options} ${required}`);

  it('is silent with only its required arguments', async () => {
    expect(await parse('')).toEqual(SILENT_RUN);
  });

  it('refuses each value that an unset variable leaves behind', async () => {
    const accepted: string[] = [];
    for (const { long, required: needsValue } of valueOptionsOf(command))
      for (const value of needsValue ? ['""', '--', long] : ['""']) {
        const { runs, stderr } = await parse(`${long} ${value}`);
        if (runs || !new RegExp(`${long} (is empty|takes the next|<.*is invalid)`).test(stderr.join()))
          accepted.push(`${long} ${value}`);
      }
    const meaningful = ['--prefix', '--order', '--requirepass'].filter((flag) =>
      command.options.some(({ long }) => long === flag),
    );
    expect(accepted).toEqual(meaningful.map((flag) => `${flag} ""`));
  });

  it('adds up a repeated list, lets a later number or choice win, and refuses two texts', async () => {
    for (const option of valueOptionsOf(command)) {
      const { long = '', argChoices, description } = option;
      const isList = description.includes('comma-separated');
      const listed = isList ? (LIST_ITEMS[`${path} ${long}`] ?? LIST_ITEMS[long]) : VALUES[long];
      const [first, second] = listed ?? argChoices ?? ['1', '2'];
      const operands = option.mandatory ? required.replace(new RegExp(`${long} \\S+`), '') : required;
      const rest = `${PREREQUISITES[long] ?? ''} ${OTHER_OPERANDS[`${path} ${long}`] ?? operands}`;
      const read = async (...values: unknown[]): Promise<unknown> => {
        let options: OptionValues = { [option.attributeName()]: 'refused' };
        const line = `${path} ${values.map((value) => `${long} ${value}`).join(' ')} ${rest}`;
        await parseCommandLine(line, (parsed) => (options = parsed));
        return options[option.attributeName()];
      };
      const [one, two] = [await read(first), await read(second)];
      expect([one, two], long).not.toContain('refused');
      const overrides = typeof two === 'number' || argChoices !== undefined || path === 'serve';
      let expected = overrides ? two : 'refused';
      if (Array.isArray(one) && Array.isArray(two)) expected = [...one, ...two];
      else if (typeof one === 'object' && typeof two === 'object') expected = { ...one, ...two };
      expect(await read(first, second), long).toEqual(expected);
      expect(Array.isArray(one) || !isList, long).toBe(true);
    }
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
    const { mayBeEmpty = [], modes = [] } = usageOf(command);
    const named = modes.flatMap((mode) => ('refuses' in mode ? mode.refuses : mode.usesOnly));
    const own = ['--', ...command.options.map(({ long }) => long)];
    // profile shares its modes with debug.
    const others = path === 'profile' ? ['--script', '--percent-encoded'] : [];
    expect([...mayBeEmpty, ...named].filter((flag) => !own.includes(flag))).toEqual(others);
  });
});

describe.each([
  ...['eval', 'debug', 'play', 'profile'].map((path) => [path, 'a.lua key', []] as const),
  ...['debug', 'play', 'profile', 'fuzz', 'coverage', 'portable', 'exec'].map(
    (path) => [path, 'npm test', SHARED_WITH_TEST_RUNNERS] as const,
  ),
  ['lock', 'job npm test', []] as const,
])('%s %s', (path, operands, shared: readonly string[]) => {
  const flags = loadCommand(path).options.map(({ long = '' }) => long);

  it('refuses each of its options at the end, except those that test runners share', async () => {
    const silent: string[] = [];
    for (const flag of flags) {
      const { runs, stderr } = await parseCommandLine(`${path} ${operands} ${flag}`);
      if (runs || !stderr[0]?.includes(`${flag} could be meant`)) silent.push(flag);
    }
    expect(silent).toEqual(flags.filter((flag) => shared.includes(flag)));
  });

  it('passes all of them on in silence after --', async () => {
    expect(await parseCommandLine(`${path} -- ${operands} ${flags.join(' ')}`)).toEqual(SILENT_RUN);
  });
});

it.each([
  ['coverage npm test --lines=100', '--lines could be meant for tidelock or for the command'],
  ['coverage --lines 80 npm test --lines 100', '--lines could be meant for tidelock or for the command'],
  ['lock job backup --wait-for-disk', '--wait-for-disk could be meant for tidelock or for the command'],
  ['eval a.lua key -h cache -p 6379', '-h could be meant for tidelock or for the script'],
  ['eval a.lua key -p 6380 , 1', '-p could be meant for tidelock or for the script'],
  ['eval a.lua key , 1 -h cache', '-h could be meant for tidelock or for the script'],
  ['eval a.lua -- key', '-- could be meant for tidelock or for the script'],
  ['eval a.lua , --url https://example.com', '--url could be meant for tidelock or for the script'],
  ['eval --url redis://a a.lua , --url redis://b', '--url could be meant for tidelock or for the script'],
  ['debug a.lua key --url redis://a', '--url could be meant for tidelock or for the script'],
  ['eval --url redis://a --url redis://b a.lua', '--url is given twice'],
  ['portable -u redis://a -u redis://b', '--url is given twice'],
  ['lock job --prefix -- backup', '--prefix takes the next argument, --, as its value'],
  ['lock job --label -n -- backup', '--label takes the next argument, -n, as its value'],
  ['lab run -l tidelock --faults crash --faults none', 'both with values and with none'],
  ['fuzz --debug 1 --play 1', 'cannot be used with'],
  ['definitions ""', 'the argument <directory> is empty'],
  ['lock job --ttl 30000 -- backup', 'Write 30000s or 30000ms'],
  ['lock job --max-hold 5000 -- backup', 'Write 5000s or 5000ms'],
  ['pause-locks 60000', 'Write 60000s or 60000ms'],
  [
    'debug --data dump.rdb -b PING npm test',
    "--data and --before can't be used, because you passed a command",
  ],
  ['profile --before PING npm test', "--before can't be used, because you passed a command"],
  ['debug --compat redis-8.0 npm test', 'TIDELOCK_COMPAT'],
  ['debug --script limit a.lua', "--script can't be used, because you passed a script"],
  ['profile --redirect -', "--redirect can't be used, because you passed a script"],
  ['debug --port 7000 --dap -- a.lua', "--port and the target can't be used, because with --dap"],
  ['play --data dump.rdb "#1.abc"', "--data can't be used, because a link"],
  ['coverage --per-file npm test', "--per-file can't be used, because there is no threshold"],
  ['portable --url redis://a --redirect npm test', "--redirect can't be used"],
  ['eval --cacert ca.pem --url redis://a a.lua', "--cacert can't be used, because no connection uses TLS"],
  ['locks --insecure --url redis://a', "--insecure can't be used, because no connection uses TLS"],
  ['eval a.lua key --url redis://a', 'could be meant for tidelock or for the script'],
  ['eval a.lua key , 1 --url=rediss://a', 'could be meant for tidelock or for the script'],
  ['eval a.lua -u unix:///redis.sock', 'could be meant for tidelock or for the script'],
  ['eval a.lua -uredis://a', 'could be meant for tidelock or for the script'],
  ['lock job -h cache -- backup', 'To choose a server, write --url'],
  ['lock job -h -- backup', 'takes no value'],
  ['lock job -h --ttl 5s -- backup', 'takes no value'],
  ['lock job -h --ttl=5s backup', 'takes no value'],
  ['-h cache lock job -- backup', 'takes no value'],
  ['-h lock job -- backup', 'takes no value'],
  ['lock job rsync -nv a b', '-n could be meant for tidelock or for the command'],
  ['lock job backup --ttl=5s', '--ttl could be meant for tidelock or for the command'],
  ['lock job npm test -- -t', '-- could be meant for tidelock or for the command'],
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
  'race a.mjs --order ab -n 5',
  'lint -t cluster -t upstash -t dragonfly',
  'fuzz --strict --debug 1 -- npm test',
  'fuzz --play 1 --all',
  'play --last a.lua',
  'coverage -r text -o out npm test',
  'exec node app --port 3000',
  'serve --requirepass ""',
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
  'debug --dap -- redis://:hunter22@a',
  'eval a.lua -uredis://:hunter22@a',
  'exec -a hunter22 -a other npm test',
])('keeps the password out of its message about %s', async (line) => {
  const { stderr } = await parseCommandLine(line);
  expect(stderr).not.toEqual([]);
  expect(stderr.join()).not.toContain('hunter22');
});
