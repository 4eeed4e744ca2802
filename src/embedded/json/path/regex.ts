/**
 * Regular expressions for the `=~` operator. They run as a Thompson NFA, in time linear in the text, like the Rust
 * library that Redis uses. JavaScript's backtracking engine could block the server for ever, so it only tests single
 * characters here. As in Rust, there are no backreferences and no lookaround.
 */
import { ErrorReply } from '../../../base/reply.ts';

/** A node of the automaton. `test` consumes a character, `assert` checks a position, and `split` does neither. */
type NfaState =
  | { readonly kind: 'match' }
  | { readonly kind: 'split'; readonly next: NfaState[] }
  | { readonly kind: 'test' | 'assert'; readonly pattern: RegExp; readonly next: NfaState };

/** A parsed piece of a pattern: a function that builds its states in front of `next`. */
type NfaFragment = (next: NfaState) => NfaState;

const MAX_NFA_STATES = 10_000;
const MAX_GROUP_NESTING = 64;
const REGEX_TOO_COMPLEX = new ErrorReply('ERR the regular expression in the JSON path is too complex');
const UNSUPPORTED_REGEX_SYNTAX = new ErrorReply(
  'ERR tidelock does not support this regular expression syntax in JSON paths',
);

/** Thrown for a pattern that Redis rejects too. Such a pattern matches nothing. */
class InvalidPattern extends Error {}

const WORD_CHARACTERS = String.raw`\p{Alphabetic}\p{M}\p{Nd}\p{Pc}`;
const WORD_BOUNDARY_SOURCE = `(?<=[${WORD_CHARACTERS}])(?![${WORD_CHARACTERS}])|(?<![${WORD_CHARACTERS}])(?=[${WORD_CHARACTERS}])`;
const JS_SOURCE_BY_ASSERTION = new Map([
  ['^', '^'],
  ['$', '$'],
  ['\\A', '(?<![^])'],
  ['\\z', '(?![^])'],
  ['\\b', WORD_BOUNDARY_SOURCE],
  ['\\B', `(?!${WORD_BOUNDARY_SOURCE})`],
]);
/** Rust's character classes cover all of Unicode. */
const CHARACTER_CLASSES = new Map([
  ['\\d', String.raw`\p{Nd}`],
  ['\\D', String.raw`\P{Nd}`],
  ['\\w', WORD_CHARACTERS],
]);

const ESCAPE_SOURCE = String.raw`\\(?:[pPxu]\{[^}]*\}|x[\da-fA-F]{2}|u[\da-fA-F]{4}|[pP].|.)`;
const ATOM_PATTERN = new RegExp(String.raw`${ESCAPE_SOURCE}|\[\^?\]?(?:\\.|[^\]\\])*\]|[^[*+?{]`, 'suy');
const GROUP_START_PATTERN = /\((?:\?(?:P?<\w+>|([a-zA-Z]*)(?:-([a-zA-Z]+))?([:)])))?/y;
const QUANTIFIER_PATTERN = /(?:([*+?])|\{(\d+)(,(\d*))?\})\??/y;

export class Regex {
  readonly stateCount: number;
  readonly #start: NfaState | undefined;

  /** @throws ErrorReply if the pattern is too complex, or uses syntax that only Rust has */
  constructor(pattern: string) {
    const parser = new RegexParser(pattern);
    try {
      this.#start = parser.parseAutomaton();
    } catch (error) {
      if (!(error instanceof InvalidPattern)) throw error;
    }
    this.stateCount = parser.stateCount;
  }

  /** Whether the pattern matches anywhere in the text. `spend` is told of the work done, and may throw to stop it. */
  test(text: string, spend: (work: number) => void): boolean {
    const start = this.#start;
    if (start === undefined) return false;
    let reached: NfaState[] = [];
    for (let at = 0; at <= text.length; at += (text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1) {
      const active = new Set([start, ...reached]);
      reached = [];
      for (const state of active) {
        if (state.kind === 'match') return true;
        if (state.kind === 'split') for (const next of state.next) active.add(next);
        else if (!matchesAt(state.pattern, text, at)) continue;
        else if (state.kind === 'assert') active.add(state.next);
        else reached.push(state.next);
      }
      spend(active.size);
    }
    return false;
  }
}

function matchesAt(pattern: RegExp, text: string, at: number): boolean {
  pattern.lastIndex = at;
  return pattern.test(text);
}

class RegexParser {
  readonly #pattern: string;
  #offset = 0;
  #flags = '';
  stateCount = 0;

  constructor(pattern: string) {
    this.#pattern = pattern;
  }

