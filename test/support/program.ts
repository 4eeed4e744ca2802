/**
 * A program in a process of its own, for what ends a process or keeps it from ending. It imports `'tidelock'` as users do, and
 * gets the build that all tests share: a process that read the sources would take seconds to start.
 */
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { buildCommandLine } from './cli/command-line.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** What Node is given to run this ES module. */
export async function programArguments(source: string): Promise<string[]> {
  const built = dirname((await buildCommandLine()).path);
  const urlOf = (_: string, entry = 'index'): string =>
    JSON.stringify(pathToFileURL(join(built, `${entry}.js`)));
  return ['--input-type=module', '-e', source.replace(/'tidelock(?:\/(\w+))?'/g, urlOf)];
}

/**
 * What an ES module prints, run in the project's folder. Rejects when its exit code is not 0.
 * @param input for its stdin, written after its first output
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
