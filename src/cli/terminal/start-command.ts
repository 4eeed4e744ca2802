/** Starts a user's command, and reports its outcome with the exit codes of a shell. */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { describeSystemError } from '../../base/system-error.ts';
import { exitCodeOf } from './signal.ts';
import { spawnOnWindows } from './windows-command.ts';

const EXIT_NOT_EXECUTABLE = 126;
const EXIT_NOT_FOUND = 127;

export class CommandNotStarted extends Error {
  readonly exitCode: number;

  constructor(command: string, cause: unknown) {
    const hint = /\s/.test(command) ? ' (do not put quotes around the whole command)' : '';
    super(`cannot run ${command}: ${describeSystemError(cause)}${hint}`, { cause });
    const isMissing = command === '' || (cause as NodeJS.ErrnoException).code === 'ENOENT';
    this.exitCode = isMissing ? EXIT_NOT_FOUND : EXIT_NOT_EXECUTABLE;
  }
}

/**
 * Returns the child process, and a promise of its exit code.
 * @throws CommandNotStarted. Node reports some failures later, and for those the promise rejects instead
 */
export function startCommand(
  [command = '', ...args]: readonly string[],
  environment: Readonly<Record<string, string>>,
  options: SpawnOptions,
): { readonly child: ChildProcess; readonly exited: Promise<number> } {
  const child = spawnCommand(command, args, { ...options, env: { ...process.env, ...environment } });
  const exited = new Promise<number>((resolve, reject) => {
    child.on('error', (error) => reject(new CommandNotStarted(command, error)));
    child.on('close', (code, signal) => resolve(code ?? exitCodeOf(signal ?? 'SIGKILL')));
  });
  return { child, exited };
}

function spawnCommand(command: string, args: readonly string[], options: SpawnOptions): ChildProcess {
  try {
    return process.platform === 'win32'
      ? spawnOnWindows(command, args, options)
      : spawn(command, args, options);
  } catch (error) {
    throw new CommandNotStarted(command, error);
  }
}
