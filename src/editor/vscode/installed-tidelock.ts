/** Finds the tidelock of the user's project: what an editor shows is then what the project's tests and CI say. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The command of the package that a folder or one above it has. */
export function findTidelock(folder: string): string | undefined {
  const command = join(folder, 'node_modules/tidelock/dist/cli.js');
  if (existsSync(command)) return command;
  return dirname(folder) === folder ? undefined : findTidelock(dirname(folder));
}

/** How a program runs with the Node of the editor. */
export const AS_NODE = { ELECTRON_RUN_AS_NODE: '1' };

/** Whether it has a subcommand, which an older version may not. (With `--help`, it would show what there is.) */
export function hasSubcommand(command: string, name: string): Promise<boolean> {
  const env = { ...process.env, ...AS_NODE };
  return new Promise((resolve) => {
    execFile(process.execPath, [command, 'help', name], { env }, (error) => resolve(error === null));
  });
}
