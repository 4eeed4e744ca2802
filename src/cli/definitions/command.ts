/** The `definitions` subcommand. */
import type { Command } from 'commander';
import { writeDefinitions } from './definitions.ts';

export function addDefinitionsCommand(program: Command): void {
  program
    .command('definitions')
    .description(
      "Write type definitions for lua-language-server, so that it knows the Redis scripting API and each command's reply type.",
    )
    .argument('<directory>', 'a new directory, or one that this command wrote earlier')
    .addHelpText(
      'after',
      `
Then add the definitions to .luarc.json:
  { "runtime.version": "Lua 5.1", "workspace.library": ["types/redis/library"] }

Examples:
  npx tidelock definitions types/redis`,
    )
    .action((directory: string) => writeDefinitions(directory));
}
