/**
 * Compares the words of a request with the syntax in the command's row. A word that is not constant matches everything.
 * Options may come in any order, as most commands accept them.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { parseDouble, parseInt64 } from '../../base/number/number.ts';
import { isIn } from '../../compat/release.ts';
import type { Argument } from '../../core/command/syntax.ts';
import type { Target } from '../finding/target.ts';

/** What a word must be: an option, a value of some type, or not there. What is `positive` is an integer above 0. */
export type Expected = 'option' | 'integer' | 'positive' | 'double' | 'text' | 'nothing';

/** What would have been right at the place of a wrong word. */
export interface Wanted {
  readonly type: Expected;
  /** The option, or the name of the argument. */
  readonly name: string;
}

export interface Mismatch {
  /** The index of the wrong word; the number of words if one is missing. */
  readonly index: number;
  readonly wanted: Wanted;
  /** The options that could stand there. */
  readonly options: readonly string[];
}

/** Constant words, or undefined. */
export type Texts = readonly (ByteString | undefined)[];

/** What a word must be, by what the server takes or by its documented type. */
const EXPECTED: Readonly<Record<string, Expected>> = {
  integer: 'integer',
  'unix-time': 'integer',
  double: 'double',
  positive: 'positive',
};
/** Arguments that say how many of the next one there are. */
const COUNT = /^num(keys|fields|values)$/;
/** `(1` is a score, too. */
const SCORE_LIMITS = new Set(['min', 'max']);

export interface Matching {
  /** Any number of words may follow. */
  readonly isOpen: boolean;
  readonly target: Target | undefined;
}

/** The first word that does not fit; undefined if all do. */
export function findMismatch(
  syntax: readonly Argument[],
  texts: Texts,
  matching: Matching,
): Mismatch | undefined {
  return isPlainRequest(syntax, texts, matching) ? undefined : new Matcher(texts, matching).match(syntax);
}

/** Whether there is one fitting word for each argument that must be there, as in most requests: then nothing is to be tried. */
function isPlainRequest(syntax: readonly Argument[], texts: Texts, { target }: Matching): boolean {
  let at = 0;
  const fits = (argument: Argument): boolean => {
    if (isOptional(argument)) return true;
    const { name, type, token, parts } = argument;
    if (token !== undefined || type === 'oneof' || COUNT.test(name)) return false;
    if (target !== undefined && !isIn(target.release, argument)) return false;
    if (parts !== undefined) return parts.every(fits);
    const text = texts[at++];
    return text === undefined || isOfType(text, wantedBy(argument));
  };
  return syntax.every(fits) && at === texts.length;
}

/** The options that may follow these words. */
export function optionsAfter(syntax: readonly Argument[], texts: Texts): readonly string[] {
  const matcher = new Matcher([...texts, NO_OPTION], { isOpen: true, target: undefined });
  const repeated = new Set(repeatedTokens(syntax));
  const given = new Set(texts.map((text) => text?.toUpperCase()));
  return matcher
    .optionsAt(syntax, texts.length)
    .filter((option) => repeated.has(option) || !given.has(option))
    .filter((option) => findConflict(syntax, [...texts, bytes(option)]) === undefined);
}

/** A word that is none. */
const NO_OPTION = bytes('\0');

function repeatedTokens(args: readonly Argument[]): readonly string[] {
  return args.flatMap(({ flags = [], token, parts = [] }) => {
    const inner = flags.includes('multiple_token') || flags.includes('multiple') ? tokensIn(parts) : [];
    const own = flags.includes('multiple_token') && token !== undefined ? [token] : [];
    return [...own, ...inner, ...repeatedTokens(parts)];
  });
}

function tokensIn(args: readonly Argument[]): readonly string[] {
  return args.flatMap(({ token, parts = [] }) => [
    ...(token === undefined ? [] : [token]),
    ...tokensIn(parts),
  ]);
}

