/** Reads the scripts that `tidelock bundle` is given: Lua files with their includes, and scripts in source files. */

import { realpathSync } from 'node:fs';
import { basename, normalize, relative } from 'node:path';
import { tryOrUndefined } from '../../base/error.ts';
import { checkSize } from '../../base/file/read-limited.ts';
import { readExpanded } from '../../embedded/scripting/include/expand.ts';
import type { ExpandedScript } from '../../embedded/scripting/include/expanded-script.ts';
import type { EmbeddedScript } from '../../script-tools/project/embedded/embedded-script.ts';
import {
  isJavaScriptFile,
  isSourceFile,
  parseScriptSelector,
  selectsNamedScript,
} from '../../script-tools/project/embedded/source/script-selector.ts';
import { explainFailure, MAX_SCRIPT_MB, readText } from '../../script-tools/project/file/read-text.ts';
import { findScripts } from '../../script-tools/project/find-scripts.ts';
import { checkExactScript, findEmbeddedScript, scriptsIn } from '../../script-tools/project/project.ts';

/** Scripts by their path, or by `path:NAME` if they are in a source file. */
export type ScriptsByName = ReadonlyMap<string, ExpandedScript>;

/** Expands directories and globs, and leaves out the output file. */
export async function listInputs(
  paths: readonly string[],
  out: string | undefined,
): Promise<readonly string[]> {
  const others = paths.filter((path) => !selectsNamedScript(path));
  const found =
    paths.length > 0 && others.length === 0
      ? []
      : await findScripts(others.length === 0 ? ['.'] : others, 'linked-lua');
  // `./lua/a.lua` and `lua/a.lua` are one file.
  const files = [...new Set(found.map(({ path }) => normalize(path).replaceAll('\\', '/')))];
  return [...withoutRepeatedLinks(files), ...paths.filter(selectsNamedScript)].filter(
    (path) => out === undefined || relative(path, out) !== '',
  );
}

/** Keeps one of the paths that lead to the same file under the same name, if possible the one without links. */
function withoutRepeatedLinks(files: readonly string[]): readonly string[] {
  const kept = new Map<string, string>();
  for (const file of files) {
    const real = realPathOf(file);
    const id = `${real}\0${basename(file)}`;
    if (!kept.has(id) || real === file) kept.set(id, file);
  }
  const paths = new Set(kept.values());
  return files.filter((file) => paths.has(file));
}

/** Resolves symbolic links. The result is relative to the working directory. */
function realPathOf(file: string): string {
  return tryOrUndefined(() => relative(realpathSync('.'), realpathSync(file)).replaceAll('\\', '/')) ?? file;
}

/**
 * Reads all scripts, omitting files that other scripts include.
 * @param onFile called with every file that a script depends on, even if it is missing
 * @throws Error if an included file is missing, or two different scripts in a source file have the same name
 */
export async function readScripts(
  files: readonly string[],
  onFile: (path: string) => void,
): Promise<ScriptsByName> {
  const scripts = new Map<string, ExpandedScript>();
  const embedded = new Map<string, EmbeddedScript>();
  const addEmbedded = (argument: string, script: EmbeddedScript): void => {
    const first = embedded.get(argument) ?? script;
    if (first.text !== script.text)
      throw new Error(
        `${locationOf(first)} and ${locationOf(script)}: two scripts are called ${script.name}. Rename one of them.`,
      );
    embedded.set(argument, first);
    for (const { file } of script.fragments) onFile(file.path);
    scripts.set(argument, script);
  };
  for (const file of files) {
    const { file: program = file, name } = parseScriptSelector(file) ?? {};
    onFile(program);
    if (name !== undefined) {
      const script = requireExactSource(await findEmbeddedScript(program, name));
      // A line number makes a poor name for a function.
      addEmbedded(script.allNames.includes(name) ? file : `${program}:${script.name || name}`, script);
    } else if (isSourceFile(file))
      for (const script of await readNamedScripts(file)) addEmbedded(`${file}:${script.name}`, script);
    if (isSourceFile(program)) continue;
    const script = await readLinkedScript(file, onFile);
    if (script.includeErrors.length > 0) throw new Error(script.includeErrors.join('\n'));
    explainFailure(`the script ${file}`, () => checkSize(script.text.length, MAX_SCRIPT_MB));
    scripts.set(file, script);
  }
  const included = new Set(
    [...scripts.values()].flatMap(({ includedFiles }) => [...includedFiles].map(realPathOf)),
  );
  return new Map([...scripts].filter(([file]) => !included.has(realPathOf(file))));
}

/**
 * Reads a script with its includes. Node and bundlers resolve symbolic links before they load a `.lua` import, so includes
 * are relative to the link's target. Only if they aren't there are they taken from beside the link.
 */
async function readLinkedScript(file: string, onFile: (path: string) => void): Promise<ExpandedScript> {
  const read = (path: string) =>
    readExpanded(path, (each) => {
      onFile(each);
      return readText(each, 'the script');
    });
  const asNamed = await read(file);
  const real = realPathOf(file);
  if (relative(real, file) === '' || asNamed.includedFiles.size + asNamed.includeErrors.length === 0)
    return asNamed;
  const atTarget = await read(real);
  const isAsNamedRight =
    asNamed.includeErrors.length === 0 &&
    (atTarget.includeErrors.length > 0 || atTarget.text === asNamed.text);
  return isAsNamedRight ? asNamed : atTarget;
}

/**
 * Returns the script's exact text. Generated code goes to production, so no part of it may be guessed.
 * @throws Error with the file and line of a part that is only known at run time
 */
function requireExactSource(script: EmbeddedScript): EmbeddedScript {
  return checkExactScript(
    (isJavaScriptFile(script.file) ? script : requireSingleLiteral(script)).evaluateExactly(),
  );
}

/** Outside JavaScript and TypeScript, a script's text is only known exactly if it is a single string literal. */
function requireSingleLiteral(script: EmbeddedScript): EmbeddedScript {
  if (script.fragments.length === 1) return script;
  throw new Error(
    `${locationOf(script)}: the exact text of this script is only known at run time. Pass such values in ARGV, or move the script to a .lua file.`,
  );
}

const locationOf = ({ file, origins }: EmbeddedScript): string =>
  `${file}:${(origins.find((origin) => origin.file === file) ?? origins[0])?.line}`;

/** @throws Error if one of the file's scripts has no name, and so can't become a function of the module */
async function readNamedScripts(file: string): Promise<readonly EmbeddedScript[]> {
  const scripts = await scriptsIn(file);
  const unnamed = scripts.find(({ name }) => name === '');
  if (unnamed === undefined) return scripts.map(requireExactSource);
  throw new Error(
    `${locationOf(unnamed)}: this script has no name: assign it to a constant, or select other scripts with ${file}:NAME`,
  );
}
