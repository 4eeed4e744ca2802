/**
 * `tidelock bundle`: reads Lua files with their includes, and scripts embedded in source files, and writes a module or
 * a single script.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, extname, join, normalize, relative, resolve } from 'node:path';
import { fromText, toText } from '../../base/bytes.ts';
import { reasonOf } from '../../base/system-error.ts';
import { scriptLinter } from '../../lint/lint.ts';
import type { ProgramScript } from '../../project/embedded/program-script.ts';
import { readText } from '../../project/file/read-text.ts';
import { findScripts } from '../../project/find-scripts.ts';
import { checkWhole, findInProgram, scriptsIn } from '../../project/project.ts';
import { readWhole } from '../../script/include/expand.ts';
import { originOf, type WholeScript } from '../../script/include/whole-script.ts';
import { isJavaScriptFile, splitProgramWord } from '../../script/program-word.ts';
import { isLibrary } from '../../script/shebang.ts';
import { type Spelling, toCamelCase, toLegacyCamelCase } from '../../typed-script/signature/camel-case.ts';
import { signatureReader } from '../../typed-script/signature/signature.ts';
import { fail } from '../terminal/output.ts';
import { functionName, functionNames, type Unnamed } from './function-names.ts';
import { digestIn, type ModuleKind, moduleText, type NamedScript } from './module-text.ts';

export interface BundleWords {
  readonly out?: string;
  readonly check?: boolean;
}

/** Whether an argument names a script embedded in a source file, such as `src/limit.ts:TAKE`. */
const isNamed = (word: string): boolean => splitProgramWord(word)?.name !== undefined;

const KINDS: ReadonlyMap<string, ModuleKind | 'lua'> = new Map([
  ['.ts', 'types'],
  ['.mts', 'types'],
  ['.mjs', 'module'],
  ['.cjs', 'commonjs'],
  ['.lua', 'lua'],
]);

export async function bundle(paths: readonly string[], { out, check = false }: BundleWords): Promise<void> {
  try {
    if (check && out === undefined) throw new Error('--check requires --out, the file to compare');
    const kind = out === undefined ? 'lua' : await kindOf(out);
    if (kind === undefined)
      throw new Error(`cannot write ${out}: the extension must be .ts, .mts, .js, .mjs, .cjs or .lua`);
    const named = paths.filter(isNamed);
    const others = paths.filter((path) => !isNamed(path));
    const found =
      paths.length > 0 && others.length === 0 ? [] : await findScripts(others.length === 0 ? ['.'] : others);
    // `./lua/a.lua` and `lua/a.lua` are one file.
    const files = new Set(found.map(({ path }) => normalize(path).replaceAll('\\', '/')));
    const scripts = await readScripts([...files, ...named].filter((path) => !isSame(path, out)));
    const functions = kind === 'lua' ? scripts : withoutLibraries(scripts);
    const text = kind === 'lua' ? onlyText(scripts) : moduleText(namedScripts(functions), kind);
    if (out === undefined) process.stdout.write(text);
    else if (!check) await writeNew(out, text);
    else if (!(await isCurrent(out, text, { kind, scripts: functions })))
      throw new Error(
        `${out} is not up to date: run tidelock bundle ${[...paths, '--out', out].map(quoted).join(' ')}`,
      );
  } catch (error) {
    fail(reasonOf(error));
  }
}

async function kindOf(out: string): Promise<ModuleKind | 'lua' | undefined> {
  if (extname(out) !== '.js') return KINDS.get(extname(out));
  return (await isInModule(dirname(resolve(out)))) ? 'module' : 'commonjs';
}

/** Whether Node treats a `.js` file in this directory as an ES module, according to the nearest package.json. */
async function isInModule(folder: string): Promise<boolean> {
  const text = await readFile(join(folder, 'package.json'), 'utf8').catch(() => undefined);
  if (text !== undefined) return /"type"\s*:\s*"module"/.test(text);
  return dirname(folder) !== folder && isInModule(dirname(folder));
}

async function writeNew(out: string, text: string): Promise<void> {
  try {
    await mkdir(dirname(out), { recursive: true });
    await writeFile(out, text);
  } catch (error) {
    throw new Error(`cannot write ${out}: ${reasonOf(error)}`);
  }
}

/** Quotes an argument for a shell, if it needs quotes. */
function quoted(word: string): string {
  return /[^\w./-]/.test(word) ? `"${word}"` : word;
}

type Scripts = ReadonlyMap<string, WholeScript>;

/**
 * Reads all scripts, omitting files that other scripts include.
 * @throws Error if an included file is missing
 */
async function readScripts(files: readonly string[]): Promise<Scripts> {
  const scripts = new Map<string, WholeScript>();
  for (const file of files) {
    const { file: program = file, name } = splitProgramWord(file) ?? {};
    if (name !== undefined) scripts.set(file, exactly(await findInProgram(program, name)));
    if (isJavaScriptFile(file))
      for (const script of await namedIn(file)) scripts.set(`${file}:${script.name}`, script);
    if (name !== undefined || isJavaScriptFile(file)) continue;
    const script = await readWhole(file, (each) => readText(each, 'the script'));
    if (script.missing.length > 0) throw new Error(script.missing.join('\n'));
    scripts.set(file, script);
  }
  for (const { included } of [...scripts.values()]) for (const part of included) scripts.delete(part);
  return scripts;
}

/**
 * Returns the script's exact text. Generated code goes to production, so no part of it may be guessed.
 * @throws Error with the file and line of a part that is only known at run time
 */
