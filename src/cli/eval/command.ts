/** The `eval` subcommand. Its options have the same names as in redis-cli. */

import type { Command } from 'commander';
import { createCompatOption } from '../terminal/compat-option.ts';
import { createBeforeOption, createDataOption } from '../terminal/data-option.ts';
import { addTlsOptions } from '../terminal/tls-option.ts';
import { declareUsage } from '../usage/declaration.ts';
import { runScript } from './eval.ts';

export function addEvalCommand(program: Command): void {
  const command = program
    .command('eval')
    .description(
      'Run a Lua script and print its reply, like redis-cli --eval. Without --url, the script runs on a temporary, empty server in this process. Exits with code 1 if the reply is an error.\n\nIf the file is a function library (#!lua name=…), put the name of the function before the keys, or omit it to list the functions. With --url, the library is loaded under a name of its own and deleted afterwards, so it replaces nothing.',
    )
    .argument(
      '<script>',
      'a Lua file, a script in a source file such as src/limit.ts:TAKE, or - for standard input',
    )
    .argument('[args...]', 'the keys, then a comma with spaces around it, then the arguments')
    .option(
      '-u, --url <url>',
      'run the script on this server: redis://[[user:]password@]host[:port][/db], rediss://… for TLS, or unix:///path; you can also put the password in REDISCLI_AUTH',
    )
    .addOption(createDataOption())
    .addOption(createBeforeOption())
    .addOption(createCompatOption())
    .option('--raw', 'print the reply without types and quotes (the default when output is piped)')
    .option('--no-raw', 'print the reply with types and quotes (the default in a terminal)');
  declareUsage(addTlsOptions(command), { isScript: () => true })
    .passThroughOptions() // Parse options only before the script, so that `-5` after it is an argument.
    .addHelpText(
      'after',
      `
Examples:
  # Run a script from standard input with one key and one argument: prints 42
  echo "return redis.call('INCR', KEYS[1]) + ARGV[1]" | npx tidelock eval - counter , 41

  # Create some data first
  npx tidelock eval --before "SET stock 5" buy.lua stock , 2

  # Run a script on a real server
  npx tidelock eval --url redis://127.0.0.1:6379 script.lua key1 key2 , arg1

  # Call a function in a library
  npx tidelock eval library.lua my_function key1 , arg1`,
    )
    .action(runScript);
}
