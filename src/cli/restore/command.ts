/** The `restore` subcommand, which installs a backup in a data directory. */
import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { fromText } from '../../base/bytes.ts';
import { Engine } from '../../embedded/engine/engine.ts';
import { AofDirectory } from '../../embedded/persistence/aof/aof-directory.ts';
import { REPLAY_DATABASE_COUNT } from '../data/aof-contents.ts';
import { createLoadingBar } from '../data/loading-bar.ts';

interface RestoreFlags {
  readonly dir: string;
  readonly dbfilename: string;
  readonly appenddirname: string;
  readonly appendfilename: string;
  readonly skipModules?: boolean;
  readonly skipUnsupportedData?: 'yes' | 'no';
}

export function addRestoreCommand(program: Command): void {
  program
    .command('restore')
    .description(
      'Check a backup, move the current data files into a new directory, and install the backup for the next start. Stop the server first. If it uses other file names than the defaults, pass the same ones here.',
    )
    .argument('<backup>', 'an RDB file (optionally gzipped), an AOF, or a copy of a data directory')
    .requiredOption('--dir <directory>', 'the data directory, which is created if it does not exist')
    .option('--dbfilename <name>', 'the name of the snapshot', 'dump.rdb')
    .option('--appenddirname <name>', "the name of the AOF's directory", 'appendonlydir')
    .option('--appendfilename <name>', "the prefix of the AOF's files", 'appendonly.aof')
    .option('--skip-modules', 'accept a backup with module data; the server then needs this option too')
    .addOption(
      new Option(
        '--skip-unsupported-data <yes|no>',
        'accept an AOF with commands that tidelock cannot apply; the server then needs this setting too',
      ).choices(['yes', 'no']),
    )
    .addHelpText(
      'after',
      `
Examples:
  npx tidelock restore backup.rdb --dir data

  # Undo it
  npx tidelock restore data/before-restore-1 --dir data`,
    )
    .action(restore);
}

async function restore(backup: string, flags: RestoreFlags): Promise<void> {
  const { dir, dbfilename, appenddirname, appendfilename } = flags;
  const bar = createLoadingBar();
  const warnings: string[] = [];
  const { keysLoaded, keysExpired, previousDir } = await Engine.restoreBackup(backup, {
    dir,
    dbfilename,
    databases: REPLAY_DATABASE_COUNT,
    skipModules: flags.skipModules ?? false,
    config: { appenddirname, appendfilename, 'skip-unsupported-data': flags.skipUnsupportedData ?? 'no' },
    onProgress: bar.show,
    onLog: (message) => warnings.push(message),
  }).finally(() => {
    bar.stop();
    for (const warning of warnings) console.error(`Warning: ${warning}`);
  });
  const expired = keysExpired === 0 ? '' : ` (${keysExpired} more had expired)`;
  console.log(
    `Restored ${keysLoaded} ${keysLoaded === 1 ? 'key' : 'keys'} from ${backup} into ${dir}${expired}.`,
  );
  if (previousDir === undefined) {
    console.log(`There was no ${dbfilename} or ${appenddirname} to replace.`);
    return;
  }
  const names = { appenddirname: fromText(appenddirname), appendfilename: fromText(appendfilename) };
  const undo = new AofDirectory(resolve(dir), names).formatRestoreCommand(previousDir, dbfilename);
  console.log(`The previous files are in ${previousDir}. To undo the restore, run:\n  ${undo}`);
}
