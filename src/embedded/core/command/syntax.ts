/**
 * Parses the argument notation used in the command table, such as `key value [condition(NX|XX) +2.6.12] [GET +6.2.0]`.
 *
 * - `[…]` is optional, `name(a|b)` is a choice and `name(a b)` is a block. `...` follows a repeatable argument, and
 *   `...TOKEN` one whose token is repeated too.
 * - Uppercase words are tokens. `EX seconds` is a value preceded by a token, and `change=CH` is a token named `change`.
 * - `+6.2.0` and `-2.8.12` give the version that added or deprecated the preceding argument. `valkey+8.0.0` gives the
 *   Valkey version; if there is no Redis version next to it, Redis doesn't have the argument.
 * - A value's type is inferred from its name (see TYPES), or given explicitly: `min<double>`. `@1` is the index of a
 *   key's key specification, if it isn't the first. `addr~ip:port` is displayed as `ip:port`.
 * - `operation<string>(AND|OR)` is a choice that `COMMAND DOCS` reports as a plain string, as Redis 7.0 does.
 * - `increment!double` states what Redis actually accepts, where its documentation is wrong or silent (see Taken).
 */
import type { IntroducedIn } from '../../compat/release.ts';

/**
 * What Redis actually accepts for an argument. `positive` is an integer above 0, and `nothing` means that the argument
 * may be omitted. `one` marks a choice that allows only one option; other choices accept several, and the last one
 * wins. `id` is a stream ID, which can't be mistaken for an option.
 */
export type AcceptedValue = 'double' | 'string' | 'positive' | 'nothing' | 'one' | 'id';

/** An argument. If it has `parts`, it is a choice or a block of arguments. */
export interface Argument extends IntroducedIn {
  readonly name: string;
  readonly type: string;
  /** Set for a choice that `COMMAND DOCS` reports as a plain string. */
  readonly isDocumentedAsString?: boolean;
  /** The display text, if it differs from the name. */
  readonly display?: string | undefined;
  readonly keySpecIndex?: number | undefined;
  readonly taken?: AcceptedValue | undefined;
  readonly token?: string | undefined;
  readonly deprecatedSince?: string;
  readonly flags?: readonly ('optional' | 'multiple' | 'multiple_token')[];
  readonly parts?: readonly Argument[];
}

/** The part of a command's metadata that describes its arguments. */
export interface CommandSyntax {
  readonly syntax: string;
  /**
   * The parsed form of `syntax`. `parseSyntax` caches it here, because the linter needs it for every call to the
   * command.
   */
  parsedSyntax: readonly Argument[] | undefined;
}

/** Parses a command's syntax string into argument descriptions. */
export function parseSyntax(row: CommandSyntax): readonly Argument[] {
  row.parsedSyntax ??= new SyntaxParser(row.syntax).parseSequence();
  return row.parsedSyntax;
}

/** Argument names that imply a type other than string, grouped by type. */
const ARG_NAMES_BY_TYPE: Readonly<Record<string, string>> = {
  key: 'key key1 key2 destination destkey dst source sourcekey src newkey',
  integer:
    'bit bits client-id cluster_bus_port config-epoch count cursor db decrement destination-db end end-slot entries_added entries_read frequency increment index index1 index2 len limit milliseconds ms num-matches numkeys numreplicas offset port protover rank seconds slot start start-slot stop ttl version weight',
  double: 'height latitude longitude radius score timeout width',
  pattern: 'pattern',
  'unix-time': 'unix-time-milliseconds unix-time-seconds',
};

const TYPE_BY_ARG_NAME = new Map(
  Object.entries(ARG_NAMES_BY_TYPE).flatMap(([type, names]) =>
    names.split(' ').map((name) => [name, type] as const),
  ),
);

/**
 * Matches a value argument in the syntax notation: its name, followed by the optional suffixes `~display`, `<type>`,
 * `@keySpec` and `!taken` (what Redis actually accepts, see `AcceptedValue`).
 */
const VALUE_ARG_PATTERN = /^([^<@=~!]+)(?:~([^<@=!]+))?(?:<(\w+)>)?(?:@(\d))?(?:!(\w+))?$/;
/** Matches a token with an explicit name, such as `change=CH`. */
const NAMED_TOKEN_PATTERN = /^([a-z][\w-]*)=(.+)$/;
const TOKEN_PATTERN = /^([A-Z][A-Z0-9-]*|"")$/;