/** The second option of a choice of which the server takes only one, such as NX and XX; undefined if there is none. */
export function findConflict(
  syntax: readonly Argument[],
  texts: Texts,
): { readonly index: number; readonly first: string } | undefined {
  if (syntax.every(({ taken }) => taken !== 'one')) return undefined;
  const start = syntax.findIndex(isOptional);
  const words = texts.map((text, i) => (i < start ? undefined : text?.toUpperCase()));
  for (const { taken, parts = [] } of syntax) {
    if (taken !== 'one') continue;
    const tokens = parts.map(({ token }) => token);
    const places = words.flatMap((word, i) => (word !== undefined && tokens.includes(word) ? [i] : []));
    const [first = ''] = places.map((i) => words[i] as string);
    const index = places.find((i) => words[i] !== first);
    if (index !== undefined) return { index, first };
  }
  return undefined;
}

/** Positions among the words, in ascending order. */
type Positions = readonly number[];

const NOTHING: Wanted = { type: 'nothing', name: '' };

class Matcher {
  readonly #texts: Texts;
  readonly #matching: Matching;
  #furthest: Mismatch = { index: -1, wanted: NOTHING, options: [] };

  constructor(texts: Texts, matching: Matching) {
    this.#texts = texts;
    this.#matching = matching;
  }

  match(syntax: readonly Argument[]): Mismatch | undefined {
    const { length } = this.#texts;
    const ends = this.#sequence(syntax, [0]);
    if (ends.includes(length)) return undefined;
    for (const end of ends) this.#miss(end, NOTHING);
    return this.#furthest;
  }

  /** What was wanted at a place, whether or not something else fits there, too. */
  optionsAt(syntax: readonly Argument[], index: number): readonly string[] {
    this.#sequence(syntax, [0]);
    return this.#furthest.index === index ? [...new Set(this.#furthest.options)] : [];
  }

