/**
 * Finds a source file's import specifiers by text patterns, which is many times as fast as tokenising it. The patterns also
 * match comments and strings, so they may report too much, but they must never miss an import that the evaluator follows.
 */

/** White space and comments. */
const GAP = String.raw`(?:\s|//.*$|/\*[^*]*\*+(?:[^/*][^*]*\*+)*/)*`;
const AFTER_KEYWORD = String.raw`(?<=(?:from|import|require)${GAP}(?:\(${GAP})?.)`;
const BEFORE_PATH = String.raw`(?=[.@~#][^'"\n/]{0,500}/)`;
/** Only the opening quote is consumed, because it may just be an apostrophe in a comment. */
const SPECIFIER_PATTERN = new RegExp(`(['"\`])(?:${BEFORE_PATH}|${AFTER_KEYWORD})(?=(.*?)\\1)`, 'gm');
/** A comment after the keyword counts too, because skipping comments from each keyword could take quadratic time. */
const COMPUTED_IMPORT_PATTERN =
  /\b(?:import|require)\s*(?:\/[/*]|\((?!\s*(?:[)?]|(['"`])[^'"`\\$\n]*\1\s*\))))/;

/** Returns the strings after `from`, `import` and `require`, and other strings that look like paths, such as `'./take.js'`. */
export function listSpecifiers(source: string): readonly string[] {
  return Array.from(source.matchAll(SPECIFIER_PATTERN), (match) => match[2]!);
}

/** Whether `import()` or `require()` may get anything but a plain string, and so load a file that `listSpecifiers` doesn't name. */
export function mayComputeSpecifier(source: string): boolean {
  return COMPUTED_IMPORT_PATTERN.test(source);
}

/** Returns the name that a specifier shares with the absolute path of its file: `user` for `../user.service/index.js`. */
export function toImportName(path: string): string {
  const file = path.replace(/[\\/]index(?:\.\w+)?$/, '');
  return file.slice(Math.max(file.lastIndexOf('/'), file.lastIndexOf('\\')) + 1).split('.', 1)[0]!;
}
