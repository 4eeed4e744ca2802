/** Runs a child command with extra environment variables, passes signals on to it, and returns its exit code. */
import type { StdioOptions } from 'node:child_process';
import { exitCodeOf, forwardSignals, onSignals, STOP_SIGNALS, sendSignal } from './signal.ts';
import { startCommand } from './start-command.ts';

export interface CommandOptions {
  /**
   * Receives the command's output. If you set this, the command gets no standard input. By default, the command
   * inherits the terminal.
   */
  readonly onOutput?: (stream: 'stdout' | 'stderr', chunk: Buffer) => void;
  /** Stops the command with SIGTERM when aborted. */
  readonly signal?: AbortSignal;
  /** The command's working directory. Defaults to that of this process. */
  readonly cwd?: string;
  /** Makes the exit code that of a stop signal, even if the command has handled it. A check that was cut short must not pass. */
  readonly failsIfInterrupted?: boolean;
}

/**
 * Resolves to the command's exit code. While it runs, signals go to the command and don't stop this process.
 * @throws CommandNotStarted
 */
export async function runCommand(
  args: readonly string[],
  environment: Readonly<Record<string, string>>,
  { onOutput, signal, cwd, failsIfInterrupted = false }: CommandOptions = {},
): Promise<number> {
  const stdio: StdioOptions = onOutput === undefined ? 'inherit' : ['ignore', 'pipe', 'pipe'];
  // A command without a terminal gets its own process group, so that a signal reaches all of its processes.
  const isGroup = onOutput !== undefined && process.platform !== 'win32';
  const { child, exited } = startCommand(args, environment, { stdio, detached: isGroup, cwd });
  for (const name of ['stdout', 'stderr'] as const)
    child[name]?.on('data', (chunk: Buffer) => onOutput?.(name, chunk));
  const send = (name: NodeJS.Signals): void => {
    if (child.pid !== undefined && (isGroup || child.exitCode === null))
      sendSignal(isGroup ? -child.pid : child.pid, name);
  };
  const stopForwarding = forwardSignals(child, send, !isGroup);
  let interruptedCode: number | undefined;
  const stopWatching = onSignals(
    failsIfInterrupted ? STOP_SIGNALS : [],
    (name) => (interruptedCode = exitCodeOf(name)),
  );
  const end = (): void => send('SIGTERM');
  signal?.addEventListener('abort', end);
  if (signal?.aborted) end();
  try {
    const code = await exited;
    return interruptedCode ?? code;
  } finally {
    stopForwarding();
    stopWatching();
    signal?.removeEventListener('abort', end);
  }
}
