/** Reads the scripts that `tidelock bundle` is given: Lua files with their includes, and scripts in source files. */
import { normalize, relative } from 'node:path';
import { describeSystemError } from '../../base/system-error.ts';
import { readExpanded } from '../../embedded/scripting/include/expand.ts';
import type { ExpandedScript } from '../../embedded/scripting/include/expanded-script.ts';
import { isJavaScriptFile, parseScriptSelector } from '../../embedded/scripting/script-selector.ts';
import type { EmbeddedScript } from '../../script-tools/project/embedded/embedded-script.ts';
import { readText } from '../../script-tools/project/file/read-text.ts';
import { findScripts } from '../../script-tools/project/find-scripts.ts';
import {
  assertNoDynamicFragments,
  findEmbeddedScript,
  scriptsIn,
} from '../../script-tools/project/project.ts';

/** Scripts by their path, or by `path:NAME` if they are in a source file. */
export type ScriptsByName = ReadonlyMap<string, ExpandedScript>;

/** Whether an argument names a script embedded in a source file, such as `src/limit.ts:TAKE`. */
const selectsNamedScript = (argument: string): boolean => parseScriptSelector(argument)?.name !== undefined;

/** Expands directories and globs, and leaves out the output file. */
export async function listInputs(
  paths: readonly string[],
  out: string | undefined,
): Promise<readonly string[]> {
  const others = paths.filter((path) => !selectsNamedScript(path));
  const found =
    paths.length > 0 && others.length === 0 ? [] : await findScripts(others.length === 0 ? ['.'] : others);
  // `./lua/a.lua` and `lua/a.lua` are one file.
  const files = new Set(found.map(({ path }) => normalize(path).replaceAll('\\', '/')));
  return [...files, ...paths.filter(selectsNamedScript)].filter(
    (path) => out === undefined || relative(path, out) !== '',
  );
}

/**
 * Reads all scripts, omitting files that other scripts include.
 * @param onFile called with every file that a script depends on, even if it is missing
 * @throws Error if an included file is missing
 */
export async function readScripts(
  files: readonly string[],
  onFile: (path: string) => void,
): Promise<ScriptsByName> {
  const scripts = new Map<string, ExpandedScript>();
  const addEmbedded = (argument: string, script: EmbeddedScript): void => {
    for (const { file } of script.fragments) onFile(file.path);
    scripts.set(argument, script);
  };
  for (const file of files) {
    const { file: program = file, name } = parseScriptSelector(file) ?? {};
    onFile(program);
    if (name !== undefined) addEmbedded(file, requireExactSource(await findEmbeddedScript(program, name)));
    if (isJavaScriptFile(file))
      for (const script of await readNamedScripts(file)) addEmbedded(`${file}:${script.name}`, script);
    if (name !== undefined || isJavaScriptFile(file)) continue;
    const script = await readExpanded(file, (each) => {
      onFile(each);
      return readText(each, 'the script');
    });
    if (script.includeErrors.length > 0) throw new Error(script.includeErrors.join('\n'));
    scripts.set(file, script);
  }
  for (const { includedFiles } of [...scripts.values()])
    for (const part of includedFiles) scripts.delete(part);
  return scripts;
}

/**
 * Returns the script's exact text. Generated code goes to production, so no part of it may be guessed.
 * @throws Error with the file and line of a part that is only known at run time
 */
function requireExactSource(script: EmbeddedScript): EmbeddedScript {
  try {
    return assertNoDynamicFragments(
      isJavaScriptFile(script.file) ? script.evaluateExactly() : requireSingleLiteral(script),
    );
  } catch (error) {
    throw new Error(
      `${describeSystemError(error)}. Pass such values in ARGV, or move the script to a .lua file.`,
    );
  }
}

/** Outside JavaScript and TypeScript, a script's text is only known exactly if it is a single string literal. */
function requireSingleLiteral(script: EmbeddedScript): EmbeddedScript {
  if (script.fragments.length === 1) return script;
  throw new Error(`${locationOf(script)}: the exact text of this script is only known at run time`);
}

const locationOf = ({ file, origins }: EmbeddedScript): string =>
  `${file}:${(origins.find((origin) => origin.file === file) ?? origins[0])?.line}`;

/**
 * Returns the named scripts in a source file. A script without a name can't become a function of the module.
 * @throws Error if two different scripts have the same name
 */
async function readNamedScripts(file: string): Promise<readonly EmbeddedScript[]> {
  const scripts = await scriptsIn(file);
  const named = scripts.filter(({ name }) => name !== '').map(requireExactSource);
  for (const script of scripts.filter(({ name }) => name === '')) {
    const advice = `${locationOf(script)}: this script has no name: assign it to a constant`;
    if (named.length === 0) throw new Error(advice);
    console.error(`Warning: ${advice}`);
  }
  for (const script of named) {
    const first = named.find(({ name }) => name === script.name);
    if (first !== undefined && first.text !== script.text)
      throw new Error(
        `${locationOf(first)} and ${locationOf(script)}: two scripts are called ${script.name}. Rename one of them.`,
      );
  }
  return named;
}
