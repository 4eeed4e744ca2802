/**
 * Parses a Lua 5.1 pattern into items. Lua only reports a malformed part when matching reaches it, so such a part
 * becomes a final `errorItem` item that raises the error. As in C Lua, a NUL ends the pattern.
 */
import { ANY, type CharSet, escapeClassSet, parseBracketSet, singleByteSet, soleByteOf } from './char-set.ts';

export type Quantifier = 'once' | '*' | '+' | '-' | '?';

export type Item =
  | {
      readonly kind: 'set';
      readonly set: CharSet;
      readonly singleByte: number;
      readonly quantifier: Quantifier;
    }
  | { readonly kind: 'open'; readonly index: number; readonly isPosition: boolean }
  | { readonly kind: 'close'; readonly index: number }
  | { readonly kind: 'back'; readonly index: number; readonly isPosition: boolean }
  | { readonly kind: 'balance'; readonly openByte: number; readonly closeByte: number }
  | { readonly kind: 'frontier'; readonly set: CharSet }
  | { readonly kind: 'end' }
  | { readonly kind: 'fault'; readonly message: string };

/** A capture's kind once the whole pattern has matched. `unfinished` means that its `)` is missing. */
export type CaptureKind = 'text' | 'position' | 'unfinished';

export interface ParsedPattern {
  readonly items: readonly Item[];
  readonly captures: readonly CaptureKind[];
}

/** The maximum number of captures in a pattern (LUA_MAXCAPTURES in lstrlib.c). */
const MAX_CAPTURES = 32;

const QUANTIFIERS: ReadonlyMap<string, Quantifier> = new Map([
  ['*', '*'],
  ['+', '+'],
  ['-', '-'],
  ['?', '?'],
]);

/** Parses a pattern without its leading `^`, which the caller handles. */
export function parsePattern(text: string): ParsedPattern {
  return new Parser(text).parse();
}

class Parser {
  readonly #text: string;
  readonly #items: Item[] = [];
  readonly #captures: CaptureKind[] = [];
  #offset = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): ParsedPattern {
    while (this.#offset < this.#text.length) {
      const item = this.#parseItem();
      this.#items.push(item);
      if (item.kind === 'fault') break;
    }
    return { items: this.#items, captures: this.#captures };
  }

  #parseItem(): Item {
    const text = this.#text;
    const at = this.#offset;
    switch (text[at]) {
      case '(':
        return this.#openCapture(text[at + 1] === ')');
      case ')':
        return this.#closeCapture();
      case '$':
        if (at + 1 !== text.length) return this.#parseQuantifiedClass();
        this.#offset++;
        return { kind: 'end' };
      case '%':
        return this.#parseEscape(text[at + 1] ?? '');
      default:
        return this.#parseQuantifiedClass();
    }
  }

  #openCapture(isPosition: boolean): Item {
    const index = this.#captures.length;
    if (index >= MAX_CAPTURES) return errorItem('too many captures');
    this.#captures.push(isPosition ? 'position' : 'unfinished');
    this.#offset += isPosition ? 2 : 1;
    return { kind: 'open', index, isPosition };
  }

  #closeCapture(): Item {
    const index = this.#captures.lastIndexOf('unfinished');
    if (index < 0) return errorItem('invalid pattern capture');
    this.#captures[index] = 'text';
    this.#offset++;
    return { kind: 'close', index };
  }

  #parseEscape(letter: string): Item {
    if (letter === 'b') return this.#parseBalance();
    if (letter === 'f') return this.#parseFrontier();
    if (letter < '0' || letter > '9' || letter === '') return this.#parseQuantifiedClass();
    const index = Number(letter) - 1;
    const kind = this.#captures[index];
    if (kind === undefined || kind === 'unfinished') return errorItem('invalid capture index');
    this.#offset += 2;
    return { kind: 'back', index, isPosition: kind === 'position' };
  }

  #parseBalance(): Item {
    const at = this.#offset + 2;
    if (at + 1 >= this.#text.length) return errorItem('unbalanced pattern');
    this.#offset += 4;
    return { kind: 'balance', openByte: this.#text.charCodeAt(at), closeByte: this.#text.charCodeAt(at + 1) };
  }

  #parseFrontier(): Item {
    const open = this.#offset + 2;
    if (this.#text[open] !== '[') return errorItem("missing '[' after '%f' in pattern");
    const end = this.#bracketEnd(open);
    if (end < 0) return MISSING_BRACKET;
    this.#offset = end;
    return { kind: 'frontier', set: parseBracketSet(this.#text, open, end - 1) };
  }

  /** Parses a character class and its optional quantifier. */
  #parseQuantifiedClass(): Item {
    const text = this.#text;
    const at = this.#offset;
    let set: CharSet;
    if (text[at] === '[') {
      const end = this.#bracketEnd(at);
      if (end < 0) return MISSING_BRACKET;
      set = parseBracketSet(text, at, end - 1);
      this.#offset = end;
    } else if (text[at] === '%') {
      if (at + 1 >= text.length) return errorItem("malformed pattern (ends with '%')");
      set = escapeClassSet(text.charCodeAt(at + 1));
      this.#offset += 2;
    } else {
      set = text[at] === '.' ? ANY : singleByteSet(text.charCodeAt(at));
      this.#offset++;
    }
    const quantifier = QUANTIFIERS.get(text[this.#offset] ?? '') ?? 'once';
    if (quantifier !== 'once') this.#offset++;
    return { kind: 'set', set, singleByte: soleByteOf(set), quantifier };
  }

  /** The position after the `]` that closes the `[` at `open`, or -1 if there is none (classend). */
  #bracketEnd(open: number): number {
    const text = this.#text;
    let p = open + 1;
    if (text[p] === '^') p++;
    do {
      if (p >= text.length) return -1;
      if (text[p++] === '%' && p < text.length) p++;
    } while (text[p] !== ']');
    return p + 1;
  }
}

const MISSING_BRACKET = errorItem("malformed pattern (missing ']')");

function errorItem(message: string): Item {
  return { kind: 'fault', message };
}
