/** The main process's handle on its watchdog (see watchdog-process.ts). */
import { type ChildProcess, spawn } from 'node:child_process';
import { describeSystemError } from '../../../base/system-error.ts';
import { EXIT_STOPPED_JOB, type WatchdogMessage } from './watchdog-process.ts';

/** Whether the watchdog was dismissed without acting, has stopped the job, or was killed. */
export type WatchdogOutcome = 'dismissed' | 'stopped' | 'died';

/** Returns the command that starts a second copy of this program, in one of the roles that main.ts knows. */
export function selfCommandLine(role: 'lock-watchdog' | 'lock-launcher'): readonly [string, ...string[]] {
  return [process.execPath, ...process.execArgv, ...process.argv.slice(1, 2), role];
}

export class Watchdog {
  readonly exited: Promise<WatchdogOutcome>;
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.exited = new Promise((resolve) =>
      child.once('exit', (code) =>
        resolve(code === 0 ? 'dismissed' : code === EXIT_STOPPED_JOB ? 'stopped' : 'died'),
      ),
    );
  }

  /** Resolves when the watchdog is ready. @throws Error if it can't be started */
  static start(): Promise<Watchdog> {
    const [node, ...args] = selfCommandLine('lock-watchdog');
    const child = spawn(node, args, {
      detached: true,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      windowsHide: true,
    });
    const watchdog = new Watchdog(child);
    return new Promise((resolve, reject) => {
      const refuse = (reason: string) => reject(new Error(`cannot start the watchdog process: ${reason}`));
      child.once('message', () => resolve(watchdog));
      child.on('error', (error) => refuse(describeSystemError(error)));
      child.once('exit', (code, signal) => refuse(`it exited with ${signal ?? `code ${code}`}`));
    });
  }

  send(message: WatchdogMessage): void {
    // Sending only fails if the watchdog has exited, which `exited` reports.
    this.#child.send(message, () => {});
  }

  /** Dismisses the watchdog, and waits for it to exit. */
  finish(): Promise<WatchdogOutcome> {
    this.send({ kind: 'finish' });
    return this.exited;
  }
}
