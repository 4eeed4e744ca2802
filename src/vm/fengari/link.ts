/**
 * Reads fengari's parser and code generator from node_modules, patches them, and links them to our lexer. This file
 * only runs when tidelock runs from source: every build replaces it with the result of `linkerSource`
 * (build/fengari.ts).
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Lexer } from '../code/lexer.ts';
import { type FengariProto, HOST } from './host.ts';
import { PATCHES_BY_FILE, type Patch } from './patches.ts';

/** The exports of fengari's lparser.js. */
interface FengariParser {
  readonly Dyndata: new () => object;
  luaY_parser(L: { nCcalls: number }, z: Lexer, buff: null, dyd: object, name: string): { p: FengariProto };
}

/** The path of a file in fengari's `src` directory. */
export function fengariPath(file: string): string {
  return createRequire(import.meta.url).resolve(`fengari/src/${file}`);
}

/** @throws Error if the text to replace is missing or ambiguous, as it may be in another version of fengari */
export function applyPatch(source: string, { reason, find, findEnd, replace, replacesAll }: Patch): string {
  const start = source.indexOf(find);
  if (replacesAll && start >= 0) return source.replaceAll(find, replace);
  const last = findEnd === undefined ? start : source.indexOf(findEnd, start + find.length);
  if (start < 0 || last < 0 || source.includes(find, start + 1))
    throw new Error(`This patch no longer applies to fengari: ${reason}. Update src/vm/fengari/patches.ts.`);
  return source.slice(0, start) + replace + source.slice(last + (findEnd ?? find).length);
}

/** The source of a function that takes `HOST` and returns the exports of lparser.js. */
export function linkerSource(): string {
  const bodies = Object.entries(PATCHES_BY_FILE).map(([file, patches]) => {
    const source = patches
      .reduce(applyPatch, readFileSync(fengariPath(file), 'utf8'))
      .replace(/\brequire\(["']\.\/(\w+)\.js["']\)/g, 'modules.$1');
    return `(function (module) {${source}\n})({ exports: modules.${file.replace('.js', '')} });`;
  });
  // lcode and lparser require each other, so their exports exist before either runs.
  return `(function (host) {
    const modules = { ...host, lopcodes: {}, lcode: {}, lparser: {} };
    ${bodies.join('\n')}
    return modules.lparser;
  })`;
}

const linkParserModules = new Function(`return ${linkerSource()}\n//# sourceURL=fengari/src/lparser.js`)();

export const lparser: FengariParser = linkParserModules(HOST);
