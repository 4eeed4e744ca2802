/** Runs the tidelock command as users do. It is built once, and each run is a separate process. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** The output and exit code of a finished run. */
export interface ProcessResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

type Environment = Readonly<Record<string, string>>;

/** A process that runs until it is stopped. */
export interface RunningProcess {
  readonly process: ChildProcess;
  /** Resolves with the first match in its output. */
  waitForOutput(pattern: RegExp): Promise<RegExpExecArray>;
  waitForExit(): Promise<ProcessResult>;
  /** Resolves with the raw bytes of its standard output. */
  stdoutBytes(): Promise<Buffer>;
}

export interface CommandLine {
  /** The file that Node runs. */
  readonly path: string;
  start(args: readonly string[], stdin?: string | Buffer, env?: Environment, cwd?: string): RunningProcess;
  /** @param cwd the working directory; by default that of the tests */
  run(
    args: readonly string[],
    stdin?: string | Buffer,
    env?: Environment,
    cwd?: string,
  ): Promise<ProcessResult>;
}

/** The directory of the build that this process uses. */
let buildPromise: Promise<string> | undefined;

/** Builds the command as it is published. Its directory also contains the modules, such as `index.js`. */
export async function buildCommandLine(): Promise<CommandLine> {
  buildPromise ??= buildPackage();
  const path = join(await buildPromise, PACKAGE, 'dist/cli.js');
  const start: CommandLine['start'] = (args, stdin, env, cwd) =>
    captureOutput(spawn(process.execPath, [path, ...args], { env: { ...process.env, ...env }, cwd }), stdin);
  return { path, start, run: (...args) => start(...args).waitForExit() };
}

/** The inputs of the build. */
const BUILD_INPUTS = [
  'src',
  'lua/fence',
  'lua/locks',
  'build',
  'tsup.config.ts',
  'package.json',
  'package-lock.json',
];
/** Builds are stored under node_modules, so that they can resolve their dependencies. */
const BUILD_CACHE_DIRECTORY = join(ROOT, 'node_modules/.cache/tidelock-built');
/**
 * The package's path within a build. The V8 code cache is only enabled under node_modules, where users have the
 * package.
 */
const PACKAGE = 'node_modules/tidelock';
const DAY_MS = 86_400_000;

/**
 * Builds the package unless an earlier test run has already done so, and removes builds that haven't been used for a
 * day.
 */
async function buildPackage(): Promise<string> {
  const directory = join(BUILD_CACHE_DIRECTORY, digestOf(BUILD_INPUTS));
  if (!existsSync(directory)) {
    const unfinished = `${directory}-${process.pid}`;
    const build = [
      '--import',
      './build/runner/register.mjs',
      'build/node.ts',
      join(unfinished, PACKAGE, 'dist'),
    ];
    await promisify(execFile)(process.execPath, build, { cwd: ROOT });
    copyFileSync(join(ROOT, 'package.json'), join(unfinished, PACKAGE, 'package.json'));
    try {
      renameSync(unfinished, directory);
    } catch (error) {
      // Another process may have finished the same build first.
      if (!existsSync(directory)) throw error;
    }
  }
  const now = new Date();
  utimesSync(directory, now, now);
  for (const name of readdirSync(BUILD_CACHE_DIRECTORY))
    if (now.getTime() - statSync(join(BUILD_CACHE_DIRECTORY, name)).mtimeMs > DAY_MS)
      rmSync(join(BUILD_CACHE_DIRECTORY, name), { recursive: true, force: true });
  return directory;
}

function digestOf(paths: readonly string[]): string {
  const hash = createHash('sha256');
  const add = (path: string): void => {
    if (statSync(path).isDirectory()) for (const name of readdirSync(path).sort()) add(join(path, name));
    else hash.update(`${path}\0`).update(readFileSync(path));
  };
  for (const path of paths) add(join(ROOT, path));
  return hash.digest('hex').slice(0, 16);
}

/** Collects a process's output. @param stdin if null, the caller writes to stdin and closes it */
export function captureOutput(child: ChildProcess, stdin: string | Buffer | null = ''): RunningProcess {
  const chunks: Buffer[] = [];
  let stdout = '';
  let stderr = '';
  const watchers = new Set<() => void>();
  child.stdout?.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    stdout += chunk.toString();
    for (const watch of watchers) watch();
  });
  child.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  child.stdin?.on('error', () => {}); // The process may exit without reading its input.
  if (stdin !== null) child.stdin?.end(stdin);
  const ended = new Promise<ProcessResult>((resolve) =>
    child.once('close', (code) => resolve({ code, stdout, stderr })),
  );
  return {
    process: child,
    waitForExit: () => ended,
    stdoutBytes: () => ended.then(() => Buffer.concat(chunks)),
    waitForOutput: (pattern) =>
      new Promise((resolve, reject) => {
        const watch = (): void => {
          const match = pattern.exec(stdout);
          if (match !== null) resolve(match);
        };
        watchers.add(watch);
        watch();
        void ended.then(() =>
          reject(new Error(`the process exited without printing ${pattern}:\n${stdout}${stderr}`)),
        );
      }),
  };
}