class SyntaxParser {
  readonly #lexemes: readonly string[];
  #position = 0;

  constructor(syntax: string) {
    this.#lexemes = syntax.match(/[[\]()|]|[^\s[\]()|]+/g) ?? [];
  }

  /** Reads arguments up to a closing bracket, a `|` or the end. */
  parseSequence(): readonly Argument[] {
    const found: Argument[] = [];
    for (let word = this.#next(); word !== undefined; word = this.#next()) {
      const last = found.at(-1);
      if (last !== undefined && isAnnotation(word)) found[found.length - 1] = withAnnotation(last, word);
      else if (word === '[') found.push(this.#parseOptional());
      else found.push(this.#parseArgument(word));
    }
    return found;
  }

  /**
   * Consumes the next word of the current sequence. At the end of the sequence, returns undefined and consumes nothing.
   */
  #next(): string | undefined {
    const word = this.#lexemes[this.#position];
    if (word === undefined || word === ']' || word === ')' || word === '|') return undefined;
    this.#position++;
    return word;
  }

  /** Reads sequences separated by `|`, and the closing bracket. */
  #parseChoices(): readonly (readonly Argument[])[] {
    const choices = [this.parseSequence()];
    while (this.#lexemes[this.#position++] === '|') choices.push(this.parseSequence());
    return choices;
  }

  /** Reads the contents of `[…]`. An unnamed group is named after its first argument. */
  #parseOptional(): Argument {
    const choices = this.#parseChoices();
    const parts = choices.flat();
    const [first] = parts;
    if (first === undefined) throw new Error('an optional part is empty');
    const type = choices.length > 1 ? 'oneof' : 'block';
    const whole: Argument = parts.length === 1 ? first : { name: first.name, type, parts };
    return { ...whole, flags: ['optional', ...(whole.flags ?? [])] };
  }

  #parseArgument(word: string): Argument {
    const named = NAMED_TOKEN_PATTERN.exec(word);
    if (named !== null) return { name: named[1] ?? '', type: 'pure-token', token: unquoted(named[2] ?? '') };
    if (!TOKEN_PATTERN.test(word)) return this.#parseValue(word);
    const next = this.#lexemes[this.#position];
    if (next === undefined || isAnnotation(next) || !VALUE_ARG_PATTERN.test(next) || !/^[a-z]/.test(next))
      return { name: word.toLowerCase(), type: 'pure-token', token: word };
    this.#position++;
    return { ...this.#parseValue(next), token: unquoted(word) };
  }

  #parseValue(word: string): Argument {
    const [, name = word, display, given, keySpec, taken] = VALUE_ARG_PATTERN.exec(word) ?? [];
    const own = { name, taken: taken as AcceptedValue | undefined };
    if (this.#lexemes[this.#position] === '(') {
      this.#position++;
      const choices = this.#parseChoices();
      if (given === 'string')
        return { ...own, type: 'oneof', parts: choices.flat(), isDocumentedAsString: true };
      return { ...own, type: given ?? (choices.length > 1 ? 'oneof' : 'block'), parts: choices.flat() };
    }
    const type = given ?? TYPE_BY_ARG_NAME.get(name) ?? 'string';
    const spec = keySpec ?? (type === 'key' ? '0' : undefined);
    return { ...own, display, type, keySpecIndex: spec === undefined ? undefined : Number(spec) };
  }
}

function unquoted(token: string): string {
  return token === '""' ? '' : token;
}

/** Whether a word annotates the preceding argument, like `...` or `+6.2.0`. */
function isAnnotation(word: string): boolean {
  return /^(\.\.\.|(valkey)?[+-]\d)/.test(word);
}

function withAnnotation(argument: Argument, word: string): Argument {
  if (word.startsWith('valkey+')) return { ...argument, valkeySince: word.slice('valkey+'.length) };
  if (word.startsWith('+')) return { ...argument, since: word.slice(1) };
  if (word.startsWith('-')) return { ...argument, deprecatedSince: word.slice(1) };
  return { ...argument, flags: word === '...' ? ['multiple'] : ['multiple', 'multiple_token'] };
}
