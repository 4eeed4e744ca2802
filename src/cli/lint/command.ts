/** The `lint` subcommand and its options. Errors in scripts end with code 1, wrong use with code 2. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { LANGUAGES } from '../../project/embedded/host-language.ts';
import { FORMATS } from './format.ts';
import { lint } from './lint.ts';

const words = (list: string, before: readonly string[] = []): readonly string[] => [
  ...before,
  ...list.split(',').map((word) => word.trim()),
];

function readCount(word: string): number {
  if (!/^\d+$/.test(word)) throw new InvalidArgumentError('a count is a whole number.');
  return Number(word);
}

export function addLint(program: Command): void {
  program
    .command('lint')
    .description('Find what would fail in Redis scripts, without running them.')
    .argument(
      '[paths...]',
      'Lua files, programs, folders, patterns such as "src/**/*.lua", or - for standard input (default: .)',
    )
    .addOption(new Option('-f, --format <format>', 'how to print findings').choices(FORMATS).default('text'))
    .option(
      '-t, --target <names>',
      'where scripts must run, separated by commas: redis7.2, valkey8, cluster, dragonfly, ...',
    )
    .addOption(
      new Option(
        '-l, --language <name>',
        'what files with other endings, and standard input, are written in',
      ).choices(Object.keys(LANGUAGES)),
    )
    .option('-i, --ignore <rules>', 'rules that are not used, separated by commas', words)
    .option('-g, --globals <names>', 'global variables that something adds before a script is sent', words)
    .option('-q, --quiet', 'only errors, no warnings')
    .option('--max-warnings <count>', 'more warnings than this end with code 1, too', readCount)
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .addHelpText(
      'after',
      `
Ends with code 1 if there are errors, and with 2 if it was called wrongly or could not read all files.
A comment silences a line: -- tidelock: ignore undeclared-key`,
    )
    .action(lint);
}