  /** Notes the furthest place where something else was wanted; there may be several things. */
  #miss(index: number, wanted: Wanted): Positions {
    const { index: furthest, wanted: known, options: others } = this.#furthest;
    if (index < furthest) return [];
    const isFirst = index > furthest;
    const before = isFirst ? [] : others;
    const options = wanted.type === 'option' ? [...before, wanted.name] : before;
    this.#furthest = { index, wanted: isFirst || wanted.type === 'option' ? wanted : known, options };
    return [];
  }

  /** The positions after a word, if it is there and fits. */
  #word(at: number, wanted: Wanted, fits: (text: ByteString) => boolean): Positions {
    const { length } = this.#texts;
    if (at >= length) return this.#matching.isOpen ? [length] : this.#miss(length, wanted);
    const text = this.#texts[at];
    return text === undefined || fits(text) ? [at + 1] : this.#miss(at, wanted);
  }

  #sequence(parts: readonly Argument[], from: Positions): Positions {
    let positions = from;
    for (let i = 0; i < parts.length && positions.length > 0; ) {
      const count = optionsFrom(parts, i);
      if (count > 1) {
        positions = this.#options(parts.slice(i, i + count), positions);
        i += count;
      } else {
        const counted = COUNT.test(parts[i]?.name ?? '') ? parts[i + 1] : undefined;
        positions =
          counted?.flags?.includes('multiple') === true
            ? this.#counted(parts[i] as Argument, counted, positions)
            : this.#argument(parts[i] as Argument, positions);
        i += counted === undefined ? 1 : 2;
      }
    }
    return positions;
  }

  /** Any number of these, in any order; at least one if one must be there. */
  #options(parts: readonly Argument[], from: Positions): Positions {
    const once = (positions: Positions): Positions =>
      merged(
        parts.map((part) => this.#argument({ ...part, flags: without(part.flags, 'optional') }, positions)),
      );
    const found = repeated(once, once(from));
    return parts.every(isOptional) ? merged([from, found]) : found;
  }

  /** A number, and as many others as it says. */
  #counted(number: Argument, counted: Argument, from: Positions): Positions {
    const item = { ...counted, flags: [] };
    const all = from.map((at) => {
      const start = this.#argument(number, [at]);
      if (start[0] === undefined) return [];
      // There may be a token before the number.
      const count = Number(this.#texts[start[0] - 1] ?? Number.NaN);
      if (!(count >= 1)) return this.#argument(counted, start);
      let positions = start;
      for (let i = 0; i < Math.min(count, this.#texts.length + 1); i++)
        positions = this.#argument(item, positions);
      return positions;
    });
    return merged(all);
  }

  #argument(argument: Argument, from: Positions): Positions {
    const { flags = [] } = argument;
    const { target } = this.#matching;
    const isThere = target === undefined || isIn(target.release, argument);
    if (!isThere) return isOptional(argument) ? from : this.#missAll(from, argument.token ?? argument.name);
    const once = (positions: Positions): Positions =>
      merged(positions.map((at) => this.#value(argument, this.#token(argument, at))));
    let found = once(from);
    if (flags.includes('multiple_token')) found = repeated(once, found);
    else if (flags.includes('multiple')) found = repeated((each) => this.#value(argument, each), found);
    return isOptional(argument) ? merged([from, found]) : found;
  }

  #missAll(from: Positions, name: string): Positions {
    for (const at of from) this.#miss(at, { type: 'option', name });
    return [];
  }

  #token({ token }: Argument, at: number): Positions {
    if (token === undefined) return [at];
    return this.#word(
      at,
      { type: 'option', name: token },
      (text) => text.toUpperCase() === token.toUpperCase(),
    );
  }

  /** What comes after the token: nothing, a value, or parts. */
  #value(argument: Argument, from: Positions): Positions {
    const { type, parts } = argument;
    if (type === 'pure-token') return from;
    if (type === 'oneof' && parts !== undefined)
      return merged(parts.map((part) => this.#argument(part, from)));
    if (parts !== undefined) return this.#sequence(parts, from);
    const wanted = wantedBy(argument);
    return merged(from.map((at) => this.#word(at, wanted, (text) => isOfType(text, wanted))));
  }
}

function wantedBy({ name, type, taken }: Argument): Wanted {
  return { type: EXPECTED[taken ?? type] ?? 'text', name };
}

function isOfType(text: ByteString, { type, name }: Wanted): boolean {
  if (type === 'integer') return parseInt64(text) !== undefined;
  if (type === 'positive') return Number(parseInt64(text) ?? 0) > 0;
  if (type !== 'double') return true;
  const limit = SCORE_LIMITS.has(name) && text.startsWith('(') ? text.slice(1) : text;
  return parseDouble(limit as ByteString) !== undefined;
}

export function isOptional({ flags = [], taken }: Argument): boolean {
  return flags.includes('optional') || taken === 'nothing';
}

function without<Each>(list: readonly Each[] | undefined, word: Each): readonly Each[] {
  return (list ?? []).filter((each) => each !== word);
}

/** How many arguments from here on begin with a token, so that their order may be another one. */
function optionsFrom(parts: readonly Argument[], start: number): number {
  let count = 0;
  while (start + count < parts.length && beginsWithToken(parts[start + count] as Argument)) count++;
  return count;
}

function beginsWithToken({ token, type, parts }: Argument): boolean {
  if (token !== undefined) return true;
  if (parts === undefined) return false;
  return type === 'oneof' ? parts.every(beginsWithToken) : beginsWithToken(parts[0] as Argument);
}

function merged(all: readonly Positions[]): Positions {
  return all.reduce((a, b) => (a.length === 0 ? b : b.length === 0 ? a : sorted(new Set(a.concat(b)))), []);
}

function sorted(positions: ReadonlySet<number>): Positions {
  return [...positions].sort((a, b) => a - b);
}

/** All positions that are reached by repeating a step. */
function repeated(step: (positions: Positions) => Positions, from: Positions): Positions {
  const known = new Set(from);
  for (let fresh = from; fresh.length > 0; ) {
    fresh = step(fresh).filter((at) => !known.has(at));
    for (const at of fresh) known.add(at);
  }
  return sorted(known);
}
