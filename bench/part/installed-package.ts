/** Installs a copy of the built package in a temporary directory, because only an installed package uses the code cache. */
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

/** Returns the directory, which is deleted when the process exits, and the path of the `tidelock` command in it. */
export function installPackage(): { readonly directory: string; readonly cli: string } {
  const directory = mkdtempSync(join(tmpdir(), 'tidelock-bench-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  const installed = join(directory, 'node_modules/tidelock');
  for (const path of ['dist', 'lua', 'package.json'])
    cpSync(path, join(installed, path), { recursive: true });
  symlinkSync(resolve('node_modules'), join(installed, 'node_modules'));
  return { directory, cli: join(installed, 'dist/cli.js') };
}
