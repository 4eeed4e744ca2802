/** The `coverage` subcommand and its options, named as c8 and nyc name them. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { EXCLUDE, PROGRAMS } from '../../project/file/find-files.ts';
import { cover } from './coverage.ts';

const INCLUDE = ['**/*.lua', PROGRAMS];

/** Adds values of an option that may be given several times, or with commas outside of `{…}`. */
const list =
  (defaults: readonly string[]) =>
  (text: string, previous: readonly string[]): readonly string[] => [
    ...(previous === defaults ? [] : previous),
    ...text.split(/,(?![^{]*\})/),
  ];

function percent(text: string): number {
  const value = Number(text);
  if (!(text.trim() !== '' && value >= 0 && value <= 100))
    throw new InvalidArgumentError('A number from 0 to 100 is needed.');
  return value;
}

const REPORTERS = ['text', 'lcov', 'json'];
const DEFAULT_REPORTERS = ['text', 'lcov'];

function reporters(text: string, previous: readonly string[]): readonly string[] {
  const names = list(DEFAULT_REPORTERS)(text, previous);
  if (!names.every((name) => REPORTERS.includes(name)))
    throw new InvalidArgumentError(`The reporters are ${REPORTERS.join(', ')}.`);
  return names;
}

const patterns = (flags: string, description: string, defaults: readonly string[]): Option =>
  new Option(flags, description).argParser(list(defaults));

export function addCoverage(program: Command): void {
  program
    .command('coverage')
    .description('Run a command, and show which lines of Lua scripts ran on its engines.')
    .argument('<command...>', 'what to run, such as npm test')
    .addOption(
      patterns('--include <patterns>', 'files to report', INCLUDE).default(
        INCLUDE,
        '.lua files, and programs with scripts',
      ),
    )
    .addOption(
      patterns('-x, --exclude <patterns>', 'files to leave out', EXCLUDE).default(
        EXCLUDE,
        'tests, and what was built',
      ),
    )
    .option('-r, --reporter <names>', 'text, lcov, json', reporters, DEFAULT_REPORTERS)
    .option('--root <folder>', 'the folder of the project', '.')
    .option('-o, --reports-dir <folder>', 'where reports are written', 'coverage/lua')
    .option('--lines <percent>', 'fail if fewer lines ran', percent)
    .option('--functions <percent>', 'fail if fewer functions ran', percent)
    .option('--branches <percent>', 'fail if fewer outcomes of conditions occurred', percent)
    .option('--check-coverage', 'the same as --lines 90')
    .option('--per-file', 'each file must reach the percentages')
    .passThroughOptions()
    .addHelpText(
      'after',
      `
Every engine of tidelock in every process of the command is counted: in tests, in workers, in tidelock serve.
  tidelock coverage npm test
  tidelock coverage --include 'lua/**' --lines 80 -- vitest run`,
    )
    .action((words, options) => cover(words, options));
}
