/**
 * Matches a call's arguments against the syntax in the command table. A non-constant argument matches anything. Options
 * may come in any order, because most commands allow that.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { parseDouble, parseInt64 } from '../../../base/number/number.ts';
import { includesFeature } from '../../../embedded/compat/release.ts';
import type { Argument } from '../../../embedded/core/command/syntax.ts';
import type { Target } from '../diagnostic/target.ts';

/**
 * The kind of argument expected: an option, a value of some type, or `nothing` at the end. `positive` is an integer
 * above 0.
 */
export type ExpectedType = 'option' | 'integer' | 'positive' | 'double' | 'id' | 'text' | 'nothing';

/** The argument that was expected where the match failed. */
export interface ExpectedArgument {
  readonly type: ExpectedType;
  /** The option's keyword, or the argument's name. */
  readonly name: string;
}

export interface Mismatch {
  /** The index of the wrong argument, or the number of arguments if one is missing. */
  readonly index: number;
  readonly expected: ExpectedArgument;
  /** The options that would be valid at that index. */
  readonly validOptions: readonly string[];
}

/** The values of a call's arguments. Non-constant arguments are undefined. */
export type ArgumentValues = readonly (ByteString | undefined)[];

/**
 * Maps an argument's type in the command table (what the server really accepts, or else the documented type) to the
 * check to apply.
 */
const EXPECTED_TYPE_BY_ARGUMENT_TYPE: Readonly<Record<string, ExpectedType>> = {
  integer: 'integer',
  'unix-time': 'integer',
  double: 'double',
  positive: 'positive',
  id: 'id',
};
/** Arguments that give the number of repetitions of the next argument, such as `numkeys`. */
const COUNT_ARGUMENT_PATTERN = /^num(keys|fields|values)$/;
/** Score bounds, which may be exclusive, as in `(1`. */
const SCORE_BOUND_NAMES = new Set(['min', 'max']);

export interface MatchOptions {
  /** Whether an unknown number of further arguments may follow. */
  readonly mayHaveMore: boolean;
  readonly target: Pick<Target, 'release'> | undefined;
}

/** Returns the first argument that doesn't match the syntax, or undefined if all match. */
export function findMismatch(
  syntax: readonly Argument[],
  argumentValues: ArgumentValues,
  settings: MatchOptions,
): Mismatch | undefined {
  return matchesWithoutOptions(syntax, argumentValues, settings)
    ? undefined
    : new SyntaxMatcher(argumentValues, settings).match(syntax);
}

/**
 * Fast path for the common case: exactly one valid argument for each required parameter, and no options. It avoids the
 * full matcher.
 */
function matchesWithoutOptions(
  syntax: readonly Argument[],
  argumentValues: ArgumentValues,
  { target }: MatchOptions,
): boolean {
  let at = 0;
  const fits = (argument: Argument): boolean => {
    if (isOptional(argument)) return true;
    const { name, type, token, parts } = argument;
    if (token !== undefined || type === 'oneof' || COUNT_ARGUMENT_PATTERN.test(name)) return false;
    if (target !== undefined && !includesFeature(target.release, argument)) return false;
    if (parts !== undefined) return parts.every(fits);
    const text = argumentValues[at++];
    return text === undefined || isOfType(text, expectedArgumentFor(argument));
  };
  return syntax.every(fits) && at === argumentValues.length;
}

/** Returns the options that may follow these arguments. */
export function optionsAfter(syntax: readonly Argument[], argumentValues: ArgumentValues): readonly string[] {
  const matcher = new SyntaxMatcher([...argumentValues, NON_MATCHING_OPTION], {
    mayHaveMore: true,
    target: undefined,
  });
  const repeated = new Set(repeatableTokens(syntax));
  const given = new Set(argumentValues.map((text) => text?.toUpperCase()));
  return matcher
    .optionsAt(syntax, argumentValues.length)
    .filter((option) => repeated.has(option) || !given.has(option))
    .filter((option) => findOptionConflict(syntax, [...argumentValues, bytes(option)]) === undefined);
}

/** An argument that matches no option. Appending it makes the matcher record the options that it expected there. */
const NON_MATCHING_OPTION = bytes('\0');

function repeatableTokens(args: readonly Argument[]): readonly string[] {
  return args.flatMap(({ flags = [], token, parts = [] }) => {
    const inner = flags.includes('multiple_token') || flags.includes('multiple') ? tokensIn(parts) : [];
    const own = flags.includes('multiple_token') && token !== undefined ? [token] : [];
    return [...own, ...inner, ...repeatableTokens(parts)];
  });
}

function tokensIn(args: readonly Argument[]): readonly string[] {
  return args.flatMap(({ token, parts = [] }) => [
    ...(token === undefined ? [] : [token]),
    ...tokensIn(parts),
  ]);
}

