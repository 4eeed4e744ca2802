/** The `dump` and `check` subcommands, which list a data file's keys and check that it is intact. */
import { type Command, InvalidArgumentError } from 'commander';
import { resolveDataPath } from '../data/data-path.ts';
import { createLoadingBar } from '../data/loading-bar.ts';
import { checkPath } from './check.ts';
import { type Contents, readContents } from './contents.ts';
import { formatContents, formatSummary } from './format-contents.ts';

interface DumpOptions {
  readonly json?: boolean;
  readonly limit?: number;
}

const DEFAULT_KEY_LIMIT = 20;
const PATH_HELP = 'an RDB file (optionally gzipped), an AOF, or a data directory';

export function addDumpCommand(program: Command): void {
  program
    .command('dump')
    .description(
      'List the keys in an RDB file or append-only file (AOF) with their types, sizes and expiry times, largest first. Files from Redis and Valkey work too.',
    )
    .argument('<path>', PATH_HELP)
    .option(
      '-n, --limit <count>',
      `number of keys to show (default: ${DEFAULT_KEY_LIMIT}, or all with --json)`,
      parseCount,
    )
    .option('--json', 'print JSON instead of a table')
    .addHelpText(
      'after',
      `
Examples:
  npx tidelock dump dump.rdb

  # Print every key in a data directory as JSON
  npx tidelock dump data --json`,
    )
    .action(async (file: string, options: DumpOptions) => {
      const maxKeys = options.limit ?? (options.json ? Infinity : DEFAULT_KEY_LIMIT);
      const contents = await readWithProgress(await resolveDataPath(file), maxKeys);
      const { counts: _, ...json } = contents;
      console.log(options.json ? JSON.stringify(json, undefined, 2) : formatContents(contents));
    });
}

export function addCheckCommand(program: Command): void {
  program
    .command('check')
    .description(
      'Check that an RDB file or append-only file (AOF) is intact. Exits with code 1 if it is damaged or incomplete, or if an AOF contains a command that tidelock cannot apply. It cannot detect a changed value in commands that redis-server appended, because they have no checksum.',
    )
    .argument('<path>', PATH_HELP)
    .option('--fix', 'truncate a damaged AOF after its last intact write, and keep the original as a backup')
    .addHelpText(
      'after',
      `
Examples:
  npx tidelock check dump.rdb

  # Repair the AOF in a data directory
  npx tidelock check --fix data`,
    )
    .action(async (given: string, { fix = false }: { readonly fix?: boolean }) => {
      // Errors about an AOF tell the user to run this command on the data directory.
      const path = await resolveDataPath(given, { appendonly: true });
      const verdict = await checkPath(path, { fixes: fix });
      console.log(
        verdict?.lines.join('\n') ?? `${formatSummary(await readWithProgress(path, 0))}\nNo damage found.`,
      );
      if (verdict?.isIntact === false) process.exitCode = 1;
    });
}

async function readWithProgress(file: string, maxKeys: number): Promise<Contents> {
  const bar = createLoadingBar();
  try {
    return await readContents(file, { maxKeys, onProgress: bar.show });
  } finally {
    bar.stop();
  }
}

function parseCount(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 0)
    throw new InvalidArgumentError('Expected an integer of 0 or more.');
  return value;
}
