/** `tidelock lock --period`: runs a command as a `runOnce` job. */

import type { Lock } from '../../locks/redlock/api/lock.ts';
import { type RunOnceOptions, runOnce } from '../../locks/redlock/job/run-once.ts';
import type { QuorumLocks } from '../../locks/redlock/wiring/quorum-locks.ts';
import { exitCodeOf } from '../terminal/signal.ts';
import { escapeControlCharacters } from './format.ts';

/** The options that make a command periodic. Durations are in milliseconds. */
export interface PeriodicOptions {
  readonly period?: number;
  readonly retries?: number;
  readonly when?: NonNullable<RunOnceOptions['when']>;
  readonly wait?: number | boolean;
  readonly quiet?: boolean;
}

/** Makes `runOnce` record an attempt as failed. */
class CommandFailed extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode: number) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** @throws Error if the options contradict each other */
export function checkPeriodicOptions({ period, retries, when, wait }: PeriodicOptions): void {
  if (period === undefined && (retries ?? when) !== undefined)
    throw new Error(
      `${retries === undefined ? '--when' : '--retries'} only applies to a periodic job: add its interval, such as --period 24h`,
    );
  if (when === 'unfinished' && !retries)
    throw new Error('--when unfinished only retries a run: add --retries');
  if (wait === false && retries)
    throw new Error("--retries waits for another machine's run, so it can't be used with --no-wait");
}

/**
 * Resolves to the exit code of the command's last attempt, or to undefined if this process had nothing left to do.
 * @param runCommand resolves to the command's exit code
 */
export async function runPeriodic(
  locks: QuorumLocks,
  name: string,
  options: PeriodicOptions & { readonly period: number; readonly signal: AbortSignal },
  runCommand: (lock: Lock) => Promise<number>,
): Promise<number | undefined> {
  const { period: periodMs, retries = 0, when = 'due', wait, signal } = options;
  let running: Promise<number> | undefined;
  const attempt = async (lock: Lock): Promise<void> => {
    signal.throwIfAborted();
    const exitCode = await (running = runCommand(lock));
    if (exitCode !== 0) throw new CommandFailed(`the command exited with ${exitCode}`, exitCode);
    // A command that handles SIGTERM may exit with 0 although it hasn't finished.
    if (signal.aborted) throw new CommandFailed('the command was interrupted', exitCodeOf(signal.reason));
  };
  const terms = { periodMs, retries, when, signal, ...(typeof wait === 'number' && { waitMs: wait }) };
  try {
    return (await runOnce(locks, name, terms, attempt)).ran ? 0 : undefined;
  } catch (error) {
    if (error instanceof CommandFailed) return error.exitCode;
    // After a lost lock, `runOnce` doesn't wait until the command has been stopped, which throws the better error.
    await running;
    throw error;
  } finally {
    await Promise.allSettled([running]);
  }
}

export function describeSkip(name: string, { when }: PeriodicOptions): string {
  const reason =
    when === 'now'
      ? 'someone else holds its lock'
      : when === 'unfinished'
        ? 'it has no run left to retry'
        : 'it has already started in this period, or someone else holds its lock';
  return `Skipped the job ${escapeControlCharacters(name)}: ${reason}`;
}