/** Finds the second of two mutually exclusive options, such as NX and XX. Returns undefined if there is no conflict. */
export function findOptionConflict(
  syntax: readonly Argument[],
  argumentValues: ArgumentValues,
): { readonly index: number; readonly first: string } | undefined {
  if (syntax.every(({ taken }) => taken !== 'one')) return undefined;
  const start = syntax.findIndex(isOptional);
  const args = argumentValues.map((text, i) => (i < start ? undefined : text?.toUpperCase()));
  for (const { taken, parts = [] } of syntax) {
    if (taken !== 'one') continue;
    const tokens = parts.map(({ token }) => token);
    const places = args.flatMap((arg, i) => (arg !== undefined && tokens.includes(arg) ? [i] : []));
    const [first = ''] = places.map((i) => args[i]!);
    const index = places.find((i) => args[i] !== first);
    if (index !== undefined) return { index, first };
  }
  return undefined;
}

/**
 * The argument indexes that the match may have reached, in ascending order. The matcher tracks all alternatives at
 * once, like an NFA.
 */
type ArgumentIndexes = readonly number[];

const NO_MORE_ARGUMENTS: ExpectedArgument = { type: 'nothing', name: '' };

class SyntaxMatcher {
  readonly #argumentValues: ArgumentValues;
  readonly #settings: MatchOptions;
  #furthestMismatch: Mismatch = { index: -1, expected: NO_MORE_ARGUMENTS, validOptions: [] };

  constructor(argumentValues: ArgumentValues, settings: MatchOptions) {
    this.#argumentValues = argumentValues;
    this.#settings = settings;
  }

  match(syntax: readonly Argument[]): Mismatch | undefined {
    const { length } = this.#argumentValues;
    const ends = this.#matchSequence(syntax, [0]);
    if (ends.includes(length)) return undefined;
    for (const end of ends) this.#recordFailure(end, NO_MORE_ARGUMENTS);
    return this.#furthestMismatch;
  }

  /** Returns the options that the syntax allows at an index, even if a plain value would also match there. */
  optionsAt(syntax: readonly Argument[], index: number): readonly string[] {
    this.#matchSequence(syntax, [0]);
    return this.#furthestMismatch.index === index ? [...new Set(this.#furthestMismatch.validOptions)] : [];
  }

