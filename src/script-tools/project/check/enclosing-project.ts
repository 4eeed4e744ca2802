/**
 * Finds the project around the files to lint. Its other files decide whether a file is a complete script or a fragment,
 * so they count on every run, however few files the user selects.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { findFiles, type ScriptFiles } from '../file/find-files.ts';
import { findScriptFilesUnder } from '../find-scripts.ts';
import { CONFIG_FILE_NAME } from './config-file.ts';

export interface EnclosingProject {
  /** The project's directory, relative to the working directory. Files from several projects give several. */
  readonly roots: readonly string[];
  /** The project's Lua files and source files. */
  listFiles(): ScriptFiles;
  /** Whether the project contains a Lua file with this name. */
  hasModule(name: string): boolean;
  /** Whether the project contains code, in any language, that could change this Lua file before Redis gets it. */
  hasLoaderFor(file: string): boolean;
  /** Whether code in `other` may complete the Lua in `file`. Tests only serve other tests. */
  mayBeConcatenatedWith(other: string, file: string): boolean;
}

const ROOT_MARKERS = [CONFIG_FILE_NAME, 'package.json', '.git'];
const NON_CODE_GLOBS = [
  '**/*.{md,mdx,rst,txt,json,lock,log,yaml,yml,toml,ini,env,html,map,rockspec}',
  '**/{README,LICENSE,Dockerfile*,Containerfile}',
];
const TEST_PATH_PATTERN = /(?:^|[\\/])(?:tests?|__tests__|spec)[\\/]|[._](?:test|spec)\.\w+$/;
/** Matches `.lua` after a name that is only known at run time, as in `name + '.lua'`, `%s.lua` or `*.lua`. */
const DYNAMIC_LUA_PATH_PATTERN = /(?:[^\w\s-]|[%$]\w+)\.lua\b/;
const MAX_CODE_BYTES = 1_000_000;
const SCRIPT_MENTION_PATTERN = /(?<![a-z])lua|Lua|LUA|[Rr]edis|[Vv]alkey/;

/** Files below the working directory's project belong to that project, even if they are in a nested package. */
export function findEnclosingProject(files: readonly string[]): EnclosingProject {
  const own = findRoot(resolve('.'));
  const directories = new Set(files.filter((path) => existsSync(path)).map((path) => dirname(resolve(path))));
  const rootOf = (directory: string): string | undefined =>
    own !== undefined && `${directory}${sep}`.startsWith(`${own}${sep}`) ? own : findRoot(directory);
  const roots = [...new Set([...directories].flatMap((directory) => rootOf(directory) ?? []))].map(
    (root) => relative('.', root) || '.',
  );
  const isTest = (path: string): boolean =>
    TEST_PATH_PATTERN.test(relative(rootOf(dirname(resolve(path))) ?? dirname(path), path));
  const mayBeConcatenatedWith = (other: string, file: string): boolean => !isTest(other) || isTest(file);
  let found: ScriptFiles | undefined;
  const listFiles = (): ScriptFiles =>
    (found ??= roots.map(findScriptFilesUnder).reduce(
      (all, { luaFiles, sources }) => ({
        luaFiles: all.luaFiles.concat(luaFiles),
        sources: all.sources.concat(sources),
      }),
      { luaFiles: [], sources: [] },
    ));
  let code: readonly { readonly path: string; readonly text: string }[] | undefined;
  return {
    roots,
    listFiles,
    hasModule: (name) => listFiles().luaFiles.some((path) => basename(path) === `${name}.lua`),
    mayBeConcatenatedWith,
    hasLoaderFor(file) {
      code ??= [...files, ...roots.flatMap(findCodeFiles)]
        .map((path) => ({ path, text: readCodeFile(path) }))
        // Lua for another host, such as nginx, can load scripts too.
        .filter(({ path, text }) =>
          (path.endsWith('.lua') ? /\bio\.open\b/ : SCRIPT_MENTION_PATTERN).test(text),
        );
      return code.some(
        ({ path, text }) =>
          mayLoadLuaFile(text, file) && mayBeConcatenatedWith(path, file) && resolve(path) !== resolve(file),
      );
    },
  };
}

/** Whether code names this Lua file or its directory, or builds the names of Lua files at run time. */
function mayLoadLuaFile(code: string, file: string): boolean {
  const [name, directory] = [basename(file, '.lua'), basename(dirname(resolve(file)))].map(fileNameToPattern);
  const named = `(?<![\\w-])${name}\\.lua\\b|['"\`]${name}['"\`]|(?:['"\`]|(?<!/)/)${directory}/?(?:['"\`*]|\\$)`;
  return DYNAMIC_LUA_PATH_PATTERN.test(code) || new RegExp(named).test(code);
}

/** Turns a file name into a pattern that matches it. */
export function fileNameToPattern(name: string): string {
  return name.replace(/[^\w-]/g, '.');
}

/** Returns the nearest directory with a marker, or else `start`. */
function findRoot(start: string): string | undefined {
  return findMarkedDirectory(start) ?? (isShared(start) ? undefined : start);
}

export function findMarkedDirectory(start: string, markers = ROOT_MARKERS): string | undefined {
  for (let directory = start; !isShared(directory); directory = dirname(directory))
    if (markers.some((name) => existsSync(join(directory, name)))) return directory;
  return undefined;
}

/** Shared directories, such as a home, aren't projects. */
function isShared(directory: string): boolean {
  return [homedir(), tmpdir(), dirname(directory)].includes(directory);
}

function findCodeFiles(root: string): readonly string[] {
  return findFiles(['**/*'], { root, exclude: NON_CODE_GLOBS }).map((path) => resolve(root, path));
}

function readCodeFile(path: string): string {
  try {
    return statSync(path).size <= MAX_CODE_BYTES ? readFileSync(path, 'latin1') : '';
  } catch {
    // A file that can't be read is no evidence of a loader.
    return '';
  }
}
