/** The `play` subcommand and its options. */
import type { Command } from 'commander';
import { REDIRECT_DESCRIPTION } from '../exec/test-run.ts';
import { createBeforeOption, createDataOption } from '../terminal/data-option.ts';
import { parsePort } from '../terminal/port.ts';
import { isDirectory, type PlayOptions, play } from './play.ts';

export function addPlayCommand(program: Command): void {
  program
    .command('play')
    .summary('Edit, run and debug scripts in your browser')
    .description(
      'Start the playground, where you can edit, run and step through Lua scripts. Open the URL that tidelock prints in a browser on this machine. Scripts run inside the page, so you need no Redis server and nothing is uploaded.',
    )
    .argument(
      '[target...]',
      'a directory of Lua files, a script followed by "keys , arguments", a playground link, or a command such as npm test',
    )
    .addOption(createDataOption())
    .addOption(createBeforeOption())
    .option(
      '--script <name>',
      'with a command: capture only scripts that have this file, function or constant name, or contain this text',
    )
    .option('--redirect', `with a command: ${REDIRECT_DESCRIPTION}`)
    .option('-l, --last', 'reopen the script call that was captured the last time you passed a command')
    .option('-p, --port <port>', 'port to listen on at 127.0.0.1; 0 picks a free one', parsePort, 0)
    .passThroughOptions() // Options that follow a command belong to that command.
    .addHelpText(
      'after',
      `
Examples:
  npx tidelock play

  # Edit and save the scripts in lua/
  npx tidelock play lua

  # Open one script with a key, an argument and data from a snapshot
  npx tidelock play --data dump.rdb lua/take.lua bucket , 1

  # Open the last script call that failed in your tests, with its data
  npx tidelock play npm test`,
    )
    .action((args: readonly string[], _options, command: Command) =>
      play(consumeTrailingOptions(args, command), command.opts<PlayOptions>()),
    );
}

/**
 * If the first argument is a directory, parses the options after it and returns the remaining arguments. Options after
 * a script or a command aren't parsed, because they belong to that script or command.
 */
function consumeTrailingOptions(args: readonly string[], command: Command): readonly string[] {
  const [first, ...rest] = args;
  if (first === undefined || rest.length === 0 || !isDirectory(first)) return args;
  const { operands, unknown } = command.parseOptions(rest);
  if (unknown.includes('--help') || unknown.includes('-h')) command.help();
  if (unknown.length > 0) command.error(`error: unknown option '${unknown[0]}'`);
  return [first, ...operands];
}
