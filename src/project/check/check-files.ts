/** Checks Lua files and the scripts in programs, and says in which file each finding is. */
import { readFileSync } from 'node:fs';
import { type ByteString, bytes, toText } from '../../base/bytes.ts';
import { reasonOf } from '../../base/system-error.ts';
import { BYTE_ORDER_MARK, type Finding } from '../../lint/lint.ts';
import { readWhole } from '../../script/include/expand.ts';
import { originOf, type WholeScript } from '../../script/include/whole-script.ts';
import { Programs } from '../embedded/program.ts';
import { isProgram, readPrograms } from '../embedded/read-programs.ts';
import { readAsText, readEncoded, readOpen, type TextOf } from '../file/read-text.ts';
import type { FoundFile } from '../find-scripts.ts';
import type { Linters } from './config-file.ts';
import { type FileFinding, withLineIn } from './file-finding.ts';
import { declaredIn, Parts } from './fragment.ts';
import { ProgramLinter, type Unjudged } from './program-findings.ts';

/** A Lua file without any of these is no Redis script, but belongs to another program. */
const OF_REDIS =
  /\b(?:redis|server)\s*\.\s*\w+\s*\(|\b(?:KEYS|ARGV)\s*\[|\b(?:KEYS|ARGV)\b(?=\s*[),])|^#!lua\b/;
/** So does one with any of these, such as those for nginx, which may use a client called `redis`. */
const REQUIRE = /\brequire\s*\(?\s*['"]/;
const SERVER = /\b(ngx|kong)\s*\.\s*\w/;
/** The globals of further programs, which are also words that a script may use for its own variables. */
const HOST = /\b(vim|love|box)\s*\.\s*\w/g;
/** Notes have lines for `redis-cli`. */
const NOTES = /^[ \t]*(?:redis-cli|eval)\s+["'\w-]/im;
/** Definitions for lua-language-server, such as those of `tidelock definitions`, never run. */
const DEFINITIONS = /^---\s*@meta\b/;
const COMMENT = /--(?:\[\[[\s\S]*?\]\]|.*)/g;

export interface Checked {
  readonly findings: readonly FileFinding[];
  readonly unjudged: readonly Unjudged[];
  /** How many files were checked. */
  readonly count: number;
  /** Why others were not: a line for each. */
  readonly failures: readonly string[];
}

export interface CheckOptions {
  readonly linters: Pick<Linters, 'for'>;
  readonly language?: string | undefined;
  readonly textOf?: TextOf | undefined;
  /** Whether other Lua of the project, which may have these files as parts, declares a name. */
  readonly isAround?: (name: string) => boolean;
}

export async function checkFiles(
  files: readonly FoundFile[],
  { linters, language, textOf = () => undefined, isAround }: CheckOptions,
): Promise<Checked> {
  const findings = new Map<string, FileFinding>();
  const add = (finding: FileFinding): unknown => findings.set(JSON.stringify(finding), finding);
  const { scripts, others, sources, failures } = await readFiles(files, { language, textOf });
  const programs = new Programs('.', textOf);
  const embedded = readPrograms(sources, programs, language);
  const texts = [...scripts.values(), ...embedded].map(({ text }) => text);
  const partsOfAll = new Parts([...texts, ...others], [...sources.values()], isAround);
  const inPrograms = new ProgramLinter((path) => linters.for(path), { programs, parts: partsOfAll }).lint(
    embedded,
  );
  inPrograms.findings.forEach(add);
  const unjudged = [...inPrograms.unjudged];
  const named = new Set(files.filter(({ isNamed }) => isNamed).map(({ path }) => path));
  // A part is checked in the scripts that include it, where its names exist. Without one of its parts, a script is not checked.
  const parts = new Set([...scripts.values()].flatMap(({ included }) => [...included]));
  const whole = [...scripts].filter(([, { missing }]) => missing.length === 0);
  for (const [file, script] of whole) {
    if (parts.has(file)) continue;
    const foreign = ofOtherServer(file, script);
    if (foreign !== undefined) {
      unjudged.push(foreign);
      continue;
    }
    const found = linters.for(file)(script.text);
    const part = named.has(file) ? undefined : partsOfAll.reasonIn(script.text, found);
    if (part !== undefined) {
      const { line, column } = part.finding;
      unjudged.push({ ...originOf(script, line), column, reason: part.reason });
      continue;
    }
    for (const finding of found) {
      const placed = placeIn(script, file, finding);
      if (placed !== undefined) add(placed);
    }
  }
  const checked = new Set(whole.flatMap(([file, { included }]) => [file, ...included]));
  for (const { file } of embedded) checked.add(file);
  return {
    findings: inOrder([...findings.values()]),
    unjudged,
    count: checked.size,
    failures,
  };
}

/** File by file, from the top: scripts that are put together have their findings in the order of their pieces. */
function inOrder(findings: readonly FileFinding[]): readonly FileFinding[] {
  const ranks = new Map([...new Set(findings.map(({ file }) => file))].map((file, i) => [file, i]));
  const rankOf = ({ file }: FileFinding): number => ranks.get(file) ?? 0;
  return findings.toSorted((a, b) => rankOf(a) - rankOf(b) || a.line - b.line || a.column - b.column);
}

/** Whether Lua is a script of Redis, and not that of another program. */
export function isOfRedis(text: string): boolean {
  return OF_REDIS.test(text) && !isOfOthers(text);
}

function isOfOthers(text: string): boolean {
  const code = text.replace(COMMENT, '');
  const hosts = [...code.matchAll(HOST)].map(([, name = '']) => name);
  const declared = hosts.length === 0 ? [] : declaredIn(code);
  const hasHost = hosts.some((name) => !declared.includes(name));
  return hasHost || DEFINITIONS.test(text) || [REQUIRE, SERVER, NOTES].some((pattern) => pattern.test(code));
}

/**
 * Hooks of git name every Lua file that has changed, so that one for nginx or Kong is not judged even then. A script that only
 * uses `require` or `ngx` by mistake is.
 */
function ofOtherServer(file: string, { text }: WholeScript): Unjudged | undefined {
  const code = text.replace(COMMENT, '');
  const name = SERVER.exec(code)?.[1];
  if (name === undefined || (OF_REDIS.test(code) && !REQUIRE.test(code))) return undefined;
  return { file: shownFile(file), line: 1, column: 1, reason: `Lua of another program, which has '${name}'` };
}

interface ReadFiles {
  readonly scripts: ReadonlyMap<string, WholeScript>;
  /** Lua that does not mention Redis, and may be a part of scripts. */
  readonly others: readonly string[];
  /** Those of programs. */
  readonly sources: ReadonlyMap<string, string>;
  readonly failures: readonly string[];
}

/** Files that cannot be read do not keep the others from being checked. */
async function readFiles(
  files: readonly FoundFile[],
  { language, textOf }: { readonly language: string | undefined; readonly textOf: TextOf },
): Promise<ReadFiles> {
  const read = (file: string): Promise<ByteString> => readOpen(file, textOf);
  const scripts = new Map<string, WholeScript>();
  const others: string[] = [];
  const sources = new Map<string, string>();
  const failures: string[] = [];
  for (const { path, isNamed } of files) {
    try {
      if (isProgram(path) || (language !== undefined && !path.endsWith('.lua'))) {
        sources.set(
          path === '-' ? '<stdin>' : path,
          path === '-' ? toText(await read(path)) : (textOf(path) ?? readProgram(path)),
        );
        continue;
      }
      const isMarked = (file: string): boolean => file === path && textOf(file) === undefined;
      const script = await readWhole(path, (file) => (isMarked(file) ? readMarked(file) : read(file)));
      if (!isNamed && !isOfRedis(script.text)) {
        if (!isOfOthers(script.text)) others.push(script.text);
        continue;
      }
      scripts.set(path, script);
      failures.push(...script.missing);
    } catch (error) {
      failures.push((error as Error).message);
    }
  }
  return { scripts, others, sources, failures };
}

function readProgram(path: string): string {
  try {
    return readAsText(readFileSync(path));
  } catch (error) {
    throw new Error(`cannot read the program ${path}: ${reasonOf(error)}`);
  }
}

/** A file that is no plain UTF-8 keeps a mark, for the rule. What is piped may have got it on the way. */
async function readMarked(file: string): Promise<ByteString> {
  const { text, isEncoded } = await readEncoded(file, 'the script');
  return isEncoded && file !== '-' ? bytes(BYTE_ORDER_MARK + text) : text;
}

/** Says where in its own file a finding is. A part may have functions that only other scripts use. */
function placeIn({ origins }: WholeScript, script: string, finding: Finding): FileFinding | undefined {
  const { file, line } = origins[finding.line - 1] ?? { file: script, line: finding.line };
  if (file !== script && finding.rule === 'unused-local') return undefined;
  return withLineIn({ file: shownFile(file), ...finding, line }, (other) => {
    const origin = origins[other - 1] ?? { file: script, line: other };
    return { ...origin, file: shownFile(origin.file) };
  });
}

function shownFile(file: string): string {
  return file === '-' ? '<stdin>' : file;
}
