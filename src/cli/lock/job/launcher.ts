/**
 * Starts the command of `tidelock lock` on Windows, and kills its process tree if the main process dies.
 *
 * The watchdog can't do that there. When a Node process dies, Windows kills its children but not their descendants, and
 * `taskkill` can't find a tree whose root is gone. So the main process starts this one through cmd.exe: the shell dies
 * with it, while the launcher and the command's tree remain.
 */
import { reportFatalError } from '../../terminal/output.ts';
import { onSignals, processExists, sendSignal } from '../../terminal/signal.ts';
import { CommandNotStarted, startCommand } from '../../terminal/start-command.ts';

const PARENT_POLL_INTERVAL_MS = 100;

export async function runLauncher(commandLine: readonly string[]): Promise<void> {
  const shell = process.ppid;
  // The console sends these to the command too, which decides whether to exit.
  onSignals(['SIGINT', 'SIGBREAK'], () => {});
  try {
    const { child, exited } = startCommand(commandLine, {}, { stdio: 'inherit' });
    const timer = setInterval(() => {
      if (child.pid === undefined || processExists(shell)) return;
      clearInterval(timer);
      sendSignal(child.pid, 'SIGKILL');
    }, PARENT_POLL_INTERVAL_MS).unref();
    process.exitCode = await exited;
  } catch (error) {
    if (!(error instanceof CommandNotStarted)) throw error;
    reportFatalError(error);
    process.exitCode = error.exitCode;
  }
}
