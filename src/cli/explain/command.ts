/** The `explain` subcommand and its options. */
import type { Command } from 'commander';
import { explain } from './explain.ts';

export function addExplainCommand(program: Command): void {
  program
    .command('explain')
    .description(
      "Find the script and the line that a Redis error, a slow log entry or a SHA1 refers to. Searches your files, your installed packages, and the scripts that your tests ran under tidelock fuzz or tidelock coverage.\n\nExits with code 1 if a script wasn't identified, or 2 if the input mentions none.",
    )
    .argument(
      '[text...]',
      'an error message, a slow log entry, a SHA1, or log files, which may be gzipped (default: standard input)',
    )
    .option('--root <directory>', 'project directory to search for scripts', '.')
    .addHelpText(
      'after',
      `
Examples:
  npx tidelock explain 'ERR … script: 2b96b6685213929b7aa9fb12e366041714eb4f07, on @user_script:20.'

  # Every script error in a log and its rotated files
  npx tidelock explain app.log app.log.1 app.log.2.gz

  # The scripts in the slow log
  redis-cli SLOWLOG GET | npx tidelock explain`,
    )
    .action(explain);
}
