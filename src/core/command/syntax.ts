/**
 * The arguments of a command, read from the syntax in its row: `key value [condition(NX|XX) +2.6.12] [GET +6.2.0]`.
 *
 * - `[…]` is optional, `name(a|b)` a choice and `name(a b)` a block. What is repeated is followed by `...`, or by
 *   `...TOKEN` where its token is repeated with it.
 * - Words in capitals are tokens. `EX seconds` is a value after a token, `change=CH` a token under another name.
 * - `+6.2.0` and `-2.8.12` say since which version the argument before them exists, or is deprecated. `valkey+8.0.0` does so
 *   for Valkey; without a version of Redis beside it, Redis does not have the argument.
 * - The type of a value follows from its name (TYPES); where it does not, it is given: `min<double>`. `@1` is the number
 *   of the key specification that finds the key, if it is not the first. `addr~ip:port` is shown to people as `ip:port`.
 * - `increment!double` says what the server takes, where its documentation says something else or nothing: see Taken.
 */
import type { Origin } from '../../compat/release.ts';

/**
 * `positive` is an integer above 0. With `nothing`, the argument may be missing, and with `one`, a choice takes only one of
 * its options: in others, the last of several counts.
 */
export type Taken = 'double' | 'string' | 'positive' | 'nothing' | 'one';

/** An argument, or with `parts` a choice or a block of them. */
export interface Argument extends Origin {
  readonly name: string;
  readonly type: string;
  /** What people are shown, where it is not the name. */
  readonly display?: string | undefined;
  readonly keySpec?: number | undefined;
  readonly taken?: Taken | undefined;
  readonly token?: string | undefined;
  readonly deprecatedSince?: string;
  readonly flags?: readonly ('optional' | 'multiple' | 'multiple_token')[];
  readonly parts?: readonly Argument[];
}

/** The part of a command's row that describes its arguments. */
export interface RowSyntax {
  readonly syntax: string;
  /** Set by `readSyntax`, because `lint` needs it for every call of the command. */
  parsedSyntax: readonly Argument[] | undefined;
}

/** Returns the arguments that a row's syntax describes. */
export function readSyntax(row: RowSyntax): readonly Argument[] {
  row.parsedSyntax ??= new Reader(row.syntax).sequence();
  return row.parsedSyntax;
}

/** Names that mean no string, by type. */
const NAMES: Readonly<Record<string, string>> = {
  key: 'key key1 key2 destination destkey dst source sourcekey src newkey',
  integer:
    'bit bits client-id cluster_bus_port config-epoch count cursor db decrement destination-db end end-slot entries_added entries_read frequency increment index index1 index2 len limit milliseconds ms num-matches numkeys numreplicas offset port protover rank seconds slot start start-slot stop ttl version weight',
  double: 'height latitude longitude radius score timeout width',
  pattern: 'pattern',
  'unix-time': 'unix-time-milliseconds unix-time-seconds',
};

const TYPES = new Map(
  Object.entries(NAMES).flatMap(([type, names]) => names.split(' ').map((name) => [name, type] as const)),
);

/** A value: its name, and if need be what is shown, its type, the number of its key specification, and what is taken. */
const VALUE = /^([^<@=~!]+)(?:~([^<@=!]+))?(?:<(\w+)>)?(?:@(\d))?(?:!(\w+))?$/;
/** A token under another name. */
const NAMED_TOKEN = /^([a-z][\w-]*)=(.+)$/;
const TOKEN = /^([A-Z][A-Z0-9-]*|"")$/;

class Reader {
  readonly #words: readonly string[];
  #at = 0;

  constructor(syntax: string) {
    this.#words = syntax.match(/[[\]()|]|[^\s[\]()|]+/g) ?? [];
  }

  /** Arguments up to the end, a closing bracket or a bar. */
  sequence(): readonly Argument[] {
    const found: Argument[] = [];
    for (let word = this.#next(); word !== undefined; word = this.#next()) {
      const last = found.at(-1);
      if (last !== undefined && isRemark(word)) found[found.length - 1] = withRemark(last, word);
      else if (word === '[') found.push(this.#optional());
      else found.push(this.#argument(word));
    }
    return found;
  }

  /** The next word of this sequence; undefined at its end, which stays unread. */
  #next(): string | undefined {
    const word = this.#words[this.#at];
    if (word === undefined || word === ']' || word === ')' || word === '|') return undefined;
    this.#at++;
    return word;
  }

  /** Sequences parted by bars, and the closing bracket. */
  #choices(): readonly (readonly Argument[])[] {
    const choices = [this.sequence()];
    while (this.#words[this.#at++] === '|') choices.push(this.sequence());
    return choices;
  }

  /** Several arguments without a name get that of the first. */
  #optional(): Argument {
    const choices = this.#choices();
    const parts = choices.flat();
    const [first] = parts;
    if (first === undefined) throw new Error('an optional part is empty');
    const type = choices.length > 1 ? 'oneof' : 'block';
    const whole: Argument = parts.length === 1 ? first : { name: first.name, type, parts };
    return { ...whole, flags: ['optional', ...(whole.flags ?? [])] };
  }

  #argument(word: string): Argument {
    const named = NAMED_TOKEN.exec(word);
    if (named !== null) return { name: named[1] ?? '', type: 'pure-token', token: unquoted(named[2] ?? '') };
    if (!TOKEN.test(word)) return this.#value(word);
    const next = this.#words[this.#at];
    if (next === undefined || isRemark(next) || !VALUE.test(next) || !/^[a-z]/.test(next))
      return { name: word.toLowerCase(), type: 'pure-token', token: word };
    this.#at++;
    return { ...this.#value(next), token: unquoted(word) };
  }

  #value(word: string): Argument {
    const [, name = word, display, given, keySpec, taken] = VALUE.exec(word) ?? [];
    const own = { name, taken: taken as Taken | undefined };
    if (this.#words[this.#at] === '(') {
      this.#at++;
      const choices = this.#choices();
      return { ...own, type: given ?? (choices.length > 1 ? 'oneof' : 'block'), parts: choices.flat() };
    }
    const type = given ?? TYPES.get(name) ?? 'string';
    const spec = keySpec ?? (type === 'key' ? '0' : undefined);
    return { ...own, display, type, keySpec: spec === undefined ? undefined : Number(spec) };
  }
}

function unquoted(token: string): string {
  return token === '""' ? '' : token;
}

/** What says more about the argument before it. */
function isRemark(word: string): boolean {
  return /^(\.\.\.|(valkey)?[+-]\d)/.test(word);
}

function withRemark(argument: Argument, word: string): Argument {
  if (word.startsWith('valkey+')) return { ...argument, valkeySince: word.slice('valkey+'.length) };
  if (word.startsWith('+')) return { ...argument, since: word.slice(1) };
  if (word.startsWith('-')) return { ...argument, deprecatedSince: word.slice(1) };
  return { ...argument, flags: word === '...' ? ['multiple'] : ['multiple', 'multiple_token'] };
}
