/** `tidelock lock`: runs a command under a lock, and stops it if the lock is lost. */
import type { Lock } from '../../redlock/lock.ts';
import type { LockOptions } from '../../redlock/quorum/option.ts';
import { QuorumLocks } from '../../redlock/quorum-locks.ts';
import { LockLost, LockUnavailable } from '../../redlock/round/error.ts';
import { fail } from '../terminal/output.ts';
import { runCommand } from '../terminal/run-command.ts';
import { type ServerOptions, serversOf } from './server.ts';

/** The options of `tidelock lock`. Durations are in milliseconds. */
interface RunOptions extends ServerOptions {
  readonly wait?: number | boolean;
  readonly ttl?: number;
  readonly maxHold?: number;
  readonly label?: string;
}

/** Exit codes from sysexits.h; 127 is the shell's code for a missing command. */
const EXIT = { unavailable: 69, lost: 70, held: 75, notStarted: 127 };
const KILL_AFTER_MS = 5_000;

export async function runLocked(name: string, words: readonly string[], options: RunOptions): Promise<void> {
  const { prefix, ttl, maxHold, label, wait } = options;
  const servers = serversOf(options);
  const locks = new QuorumLocks(
    servers.map(({ instance }) => instance),
    { prefix, ...(label !== undefined && { label }) },
  );
  const terms: LockOptions = {
    ...(ttl !== undefined && { ttlMs: ttl }),
    ...(maxHold !== undefined && { maxHoldMs: maxHold }),
    ...((wait === false || typeof wait === 'number') && { waitMs: Number(wait) }),
  };
  let running: Promise<number> | undefined;
  const run = ({ token, signal }: Lock) => {
    const environment = { TIDELOCK_TOKEN: String(token) };
    running = runCommand(words, environment, { signal, killAfterMs: KILL_AFTER_MS }).catch(
      (error: unknown) => {
        fail(error);
        return EXIT.notStarted;
      },
    );
    return running;
  };
  try {
    // If `--wait` sets no time limit, retry for as long as someone else holds the lock. Any other error, such as a
    // Redis outage, stops the retries.
    for (;;) {
      try {
        process.exitCode = await locks.using(name, terms, run);
        return;
      } catch (error) {
        if (!(error instanceof LockUnavailable && error.isContention) || terms.waitMs !== undefined)
          throw error;
      }
    }
  } catch (error) {
    fail(error instanceof LockLost ? `${error.message}, so the command was stopped` : error);
    await running;
    if (error instanceof LockLost) process.exitCode = EXIT.lost;
    if (error instanceof LockUnavailable)
      process.exitCode = error.isContention ? EXIT.held : EXIT.unavailable;
  } finally {
    await locks.close();
    for (const server of servers) server.close();
  }
}
