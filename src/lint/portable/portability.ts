/**
 * What is said of a script for the services and servers that `--target` names: commands, functions and keys that they refuse or take
 * otherwise. Only the text is known here, so what depends on the slots of keys is a warning at most.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import type { Command } from '../../core/command/command.ts';
import { mayWrite } from '../../core/command/request.ts';
import { cureOf } from '../../portable/explanation.ts';
import { worstOf } from '../../portable/judge.ts';
import type { Fact, Rule, Target } from '../../portable/target/row.ts';
import { allowsAllKeys, refusalOf, refusalOfFlag, refusalOfMember } from '../../portable/target/target.ts';
import { flagsIn, touchedByCall, touchedByCommand } from '../../portable/touched-rule.ts';
import { sha1Hex } from '../../script/redis-library.ts';
import { error, type Report, type RuleName, warning } from '../finding/rule.ts';
import { shownName } from '../finding/usage.ts';
import { HOLE } from '../syntax/hole.ts';
import type { Block, Expression, Variable } from '../syntax/tree.ts';
import type { ServiceCheck } from '../value/frame.ts';
import { SOURCE, type Value, type WordUsage } from '../value/value.ts';
import { describeKey, type Word, type Words } from '../value/word.ts';
import { answersText, type Names } from './answer.ts';
import { Guards } from './guard.ts';
import { MadeKeys } from './made-key.ts';

export const DIFFERS_ON_TARGET = warning(
  'something that behaves differently on a `--target` service, such as SCAN on a cluster',
);

export const REFUSED_KEY = error(
  'a key that is not passed in KEYS, on a `--target` service that rejects such keys',
);

export const REFUSED_BY_TARGET = error('a command or function that a `--target` service rejects');

/** Something in the script that the targets are asked about. */
interface Subject {
  readonly at: number;
  /** What is said before their answers. */
  readonly text: string;
  readonly cure: string | undefined;
  /** The rule for what fails, and that for what may fail or does something else. */
  readonly rules?: readonly [RuleName, RuleName];
  readonly names?: Names;
  /** Of several findings with one cause, the first is shown. */
  readonly cause?: string;
}

const MAY_FAIL = 'differs-on-target';
const RULES_OF_USES = ['refused-by-target', MAY_FAIL] as const;
const RULES_OF_KEYS = ['refused-key', 'undeclared-key'] as const;
/** What is said of a script as a whole. */
const TEXTS: Readonly<Partial<Record<Rule, string>>> = {
  function: 'a library of functions',
  shebang: 'a first line with #!',
  'keyless-call': 'no key is used, so the script may be called without any',
};
/** What stands for a word that only the running script knows. It selects no other database, and is no pattern. */
const SOME_WORD = bytes('0');
const CURES: Readonly<Record<string, string>> = { time: 'pass the time in ARGV' };

/** Commands whose words after the key are numbers. */
const TAKES_NUMBERS = /expire(?:at)?$|^(?:in|de)crby$/;

/** Commands whose words after the key are fields and their values. */
const TAKES_FIELDS = /^h(?!ello)/;

/** A script, and where it begins: its tree does not count the first line with flags. */
interface Script {
  readonly source: ByteString;
  readonly start: number;
  readonly block: Block;
}

export class Portability implements ServiceCheck {
  readonly #targets: readonly Target[];
  readonly #script: Script;
  readonly #report: Report;
  readonly #flags: readonly string[];
  readonly #sha: ByteString;
  readonly #guards: Guards;
  readonly #keys = new MadeKeys();
  /** The elements of KEYS that commands get as keys. */
  readonly #usedKeys = new Set<number | undefined>();
  /** The words of commands for hashes, without keys. */
  readonly #fields: Word[] = [];
  /** The script asks which server it runs on, so that it has another way for those that lack something. */
  readonly #isPrepared: boolean;

