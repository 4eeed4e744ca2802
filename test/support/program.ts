/**
 * Runs a program in its own process, to test what makes a process exit or keeps it alive. The program imports
 * `'tidelock'` as users do, and gets the build that all tests share, because loading the sources would take seconds.
 */
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { buildCommandLine } from './cli/command-line.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** Returns the arguments that make Node run this ES module. */
export async function programArguments(source: string): Promise<string[]> {
  const built = dirname((await buildCommandLine()).path);
  const urlOf = (_: string, entry = 'index'): string =>
    JSON.stringify(pathToFileURL(join(built, `${entry}.js`)));
  return ['--input-type=module', '-e', source.replace(/'tidelock(?:\/([\w-]+))?'/g, urlOf)];
}

/**
 * Runs an ES module in the project's directory and returns its output. Rejects if its exit code is not 0.
 * @param input written to its stdin after its first output
 */
export async function runProgram(
  source: string,
  nodeOptions: readonly string[] = [],
  input?: string,
): Promise<string> {
  const args = [...nodeOptions, ...(await programArguments(source))];
  const running = promisify(execFile)(process.execPath, args, { cwd: ROOT, maxBuffer: 2 ** 26 });
  const { stdin, stdout } = running.child;
  if (input !== undefined) stdout?.once('data', () => stdin?.end(input));
  return (await running).stdout;
}
