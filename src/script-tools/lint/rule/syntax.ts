/** Compiles the script with the VM, so that syntax errors begin with the server's own message. */
import { type ByteString, bytes, fromText, toText } from '../../../base/bytes.ts';
import { LuaError } from '../../../vm/index.ts';
import type { LineIndex } from '../diagnostic/position.ts';
import { errorRule, type Report } from '../diagnostic/rule.ts';
import type { Sandboxes } from '../sandbox/globals.ts';
import { findSyntaxHint } from '../syntax/hint.ts';
import type { Token } from '../syntax/token-list.ts';

export const SYNTAX = errorRule('a script that does not compile');

interface CompileContext {
  readonly vm: Sandboxes['vm'];
  readonly lineIndex: LineIndex;
  /** The offset at which our own parser stopped. It supplies the column, which Lua does not report. */
  readonly parseErrorAt: number | undefined;
  /** The offset of `body` in the source, which may start with a `#!lua` line. */
  readonly offset: number;
  readonly tokens: readonly Token[];
}

/** Returns whether the script compiles. */
export function checkSyntax(
  body: ByteString,
  { vm, lineIndex, parseErrorAt, offset, tokens }: CompileContext,
  report: Report,
): boolean {
  try {
    vm.checkSyntax(body, '@user_script');
    return true;
  } catch (failure) {
    if (!(failure instanceof LuaError)) throw failure;
    const { 1: line = '1', 2: message = failure.message } =
      /^[^:]*:(\d+): (.*)$/s.exec(failure.message) ?? [];
    const isSame = parseErrorAt !== undefined && lineIndex.positionOf(parseErrorAt).line === Number(line);
    const [, cause, name] = /^((?:(?! near ').)*) near '(.*)'$/s.exec(message) ?? [];
    const at = isSame ? parseErrorAt : lineIndex.firstNonBlankOffset(Number(line));
    const odd = isSame ? describeUnprintableCharacter(body.slice(parseErrorAt - offset)) : undefined;
    const text = odd === undefined || cause === undefined ? message : `${cause} near ${odd}`;
    const hint = isSame ? findSyntaxHint(body, tokens, parseErrorAt - offset) : undefined;
    report('syntax', at, hint === undefined ? text : `${text}; ${hint}`, { name, isFatal: true });
    return false;
  }
}

const INVISIBLE_CHARACTER_NAMES: Readonly<Record<string, string>> = {
  '\u00a0': 'no-break space',
  '\u00ad': 'soft hyphen',
  '\u200b': 'zero-width space',
  '\u2028': 'line separator',
  '\u202f': 'narrow no-break space',
  '\u3000': 'ideographic space',
  '\ufeff': 'byte-order mark',
};

/** Names the character at the start of `rest` unless it is printable ASCII. Lua only shows its first byte. */
function describeUnprintableCharacter(rest: string): string | undefined {
  const [character = ' '] = toText(bytes(rest.slice(0, 4)));
  if (/^[\t-\r -~\udc80-\udcff]/.test(character)) return undefined;
  const code = `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
  if (!/[\p{Z}\p{C}]/u.test(character))
    return fromText(`'${character}' (${code}), which Lua only allows in strings and comments`);
  return `an invisible character, ${code}${character in INVISIBLE_CHARACTER_NAMES ? ` (${INVISIBLE_CHARACTER_NAMES[character]})` : ''}; delete it, or type a plain space`;
}

/**
 * Rewrites the line number in a Lua error such as `to close 'if' at line 2`, for scripts assembled from several files
 * or strings. Matching on the text is safe, because Lua 5.1's wording will not change.
 */
export function rewriteOpeningLineNumber(message: string, describe: (line: number) => string): string {
  return message.replace(/\bat line (\d+)/, (_, line: string) => `at ${describe(Number(line))}`);
}

/** The message for a `tidelock: ignore` comment with a misspelt rule. */
export const describeUnknownRule = (name: string): string => `unknown rule '${name}' in a tidelock comment`;
