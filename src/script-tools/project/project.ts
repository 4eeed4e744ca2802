/**
 * Reads a project's scripts, from Lua files and from the strings in its source files. The debugger, coverage and the
 * other tools all use this.
 *
 * ```ts
 * const project = readProject({ root: '.', include: ['lua', 'src'], exclude: [] });
 * project.sent(text); // locates a script that the server received: [{ path: 'src/limit.ts', lines: Map { 1 => 12 } }]
 *
 * const script = await readNamedScript('src/limit.ts:TAKE'); // or lua/take.lua; returns a ExpandedScript to run
 * originOf(script, 2); // { file: 'src/limit.ts', line: 13 }
 * lineOf(script, { file: 'src/limit.ts', line: 13 }); // 2
 * ```
 */

import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { LINE_BREAK, toText } from '../../base/bytes.ts';
import { describeSystemError } from '../../base/system-error.ts';
import { listIncludedFiles } from '../../embedded/scripting/include/expand.ts';
import type { ExpandedScript } from '../../embedded/scripting/include/expanded-script.ts';
import {
  coversAllCode,
  type IndexedLines,
  indexLines,
  type LineMap,
  locateFile,
  locateFiles,
} from '../../embedded/scripting/include/locate-source.ts';
import { isJavaScriptFile, parseScriptSelector } from '../../embedded/scripting/script-selector.ts';
import type { EmbeddedScript } from './embedded/embedded-script.ts';
import {
  buildScriptPattern,
  matchReceivedScript,
  type ScriptPattern,
  toCompactText,
} from './embedded/match-script.ts';
import { isGenerated, isSourceFile, readEmbeddedScripts } from './embedded/read-source-files.ts';
import { findAllStrings } from './embedded/script-candidate.ts';
import { SourceModules } from './embedded/source-file.ts';
import type { DynamicFragment } from './embedded/text.ts';
import { findFiles } from './file/find-files.ts';
import { readScript } from './file/read-script.ts';
import { decodeToString, readText } from './file/read-text.ts';

export interface ProjectFileOptions {
  readonly root: string;
  /** Glob patterns, relative to `root`. */
  readonly include: readonly string[];
  readonly exclude: readonly string[];
}

export interface LuaFile {
  /** The path relative to the project root, with forward slashes. */
  readonly path: string;
  readonly source: string;
}

/**
 * A source file that contains lines of a script that the server received, with the mapping from script lines to file
 * lines.
 */
export interface MatchedFile {
  readonly path: string;
  readonly lineMap: LineMap;
}

export function readProject(options: ProjectFileOptions): Project {
  return createProjectReader(options)();
}

/** Returns a function that reads the project, and reuses its last result if no file has changed. */
export function createProjectReader(options: ProjectFileOptions): () => Project {
  let last: { readonly state: string; readonly project: Project } | undefined;
  return () => {
    const paths = findFiles(options.include, options);
    const state = paths.map((path) => readFileFingerprint(resolve(options.root, path))).join();
    if (last?.state !== state) last = { state, project: readProjectFiles(paths, options.root) };
    return last.project;
  };
}

function readFileFingerprint(file: string): string {
  const { mtimeMs, size } = statSync(file, { throwIfNoEntry: false }) ?? {};
  return `${file}:${mtimeMs}:${size}`;
}

function readProjectFiles(paths: readonly string[], root: string): Project {
  const files = new Map<string, string>();
  for (const path of paths) {
    try {
      files.set(path, decodeToString(readFileSync(resolve(root, path))));
    } catch (error) {
      if (!isSourceFile(path)) console.error(`Skipping ${path}: ${describeSystemError(error)}`);
    }
  }
  return new Project(files, root);
}

export class Project {
  readonly luaFiles: readonly LuaFile[];
  /** The scripts embedded in source files. */
  readonly scripts: readonly EmbeddedScript[];
  readonly #linesByFile: ReadonlyMap<string, IndexedLines>;
  /** Maps each Lua file to the files that it includes directly. */
  readonly #includes: ReadonlyMap<string, readonly string[]>;
  readonly #scriptPatterns: readonly ScriptPattern[];
  readonly #sourceModules: SourceModules;
  readonly #sources: ReadonlyMap<string, string>;

  /** @param files the contents of each file, keyed by its path relative to the root */
  constructor(files: ReadonlyMap<string, string>, root: string) {
    const ofKind = (isWanted: (path: string) => boolean) => [...files].filter(([path]) => isWanted(path));
    this.luaFiles = ofKind((path) => !isSourceFile(path)).map(([path, source]) => ({ path, source }));
    this.#linesByFile = new Map(this.luaFiles.map(({ path, source }) => [path, indexLines(source)]));
    this.#includes = new Map(
      this.luaFiles.map(({ path, source }) => [path, listIncludedFiles(path, source)]),
    );
    this.#sources = new Map(ofKind(isSourceFile));
    this.#sourceModules = new SourceModules(root);
    this.scripts = readEmbeddedScripts(this.#sources, this.#sourceModules);
    this.#scriptPatterns = this.scripts.map(({ fragments }) => buildScriptPattern(fragments));
  }

  /**
   * Finds the source files of a script, given the text that the server received. The result is empty if the script
   * isn't part of this project.
   */
  findSourceFiles(text: string): readonly MatchedFile[] {
    const lines = indexLines(text);
    const inLua = [...this.#linesByFile].flatMap(([path, own]) => {
      const map = locateFile(own, lines);
      return map === undefined ? [] : [{ path, lineMap: map }];
    });
    const maps = inLua.map((file) => file.lineMap);
    if (maps.length > 0 && coversAllCode(maps, lines)) return inLua;
    // Some of the script's lines haven't been matched to a file yet. They may come from an included file that is too
    // short to recognise on its own, or from a string in the application that interpolates the Lua files.
    const rest = this.#matchWithIncludes(lines) ?? matchEmbeddedScripts(text, this.#scriptPatterns);
    const all = [...inLua, ...rest.filter(({ path }) => !inLua.some((file) => file.path === path))];
    return all.length > 0 ? all : matchEmbeddedScripts(text, this.#buildFallbackPatterns(text));
  }

