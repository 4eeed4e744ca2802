/** The `lsp` subcommand. */
import { type Command, Option } from 'commander';
import { serveLsp } from './serve.ts';

export function addLspCommand(program: Command): void {
  program
    .command('lsp')
    .description(
      'Start the language server, which provides diagnostics, completion and documentation for Redis scripts in Lua, JavaScript and TypeScript files. Your editor runs this command and talks to it over standard input and output. See docs/script-tools/editors.md for the setup.',
    )
    .option('--stdio', 'accepted because some editors pass it; this is the only transport')
    .addOption(new Option('--clientProcessId <id>', "the editor's process ID").hideHelp())
    .addHelpText(
      'after',
      `
Examples:
  # Set this as the language server command in your editor
  npx tidelock lsp --stdio`,
    )
    .action(() => serveLsp()); // The arrow function lets the build defer loading the language server until this subcommand runs.
}
