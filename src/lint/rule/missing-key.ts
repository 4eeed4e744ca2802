/**
 * Finds uses of replies that are false where nothing exists: `redis.call('GET', key) + 1` fails until somebody has written the key. A
 * script that has looked at one reply for a key, or has used the key in another way before, is taken to know that it is there. Such
 * a use says nothing about a field with a name, unless the script writes that or asks for it.
 */

import { optional, type Report, warning } from '../finding/rule.ts';
import { NEEDED_BY } from '../sandbox/argument-type.ts';
import { COUNTS, isSame, LISTS, type Request, rangeOptions, requestIn, textOf } from '../syntax/request.ts';
import { type Call, type Expression, type Operation, startOf } from '../syntax/tree.ts';
import { FALSY, TYPE, type Value } from '../value/value.ts';

export const MISSING_KEY = warning(
  'a reply that is used without checking that the key exists, such as `redis.call("GET", key) + 1`',
);

export const MISSING_FIELD = optional('a reply that is used without checking that the hash field exists');

interface Key {
  readonly key: Expression;
  /** What has been done with it before this place of the script; each command once. */
  commands: readonly string[];
  requestCount: number;
  /** The script has looked whether it is there. */
  isKnown: boolean;
  isReported: boolean;
  /** Those of its fields that the script has looked for, each by an HGET of its own. */
  readonly lookedFor: Set<string>;
  /** Fields have been written whose names are computed. */
  hasAnyField: boolean;
}

/** Commands whose reply says whether the key was there. */
const ASKS = /exists$|nx$|ttl$|^type$|len$|card$/;
/** Commands that write fields, or ask for one. */
const NAMES_FIELDS = /^h(?:m?set|setnx|incrby(?:float)?|exists)$/;

export class Absences {
  readonly #report: Report;
  readonly #keys: Key[] = [];
  /** Those of which HGET has read a field with a name. */
  readonly #hashes: Key[] = [];
  /** By the places of the commands that use it. */
  readonly #keyAt = new Map<number, Key>();
  /** Places of commands whose reply is there. */
  readonly #present = new Set<number>();
  /** The fields of HGET by its places, if they are constants. */
  readonly #fieldAt = new Map<number | undefined, string>();
  /** Places of commands that read fields of a hash. */
  readonly #ofHashes = new Set<number | undefined>();
  /** Places of ZRANGE with BYSCORE. */
  readonly #byScore = new Set<number | undefined>();
  /** Places of ranges whose LIMIT leaves out the first elements. */
  readonly #laterPages = new Set<number | undefined>();
  /** Fields that the script has written or asked for, in any key: a function may have another name for it. */
  readonly #fields = new Set<string>();

  constructor(report: Report) {
    this.#report = report;
  }

