/**
 * Counts the keys and arguments in the application's calls that run a script. A count is undefined if it is only known
 * at run time.
 */

import type { CallSite } from '../../lint/rule/missing-argument.ts';
import { type TokenPosition, textOf } from './source/declaration.ts';
import { isJavaScriptFile } from './source/script-selector.ts';
import type { SourceModule } from './source/source-file.ts';
import type { Token } from './source/token.ts';
import { findEnclosingBracket, findItemEnd, indexAfterClosingBracket } from './source/token-range.ts';

type ArgumentCounts = Pick<CallSite, 'keys' | 'args'>;
/** The token range of an argument or array element. `end` is exclusive. */
interface TokenRange {
  readonly start: number;
  readonly end: number;
}

/** Names that suggest an array. ioredis flattens arrays, so such an expression may supply any number of arguments. */
const ARRAY_NAME_PATTERN = /(?:[^s]s|argv|list|array|arr|rest|map|flat|flatMap|concat|slice|filter|split)$/i;
const SCALAR_UNIT_SUFFIX_PATTERN =
  /(?:Ms|_ms|_MS|[sS]ec(?:ond)?s|SEC(?:OND)?S|illis|inutes|[pP]oints|[tT]okens|[rR]equests)$/;
const CLIENT_NAME_PATTERN = /redis|client|conn|pipeline|multi/i;

/** Finds the calls that run the script at this position. `command` is the name that `defineCommand` gives it. */
export function findCallSites(
  sourceModule: SourceModule,
  { tokens, index }: TokenPosition,
  command: string,
): readonly CallSite[] {
  const { path, source } = sourceModule.file;
  if (!isJavaScriptFile(path) && !path.endsWith('.py')) return [];
  const reader = new CallReader(tokens, source);
  const at = (token: number, counts: ArgumentCounts): CallSite => ({
    location: `${path}:${sourceModule.file.positionOf(tokens[token]?.start ?? 0).line}`,
    ...counts,
  });
  const open = findEnclosingBracket(tokens, index);
  if (textOf(tokens[open]) !== '{') {
    const counts = reader.countEvalArguments(open, index);
    return counts === undefined ? [] : [at(open, counts)];
  }
  const keys = reader.readNumber(reader.findProperty(open, /^(?:numberOfKeys|NUMBER_OF_KEYS)$/));
  if (keys === undefined) return [];
  const calls = tokens.flatMap((token, i) => {
    const isCall =
      textOf(token) === command && textOf(tokens[i - 1]) === '.' && textOf(tokens[i + 1]) === '(';
    const isOnClient = isCall && CLIENT_NAME_PATTERN.test(textOf(tokens[i - 2]) ?? '');
    return isOnClient ? [at(i, reader.countFlatArguments(keys, reader.itemsIn(i + 1)))] : [];
  });
  return calls.length > 0 ? calls : [at(open, { keys, args: undefined })];
}

class CallReader {
  readonly #tokens: readonly Token[];
  readonly #source: string;

  constructor(tokens: readonly Token[], source: string) {
    this.#tokens = tokens;
    this.#source = source;
  }

  /**
   * Counts the keys and arguments in any of these forms: `eval(script, 1, key, arg)`, `eval(script, { keys, arguments
   * })`, `eval(script, [key], [arg])` and `['EVAL', script, '1', key]`.
   */
  countEvalArguments(open: number, script: number): ArgumentCounts | undefined {
    const items = this.itemsIn(open);
    const position = items.findIndex(({ start }) => start === script);
    const callee = position === 0 ? textOf(this.#tokens[open - 1]) : this.#literalText(items[position - 1]);
    const [first, ...rest] = items.slice(position + 1);
    if (!/^eval(?:_?ro)?$/i.test(callee ?? '') || first === undefined) return undefined;
    const keys = this.readNumber(first);
    if (keys !== undefined) return this.countFlatArguments(keys, rest);
    const bracket = textOf(this.#tokens[first.start]);
    if (bracket === '[') return { keys: this.#arrayLength(first), args: this.#arrayLength(rest[0]) };
    if (bracket !== '{' || this.itemsIn(first.start).some((item) => this.#isSpread(item))) return undefined;
    const count = (name: RegExp): number | undefined => {
      const property = this.findProperty(first.start, name);
      return property === undefined ? 0 : this.#arrayLength(property);
    };
    return { keys: count(/^keys$/), args: count(/^(?:arguments|args)$/) };
  }

  /** Counts a flat list that contains the keys followed by the arguments. */
  countFlatArguments(keys: number, items: readonly TokenRange[]): ArgumentCounts {
    const isOpen = items.some((item) => this.#isSpread(item) || this.#mayBeArray(item));
    return { keys, args: isOpen ? undefined : Math.max(0, items.length - keys) };
  }

  itemsIn(open: number): readonly TokenRange[] {
    const last = indexAfterClosingBracket(this.#tokens, open) - 1;
    const items: TokenRange[] = [];
    for (let start = open + 1; open >= 0 && start < last;) {
      const end = findItemEnd(this.#tokens, start, last);
      items.push({ start, end });
      start = end + 1;
    }
    return items;
  }

  /** Returns the value of an object literal's property, or its name if it uses shorthand syntax. */
  findProperty(open: number, name: RegExp): TokenRange | undefined {
    const item = this.itemsIn(open).find(({ start }) =>
      name.test(this.#literalText({ start, end: start + 1 }) ?? ''),
    );
    return item !== undefined && item.end > item.start + 2 ? { start: item.start + 2, end: item.end } : item;
  }

  readNumber(item: TokenRange | undefined): number | undefined {
    const text = this.#literalText(item) ?? '';
    return /^\d+$/.test(text) ? Number(text) : undefined;
  }

  /** The text of an item that is a single token, without quotes. */
  #literalText(item: TokenRange | undefined): string | undefined {
    const token = item?.end === (item?.start ?? 0) + 1 ? this.#tokens[item.start] : undefined;
    return token?.kind === 'string' ? this.#source.slice(token.start + 1, token.end - 1) : token?.text;
  }

  /** The length of an array literal. */
  #arrayLength(item: TokenRange | undefined): number | undefined {
    if (item === undefined || textOf(this.#tokens[item.start]) !== '[') return undefined;
    const elements = this.itemsIn(item.start);
    const isLiteral = indexAfterClosingBracket(this.#tokens, item.start) === item.end;
    return isLiteral && !elements.some((element) => this.#isSpread(element)) ? elements.length : undefined;
  }

  #isSpread({ start }: TokenRange): boolean {
    return /^(?:\.\.\.|\*)$/.test(textOf(this.#tokens[start]) ?? '');
  }

  #mayBeArray({ start, end }: TokenRange): boolean {
    if (textOf(this.#tokens[start]) === '[') return true;
    const last =
      textOf(this.#tokens[end - 1]) === ')' ? findEnclosingBracket(this.#tokens, end - 1) - 1 : end - 1;
    const name = textOf(this.#tokens[last]) ?? '';
    return ARRAY_NAME_PATTERN.test(name) && !SCALAR_UNIT_SUFFIX_PATTERN.test(name);
  }
}
