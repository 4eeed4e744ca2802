/** The `profile` subcommand and its options. */

import { type Command, InvalidArgumentError } from 'commander';
import { SCRIPT_OR_COMMAND_USAGE } from '../debug/target/script-modes.ts';
import { addTestServerOptions } from '../exec/test-run.ts';
import { createCompatOption } from '../terminal/compat-option.ts';
import { createBeforeOption, createDataOption } from '../terminal/data-option.ts';
import { declareUsage } from '../usage/declaration.ts';
import { profile } from './profile.ts';

function parsePositive(text: string): number {
  const value = Number(text);
  if (!(value > 0 && value <= 86_400))
    throw new InvalidArgumentError('Expected a number above 0, up to 86400.');
  return value;
}

export function addProfileCommand(program: Command): void {
  const command = program
    .command('profile')
    .description(
      'Count the work of Lua scripts, and estimate their time on redis-server: for each line, and with 1,000 to a million members in each collection. Give it one script, or a command such as npm test to run it with a temporary Redis server, and profile every script that it runs on tidelock.',
    )
    .argument(
      '<target...>',
      'a script (a Lua file, or src/limit.ts:TAKE) followed by "keys , arguments", or a command to run',
    )
    .option('-s, --seconds <n>', 'stop measuring growth after this time', parsePositive, 120)
    .addOption(createDataOption())
    .addOption(createBeforeOption())
    .addOption(createCompatOption())
    .option('-t, --top <n>', 'number of lines to show', parsePositive, 20)
    .option('-o, --output <file>', 'also write a .cpuprofile file for VS Code or Chrome DevTools');
  addTestServerOptions(declareUsage(command, SCRIPT_OR_COMMAND_USAGE))
    .passThroughOptions()
    .addHelpText(
      'after',
      `
Examples:
  # Profile buy.lua with the key "stock" and the argument 2
  npx tidelock profile --before "SET stock 5" buy.lua stock , 2

  # Profile a function in a library
  npx tidelock profile library.lua my_function key1 , arg1

  # Profile every script that your tests run
  npx tidelock profile --output lua.cpuprofile npm test`,
    )
    .action((args, options) => profile(args, options));
}