  /** What is written or looked at in a block may not be there after it. */
  within<Result>(block: () => Result): Result {
    const before = this.#keys.map(({ commands, isKnown }) => ({ commands, isKnown }));
    const result = block();
    this.#keys.forEach((key, position) => {
      const { commands = [], isKnown = false } = before[position] ?? {};
      if (key.commands !== commands)
        key.commands = key.commands.filter((name, i) => i < commands.length || ASKS.test(name));
      key.isKnown = isKnown;
    });
    return result;
  }

  /**
   * After an `if` that neither leaves nor uses a hash, the script goes on with and without the field that it has looked for:
   * `if mode == false or mode == 'LRU'` says nothing about the others. `choice` goes through it.
   */
  inChoice(choice: () => { readonly hasExit: boolean }): void {
    const unknown = this.#hashes
      .filter(({ isKnown }) => !isKnown)
      .map((key) => ({ key, before: key.requestCount }));
    if (choice().hasExit) return;
    for (const { key, before } of unknown)
      if (key.lookedFor.size > 0 && key.requestCount === before) key.isKnown = false;
  }

  /** What a function knows of its keys says nothing about keys of the same name outside of it. */
  inFunction<Result>(body: () => Result): Result {
    const count = this.#keys.length;
    const result = body();
    this.#keys.push(...this.#keys.splice(count).filter(({ key }) => key.kind !== 'name'));
    return result;
  }

  /** The script has looked at this value. */
  look({ repliedAt }: Value): void {
    const key = this.#keyOf(repliedAt);
    if (key !== undefined) key.isKnown = true;
    const field = this.#fieldAt.get(repliedAt);
    if (field !== undefined) key?.lookedFor.add(field);
  }

  /**
   * It has compared these values. A text that is the same is there, but that says nothing about other fields of the key.
   * `v ~= ''` is also true for false.
   */
  compare(e: Operation, left: Value, right: Value): void {
    this.#compareWith(e.left, left, right);
    this.#compareWith(e.right, right, left);
  }

  #compareWith(e: Expression, value: Value, other: Value): void {
    // The type of a variable says more: it is a text only where the two are the same.
    const isNarrowed = e.kind === 'name' && (other.types & TYPE.false) === 0;
    if (value.repliedAt === undefined) return;
    const isOfList = this.#keyOf(value.repliedAt)?.commands.includes('hmget') === true;
    if ((other.types & ~FALSY) === 0 || isOfList) this.look(value);
    else if (!isNarrowed && (other.types & TYPE.number) === 0 && other.constant !== '')
      this.#present.add(value.repliedAt);
  }

  /** This value is used where false and nil fail. */
  use({ repliedAt, types }: Value, at: number): void {
    const isEither = (types & FALSY) !== 0 && (types & ~FALSY) !== 0;
    const key = this.#keyOf(repliedAt);
    if (key === undefined || !isEither || this.#present.has(repliedAt as number)) return;
    const field = this.#fieldAt.get(repliedAt);
    if (field !== undefined && key.lookedFor.has(field)) return;
    // A script that looks for several fields one by one does not take one of them as a sign of all.
    if (key.isKnown && (field === undefined || key.lookedFor.size < 2)) return;
    if (key.isReported) return;
    key.isReported = true;
    const isField = this.#ofHashes.has(repliedAt);
    const missing = isField ? 'hash field' : 'key or element';
    const message = `this fails if the ${missing} does not exist, because the reply is then false; check the reply first, or add a default with 'or'`;
    this.#report(isField ? 'missing-field' : 'missing-key', at, message, { cause: 'false' });
  }

  /**
   * Whether the script has asked how many elements the key has from which this comes, or whether it is there. That says nothing about
   * those between two scores, nor about a later page.
   */
  isCounted({ repliedAt, command = '' }: Value): boolean {
    if (this.#laterPages.has(repliedAt)) return false;
    const counts = command.endsWith('byscore') || this.#byScore.has(repliedAt) ? /^zcount$/ : COUNTS;
    return this.#keyOf(repliedAt)?.commands.some((name) => counts.test(name)) === true;
  }

  #keyOf(repliedAt: number | undefined): Key | undefined {
    return repliedAt === undefined ? undefined : this.#keyAt.get(repliedAt);
  }

  /** A function of the sandbox gets these values. */
  pass(name: string, call: Call, values: readonly Value[]): void {
    const needed = NEEDED_BY.get(name);
    values.forEach((value, i) => {
      const isNeeded = name === 'redis.call' || (i === 0 && (needed === 'string' || needed === 'number'));
      if (isNeeded) this.use(value, startOf(call.args[i] ?? call));
      else if (name === 'assert' || name === 'type') this.look(value);
    });
    const request = requestIn(call);
    if (request !== undefined) this.#note(request);
  }

  #note({ name, at, args }: Request): void {
    const [key] = args;
    if (key === undefined) return;
    let known = this.#keys.find((each) => isSame(each.key, key));
    if (known === undefined) {
      known = {
        key,
        commands: [],
        requestCount: 0,
        isKnown: false,
        isReported: false,
        lookedFor: new Set(),
        hasAnyField: false,
      };
      this.#keys.push(known);
    }
    this.#keyAt.set(at, known);
    known.requestCount++;
    if (name === 'hget' || name === 'hmget') this.#ofHashes.add(at);
    const options = LISTS.test(name) ? rangeOptions(args) : [];
    if (options.includes('BYSCORE')) this.#byScore.add(at);
    if (options.includes('LIMIT') && options[options.indexOf('LIMIT') + 1] !== '0') this.#laterPages.add(at);
    if (NAMES_FIELDS.test(name)) this.#noteFields(known, args);
    const field = name === 'hget' ? textOf(args[1]) : undefined;
    if (field !== undefined) this.#fieldAt.set(at, field);
    if (field !== undefined && !this.#hashes.includes(known)) this.#hashes.push(known);
    const hasField = field === undefined || known.hasAnyField || this.#fields.has(field);
    if (hasField && known.commands.some((other) => other !== name)) this.#present.add(at);
    const done = name === 'set' && args.length > 2 ? 'setnx' : name;
    if (!known.commands.includes(done)) known.commands = [...known.commands, done];
  }

  /** `args`: a key, and fields with their values. */
  #noteFields(key: Key, args: readonly Expression[]): void {
    for (const field of args.filter((_, i) => i % 2 === 1).map(textOf)) {
      if (field === undefined) key.hasAnyField = true;
      else this.#fields.add(field);
    }
  }
}
