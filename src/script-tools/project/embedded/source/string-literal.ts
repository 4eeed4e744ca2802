/** Decodes the escape sequences and line endings of a string literal. */
import { SourceFile } from './file-position.ts';
import type { ConstantFragment } from './fragment.ts';

const ESCAPE_PATTERN =
  /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|u\{([\da-fA-F]+)\}|(\r?\n)|([0-7]{1,3})|([\s\S]))/y;
const SIMPLE_ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
  v: '\v',
};

/**
 * Decodes the contents of a string literal, and converts CRLF to LF. JavaScript does that even in a raw string, and so
 * do most other languages. To Lua, the two line endings are the same.
 */
export function decodeStringLiteral(
  file: SourceFile,
  { start, end }: { readonly start: number; readonly end: number },
  isRaw: boolean,
): ConstantFragment {
  const raw = file.source.slice(start, end);
  if (!raw.includes('\r\n') && (isRaw || !raw.includes('\\')))
    return { kind: 'known', value: raw, file, start };
  const value: string[] = [];
  const offsets: number[] = [];
  for (let at = start; at < end;) {
    const text = decodeCharacterAt(file.source, at, isRaw);
    for (let i = 0; i < text.value.length; i++) {
      value.push(text.value[i]!);
      offsets.push(at);
    }
    at += text.length;
  }
  return {
    kind: 'known',
    value: value.join(''),
    file,
    start: offsets[0] ?? end,
    characterOffsets: [...offsets, end],
  };
}

/** Decodes the contents of a string literal whose positions don't matter, such as a module specifier. */
export function decodeEscapes(raw: string): string {
  return raw.includes('\\')
    ? decodeStringLiteral(new SourceFile('', raw), { start: 0, end: raw.length }, false).value
    : raw;
}

/** Decodes one character or escape sequence, and returns its value and its length in the source. */
function decodeCharacterAt(
  source: string,
  at: number,
  isRaw: boolean,
): { readonly value: string; readonly length: number } {
  if (source.startsWith('\r\n', at)) return { value: '\n', length: 2 };
  ESCAPE_PATTERN.lastIndex = at;
  const found = !isRaw && source[at] === '\\' ? ESCAPE_PATTERN.exec(source) : null;
  if (found === null) return { value: source[at]!, length: 1 };
  const [{ length }, byte, unit, point, lineEnd, octal, letter = ''] = found;
  if (lineEnd !== undefined) return { value: '', length };
  const code = byte ?? unit ?? point;
  if (octal !== undefined) return { value: String.fromCharCode(Number.parseInt(octal, 8)), length };
  return {
    value:
      code === undefined ? (SIMPLE_ESCAPES[letter] ?? letter) : codePointToString(Number.parseInt(code, 16)),
    length,
  };
}

function codePointToString(code: number): string {
  return code <= 0x10ffff ? String.fromCodePoint(code) : '';
}
