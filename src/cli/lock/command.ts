/** The `lock` and `locks` subcommands and their options. */
import { type Command, InvalidArgumentError } from 'commander';
import { addTlsOptions } from '../terminal/tls-option.ts';
import { listLocks } from './list.ts';
import { runLocked } from './run.ts';

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

export function addLock(program: Command): void {
  const command = program
    .command('lock')
    .description('Run a command while holding a distributed lock, like flock.')
    .usage('<name> [options] -- <command...>')
    .argument('<name>', 'the name of the lock')
    .argument('<command...>', 'the command to run')
    .option(
      '-w, --wait <duration>',
      'give up after this time, such as 30s or 5m (default: wait for ever)',
      duration,
    )
    .option('-n, --no-wait', 'give up at once if the lock is held')
    .option('--ttl <duration>', 'how long the lock outlives a process that has died (default: 10s)', duration)
    .option('--max-hold <duration>', 'stop the command if it runs for longer than this', duration)
    .option('--label <text>', 'names the holder in `tidelock locks` (default: hostname:pid)');
  addServerOptions(command)
    .addHelpText(
      'after',
      `
Examples:
  tidelock lock migrate --url redis://cache:6379 -- npm run migrate
  tidelock lock backup --no-wait -- ./backup.sh

The lock is renewed while the command runs, and its fencing token is in TIDELOCK_TOKEN. Signals are passed on.
If the lock is lost, the command gets SIGTERM, and SIGKILL five seconds later.

tidelock exits with the command's exit code, or with:
  69   Redis is unavailable
  70   the lock was lost
  75   someone else holds the lock
  127  the command could not be started`,
    )
    .action(runLocked);
}

export function addLocks(program: Command): void {
  const command = program
    .command('locks')
    .description('List the distributed locks that are held.')
    .option('--json', 'print JSON instead of a table');
  addServerOptions(command)
    .addHelpText('after', '\nExample:\n  tidelock locks --url redis://cache:6379')
    .action(listLocks);
}

function addServerOptions(command: Command): Command {
  return addTlsOptions(
    command
      .option(
        '-u, --url <url>',
        'redis://[[user:]password@]host[:port][/db]; repeat it for a quorum (default: REDIS_URL, or 127.0.0.1:6379)',
        (url, previous: readonly string[] = []) => [...previous, url],
      )
      .option('--prefix <prefix>', "the locks' key prefix, including your client's keyPrefix", 'lock:'),
  );
}

/** A number without a unit is seconds, as for flock. Returns milliseconds. */
function duration(text: string): number {
  const [, amount, unit = 's'] = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text) ?? [];
  if (amount === undefined)
    throw new InvalidArgumentError('Expected a duration, such as 500ms, 30s, 5m or 1h.');
  return Math.round(Number(amount) * (UNIT_MS[unit] ?? 1));
}
