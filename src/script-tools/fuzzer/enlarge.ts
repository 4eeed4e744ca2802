/**
 * Enlarges a collection with copies of its members. A member often stands for more data, such as the hash `job:ID` or a
 * field in another collection, so each copy gets its own copy of that too.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { elementsIn } from '../../embedded/engine/script/command-work.ts';
import { cloneValue, elementCount, type Value } from '../../embedded/keyspace/value/value.ts';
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
/** Added to the number in a member's copy, so that copies don't collide with small IDs. */
const COPY_ID_OFFSET = 100_000_000;
const BATCH_SIZE = 1000;
/** A longer member is a document rather than an ID. */
const MAX_ID_LENGTH = 1000;

/** A member to copy, with the data that belongs to it. */
interface Template {
  /** The text before and after the number that tells copies apart. */
  readonly name: Affixes;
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
  /** The copies take after this many members in turn, starting with the first. */
  readonly templateCount: number;
}

export function sizeOfCollection(scratch: ScratchEngine, key: ByteString): number {
  const size = scratch.send(COMMANDS_BY_COLLECTION_TYPE[scratch.typeOf(key)]?.countCommand ?? 'XLEN', key);
  return typeof size === 'number' ? size : 0;
}

export class Enlarger {
  readonly #scratch: ScratchEngine;
  readonly #key: ByteString;
  readonly #templates: readonly Template[];

  /** @param scratch must hold the call's data */
  constructor(scratch: ScratchEngine, { key, usedKeys, templateCount }: EnlargedCollection) {
    this.#scratch = scratch;
    this.#key = key;
    const others = usedKeys.filter((each) => each !== key).slice(0, MAX_USED_KEYS);
    const members = listMembers(scratch, key);
    const affixes = findAffixes(others, new Set(members));
    const collections = [key, ...others].map((name) => [name, new Set(listMembers(scratch, name))] as const);
    const count = Math.min(templateCount, members.length);
    this.#templates = Array.from({ length: count }, (_, i) => {
      const member = members[Math.floor((i * members.length) / count)]!;
      const containing = collections.filter(([, each]) => each.has(member)).map(([name]) => name);
      return {
        name: splitAtNumber(member),
        valueByCollection: new Map(containing.map((name) => [name, readValue(scratch, name, member)])),
        ownKeys: affixes.flatMap((each) => {
          const name = bytes(each.join(member));
          const value = name === key ? undefined : scratch.db.peek(name);
          if (value === undefined) return [];
          return { affixes: each, value: cloneValue(value), expiresAtMs: scratch.db.expiryOf(name) };
        }),
      };
    });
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
    if (this.#scratch.typeOf(this.#key) === 'stream') growStream(this.#scratch, this.#key, size - start);
    else if (this.#templates.length > 0) this.#addCopies(start, size);
  }

  #addCopies(start: number, size: number): void {
    const scratch = this.#scratch;
    const { maxSize } = this;
    // Half of the copies go before the members of a list, so that a search from either end passes some.
    const middle = Math.ceil((start + size) / 2);
    for (let from = start; from < size; ) {
      const to = Math.min(from + BATCH_SIZE, from < middle ? middle : size);
      const entries = new Map(this.collections.map((name) => [name, [] as Entry[]]));
      for (let i = from; i < to; i++) {
        const { name, valueByCollection, ownKeys } = this.#templates[i % this.#templates.length]!;
        const copy = bytes(name.join(String(COPY_ID_OFFSET + i)));
        for (const [collection, value] of valueByCollection) entries.get(collection)?.push([copy, value]);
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

function growStream(scratch: ScratchEngine, key: ByteString, count: number): void {
  const [entry = null] = elementsIn(scratch.send('XRANGE', key, '-', '+', 'COUNT', 1)) ?? [];
  const fields = elementsIn(elementsIn(entry)?.[1] ?? null) as readonly string[];
  for (let i = 0; i < count; i++) scratch.send('XADD', key, '*', ...fields);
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

/**
 * Returns the text around a member's last number, or else around the end of its last string, so that a copy of JSON is
 * valid JSON.
 */
function splitAtNumber(member: string): Affixes {
  const tail = member.slice(-MAX_ID_LENGTH);
  const { 0: found = '', index = tail.length } = /\d+(?=\D*$)/.exec(tail) ??
    /(?="[\]}]+$)/.exec(tail) ?? { 0: '', index: undefined };
  const at = member.length - tail.length + index;
  return [`${member.slice(0, at)}${found === '' ? ':' : ''}`, member.slice(at + found.length)];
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
