/**
 * Enlarges a collection with copies of its members. A member often stands for more data, such as the hash `job:ID` or a
 * field in another collection, so each copy gets its own copy of that too.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { HashValue } from '../../../embedded/keyspace/value/hash.ts';
import { cloneValue, elementCount, type Value } from '../../../embedded/keyspace/value/value.ts';
import { elementsIn } from '../../profiler/command-work.ts';
import { growStream } from './enlarge-stream.ts';
import {
  Alterer,
  type CopyOptions,
  chooseOriginals,
  FIRST_COPY_ID,
  fillTemplate,
  markUnique,
  PLAIN_COPIES,
} from './member-copy.ts';
import type { ScratchEngine } from './scratch-engine.ts';

/** A member, and its score or value if it has one. */
type Entry = readonly [member: ByteString, value: string];

interface CollectionCommands {
  readonly countCommand: string;
  /** The command that returns all members, without its key. */
  readonly listCommand: readonly [name: string, ...args: string[]];
  readonly addCommand: string;
  readonly entryArgs: (entry: Entry) => readonly string[];
}

export const COMMANDS_BY_COLLECTION_TYPE: Readonly<Record<string, CollectionCommands>> = {
  list: {
    countCommand: 'LLEN',
    listCommand: ['LRANGE', '0', '-1'],
    addCommand: 'RPUSH',
    entryArgs: ([member]) => [member],
  },
  set: {
    countCommand: 'SCARD',
    listCommand: ['SMEMBERS'],
    addCommand: 'SADD',
    entryArgs: ([member]) => [member],
  },
  hash: { countCommand: 'HLEN', listCommand: ['HKEYS'], addCommand: 'HSET', entryArgs: (entry) => entry },
  zset: {
    countCommand: 'ZCARD',
    listCommand: ['ZRANGE', '0', '-1'],
    addCommand: 'ZADD',
    entryArgs: ([member, score]) => [score, member],
  },
};

/** A call may use thousands of keys. The first ones stand for the rest. */
const MAX_USED_KEYS = 100;
/** Limits the memory for the copies' own keys. */
const MAX_COPIED_ELEMENTS = 2_000_000;
const BATCH_SIZE = 1000;
/** A longer member is a document rather than an ID. */
const MAX_ID_LENGTH = 1000;

/** A member to copy, with the data that belongs to it. Its texts are templates: see `fillTemplate`. */
interface Template {
  readonly name: string;
  /** Its score or value in each collection that contains it. */
  readonly valueByCollection: ReadonlyMap<ByteString, string>;
  readonly ownKeys: readonly {
    readonly affixes: Affixes;
    readonly value: Value;
    readonly expiresAtMs?: number | undefined;
  }[];
}

type Affixes = readonly [prefix: string, suffix: string];

/** The collection to enlarge, and how. */
export interface EnlargedCollection {
  readonly key: ByteString;
  /** The keys that the unchanged call uses, which show what belongs to a member. */
  readonly usedKeys: readonly ByteString[];
  /** The copies take after at most this many members in turn. */
  readonly templateCount: number;
  /** The fields of a hash that the script names, which aren't copied. */
  readonly namedFields?: readonly ByteString[];
}

const DEFAULT_COPY_OPTIONS: CopyOptions = { variant: PLAIN_COPIES, args: [], firstId: FIRST_COPY_ID };

export function sizeOfCollection(scratch: ScratchEngine, key: ByteString): number {
  const size = scratch.send(COMMANDS_BY_COLLECTION_TYPE[scratch.typeOf(key)]?.countCommand ?? 'XLEN', key);
  return typeof size === 'number' ? size : 0;
}

export class Enlarger {
  readonly #scratch: ScratchEngine;
  readonly #key: ByteString;
  readonly #options: CopyOptions;
  readonly #alterer: Alterer;
  readonly #templates: readonly Template[];
  readonly #templatesByEnd: Readonly<Record<'head' | 'tail', readonly Template[]>>;