  /** Returns the embedded scripts that match a script received by the server. */
  findMatchingScripts(text: string): readonly EmbeddedScript[] {
    const sent = toCompactText(text);
    return this.scripts.filter(
      (_, i) => matchReceivedScript(this.#scriptPatterns[i] as ScriptPattern, text, sent) !== undefined,
    );
  }

  /** Finds a Lua file that, together with its includes, makes up the script. */
  #matchWithIncludes(script: IndexedLines): readonly MatchedFile[] | undefined {
    for (const [main, included] of this.#includes) {
      if (included.length === 0) continue;
      const all = new Set([main]);
      for (const path of all) for (const part of this.#includes.get(path) ?? []) all.add(part);
      const files = [...this.#linesByFile].filter(([path]) => all.has(path));
      const maps = locateFiles(
        files.map(([, lines]) => lines),
        script,
      );
      if (maps !== undefined) return files.map(([path], i) => ({ path, lineMap: maps[i] as LineMap }));
    }
    return undefined;
  }

  /** Returns the text of a line (1-based) in one of the project's files. */
  lineTextAt(path: string, line: number): string {
    const source = this.#sources.get(path) ?? this.luaFiles.find((file) => file.path === path)?.source;
    return source?.split(LINE_BREAK)[line - 1] ?? '';
  }

  /**
   * The last resort for locating a script: builds patterns for every string, even those that don't look like Lua, in
   * the source files that contain part of the script's text.
   */
  #buildFallbackPatterns(text: string): readonly ScriptPattern[] {
    const longest = text.split(/[\n\r\\'"`]/).sort((a, b) => b.length - a.length)[0] ?? '';
    return [...this.#sources].flatMap(([path, source]) => {
      if (isGenerated(source) || !source.includes(longest.trim())) return [];
      const program = this.#sourceModules.add(path, source);
      return findAllStrings(program, this.#sourceModules).map(({ fragments }) =>
        buildScriptPattern(fragments),
      );
    });
  }
}

function matchEmbeddedScripts(text: string, patterns: readonly ScriptPattern[]): readonly MatchedFile[] {
  const sent = toCompactText(text);
  const files = new Map<string, Map<number, number>>();
  for (const pattern of patterns)
    for (const [line, { file, line: own }] of matchReceivedScript(pattern, text, sent) ?? []) {
      const lines = files.get(file) ?? new Map<number, number>();
      files.set(file, lines.set(line, own));
    }
  return [...files].map(([path, lineMap]) => ({ path, lineMap }));
}

/**
 * Reads the script that the user names: a Lua file, or `FILE:NAME` for a script embedded in a source file. `:NAME` is
 * optional if the file contains only one script.
 *
 * @throws Error with a one-line message if the script can't be found or read
 */
export async function readNamedScript(arg: string): Promise<ExpandedScript> {
  const { file = arg, name } = parseScriptSelector(arg) ?? {};
  if (!isSourceFile(file)) return readScript(arg);
  const script = assertNoDynamicFragments(await findEmbeddedScript(file, name));
  const [guess] = isJavaScriptFile(file) ? script.evaluateExactly().dynamicFragments : [];
  if (guess !== undefined)
    console.error(`Warning: ${describeDynamicFragment(guess)}. Using its most likely value.`);
  return script;
}

/**
 * Finds the embedded script with this name, or the file's only script if no name is given.
 *
 * @throws Error with a one-line message unless exactly one script matches
 */
export async function findEmbeddedScript(file: string, name: string | undefined): Promise<EmbeddedScript> {
  const scripts = await scriptsIn(file);
  const shownName = (script: EmbeddedScript): string => script.name || `${script.origins[0]?.line}`;
  const named = scripts.filter((script) => name === undefined || shownName(script) === name);
  const [script, another] =
    named.length > 0 ? named : scripts.filter((each) => each.allNames.includes(name ?? ''));
  const names = scripts.map((each) => `${file}:${shownName(each)}`);
  if (scripts.length === 0) throw new Error(`${file} contains no Redis script`);
  if (script === undefined)
    throw new Error(`${file} has no script named ${name}; it contains ${names.join(', ')}`);
  if (another !== undefined)
    throw new Error(`${file} contains several scripts; choose one of ${names.join(', ')}`);
  return script;
}

/** Returns the scripts embedded in a source file. */
export async function scriptsIn(file: string): Promise<readonly EmbeddedScript[]> {
  const source = toText(await readText(file, 'the source file'));
  return readEmbeddedScripts(new Map([[file, source]]), new SourceModules('.'));
}

/** @throws Error with a one-line message if part of the script is only known at run time */
export function assertNoDynamicFragments(script: EmbeddedScript): EmbeddedScript {
  const [unknown] = script.dynamicFragments;
  if (unknown === undefined) return script;
  throw new Error(describeDynamicFragment(unknown));
}

function describeDynamicFragment({ file, offset, expression }: DynamicFragment): string {
  const place = `${file.path}:${file.positionOf(offset).line}`;
  return expression === ''
    ? `${place}: the exact text of this script is only known at run time`
    : `${place}: the script depends on ${expression}, which is only known at run time`;
}