function exactly(script: ProgramScript): ProgramScript {
  try {
    return checkWhole(isJavaScriptFile(script.file) ? script.exact() : checkLiteral(script));
  } catch (error) {
    throw new Error(`${reasonOf(error)}. Pass such values in ARGV, or move the script to a .lua file.`);
  }
}

/** Outside JavaScript and TypeScript, a script's text is only known exactly if it is a single string literal. */
function checkLiteral(script: ProgramScript): ProgramScript {
  if (script.pieces.length === 1) return script;
  throw new Error(`${placeOf(script)}: the exact text of this script is only known at run time`);
}

const placeOf = ({ file, origins }: ProgramScript): string =>
  `${file}:${(origins.find((origin) => origin.file === file) ?? origins[0])?.line}`;

/**
 * Returns the named scripts in a source file. A script without a name can't become a function of the module.
 * @throws Error if two different scripts have the same name
 */
async function namedIn(file: string): Promise<readonly ProgramScript[]> {
  const scripts = await scriptsIn(file);
  const named = scripts.filter(({ name }) => name !== '').map(exactly);
  for (const script of scripts.filter(({ name }) => name === '')) {
    const advice = `${placeOf(script)}: this script has no name: assign it to a constant`;
    if (named.length === 0) throw new Error(advice);
    console.error(`Warning: ${advice}`);
  }
  for (const script of named) {
    const first = named.find(({ name }) => name === script.name);
    if (first !== undefined && first.text !== script.text)
      throw new Error(
        `${placeOf(first)} and ${placeOf(script)}: two scripts are called ${script.name}. Rename one of them.`,
      );
  }
  return named;
}

function onlyText(scripts: Scripts): string {
  const [script, another] = scripts.values();
  if (script === undefined || another !== undefined)
    throw new Error(
      `found ${scripts.size} scripts, but can only output one as Lua: pass a single script, or generate a module with --out scripts.ts`,
    );
  return toText(script.text);
}

/**
 * Splits a file name into the script's name and its number of keys, following BullMQ's convention (`addLog-2.lua`). A
 * suffix N only counts as a key count if it is 0, or if the script mentions `KEYS[N]`, even just in a comment. This
 * rules out names such as `sha-256.lua`.
 */
function nameAndKeys(file: string, text: string): readonly [name: string, keys: number] {
  const whole = splitProgramWord(file)?.name ?? basename(file, '.lua');
  const [, name, keys] = /^(.+)-(\d{1,3})$/s.exec(whole) ?? [];
  const isCount = name !== undefined && (Number(keys) === 0 || text.includes(`KEYS[${Number(keys)}]`));
  return isCount ? [name, Number(keys)] : [whole, 0];
}

function withoutLibraries(scripts: Scripts): Scripts {
  const kept = new Map<string, WholeScript>();
  for (const [file, script] of scripts) {
    if (!isLibrary(script.text)) kept.set(file, script);
    else console.error(`Warning: ${file} was skipped, because it is a function library for FUNCTION LOAD.`);
  }
  if (kept.size === 0) throw new Error('found no scripts to bundle');
  return kept;
}

function namedScripts(scripts: Scripts): readonly NamedScript[] {
  const read = readSignatures(scripts, toCamelCase);
  const namesOf = functionNames(read);
  return read.map((script) => ({ ...script, ...namesOf(script) }));
}

/** Returns the modules that tidelock 0.2 and 0.1 generated for these scripts. They had one spelling, and no aliases. */
function releasedModules(scripts: Scripts, kind: ModuleKind): readonly string[] {
  return [toCamelCase, toLegacyCamelCase].map((spell) => {
    const read = readSignatures(scripts, spell);
    return moduleText(
      read.map((script) => ({ ...script, name: functionName(script.stem, spell) })),
      kind,
    );
  });
}

function readSignatures(scripts: Scripts, spell: Spelling): readonly (Omit<NamedScript, 'name'> & Unnamed)[] {
  const readSignature = signatureReader(spell);
  const check = scriptLinter({});
  return [...scripts].map(([file, script]) => {
    const [stem, keys] = nameAndKeys(file, script.text);
    const signature = readSignature(script.text, keys);
    if (signature === undefined) {
      const fault = check(script.text).find(({ rule }) => rule === 'syntax');
      const place = originOf(script, fault?.line ?? 1);
      throw new Error(`${place.file}:${place.line}: ${fault?.message ?? 'this is not valid Lua'}`);
    }
    // Git may check files out with CRLF on Windows. Lua doesn't care, but the script's SHA1 would change.
    const text = toText(script.text).replaceAll('\r\n', '\n');
    if (fromText(toText(script.text)) !== script.text)
      throw new Error(`${file} is not valid UTF-8: convert the file to UTF-8`);
    return { stem, file: shown(file), text, origins: script.origins.map(asShown), signature };
  });
}

/** Returns a relative path with forward slashes, so that the output is the same on every machine. */
function shown(file: string): string {
  return relative('.', file).replaceAll('\\', '/');
}

function asShown({ file, line }: { readonly file: string; readonly line: number }) {
  return { file: shown(file), line };
}

function isSame(path: string, out: string | undefined): boolean {
  return out !== undefined && relative(path, out) === '';
}

/**
 * Whether the output file is up to date. A formatter may have changed a module, so only the digest in its first line is
 * compared. A module that an earlier release generated from the same scripts is up to date too.
 */
async function isCurrent(
  out: string,
  text: string,
  { kind, scripts }: { readonly kind: ModuleKind | 'lua'; readonly scripts: Scripts },
): Promise<boolean> {
  const found = await readFile(out, 'utf8').catch(() => '');
  if (kind === 'lua') return found === text;
  const matches = (module: string): boolean => digestIn(module) === digestIn(found);
  return matches(text) || releasedModules(scripts, kind).some(matches);
}
