/**
 * Finds backslashes that are silently dropped from a string: by Lua 5.1, which has no `\d`, `\x` or `\u`, or by the
 * JavaScript literal that contains the script.
 */
import { fromText } from '../../../base/bytes.ts';
import { advisoryRule, type Report } from '../diagnostic/rule.ts';
import { findUnknownEscapes } from '../syntax/string/escape.ts';
import { patternOf } from '../syntax/string/pattern-call.ts';
import type { Expression } from '../syntax/tree.ts';
import type { TreeIndex } from '../syntax/tree-index.ts';

export const UNKNOWN_ESCAPE = advisoryRule(
  'a backslash that is dropped from a string, as in `"\\d+"`, `"\\x1e"` or `"\\u{e9}"`',
);

export interface ScriptText {
  /** The text that the tree's offsets refer to. */
  readonly text: string;
  /** The offsets of the characters that had a backslash before them, until JavaScript dropped it. */
  readonly droppedEscapes: ReadonlySet<number>;
}

const CLASS_BY_LETTER: Readonly<Record<string, string>> = {
  d: '%d',
  D: '%D',
  s: '%s',
  S: '%S',
  w: '[%w_]',
  W: '[^%w_]',
};
const MAGIC_CHARACTERS = '^$().[*+-?';

export function checkUnknownEscapes(
  tree: TreeIndex,
  { text, droppedEscapes }: ScriptText,
  report: Report,
): void {
  for (const node of tree.nodes) {
    if (node.kind !== 'string') continue;
    const written = text.slice(node.at, node.end);
    const inLua = findUnknownEscapes(written);
    const inJavaScript =
      droppedEscapes.size === 0
        ? []
        : Array.from(written, (_, i) => i).filter((i) => droppedEscapes.has(node.at + i));
    // A backslash before other punctuation is needless, but the string is the one that its author meant.
    const at = [...inLua, ...inJavaScript].find(
      (i) => /[a-z]/i.test(written[i]!) || (isMagicAt(written, i) && isUsedAsPattern(node, tree)),
    );
    if (at === undefined) continue;
    const language = inLua.includes(at) ? 'Lua 5.1' : 'JavaScript';
    const problem = `${language} drops the backslash from \\${written[at]}, which leaves '${written[at]}'`;
    report('unknown-escape', node.at, `${problem}; ${suggestReplacement(written.slice(at))}`);
  }
}

/** Whether a character of a string literal has a special meaning in a pattern. In a set such as `[^.]`, it has none. */
function isMagicAt(written: string, at: number): boolean {
  if (!MAGIC_CHARACTERS.includes(written[at]!)) return false;
  const before = written.slice(0, at).replace(/^\[=*\[|%./gs, '');
  return before.lastIndexOf('[') <= before.lastIndexOf(']');
}

function isUsedAsPattern(e: Expression, tree: TreeIndex): boolean {
  const parent = tree.parentOf(e);
  if (parent?.kind === 'binary') return parent.operator === '..' && isUsedAsPattern(parent, tree);
  const variable = tree.constantInitializedBy(e);
  const uses = variable === undefined ? [e] : tree.usesOf(variable);
  return uses.some((use) => patternOf(tree.parentOf(use)) === use);
}

/** @param rest the text that follows the backslash */
function suggestReplacement(rest: string): string {
  const character = rest[0]!;
  if (MAGIC_CHARACTERS.includes(character)) return `in a Lua pattern, write %${character}`;
  if (character in CLASS_BY_LETTER) return `in a Lua pattern, write ${CLASS_BY_LETTER[character]}`;
  const [, byte, point, unit] = /^(?:x([\da-f]{2})|u\{([\da-f]{1,5})\}|u([\da-f]{4}))/i.exec(rest) ?? [];
  const code = Number.parseInt(byte ?? point ?? unit ?? '', 16);
  if (Number.isNaN(code)) return 'remove it, or escape it if you need a backslash';
  const encoded = byte === undefined ? fromText(String.fromCodePoint(code)) : String.fromCharCode(code);
  const escapes = Array.from(encoded, (each) => `\\${String(each.charCodeAt(0)).padStart(3, '0')}`);
  return `write it in decimal, as ${escapes.join('')}`;
}
