/**
 * Runs a user's tests for every command that wraps them, such as `exec`, `fuzz`, `coverage` and `debug`. Each of them
 * starts a server, and names it in `REDIS_URL`.
 *
 * Many test suites connect to port 6379 whatever the environment says. tidelock never takes that port unasked, because
 * the tests may start their own Redis there. So it tells the user when the tests may have missed tidelock.
 */
import { randomUUID } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { retryWhileBusy } from '../../base/busy-file.ts';
import type { CompatServer } from '../../embedded/compat/compat.ts';
import { parsePort } from '../terminal/port.ts';
import { type CommandOptions, runCommand } from '../terminal/run-command.ts';
import { isPortInUse } from './free-port.ts';
import { mayTurborepoStripVariables } from './turborepo.ts';

const DEFAULT_REDIS_PORT = 6379;
/** Overrides the port that is checked. 0 turns the check off. */
const LOCAL_PORT_ENV = 'TIDELOCK_LOCAL_PORT';
/** Higher exit codes mean that the command couldn't be started, or was stopped by a signal. */
const MAX_TEST_FAILURE_CODE = 125;

export const REDIRECT_DESCRIPTION =
  'connect the Redis clients of Node programs to tidelock, whatever address they use';

type Environment = Readonly<Record<string, string>>;

/** The command-line options that decide how the tests reach tidelock. */
export interface TestServerOptions {
  readonly port?: readonly number[] | undefined;
  readonly redirect?: boolean | undefined;
  readonly compat?: CompatServer;
  /** Set by a command whose `--port` means something else. */
  readonly lacksPortOption?: true;
}

export interface TestRunOptions extends CommandOptions {
  /**
   * The options that the user chose. Leave it out if the command has no such options; the advice then refers to
   * `tidelock exec`.
   */
  readonly servers?: TestServerOptions | undefined;
  /** Whether the tests are meant to use a real server, so that none is started and no advice applies. */
  readonly usesRealServer?: boolean;
  /** Whether another tidelock command has started this one, and has warned about Turborepo already. */
  readonly isNested?: boolean;
  /** Called once the command has started, for work that can overlap with it. */
  readonly onStart?: () => unknown;
}

/** Adds `--port` and `--redirect` to a command that doesn't have all options of `tidelock exec`. */
export function addTestServerOptions(command: Command): Command {
  return command
    .option(
      '--port <ports>',
      'start a server for the tests on each of these comma-separated ports (default: one free port)',
      parsePorts,
    )
    .option('--redirect', REDIRECT_DESCRIPTION);
}

/** Returns the advice for a run without any script. Pass no options if the command has none for its server. */
export function explainNothingRan(servers: TestServerOptions | undefined): string {
  const alternative =
    servers === undefined || servers.lacksPortOption
      ? adviseFlag('--redirect', servers)
      : 'use --redirect or --port';
  return `No script ran on tidelock. Connect your tests to REDIS_URL, or ${alternative}. Scripts that run on a real Redis server are not visible.`;
}

function adviseFlag(flag: string, servers: TestServerOptions | undefined): string {
  const isMissing = servers === undefined || (servers.lacksPortOption && flag.startsWith('--port'));
  return isMissing ? `put "npx tidelock exec ${flag} --" before the command` : `add ${flag}`;
}

export function parsePorts(text: string, previous: readonly number[] = []): readonly number[] {
  return [...previous, ...text.split(',').map((each) => parsePort(each.trim() === '' ? 'none' : each))];
}

/**
 * Runs the tests under `tidelock exec`, and resolves to their exit code. Its engines see `environment` like those of the
 * tests themselves. It is a process of its own, so that this one can debug a script or read the project meanwhile.
 * @throws Error if the command can't be started
 */
export async function runTests(
  args: readonly string[],
  environment: Environment,
  options: TestRunOptions = {},
): Promise<number> {
  if (options.usesRealServer) return start(args, environment, options);
  const { port, redirect, compat } = options.servers ?? {};
  // An exit code can't tell a command that didn't start from one that failed.
  const errorFile = join(tmpdir(), `tidelock-${randomUUID()}`);
  const flags = [
    ...['--start-error-file', errorFile],
    ...(port ? ['--port', port.join()] : []),
    ...(redirect ? ['--redirect'] : []),
    ...(compat ? ['--compat', compat] : []),
  ];
  const exec = [process.execPath, ...process.execArgv, process.argv[1] ?? '', 'exec', ...flags, '--'];
  const code = await runTestsWithAdvice([...exec, ...args], environment, options);
  if (!existsSync(errorFile)) return code;
  const message = readFileSync(errorFile, 'utf8');
  rmSync(errorFile);
  throw new Error(message);
}