  constructor(targets: readonly Target[], script: Script, report: Report) {
    this.#targets = targets;
    this.#script = script;
    this.#report = report;
    this.#flags = flagsIn(script.source);
    this.#sha = sha1Hex(script.source);
    this.#guards = new Guards(script.block);
    this.#isPrepared = /\b(?:REDIS|VALKEY|SERVER)_(?:VERSION|NAME)/.test(script.source);
  }

  pass(parameters: readonly Variable[], values: readonly Value[]): void {
    this.#keys.pass(parameters, values);
  }

  command(command: Command, request: Words, keys: readonly Word[], isCaught: boolean): void {
    const { fullName } = command;
    const name = shownName(fullName);
    const rules = rulesOf(request, keys);
    const cure =
      CURES[fullName] ??
      rules.map((rule) => cureOf(rule)).find((each) => each !== undefined) ??
      (mayWrite(command) ? undefined : 'with redis.pcall, the script can go on without it');
    const answerOf = (target: Target): Fact | undefined => {
      const refusal = this.#isPrepared ? undefined : refusalOf(target, fullName);
      const facts = [refusal, ...rules.map((rule) => target.rules[rule])].filter(
        (fact) => fact !== undefined,
      );
      return worstOf(facts.filter(({ verdict }) => !isCaught || verdict !== 'fails'));
    };
    const at = request.words[0]?.at ?? 0;
    this.#ask(answerOf, { at, text: name, cure, names: { command: name }, cause: name });
    const handlesErrors = isCaught && !this.#guards.isReturned(at);
    for (const key of keys) this.#key(key, handlesErrors);
    const others = request.words.filter((word) => !keys.includes(word));
    if (TAKES_NUMBERS.test(fullName)) for (const { value, at } of others) this.#number(value, at);
    if (TAKES_FIELDS.test(fullName)) this.#fields.push(...others);
  }