  /** @param scratch must hold the call's data */
  constructor(scratch: ScratchEngine, collection: EnlargedCollection, options = DEFAULT_COPY_OPTIONS) {
    const { key, usedKeys, templateCount, namedFields = [] } = collection;
    const { variant, args } = options;
    this.#scratch = scratch;
    this.#key = key;
    this.#options = options;
    this.#alterer = new Alterer(scratch, variant, args);
    const others = variant.isOrphan ? [] : usedKeys.filter((each) => each !== key).slice(0, MAX_USED_KEYS);
    const members = listMembers(scratch, key).filter((member) => !namedFields.includes(member));
    const affixes = findAffixes(others, new Set(members));
    const collections = [key, ...others].map((name) => [name, new Set(listMembers(scratch, name))] as const);
    const own = chooseOriginals(members, variant, templateCount).map((member) => {
      const containing = collections.filter(([, each]) => each.has(member)).map(([name]) => name);
      return {
        name: markUnique(this.#alterer.alterText(member)),
        valueByCollection: new Map(containing.map((name) => [name, this.#alterValue(name, member)])),
        ownKeys: affixes.flatMap((each) => {
          const name = bytes(each.join(member));
          const value = name === key ? undefined : this.#copyOwnKey(name);
          return value === undefined ? [] : { affixes: each, value, expiresAtMs: scratch.db.expiryOf(name) };
        }),
      };
    });
    const plain =
      variant.onlyAt && new Enlarger(scratch, collection, { ...options, variant: PLAIN_COPIES }).#templates;
    this.#templates = [...own, ...(plain ?? [])];
    this.#templatesByEnd =
      variant.onlyAt === 'head' ? { head: own, tail: plain ?? own } : { head: plain ?? own, tail: own };
  }

  #alterValue(key: ByteString, member: ByteString): string {
    const value = readValue(this.#scratch, key, member);
    if (this.#scratch.typeOf(key) !== 'zset') return this.#alterer.alterText(value);
    const { alteration, isOrphan } = this.#options.variant;
    if (alteration !== 'renamed' && !isOrphan) return String(this.#alterer.alterNumber(Number(value)));
    // These copies must stay in the range of scores that the call searches, and yet come before its members.
    const first = elementsIn(this.#scratch.send('ZRANGE', key, 0, 0))?.[0] as ByteString;
    const score = Number(value);
    return String(member === first && score >= 1 ? score - 1 : score);
  }

  #copyOwnKey(name: ByteString): Value | undefined {
    const { db, engine } = this.#scratch;
    const value = db.peek(name);
    if (value === undefined) return this.#options.variant.addsMissingKeys ? 1 : undefined;
    const alter = (text: string) => fillTemplate(this.#alterer.alterText(text), FIRST_COPY_ID);
    if (typeof value !== 'object') return alter(String(value));
    const copy = cloneValue(value);
    if (copy instanceof HashValue && this.#options.variant.alteration !== undefined)
      for (const field of copy.fields()) copy.set(field, alter(copy.get(field) ?? ''), engine.core.keyspace);
    return copy;
  }

  /** The collections that grow: the key itself, and those that share members with it. */
  get collections(): readonly ByteString[] {
    const shared = this.#templates.flatMap(({ valueByCollection }) => [...valueByCollection.keys()]);
    return [...new Set([this.#key, ...shared])];
  }

  /** Beyond this size, further copies get no keys of their own. */
  get maxSize(): number {
    const elements = this.#templates
      .flatMap(({ ownKeys }) => ownKeys)
      .reduce((sum, { value }) => sum + 1 + (typeof value === 'object' ? elementCount(value) : 0), 0);
    return elements === 0 ? Infinity : (MAX_COPIED_ELEMENTS * this.#templates.length) / elements;
  }

  growTo(size: number): void {
    const start = sizeOfCollection(this.#scratch, this.#key);
    if (this.#scratch.typeOf(this.#key) === 'stream')
      growStream(this.#scratch, this.#key, { ...this.#options, count: size - start });
    else if (this.#templates.length > 0) this.#addCopies(start, size);
  }

  #addCopies(start: number, size: number): void {
    const scratch = this.#scratch;
    const { maxSize } = this;
    // Half of the copies go before the members of a list, so that a search from either end passes some.
    const middle = Math.ceil((start + size) / 2);
    for (let from = start; from < size;) {
      const to = Math.min(from + BATCH_SIZE, from < middle ? middle : size);
      const entries = new Map(this.collections.map((name) => [name, [] as Entry[]]));
      const templates = this.#templatesByEnd[from < middle ? 'tail' : 'head'];
      for (let i = from; i < to; i++) {
        // Each end of a list gets the same template at every size, so that a script which reads it takes the same path.
        const { name, valueByCollection, ownKeys } =
          templates[((i < middle ? middle : size) - 1 - i) % templates.length]!;
        const id = this.#options.firstId + i;
        const copy = fillTemplate(name, id);
        for (const [collection, value] of valueByCollection)
          entries.get(collection)?.push([copy, fillTemplate(value, id)]);
        for (const { affixes, value, expiresAtMs } of i < maxSize ? ownKeys : []) {
          const own = bytes(affixes.join(copy));
          scratch.db.replace(own, cloneValue(value));
          if (expiresAtMs !== undefined) scratch.db.setExpiry(own, expiresAtMs);
        }
      }
      for (const [name, added] of entries) {
        const { addCommand, entryArgs } = COMMANDS_BY_COLLECTION_TYPE[scratch.typeOf(name)]!;
        const command = addCommand === 'RPUSH' && from >= middle ? 'LPUSH' : addCommand;
        if (added.length > 0) scratch.send(command, name, ...added.flatMap(entryArgs));
      }
      from = to;
    }
  }
}

/** Adds keys that belong to the rest of the application, until the database has `size` keys. */
export function growKeyspace({ db }: ScratchEngine, size: number): void {
  for (let i = db.size; i < size; i++) db.replace(bytes(`unrelated-${i}`), 1);
}

function listMembers(scratch: ScratchEngine, key: ByteString): readonly ByteString[] {
  const [name, ...args] = COMMANDS_BY_COLLECTION_TYPE[scratch.typeOf(key)]?.listCommand ?? [];
  return name === undefined ? [] : (elementsIn(scratch.send(name, key, ...args)) as readonly ByteString[]);
}

/** Returns a member's score or value, or an empty string if its collection has neither. */
export function readValue(scratch: ScratchEngine, key: ByteString, member: ByteString): string {
  const type = scratch.typeOf(key);
  if (type === 'hash') return scratch.send('HGET', key, member) as ByteString;
  return type === 'zset' ? String((scratch.send('ZSCORE', key, member) as { value: number }).value) : '';
}

/** Returns the ways in which key names contain members, such as `job:` and `:lock` around an ID. */
function findAffixes(keys: readonly ByteString[], members: ReadonlySet<string>): readonly Affixes[] {
  const found = new Map<string, Affixes>();
  for (const key of keys.filter(({ length }) => length <= MAX_ID_LENGTH)) {
    // A member starts and ends at a separator, or at an end of the name.
    const separators = [...key.matchAll(/[^a-z\d]/gi)].map(({ index }) => index);
    for (const start of [0, ...separators.map((at) => at + 1)])
      for (const end of [...separators, key.length])
        if (end > start && members.has(key.slice(start, end)))
          found.set(`${start} ${key.slice(0, start)}${key.slice(end)}`, [
            key.slice(0, start),
            key.slice(end),
          ]);
  }
  return [...found.values()];
}
