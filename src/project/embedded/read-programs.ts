/** Reads the scripts that are in the strings of programs. */
import { basename, dirname } from 'node:path';
import { isJavaScriptFile } from '../../script/program-word.ts';
import { languageOf } from './host-language.ts';
import { Program, type Programs } from './program.ts';
import { type ProgramScript, programScripts } from './program-script.ts';
import { scriptFinder } from './script-text.ts';

/** Whether a file is a program by its name. */
export function isProgram(file: string): boolean {
  return isJavaScriptFile(file) || languageOf(file) !== undefined;
}

/** `tidelock bundle` has written these; their scripts are in Lua files. */
const WRITTEN = /^\s*\/\/ Written by tidelock bundle /;

/**
 * The scripts of all these files, by their paths. A file without a script may put together what others have, if it imports
 * them. What is only a Lua file is left out.
 */
export function readPrograms(
  files: ReadonlyMap<string, string>,
  programs: Programs,
  language?: string,
): readonly ProgramScript[] {
  const scripts = readWithLuaFiles(files, programs, language);
  return scripts.filter(({ pieces }) => pieces.some(({ file }) => files.has(file.path)));
}

/** The same, including the scripts that consist only of imported files. */
export function readWithLuaFiles(
  files: ReadonlyMap<string, string>,
  programs: Programs,
  language?: string,
): readonly ProgramScript[] {
  const own = [...files].filter(([, source]) => !WRITTEN.test(source));
  const read = own.map(([path, source]) =>
    programs.add(path, source, isProgram(path) ? undefined : language),
  );
  const withScripts = read.filter((program) => program.mayHaveScript);
  const imports = importOf(withScripts.map(({ file }) => file.path));
  // Many files have one name, such as types.ts: only the path tells which is meant.
  const isUser = ({ file }: Program): boolean =>
    [...file.source.matchAll(imports)].some(({ 1: path }) => {
      const imported = programs.imported(file, path as string);
      return imported instanceof Program && imported.mayHaveScript;
    }) || /\.lua['"`?]/.test(file.source);
  const users = read.filter((program) => !program.mayHaveScript && isUser(program));
  return programScripts([...withScripts, ...users].flatMap(scriptFinder(programs)), programs);
}

/** Finds the paths in imports that may be of one of these files, by the last part of their names. */
function importOf(paths: readonly string[]): RegExp {
  const names = paths.map((path) => {
    const name = basename(path).replace(/\.\w+$/, '');
    return (name === 'index' ? basename(dirname(path)) : name).replace(/[^\w-]/g, '.');
  });
  // The quote is looked for first: else all names would be tried at each character of each path.
  return new RegExp(
    `['"]([.@~#][^'"\\n]{0,500}(?=['"])(?<=/(?:${names.join('|')})(?:/index)?(?:\\.\\w+)?))['"]`,
    'g',
  );
}
