/**
 * Heuristics that distinguish Lua from prose that merely mentions it, such as help text and messages. The Lua doesn't
 * have to compile.
 */
import { blankCommentsAndStrings } from '../../lint/syntax/code-only.ts';

/**
 * Patterns that match lines of Lua, but not prose. `const` is included because people write it for `local` by mistake.
 */
const LUA_LINE_PATTERNS: readonly RegExp[] = [
  /^(?:--|[{}()\]]|['"])/,
  /^(?:(?:local|const|let|var)\s+\w|return\b|break\b|end\b|else\s*$|repeat\b|until\b)/,
  /^(?:else)?if\b.*(?:[(=~<>]|\b(?:then|not|and|or)\b)/,
  /^for\s+\w+(?:\s*,\s*\w+)*\s*(?:=|in\b)/,
  /^while\b.*\bdo\b/,
  /^function\s+\w+\s*\(/,
  // An assignment.
  /^[\w.[\]'"]+(?:\s*,\s*[\w.]+)*\s*=[^>]/,
  // A function call that either ends the line or is followed by another statement.
  /^\w+(?:\.\w+)?\s*\((?:[^()]|\([^()]*\))*(?:\)\s*(?:[;,)\]}]|--|$|(?:local|return|end|if|for|redis|server)\b)|$)/,
];
/** The minimum share of lines that must look like Lua. */
const MIN_LUA_LINE_SHARE = 0.6;
/** Syntax that exists in JavaScript but not in Lua. */
const JAVASCRIPT_SYNTAX_PATTERN =
  /(?:^|[;{}\n])[^\S\n]*(?:const|let|var|import|export|await)\s|=>|===|!==|\/\/ |&&|\|\||\{\s*\w+: /;
/**
 * Signs of a Redis script. If one is present, JavaScript syntax such as `&&` or `const` is probably just a mistake in
 * the Lua.
 */
const REDIS_SCRIPT_PATTERN = /\b(?:KEYS|ARGV)\b|\b(?:local|then)\s[^;]{0,200}\bredis\.p?call\(/;
/**
 * Matches signs that the text really is JavaScript, and takes precedence over REDIS_SCRIPT_PATTERN. This catches JavaScript that
 * embeds a Lua script, and browser code in which KEYS means keyboard keys.
 */
const JAVASCRIPT_HINT_PATTERN = /\b(?:import|export|await)\s|`|\bdocument\.\w+\(/;

export function looksLikeLua(text: string): boolean {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return (
    lines.filter((line) => LUA_LINE_PATTERNS.some((pattern) => pattern.test(line))).length >=
      MIN_LUA_LINE_SHARE * lines.length && !isJavaScript(text)
  );
}

export function isJavaScript(text: string): boolean {
  if (!JAVASCRIPT_SYNTAX_PATTERN.test(text)) return false;
  const code = blankCommentsAndStrings(text);
  return (
    JAVASCRIPT_SYNTAX_PATTERN.test(code) &&
    (JAVASCRIPT_HINT_PATTERN.test(code) || !REDIS_SCRIPT_PATTERN.test(code))
  );
}
