/** The `debug` subcommand and its options. */

import type { Command } from 'commander';
import { addTestServerOptions } from '../exec/test-run.ts';
import { createCompatOption } from '../terminal/compat-option.ts';
import { createBeforeOption, createDataOption } from '../terminal/data-option.ts';
import { parsePort } from '../terminal/port.ts';
import { declareUsage } from '../usage/declaration.ts';
import { debug } from './debug.ts';
import { isScript } from './target/script-argument.ts';
import { SCRIPT_OR_COMMAND_USAGE } from './target/script-modes.ts';

export function addDebugCommand(program: Command): void {
  const command = program
    .command('debug')
    .description(
      'Step through a Lua script in the terminal, forwards and backwards. Give it a script to run, or a command such as npm test to stop whenever that command calls a script.\n\nType "help" at the prompt to list the debugger\'s commands. You can also pipe them in.',
    )
    .argument(
      '[target...]',
      'a script followed by "keys , arguments" (for a function library, put the function name before the keys), or a command to run',
    )
    .option(
      '--script <name>',
      'with a command: stop only in scripts that have this file, function or constant name, or contain this text',
    )
    .option('--percent-encoded', 'read %xx in keys and arguments as a byte, to pass binary data')
    .addOption(createDataOption())
    .addOption(createBeforeOption())
    .addOption(createCompatOption())
    .option(
      '--dap [port]',
      'run as a Debug Adapter Protocol server for an editor, on this port or on standard input and output',
      parsePort,
    );
  declareUsage(command, {
    modes: [
      {
        when: ({ options }) => options.dap !== undefined,
        usesOnly: ['--dap'],
        because:
          "with --dap, your editor chooses what to debug. Use the editor's launch configuration instead",
      },
      {
        when: ({ operands: [first] }) => first !== undefined && !isScript(first),
        refuses: ['--compat'],
        because: 'you passed a command. Set the environment variable TIDELOCK_COMPAT instead',
      },
    ],
  });
  addTestServerOptions(declareUsage(command, SCRIPT_OR_COMMAND_USAGE))
    .passThroughOptions() // Parse options only before the script, so that `-5` after it is an argument.
    .addHelpText(
      'after',
      `
Examples:
  # Debug buy.lua with the key "stock" and the argument 2
  npx tidelock debug --before "SET stock 5" buy.lua stock , 2

  # Debug a function in a library, on a copy of a snapshot
  npx tidelock debug --data dump.rdb library.lua my_function key1 , arg1

  # Stop whenever your tests call limit.lua
  npx tidelock debug --script limit npm test`,
    )
    .action(debug);
}
