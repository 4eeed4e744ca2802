/** Runs user programs in the directories where install.ts has installed the package. */
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { inject } from 'vitest';
import { NPM_CERTIFICATES } from '../support/environment.ts';
import { SHORT_LIVED_PROCESS_FLAGS } from '../support/source/option.ts';

/** The installation with the clients, test runners and bundlers that users have. */
export const APP = join(inject('directory'), 'app');
/** The installation with no other packages. */
export const BARE = join(inject('directory'), 'bare');

/** The programs that reach the registry. */
const PACKAGE_MANAGERS = ['npm', 'pnpm', 'yarn'];

/** Returns the path of a tool's executable in `APP`, such as `jest/bin/jest.js`. */
export const tool = (name: string): string => join(APP, 'node_modules', name);

/** Writes a file into `APP`, and returns its name. */
export function write(name: string, text: string): string {
  writeFileSync(join(APP, name), text);
  return name;
}

/** Writes a project into a hidden directory, which the runners of other tests skip. Returns its path. */
export function writeProject(title: string, files: Readonly<Record<string, string>>): string {
  const root = `.project-${title.replace(/\W+/g, '-')}`;
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(APP, root, name)), { recursive: true });
    write(`${root}/${name}`, text);
  }
  return join(APP, root);
}

/** Makes a program import its locks from tidelock-redlock. */
export function withLocksPackage(source: string): string {
  return source
    .replaceAll("'tidelock/redlock'", "'tidelock-redlock'")
    .replaceAll("'tidelock/node-redlock'", "'tidelock-redlock/node-redlock'");
}

/** Runs a compiler or a bundler, which executes none of our code. */
export function runTool(directory: string, ...args: readonly string[]): Promise<string> {
  return run(directory, process.execPath, ...SHORT_LIVED_PROCESS_FLAGS, ...args);
}

/** Runs a program and returns its output. @throws with all of its output if it fails */
export async function run(directory: string, command: string, ...args: readonly string[]): Promise<string> {
  const env = {
    ...process.env,
    ...(PACKAGE_MANAGERS.includes(basename(command)) && NPM_CERTIFICATES),
    NODE_OPTIONS: '',
    NO_COLOR: '1',
  };
  // Jest's default of 5 s would fail tests on a busy machine.
  const needsTimeout =
    args.some((arg) => /bin[\\/]jest\.js$/.test(arg)) && !args.some((arg) => arg.startsWith('--testTimeout'));
  const done = promisify(execFile)(command, needsTimeout ? [...args, '--testTimeout=60000'] : args, {
    cwd: directory,
    env,
  });
  const { stdout, stderr } = await done.catch((error: { stdout: string; stderr: string }) => {
    throw new Error(`${command} ${args.join(' ')}\n${error.stdout}\n${error.stderr}`);
  });
  return stdout + stderr;
}
