/** The `bundle` subcommand and its options. */
import { type Command, Option } from 'commander';
import { bundle } from './bundle.ts';

export function addBundleCommand(program: Command): void {
  program
    .command('bundle')
    .description(
      'Generate a module with a typed function for each Lua script, and for each function of a library. Without --out, or with a .lua file as --out, output a single script with its includes expanded. To include another file in a script, add the line: --- @include "name"',
    )
    .argument(
      '[paths...]',
      'Lua files, directories, globs such as "src/**/*.lua", or a script in a source file such as src/limit.ts:TAKE (default: the current directory)',
    )
    .option(
      '-o, --out <file>',
      'the .ts, .mts, .js, .mjs, .cjs or .lua file to write (default: standard output)',
    )
    .addOption(
      new Option(
        '--declarations',
        'instead of a module, write the types of each script next to it, for projects that import .lua files',
      ).conflicts(['out', 'standalone']),
    )
    .option('--check', 'write nothing, and exit with code 1 if the output is out of date')
    .addOption(
      new Option('-w, --watch', 'keep running, and update the output whenever a script changes').conflicts(
        'check',
      ),
    )
    .option('--standalone', 'write the runtime into the module, so that it does not import tidelock')
    .addHelpText(
      'after',
      `
Examples:
  # Generate a function for each script in lua/
  npx tidelock bundle lua --out src/scripts.ts

  # In CI, fail if the generated file is out of date
  npx tidelock bundle lua --out src/scripts.ts --check

  # Update it whenever you save a script
  npx tidelock bundle lua --out src/scripts.ts --watch

  # Print one script with its includes expanded
  npx tidelock bundle lua/take.lua`,
    )
    .action(bundle);
}
