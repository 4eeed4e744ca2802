/** Keeps the guard's wrappers in directories that are named after their content, so that all runs can share them. */
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { quoteForSh } from '../../../base/shell-word.ts';
import { mainGlobal } from '../../intercept/base/realm.ts';
import { loadBuiltIn } from './built-in.ts';
import { WRAPPER_PREFIX } from './flags.ts';
import { hashText } from './listeners.ts';

// Captured now, because tests may spy on these functions or replace them.
const { accessSync, existsSync, lstatSync, mkdirSync, renameSync, symlinkSync, writeFileSync } = fs;

/** Stands for a script's own directory, which `$0` doesn't give if the script is run through a link. */
export const DIRECTORY_PLACEHOLDER = '<directory>';

type Scripts = Readonly<Record<string, string>>;
export type Links = readonly (readonly [name: string, target: string])[];

/**
 * Returns a directory with these files, in the temporary directory. The cache in `node_modules` is only the second choice, because
 * a script that clears it would lose its guard.
 * @throws Error if neither can be written, or lets programs run
 */
export function installWrappers(guardFile: string, scripts: Scripts, links: Links = []): string {
  const installIn = (parent: string): string => {
    // The scripts contain their own path, so a project that has moved needs new ones.
    const hash = hashText(JSON.stringify([parent, mainGlobal.process.geteuid?.(), scripts, links]));
    return fillDirectory(join(parent, WRAPPER_PREFIX + hash), scripts, links);
  };
  try {
    return installIn(resolve(loadBuiltIn('os').tmpdir()));
  } catch (error) {
    const packages = /^[^:]*?\/node_modules\//.exec(guardFile)?.[0];
    if (packages === undefined) throw error;
    return installIn(join(packages, '.cache'));
  }
}

export function fillDirectory(directory: string, scripts: Scripts, links: Links = []): string {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (lstatSync(directory).uid !== mainGlobal.process.geteuid?.())
    throw new Error(`${directory} belongs to another user`);
  const add = (name: string, create: (path: string) => void): void => {
    const path = join(directory, name);
    if (existsSync(path)) return;
    // Another process or thread may be running the file, or adding it too.
    const unfinished = `${path}.${mainGlobal.process.pid}.${loadBuiltIn('worker_threads').threadId}`;
    create(unfinished);
    renameSync(unfinished, path);
  };
  for (const [name, target] of links) add(name, (path) => symlinkSync(target, path));
  for (const [name, script] of Object.entries(scripts)) {
    const text = script.replace(`=${DIRECTORY_PLACEHOLDER}\n`, () => `=${quoteForSh(directory)}\n`);
    add(name, (path) => writeFileSync(path, text, { mode: 0o755 }));
    // A shell would silently skip a wrapper on a file system that is mounted with `noexec`.
    accessSync(join(directory, name), fs.constants.X_OK);
  }
  return directory;
}
