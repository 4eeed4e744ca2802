/** Prints errors with passwords removed, and tolerates a closed output pipe. */

import { describeSystemError } from '../../base/system-error.ts';
import { secretsIn, withoutSecrets } from './redaction.ts';

/**
 * Removes secrets from a message: passwords from the command line or REDISCLI_AUTH, and the value in an "unknown option
 * '--name=value'" error.
 */
export function hideSecrets(text: string): string {
  const secrets = secretsIn(process.argv.slice(2));
  const inherited = process.env.REDISCLI_AUTH ?? '';
  const shown = text.replace(/(unknown option '--?[^=']+)=.*'/s, "$1'");
  return withoutSecrets(shown, inherited === '' ? secrets : [...secrets, inherited]);
}

/** Prints an error's message without a stack trace, and sets the exit code to 1. */
export function reportFatalError(error: unknown): void {
  console.error(hideSecrets(error instanceof Error ? error.message : String(error)));
  process.exitCode = 1;
}

/**
 * Exits as soon as the output has been written. Otherwise the event loop would first run V8's pending tasks, such as a full garbage
 * collection, which can take a tenth of a short run.
 */
export async function exitAfterOutput(): Promise<never> {
  // A failed write is only reported in a later tick.
  for (const stream of [process.stdout, process.stderr])
    await new Promise((resolve) =>
      stream.writableLength === 0 ? process.nextTick(resolve) : stream.write('', resolve),
    );
  process.exit();
}

/**
 * Handles errors on stdout and stderr. After a closed pipe, as in `tidelock … | head`, tidelock continues without
 * output, so that its files are complete and its exit code is right. Any other write error sets exit code 1, except in
 * a server.
 */
export function handleClosedOutput({ isServer }: { isServer: boolean }): void {
  for (const stream of [process.stdout, process.stderr])
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (isServer || error.code === 'EPIPE') return;
      // Reporting an error of stderr would cause the next one, forever.
      if (stream === process.stderr) process.exitCode = 1;
      else reportFatalError(`cannot write the output: ${describeSystemError(error)}`);
    });
}