  /** Records a failed match. Only the furthest failure is kept, with all the options that were expected there. */
  #recordFailure(index: number, wanted: ExpectedArgument): ArgumentIndexes {
    const { index: furthest, expected: known, validOptions: others } = this.#furthestMismatch;
    if (index < furthest) return [];
    const isFirst = index > furthest;
    const before = isFirst ? [] : others;
    const validOptions = wanted.type === 'option' ? [...before, wanted.name] : before;
    this.#furthestMismatch = {
      index,
      expected: isFirst || wanted.type === 'option' ? wanted : known,
      validOptions,
    };
    return [];
  }

  /** Matches one argument. Returns the position after it, or no position if it is missing or invalid. */
  #matchOne(at: number, wanted: ExpectedArgument, fits: (text: ByteString) => boolean): ArgumentIndexes {
    const { length } = this.#argumentValues;
    if (at >= length) return this.#settings.mayHaveMore ? [length] : this.#recordFailure(length, wanted);
    const text = this.#argumentValues[at];
    return text === undefined || fits(text) ? [at + 1] : this.#recordFailure(at, wanted);
  }

  #matchSequence(parts: readonly Argument[], from: ArgumentIndexes): ArgumentIndexes {
    let positions = from;
    for (let i = 0; i < parts.length && positions.length > 0;) {
      const count = countOptionsFrom(parts, i);
      if (count > 1) {
        positions = this.#matchOptions(parts.slice(i, i + count), positions);
        i += count;
      } else {
        const counted = COUNT_ARGUMENT_PATTERN.test(parts[i]?.name ?? '') ? parts[i + 1] : undefined;
        positions =
          counted?.flags?.includes('multiple') === true
            ? this.#matchCountedArguments(parts[i]!, counted, positions)
            : this.#matchArgument(parts[i]!, positions);
        i += counted === undefined ? 1 : 2;
      }
    }
    return positions;
  }

  /** Matches any number of these options, in any order. If one of them is required, at least one must match. */
  #matchOptions(parts: readonly Argument[], from: ArgumentIndexes): ArgumentIndexes {
    const once = (positions: ArgumentIndexes): ArgumentIndexes =>
      mergeArgumentIndexes(
        parts.map((part) =>
          this.#matchArgument({ ...part, flags: withoutItem(part.flags, 'optional') }, positions),
        ),
      );
    const found = matchZeroOrMore(once, once(from));
    return parts.every(isOptional) ? mergeArgumentIndexes([from, found]) : found;
  }

  /** Matches a count, such as `numkeys`, followed by that many arguments. */
  #matchCountedArguments(number: Argument, counted: Argument, from: ArgumentIndexes): ArgumentIndexes {
    const item = { ...counted, flags: [] };
    const all = from.map((at) => {
      const start = this.#matchArgument(number, [at]);
      if (start[0] === undefined) return [];
      // Read the count at `start - 1` rather than at `at`, because a keyword such as FIELDS may come before the count.
      const count = Number(this.#argumentValues[start[0] - 1] ?? Number.NaN);
      if (!(count >= 1)) return this.#matchArgument(counted, start);
      let positions = start;
      for (let i = 0; i < Math.min(count, this.#argumentValues.length + 1); i++)
        positions = this.#matchArgument(item, positions);
      return positions;
    });
    return mergeArgumentIndexes(all);
  }

  #matchArgument(argument: Argument, from: ArgumentIndexes): ArgumentIndexes {
    const { flags = [] } = argument;
    const { target } = this.#settings;
    const isThere = target === undefined || includesFeature(target.release, argument);
    if (!isThere)
      return isOptional(argument) ? from : this.#recordFailures(from, argument.token ?? argument.name);
    const once = (positions: ArgumentIndexes): ArgumentIndexes =>
      mergeArgumentIndexes(positions.map((at) => this.#matchValue(argument, this.#matchToken(argument, at))));
    let found = once(from);
    if (flags.includes('multiple_token')) found = matchZeroOrMore(once, found);
    else if (flags.includes('multiple'))
      found = matchZeroOrMore((each) => this.#matchValue(argument, each), found);
    return isOptional(argument) ? mergeArgumentIndexes([from, found]) : found;
  }

  #recordFailures(from: ArgumentIndexes, name: string): ArgumentIndexes {
    for (const at of from) this.#recordFailure(at, { type: 'option', name });
    return [];
  }

  #matchToken({ token }: Argument, at: number): ArgumentIndexes {
    if (token === undefined) return [at];
    return this.#matchOne(
      at,
      { type: 'option', name: token },
      (text) => text.toUpperCase() === token.toUpperCase(),
    );
  }

  /** Matches what follows an argument's keyword: nothing, a single value, or nested arguments. */
  #matchValue(argument: Argument, from: ArgumentIndexes): ArgumentIndexes {
    const { type, parts } = argument;
    if (type === 'pure-token') return from;
    if (type === 'oneof' && parts !== undefined)
      return mergeArgumentIndexes(parts.map((part) => this.#matchArgument(part, from)));
    if (parts !== undefined) return this.#matchSequence(parts, from);
    const wanted = expectedArgumentFor(argument);
    return mergeArgumentIndexes(
      from.map((at) => this.#matchOne(at, wanted, (text) => isOfType(text, wanted))),
    );
  }
}

function expectedArgumentFor({ name, type, taken }: Argument): ExpectedArgument {
  return { type: EXPECTED_TYPE_BY_ARGUMENT_TYPE[taken ?? type] ?? 'text', name };
}

function isOfType(text: ByteString, { type, name }: ExpectedArgument): boolean {
  if (type === 'integer') return parseInt64(text) !== undefined;
  if (type === 'positive') return Number(parseInt64(text) ?? 0) > 0;
  if (type === 'id') return !/^[a-z]/i.test(text);
  if (type !== 'double') return true;
  const limit = SCORE_BOUND_NAMES.has(name) && text.startsWith('(') ? text.slice(1) : text;
  return parseDouble(limit as ByteString) !== undefined;
}

export function isOptional({ flags = [], taken }: Argument): boolean {
  return flags.includes('optional') || taken === 'nothing';
}

function withoutItem<Each>(list: readonly Each[] | undefined, arg: Each): readonly Each[] {
  return (list ?? []).filter((each) => each !== arg);
}

/** Counts the consecutive arguments from `start` that begin with a keyword. Those may appear in any order. */
function countOptionsFrom(parts: readonly Argument[], start: number): number {
  let count = 0;
  while (start + count < parts.length && beginsWithToken(parts[start + count]!)) count++;
  return count;
}

function beginsWithToken({ token, type, parts }: Argument): boolean {
  if (token !== undefined) return true;
  if (parts === undefined) return false;
  return type === 'oneof' ? parts.every(beginsWithToken) : beginsWithToken(parts[0]!);
}

function mergeArgumentIndexes(all: readonly ArgumentIndexes[]): ArgumentIndexes {
  return all.reduce(
    (a, b) => (a.length === 0 ? b : b.length === 0 ? a : sortPositions(new Set(a.concat(b)))),
    [],
  );
}

function sortPositions(positions: ReadonlySet<number>): ArgumentIndexes {
  return [...positions].sort((a, b) => a - b);
}

/** Returns all positions that can be reached by repeating a step zero or more times. */
function matchZeroOrMore(
  step: (positions: ArgumentIndexes) => ArgumentIndexes,
  from: ArgumentIndexes,
): ArgumentIndexes {
  const known = new Set(from);
  for (let fresh = from; fresh.length > 0;) {
    fresh = step(fresh).filter((at) => !known.has(at));
    for (const at of fresh) known.add(at);
  }
  return sortPositions(known);
}
