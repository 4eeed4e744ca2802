/** The `bundle` subcommand and its options. */
import type { Command } from 'commander';
import { bundle } from './bundle.ts';

export function addBundle(program: Command): void {
  program
    .command('bundle')
    .summary('Generate typed JavaScript or TypeScript functions from scripts')
    .description(
      'Generate a module with a typed function for each Lua script. Without --out, or with a .lua file as --out, output a single script with its includes expanded. To include another file in a script, add the line: --- @include "name"',
    )
    .argument(
      '[paths...]',
      'Lua files, directories, globs such as "src/**/*.lua", or a script in a source file such as src/limit.ts:TAKE (default: the current directory)',
    )
    .option(
      '-o, --out <file>',
      'the .ts, .mts, .js, .mjs, .cjs or .lua file to write (default: standard output)',
    )
    .option('--check', 'write nothing, and exit with code 1 if the --out file is out of date')
    .addHelpText(
      'after',
      `
Examples:
  # Generate a function for each script in lua/
  npx tidelock bundle lua --out src/scripts.ts

  # In CI, fail if the generated file is out of date
  npx tidelock bundle lua --out src/scripts.ts --check

  # Print one script with its includes expanded
  npx tidelock bundle lua/take.lua`,
    )
    .action(bundle);
}
