/**
 * Compares a snapshot file with the data in memory, one key at a time. After a clean shutdown, the snapshot and the AOF
 * contain the same data, so it doesn't matter which of them is loaded.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Core } from '../../core/core.ts';
import type { Serializer } from '../../core/port/serializer.ts';
import { asTypedValue, type TypedValue } from '../../keyspace/typed-value.ts';
import { elementCount, type Value } from '../../keyspace/value/value.ts';
import type { RdbVisitor } from '../../rdb/file/file-parser.ts';
import { RdbFileError } from '../../rdb/file/rdb-file-error.ts';
import { RdbCorruptionError } from '../../rdb/rdb-corruption-error.ts';
import type { RdbCollection, RdbIntset, RdbValue } from '../../rdb/value/rdb-value.ts';
import { LoadBudget } from '../load/load-budget.ts';
import { readRdbFile } from '../load/rdb-input.ts';
import { UnloadableContentError } from '../load/unloadable-content-error.ts';
import { countElements, valueFromRdb } from '../value/from-rdb.ts';

/**
 * Ignores expired keys. When in doubt, as with two streams that are laid out differently, it returns `different`.
 * @throws RdbFileError if the disk fails
 */
export async function compareSnapshot(core: Core, path: string): Promise<'same' | 'different' | 'corrupt'> {
  const comparison = new Comparison(core);
  try {
    await readRdbFile(path, comparison, { skipModules: true });
  } catch (error) {
    const cause = error instanceof RdbFileError ? error.cause : undefined;
    if (cause instanceof RdbCorruptionError) return 'corrupt';
    if (cause instanceof UnloadableContentError) return 'different';
    throw error;
  }
  return comparison.isSame ? 'same' : 'different';
}

class Comparison implements RdbVisitor {
  readonly reserveHeap = new LoadBudget().reserve;
  readonly #core: Core;
  readonly #nowMs: number;
  readonly #unmatchedLibraries: Set<ByteString>;
  #unmatchedKeys = 0;
  #databaseIndex = 0;
  #hasMismatch = false;
  /** The collection that is being compared, and how many of its elements have been matched. */
  #collection: { readonly value: TypedValue; matched: number } | undefined;

  constructor(core: Core) {
    this.#core = core;
    this.#nowMs = core.world.nowMs();
    const libraries = [...(core.scripts.ifCreated?.functions.libraries() ?? [])];
    this.#unmatchedLibraries = new Set(libraries.map(({ source }) => source));
    for (const db of core.keyspace.databases)
      for (const [key] of db.entries()) if (this.#isLive(db.expiryOf(key))) this.#unmatchedKeys++;
  }

  get isSame(): boolean {
    return !this.#hasMismatch && this.#unmatchedKeys === 0 && this.#unmatchedLibraries.size === 0;
  }

  onSelectDb(index: number): void {
    this.#databaseIndex = index;
  }

  onFunctionLibrary(source: ByteString): void {
    this.#hasMismatch ||= !this.#unmatchedLibraries.delete(source);
  }

  onModuleData(): void {
    this.#hasMismatch = true;
  }

  onDroppedData(): void {
    this.#hasMismatch = true;
  }

  key(key: ByteString, rdb: RdbValue, { expiresAtMs }: { readonly expiresAtMs?: number }): void {
    this.#collection = undefined;
    if (this.#hasMismatch || !this.#isLive(expiresAtMs)) return;
    const db = this.#core.keyspace.databases[this.#databaseIndex];
    const stored = db?.peek(key);
    if (stored === undefined || db?.expiryOf(key) !== expiresAtMs) this.#hasMismatch = true;
    else if (typeof stored === 'object' && typeof rdb === 'object' && countElements(rdb) > 0) {
      this.#collection = { value: asTypedValue(stored), matched: 0 };
      this.onNextPart(rdb as RdbCollection);
    } else if (this.#hasSameDump(stored, rdb)) this.#unmatchedKeys--;
  }

  onNextPart(part: RdbCollection | RdbIntset): void {
    const collection = this.#collection;
    if (collection === undefined) return;
    this.#hasMismatch ||= !containsPart(collection.value, part, collection.matched);
    collection.matched += part.kind === 'hash' ? part.pairs.length / 2 : countElements(part);
    if (collection.matched === elementCount(collection.value)) this.#unmatchedKeys--;
  }

  #isLive(expiresAtMs = Number.POSITIVE_INFINITY): boolean {
    return expiresAtMs >= this.#nowMs;
  }

  #hasSameDump(stored: Value, rdb: RdbValue): boolean {
    if (typeof stored === 'string') return stored === rdb;
    const { config, keyspace, serializer } = this.#core;
    const { dump } = serializer as Serializer;
    if (typeof rdb === 'string') return dump(stored) === dump(rdb);
    const context = {
      config,
      stats: { moduleValueCount: 0 },
      fieldNames: keyspace.fieldNames,
      nowMs: () => 0,
    };
    const built = valueFromRdb(rdb, { ...context, reserveHeap: this.reserveHeap });
    try {
      return built !== 'empty' && 'value' in built && dump(built.value) === dump(stored);
    } catch {
      return false; // The value is too large for a DUMP payload.
    }
  }
}

/** Compares elements, because the order and the encoding of a collection depend on its history. */
function containsPart(value: TypedValue, part: RdbCollection | RdbIntset, offset: number): boolean {
  switch (part.kind) {
    case 'list':
      return (
        value.type === 'list' &&
        part.elements.every((element, at) => value.items.get(offset + at) === element)
      );
    case 'set':
    case 'intset':
      return value.type === 'set' && part.members.every((member) => value.has(String(member) as ByteString));
    case 'zset':
      return (
        value.type === 'zset' &&
        part.members.every((member, at) => value.entries.scoreOf(member) === part.scores[at])
      );
    case 'hash': {
      if (value.type !== 'hash') return false;
      const hasField = (field: ByteString, at: number): boolean =>
        value.get(field) === part.pairs[at + 1] &&
        (value.expiryOf(field) ?? 0) === (part.fieldExpiresAtMs?.[at / 2] ?? 0);
      return part.pairs.every((field, at) => at % 2 === 1 || hasField(field, at));
    }
  }
}
