/** Tells Lua from other texts that mention it, such as help and messages. It need not compile. */
import { codeOnly } from '../../lint/syntax/code-only.ts';

/** How lines of Lua begin or end, and those of prose do not. `const` is a slip for `local`. */
const LINES: readonly RegExp[] = [
  /^(?:--|[{}()\]]|['"])/,
  /^(?:(?:local|const|let|var)\s+\w|return\b|break\b|end\b|else\s*$|repeat\b|until\b)/,
  /^(?:else)?if\b.*(?:[(=~<>]|\b(?:then|not|and|or)\b)/,
  /^for\s+\w+(?:\s*,\s*\w+)*\s*(?:=|in\b)/,
  /^while\b.*\bdo\b/,
  /^function\s+\w+\s*\(/,
  // An assignment.
  /^[\w.[\]'"]+(?:\s*,\s*[\w.]+)*\s*=[^>]/,
  // A call, which ends the line, or is followed by another statement.
  /^\w+(?:\.\w+)?\s*\((?:[^()]|\([^()]*\))*(?:\)\s*(?:[;,)\]}]|--|$|(?:local|return|end|if|for|redis|server)\b)|$)/,
];
/** So many of its lines look like Lua. */
const SHARE = 0.6;
/** JavaScript has these, and Lua does not. */
const NO_LUA = /(?:^|[;{}\n])\s*(?:const|let|var|import|export|await)\s|=>|===|!==|\/\/ |&&|\|\||\{\s*\w+: /;
/** Only scripts have these. Beside them, `&&` and `const` are slips of somebody who writes JavaScript all day. */
const ONLY_LUA = /\b(?:KEYS|ARGV)\b|\b(?:local|then)\s[^;]{0,200}\bredis\.p?call\(/;
/** A program with a script in it has these, and so has one for a browser, whose KEYS are those of a keyboard. */
const PROGRAM = /\b(?:import|export|await)\s|`|\bdocument\.\w+\(/;

export function looksLikeLua(text: string): boolean {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return (
    lines.filter((line) => LINES.some((pattern) => pattern.test(line))).length >= SHARE * lines.length &&
    !isJavaScript(text)
  );
}

export function isJavaScript(text: string): boolean {
  if (!NO_LUA.test(text)) return false;
  const code = codeOnly(text);
  return NO_LUA.test(code) && (PROGRAM.test(code) || !ONLY_LUA.test(code));
}
