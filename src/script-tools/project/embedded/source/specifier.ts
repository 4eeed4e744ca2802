/**
 * Finds a source file's import specifiers by text patterns, which is many times as fast as tokenising it. The patterns also
 * match comments and strings, so they may report too much, but they must never miss an import that the evaluator follows.
 */
import { basename, dirname, resolve } from 'node:path';
import { decodeEscapes } from './string-literal.ts';

/** A space or a line comment. */
const GAP_ITEM = String.raw`(?:\s|//.*$)`;
const MAX_GAP_ITEMS = 500;
const GAP = `${GAP_ITEM}{0,${MAX_GAP_ITEMS}}`;
/** A block comment or a longer gap counts as if a keyword came before it, because skipping megabytes would overflow the stack. */
const AFTER_KEYWORD = String.raw`(?<=(?:(?:from|import|require|\*/)${GAP}|${GAP_ITEM}{${MAX_GAP_ITEMS}})(?:\(${GAP})?.)`;
const BEFORE_PATH = String.raw`(?=[.@~#][^'"\n/]{0,500}/)`;
/** Only the opening quote is consumed, because it may just be an apostrophe in a comment. */
const SPECIFIER_PATTERN = new RegExp(`(['"\`])(?:${BEFORE_PATH}|${AFTER_KEYWORD})(?=(.*?)\\1)`, 'gm');
/** A comment after the keyword counts too, because skipping comments from each keyword could take quadratic time. */
const COMPUTED_IMPORT_PATTERN =
  /\b(?:import|require)\s*(?:\/[/*]|\((?!\s*(?:[)?]|(['"`])[^'"`\\$\n]*\1\s*\))))/;

/** Returns the strings after `from`, `import` and `require`, and other strings that look like paths, such as `'./take.js'`. */
export function listSpecifiers(source: string): readonly string[] {
  return Array.from(source.matchAll(SPECIFIER_PATTERN), (match) => decodeEscapes(match[2]!));
}

/** Whether `import()` or `require()` may get anything but a plain string, and so load a file that `listSpecifiers` doesn't name. */
export function mayComputeSpecifier(source: string): boolean {
  return COMPUTED_IMPORT_PATTERN.test(source);
}

/** Returns the last name in a path, up to its first dot: `user` for `../user.service.js`. */
export function toImportName(path: string): string {
  return basename(path).split('.', 1)[0]!;
}

/** Returns every result that `toImportName` can have for a specifier of one of these files. */
export function collectImportNames(paths: readonly string[]): ReadonlySet<string> {
  return new Set(
    paths.flatMap((path) => {
      const name = toImportName(path);
      // The empty name is that of `.` and `..`.
      return name === 'index' ? [name, toImportName(dirname(resolve(path))), ''] : [name];
    }),
  );
}
