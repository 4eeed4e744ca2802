/**
 * Translates a pattern to an equivalent RegExp, which V8 compiles to machine code that is about ten times as fast as
 * our matcher. It tries alternatives in the same order, so it finds the same match. Patterns with `%b`, position
 * captures or errors can't be translated.
 */
import type { CharSet } from './char-set.ts';
import type { Item, ParsedPattern, Quantifier } from './parse.ts';

/** Longer patterns are not worth compiling. */
const MAX_REGEXP_ITEMS = 200;

const REGEXP_QUANTIFIERS: Readonly<Record<Quantifier, string>> = {
  once: '',
  '*': '*',
  '+': '+',
  '-': '*?',
  '?': '?',
};

/** The source of an equivalent RegExp (without the flags `u` and `m`), or undefined if there is none. */
export function regexpSource(parsed: ParsedPattern): string | undefined {
  if (parsed.items.length > MAX_REGEXP_ITEMS || parsed.captures.some((kind) => kind !== 'text'))
    return undefined;
  let source = '';
  for (const item of parsed.items) {
    const part = itemSource(item);
    if (part === undefined) return undefined;
    source += part;
  }
  return source;
}

function itemSource(item: Item): string | undefined {
  switch (item.kind) {
    case 'set':
      return (
        (item.singleByte >= 0 ? byteSource(item.singleByte) : setSource(item.set)) +
        REGEXP_QUANTIFIERS[item.quantifier]
      );
    case 'open':
      return item.isPosition ? undefined : '(';
    case 'close':
      return ')';
    case 'back':
      return `(?:\\${item.index + 1})`;
    case 'frontier':
      return frontierSource(item.set);
    case 'end':
      return '$';
    case 'balance':
    case 'fault':
      return undefined;
    default:
      return item satisfies never;
  }
}

/** `%f`. As in C Lua, the subject is treated as having a NUL before its start and after its end. */
function frontierSource(set: CharSet): string {
  const source = setSource(set);
  return set[0] === 1 ? `(?<=${complementSource(set)})(?=${source}|$)` : `(?<!${source})(?=${source})`;
}

function complementSource(set: CharSet): string {
  return setSource(set.map((flag) => 1 - flag));
}

/** A character class as RegExp source: `[]` matches nothing and `[^]` everything. */
function setSource(set: CharSet): string {
  let source = '';
  for (let from = set.indexOf(1); from >= 0;) {
    const end = set.indexOf(0, from);
    const to = end < 0 ? 255 : end - 1;
    if (from === 0 && to === 255) return '[^]';
    source += from === to ? byteSource(from) : `${byteSource(from)}-${byteSource(to)}`;
    from = end < 0 ? -1 : set.indexOf(1, end);
  }
  return `[${source}]`;
}

function byteSource(code: number): string {
  return `\\x${code < 16 ? '0' : ''}${code.toString(16)}`;
}