  parseAutomaton(): NfaState {
    if (this.#pattern.length > MAX_NFA_STATES) throw REGEX_TOO_COMPLEX;
    const fragment = this.#parseAlternatives(0);
    if (this.#offset < this.#pattern.length) throw new InvalidPattern();
    return fragment({ kind: 'match' });
  }

  #parseAlternatives(nesting: number): NfaFragment {
    if (nesting > MAX_GROUP_NESTING) throw REGEX_TOO_COMPLEX;
    const choices: NfaFragment[][] = [[]];
    for (
      let next = this.#pattern[this.#offset];
      next !== undefined && next !== ')';
      next = this.#pattern[this.#offset]
    ) {
      if (next === '|') {
        this.#offset++;
        choices.push([]);
      } else
        choices
          .at(-1)
          ?.push(
            this.#parseQuantifier(next === '(' ? this.#parseGroup(nesting) : this.#parseAtom(), nesting),
          );
    }
    return (next) =>
      this.#countState({
        kind: 'split',
        next: choices.map((fragments) => fragments.reduceRight((rest, fragment) => fragment(rest), next)),
      });
  }

  /** Parses a group, or flags such as `(?i)`, which apply until the enclosing group ends. */
  #parseGroup(nesting: number): NfaFragment {
    const [, on = '', off = '', end] = this.#match(GROUP_START_PATTERN) ?? [];
    if (/[^imsuU]/.test(on) || /[^imsU]/.test(off)) throw UNSUPPORTED_REGEX_SYNTAX;
    const outer = this.#flags;
    this.#flags = [...'ims'].filter((flag) => `${outer}${on}`.includes(flag) && !off.includes(flag)).join('');
    if (end === ')') return (next) => next;
    const fragment = this.#parseAlternatives(nesting + 1);
    if (this.#pattern[this.#offset++] !== ')') throw new InvalidPattern();
    this.#flags = outer;
    return fragment;
  }

  #parseAtom(): NfaFragment {
    const [atom] = this.#match(ATOM_PATTERN) ?? [];
    if (atom === undefined || /^\\[\dk]/.test(atom)) throw new InvalidPattern();
    const assertion = JS_SOURCE_BY_ASSERTION.get(atom);
    const pattern = this.#compile(assertion ?? translateAtom(atom, this.#flags.includes('s')));
    return (next) => this.#countState({ kind: assertion === undefined ? 'test' : 'assert', pattern, next });
  }

  #compile(source: string): RegExp {
    try {
      return new RegExp(source, `uy${this.#flags}`);
    } catch {
      throw UNSUPPORTED_REGEX_SYNTAX;
    }
  }

  #parseQuantifier(fragment: NfaFragment, nesting: number): NfaFragment {
    const found = this.#match(QUANTIFIER_PATTERN);
    if (found === undefined) return fragment;
    if (nesting > MAX_GROUP_NESTING) throw REGEX_TOO_COMPLEX;
    const [, sign, least, comma, most] = found;
    const min = sign === undefined ? Number(least) : Number(sign === '+');
    const isOpen = sign === undefined ? most === '' : sign !== '?';
    const max = isOpen ? min : sign === '?' ? 1 : comma === undefined ? min : Number(most);
    if (max < min) throw new InvalidPattern();
    if (max > MAX_NFA_STATES) throw REGEX_TOO_COMPLEX;
    const repeated: NfaFragment = (next) => {
      const loop: NfaState[] = [next];
      let state = this.#countState({ kind: 'split', next: loop });
      if (isOpen) loop.push(fragment(state));
      for (let count = max; count > 0; count--)
        state = this.#countState({
          kind: 'split',
          next: count > min ? [fragment(state), next] : [fragment(state)],
        });
      return state;
    };
    return this.#parseQuantifier(repeated, nesting + 1);
  }

  #countState(state: NfaState): NfaState {
    if (++this.stateCount > MAX_NFA_STATES) throw REGEX_TOO_COMPLEX;
    return state;
  }

  #match(token: RegExp): RegExpExecArray | undefined {
    token.lastIndex = this.#offset;
    const found = token.exec(this.#pattern) ?? undefined;
    this.#offset += found?.[0].length ?? 0;
    return found;
  }
}

/** Translates a pattern for one character from Rust's syntax to JavaScript's. */
function translateAtom(atom: string, dotMatchesNewline: boolean): string {
  if (atom === '.') return dotMatchesNewline ? '[^]' : '[^\\n]';
  if (atom === '\\W') return `[^${WORD_CHARACTERS}]`;
  if (atom[0] !== '[') return `[${atom[0] === '\\' ? translateEscape(atom) : escapeLiteral(atom)}]`;
  // Nested classes, POSIX classes and set operations mean something else in JavaScript.
  if (/\[|&&|--|~~/.test(atom.slice(1).replace(/\\./gs, 'x'))) throw UNSUPPORTED_REGEX_SYNTAX;
  return atom.replace(new RegExp(ESCAPE_SOURCE, 'gsu'), translateEscape).replace(/^(\[\^?)\]/, '$1\\]');
}

function translateEscape(escaped: string): string {
  if (!/^\\[a-zA-Z]/.test(escaped)) return escapeLiteral(escaped.slice(1));
  return (
    CHARACTER_CLASSES.get(escaped) ?? escaped.replace(/^\\x\{/, '\\u{').replace(/^(\\[pP])(\w)$/, '$1{$2}')
  );
}

function escapeLiteral(character: string): string {
  return `\\u{${character.codePointAt(0)?.toString(16)}}`;
}
