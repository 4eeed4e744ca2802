/** Runs a child command with extra environment variables, passes signals on to it, and returns its exit code. */
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { isatty } from 'node:tty';
import { reasonOf } from '../../base/system-error.ts';

/** As in a shell, a process that is killed by a signal gets this exit code plus the signal's number. */
const SIGNALLED = 128;

const FORWARDED_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;
/**
 * A terminal sends these signals to the child process too, so they aren't forwarded: many test runners skip their
 * cleanup if they get one twice.
 */
const KEYBOARD_SIGNALS: ReadonlySet<string> = new Set(['SIGINT', 'SIGQUIT']);

export interface CommandOptions {
  /**
   * Receives the command's output. If you set this, the command gets no standard input. By default, the command
   * inherits the terminal.
   */
  readonly onOutput?: (stream: 'stdout' | 'stderr', chunk: Buffer) => void;
  /** Stops the command with SIGTERM when aborted. */
  readonly signal?: AbortSignal;
  /**
   * The delay between the abort of `signal` and a SIGKILL to the command and its children, in milliseconds. By default,
   * no SIGKILL is sent.
   */
  readonly killAfterMs?: number;
  /** The command's working directory. Defaults to that of this process. */
  readonly cwd?: string;
}

/**
 * Resolves to the command's exit code. While it runs, signals go to the command and don't stop this process.
 * @throws Error if the command cannot be started
 */
export function runCommand(
  [command = '', ...args]: readonly string[],
  environment: Readonly<Record<string, string>>,
  { onOutput, signal, cwd, killAfterMs }: CommandOptions = {},
): Promise<number> {
  const stdio: StdioOptions = onOutput === undefined ? 'inherit' : ['ignore', 'pipe', 'pipe'];
  // A command without a terminal gets its own process group, so that a signal reaches all of its processes.
  const hasTerminal = onOutput === undefined && (killAfterMs === undefined || isatty(0));
  const isGroup = !hasTerminal && process.platform !== 'win32';
  const options = { stdio, detached: isGroup, cwd, env: { ...process.env, ...environment } };
  // On Windows, npm and npx are batch files, which need a shell.
  const child =
    process.platform === 'win32'
      ? spawn([command, ...args].map(quotedForWindows).join(' '), { ...options, shell: true })
      : spawn(command, args, options);
  for (const name of ['stdout', 'stderr'] as const)
    child[name]?.on('data', (chunk: Buffer) => onOutput?.(name, chunk));
  const send = (name: NodeJS.Signals): void => {
    if (isGroup && child.pid !== undefined) killGroup(child.pid, name);
    else if (process.platform === 'win32') killTree(child);
    else child.kill(name);
  };
  const sharesTerminal = !isGroup && (process.stdout.isTTY || process.stderr.isTTY);
  const forward = (name: NodeJS.Signals): void => {
    if (!(sharesTerminal && KEYBOARD_SIGNALS.has(name))) send(name);
  };
  let killTimer: NodeJS.Timeout | undefined;
  const end = (): void => {
    send('SIGTERM');
    if (killAfterMs !== undefined) killTimer = setTimeout(() => send('SIGKILL'), killAfterMs);
  };
  for (const name of FORWARDED_SIGNALS) process.on(name, forward);
  signal?.addEventListener('abort', end);
  return new Promise<number>((resolve, reject) => {
    child.on('error', (error) => {
      const hint = /\s/.test(command) ? ' (do not put quotes around the whole command)' : '';
      reject(new Error(`cannot run ${command}: ${reasonOf(error)}${hint}`));
    });
    child.on('close', (code, signal) =>
      resolve(code ?? SIGNALLED + (signal === null ? 0 : constants.signals[signal])),
    );
  }).finally(() => {
    for (const name of FORWARDED_SIGNALS) process.off(name, forward);
    signal?.removeEventListener('abort', end);
    clearTimeout(killTimer);
    // Also kill any child processes that have outlived the command.
    if (killTimer !== undefined) send('SIGKILL');
  });
}

function killGroup(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(-pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** On Windows the child is only the shell. Killing it alone would leave the command running, with our pipes open. */
function killTree(child: ChildProcess): void {
  if (child.pid === undefined || child.exitCode !== null) return;
  spawn('taskkill', ['/pid', String(child.pid), '/t', '/f'], { stdio: 'ignore', windowsHide: true }).on(
    'error',
    () => child.kill(),
  );
}

/**
 * Quotes an argument for cmd.exe, which receives the whole command as one string. Quotes are doubled, and so are
 * backslashes that precede a quote.
 */
export function quotedForWindows(word: string): string {
  if (/^[\w@%+=:,./\\-]+$/.test(word)) return word;
  const inner = word.replace(
    /(\\*)("|$)/g,
    (_, slashes: string, quote: string) => slashes + slashes + quote + quote,
  );
  return `"${inner}"`;
}

export const NOTHING_RAN =
  'No script ran on tidelock. Scripts that run on a real Redis server are not visible: see docs/testing.md to run your tests on tidelock.';

/**
 * Runs a command with `variable` set to a temporary directory, to which its engines write JSON files such as coverage
 * data. Returns the parsed files and the command's exit code.
 */
export async function runWithFolder<Content>(
  words: readonly string[],
  variable: string,
): Promise<{ readonly written: readonly Content[]; readonly code: number }> {
  const folder = mkdtempSync(join(tmpdir(), 'tidelock-'));
  try {
    const code = await runCommand(words, { [variable]: folder });
    const names = readdirSync(folder).filter((name) => name.endsWith('.json'));
    const read = (name: string): Content => JSON.parse(readFileSync(join(folder, name), 'utf8')) as Content;
    return { written: names.map(read), code };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
