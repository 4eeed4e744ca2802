/**
 * Parses the comments that control the linter:
 * - `-- tidelock: ignore rule…` at the end of a line, or on its own line above it. Without rule names, it silences all
 *   rules.
 * - `-- tidelock: ignore-file rule…` anywhere in the script.
 * - `-- tidelock: globals name…` declares variables that the application adds to the script before sending it.
 *
 * A source file with embedded scripts can use its own comment syntax, such as `// tidelock: ignore`.
 */

import type { LineIndex } from './diagnostic/position.ts';
import { FUZZ_RULES, RULES } from './rule-table.ts';
import type { CommentSpan } from './syntax/token-list.ts';

const DIRECTIVE_PATTERN =
  /(?:--(?:\[=*\[)?|\/\/|\/\*|#)[ \t]*tidelock:[ \t]*(ignore-file|ignore|globals)\b([^\r\n]*)/g;

export interface Directives {
  readonly globals: readonly string[];
  /** The unknown rule names in these comments, with their offsets. */
  readonly unknownRules: readonly { readonly at: number; readonly name: string }[];
  isIgnored(rule: string, line: number): boolean;
}

/** The rules that an `ignore` comment names, or undefined for all rules. */
type IgnoredRules = ReadonlySet<string> | undefined;

export function readDirectives(comments: readonly CommentSpan[], lineIndex: LineIndex): Directives {
  const globals: string[] = [];
  const inFile: IgnoredRules[] = [];
  const byLine = new Map<number, IgnoredRules[]>();
  const unknownRules: { at: number; name: string }[] = [];
  for (const { text, start } of comments) {
    for (const { index, 1: kind, 2: rest = '' } of text.matchAll(DIRECTIVE_PATTERN)) {
      const at = start + index;
      // Drop everything after a second `--` (the author's explanation) or after the end of a block comment.
      const words = rest.split(/--|\]\]|\*\//)[0]?.match(/[\w-]+/g) ?? [];
      if (kind === 'globals') {
        globals.push(...words);
        continue;
      }
      for (const name of words)
        if (!Object.hasOwn(RULES, name) && !Object.hasOwn(FUZZ_RULES, name)) unknownRules.push({ at, name });
      const rules = words.length === 0 ? undefined : new Set(words);
      if (kind === 'ignore-file') inFile.push(rules);
      else {
        const line = lineIndex.positionOf(at).line + (lineIndex.isFirstOnLine(at) ? 1 : 0);
        byLine.set(line, [...(byLine.get(line) ?? []), rules]);
      }
    }
  }
  const matches = (rules: readonly IgnoredRules[], rule: string): boolean =>
    rules.some((each) => each === undefined || each.has(rule));
  return {
    globals,
    unknownRules,
    isIgnored: (rule, line) => matches(inFile, rule) || matches(byLine.get(line) ?? [], rule),
  };
}