  #key({ at, text, value, written }: Word, handlesErrors: boolean): void {
    const isWritten = written === undefined || isElementOfKeys(written);
    this.#usedKeys.add(elementOfKeys(value));
    this.#keys.look(value, (made) => {
      const rule = made === undefined || mayHaveTagOfKeys(made) ? 'undeclared-key' : 'foreign-key';
      const answerOf = (target: Target): Fact | undefined => {
        if (target.rules['declared-key'] !== undefined)
          return isWritten ? undefined : target.rules['undeclared-key']; // It reads the text.
        return made === undefined ||
          handlesErrors ||
          allowsAllKeys(target, { flags: this.#flags, sha: this.#sha })
          ? undefined
          : target.rules[rule];
      };
      const said =
        made === undefined
          ? { text: 'this key is not written KEYS[n]', cure: 'write KEYS[n] itself in the call' }
          : { text: describeKey({ text, value: made }), cure: cureOf(rule) };
      this.#ask(answerOf, { ...said, at, rules: RULES_OF_KEYS, names: { key: text }, cause: said.text });
    });
  }

  #number(value: Value, at: number): void {
    this.#noKey(elementOfKeys(value), at, 'a number');
  }

  /** What callers pass in KEYS counts as the name of a key, which is in another slot. */
  #noKey(position: number | undefined, at: number, what: string): void {
    if (position === undefined) return;
    this.#ask((target) => target.rules['several-slots'], {
      at,
      text: `KEYS[${position}] is ${what}, and counts as a key in another slot`,
      cure: 'pass it in ARGV',
      rules: [MAY_FAIL, MAY_FAIL],
    });
  }

  call(name: string, at: number, [value]: readonly Value[]): void {
    if (name === 'tonumber' && value !== undefined) this.#number(value, at);
    const member = /^(?:redis|server)\.(\w+)$/.exec(name)?.[1];
    if (member === undefined || this.#isPrepared) return;
    const isLookedAt = (): boolean => new RegExp(`\\.\\s*${member}\\b(?!\\s*\\()`).test(this.#script.source);
    const answerOf = (target: Target): Fact | undefined => {
      const refusal = refusalOfMember(target, name);
      return refusal === undefined || isLookedAt() ? undefined : refusal;
    };
    const cure = `call it only where it is: if ${name} then`;
    this.#ask(answerOf, { at, text: name, cure, cause: name });
  }

  /** The whole script has been looked at. */
  end({ isLibrary, keys }: { readonly isLibrary: boolean; readonly keys: WordUsage | undefined }): void {
    this.#keys.end();
    for (const { value, at } of this.#fields) {
      const position = elementOfKeys(value);
      if (!this.#usedKeys.has(position)) this.#noKey(position, at, 'a field or a value');
    }
    const { source, start: at } = this.#script;
    const usesKeys = keys !== undefined && (keys.isOpen || keys.positions.size > 0);
    const mayUseKeys = usesKeys || isLibrary || source.includes(HOLE);
    const declared = mayUseKeys ? [SOME_WORD] : [];
    const hasShebang = source.startsWith('#!');
    for (const { rule } of touchedByCall({ declared, isFunction: isLibrary, hasShebang })) {
      const rules = rule === 'keyless-call' ? ([MAY_FAIL, MAY_FAIL] as const) : RULES_OF_USES;
      this.#ask((target) => target.rules[rule], { at, text: TEXTS[rule] ?? rule, cure: cureOf(rule), rules });
    }
    for (const flag of this.#flags)
      this.#ask((target) => (flag === 'no-cluster' ? target.rules[flag] : refusalOfFlag(target, flag)), {
        at,
        text: `the flag ${flag}`,
        cure: undefined,
      });
  }

  #ask(
    answerOf: (target: Target) => Fact | undefined,
    { at, text, cure, rules = RULES_OF_USES, names = {}, cause }: Subject,
  ): void {
    const needed = this.#guards.neededAt(at);
    const answers = this.#targets.flatMap((target) => {
      if (needed.some((member) => refusalOfMember(target, member)?.verdict === 'fails')) return [];
      const fact = answerOf(target);
      return fact === undefined ? [] : [{ target, fact }];
    });
    if (answers.length === 0) return;
    const [failing, differing] = rules;
    const rule = answers.some(({ fact }) => fact.verdict === 'fails') ? failing : differing;
    const advice = cure === undefined ? '' : `. Cure: ${cure}`;
    this.#report(rule, at, `${text}. ${answersText(answers, names)}${advice}`, { cause });
  }
}

/** The rules that a command touches, without those of single keys. */
function rulesOf({ words }: Words, keys: readonly Word[]): readonly Rule[] {
  const argv = words.map(({ text }) => text ?? SOME_WORD);
  const known = keys.flatMap(({ text }) => (text === undefined ? [] : [text]));
  // A pattern with a tag may have that of the key.
  const isUnsure = known.length === 0 && argv.some((word) => word.includes('{'));
  return touchedByCommand({ declared: [] }, { argv, keys: known })
    .filter(({ key, rule }) => key === undefined && !(isUnsure && rule === 'sort-pattern'))
    .map(({ rule }) => rule);
}

/** Whether a key that the script has made begins with one in KEYS, as far as is known: then both have one tag. */
function mayHaveTagOfKeys({ sources }: Value): boolean {
  return (sources & SOURCE.keys) !== 0 || (sources & (SOURCE.unknown | SOURCE.args)) === SOURCE.unknown;
}

/** The position of a value that is an element of KEYS, as it was passed. */
function elementOfKeys({ word, sources, isMade }: Value): number | undefined {
  return sources === SOURCE.keys && isMade !== true ? word?.position : undefined;
}

/** `KEYS[1]`, also as a text that the program fills in. */
function isElementOfKeys(e: Expression): boolean {
  if (e.kind === 'name') return e.name.includes(HOLE);
  return e.kind === 'index' && e.object.kind === 'name' && /^keys$/i.test(e.object.name);
}