/**
 * Runs a command, and resolves to its exit code. Warns beforehand if the tests could reach another server,
 * and suggests `--port`, unless it was given, if they fail while nothing listens on the default port.
 */
export async function runTestsWithAdvice(
  args: readonly string[],
  environment: Environment,
  options: TestRunOptions,
): Promise<number> {
  const { servers, onOutput } = options;
  const port = readLocalPort();
  const needsAdvice = port !== 0 && !servers?.port?.includes(port);
  const isInUse = needsAdvice && (await isPortInUse(port));
  const print = (line: string): void =>
    onOutput === undefined ? console.error(line) : onOutput('stderr', Buffer.from(`${line}\n`));
  const risk = servers?.redirect
    ? `--redirect keeps Node's Redis clients away from it, but other programs, such as redis-cli, still reach it and can delete its data. If your tests run any, point them at REDIS_URL, or stop that server and ${adviseFlag(`--port ${port}`, servers)}.`
    : `Tests that connect to it bypass tidelock, and can delete its data. To keep Node's Redis clients away from it, ${adviseFlag('--redirect', servers)}.`;
  if (isInUse) print(`Warning: another server is listening on port ${port}. ${risk}`);
  if (
    !options.isNested &&
    !servers?.redirect &&
    mayTurborepoStripVariables(args, options.cwd ?? '.', process.env)
  )
    print(
      `Warning: Turborepo hides REDIS_URL from its tasks, so your tests may use the server in .env and delete its data. Add "REDIS_*" and "TIDELOCK_*" to globalPassThroughEnv in turbo.json, or ${adviseFlag('--redirect', servers)}.`,
    );
  // A tidelock command inside this one must not repeat the advice.
  const code = await start(args, { ...environment, ...(needsAdvice && { [LOCAL_PORT_ENV]: '0' }) }, options);
  const hasFailed = code > 0 && code <= MAX_TEST_FAILURE_CODE && !options.signal?.aborted;
  if (needsAdvice && !isInUse && hasFailed && !servers?.redirect && servers?.port === undefined)
    print(
      `If the tests failed because nothing listens on port ${port}, ${adviseFlag(`--port ${port}`, servers)}.`,
    );
  return code;
}

/**
 * Runs the tests with `variable` set to a temporary directory, to which their engines write JSON files such as coverage
 * data. Returns the parsed files and the exit code.
 */
export async function runAndCollectFiles<Content>(
  args: readonly string[],
  variable: string,
  options: TestRunOptions,
): Promise<{ readonly written: readonly Content[]; readonly code: number }> {
  let code = 0;
  const written = await collectFiles<Content>(async (directory) => {
    code = await runTests(args, { [variable]: directory }, options);
  });
  return { written, code };
}

/** Calls `run` with a temporary directory, and returns the parsed JSON files that it has left there. */
export async function collectFiles<Content>(
  run: (directory: string) => Promise<unknown>,
): Promise<readonly Content[]> {
  const directory = mkdtempSync(join(tmpdir(), 'tidelock-'));
  try {
    await run(directory);
    return readdirSync(directory)
      .filter((name) => name.endsWith('.json'))
      .map((name) => JSON.parse(readFileSync(join(directory, name), 'utf8')) as Content);
  } finally {
    retryWhileBusy(() => rmSync(directory, { recursive: true, force: true }));
  }
}

function start(args: readonly string[], environment: Environment, options: TestRunOptions): Promise<number> {
  const exited = runCommand(args, environment, options);
  options.onStart?.();
  return exited;
}

function readLocalPort(): number {
  const text = process.env[LOCAL_PORT_ENV];
  try {
    return text ? parsePort(text) : DEFAULT_REDIS_PORT;
  } catch (cause) {
    throw new Error(`${LOCAL_PORT_ENV} must be a port, or 0 to turn the check off, not "${text}".`, {
      cause,
    });
  }
}
