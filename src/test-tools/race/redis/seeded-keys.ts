/**
 * Tracks which keys a schedule has touched since `setup`, so that it needn't read, copy and compare the others.
 *
 * A key that no command has written since `setup` still has its seeded value. If `setup` sends the same writes every time, that
 * value is the same in all schedules, and can't tell two of them apart. Otherwise, as with random IDs, every key that `setup` writes counts
 * as touched, which leaves the other keys of the `data` option.
 *
 * The keys that the first schedule wrote count as touched in all later ones. Most outcomes then list the same keys, whose
 * timestamps and IDs can be masked in pairs. Any other seeded key is only listed if it has changed, together with its seeded value.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Command } from '../../../embedded/core/command/command.ts';
import { keyPositions } from '../../../embedded/core/command/key-spec.ts';

/** A command that may write. */
export interface KeyWrite {
  readonly db: number;
  readonly command: Command;
  readonly argv: readonly ByteString[];
}

interface Seed<Value> {
  /** The values may depend on the time, so they only apply to schedules that start at this one. */
  readonly startMs: number;
  readonly writes: readonly KeyWrite[];
  /** By resource name, which is the number of the database and the key. */
  readonly values: ReadonlyMap<string, Value>;
  readonly databases: readonly number[];
}

/** Key names, whatever their database. `'all'` stands for a command that can change any key, such as `FLUSHDB`. */
type KeyNames = Set<string> | 'all';

export class SeededKeys<Value> {
  #seed: Seed<Value> | undefined;
  /** Only set while `setup` runs. */
  #setupWrites: KeyWrite[] | undefined;
  #touchedKeys: KeyNames = 'all';
  #firstTouchedKeys: KeyNames | undefined;
  #doesSetupVary = false;

  /** Call this before the data of the last schedule is flushed. */
  endSchedule(): void {
    if (this.#seed !== undefined) this.#firstTouchedKeys ??= this.#touchedKeys;
    this.#touchedKeys = 'all';
  }

  beginSetup(): void {
    this.#setupWrites = [];
  }

  /** Returns false if `setup` has turned out to vary, so that the outcomes of earlier schedules lack keys. */
  endSetup(startMs: number, readValues: () => ReadonlyMap<string, Value>): boolean {
    const writes = this.#setupWrites ?? [];
    this.#setupWrites = undefined;
    if (this.#firstTouchedKeys === 'all') return true;
    if (this.#seed?.startMs !== startMs) {
      const values = readValues();
      const databases = [...new Set([...values.keys()].map((name) => Number.parseInt(name, 10)))];
      this.#seed = { startMs, writes, values, databases };
      if (this.#doesSetupVary) this.#listKeysOf(this.#seed);
    }
    const hasBegunToVary = !this.#doesSetupVary && !areSameWrites(writes, this.#seed.writes);
    const hasLeftOutKeys = hasBegunToVary && this.#listKeysOf(this.#seed);
    this.#doesSetupVary ||= hasBegunToVary;
    this.#touchedKeys = copyWithWrittenKeys(this.#firstTouchedKeys, this.#doesSetupVary ? writes : []);
    return !hasLeftOutKeys;
  }

  /** Makes every outcome list the keys that `setup` has written. Returns whether one of them was left out so far. */
  #listKeysOf({ writes, values }: Seed<Value>): boolean {
    const leftOut = [...values.keys()].filter((name) => this.findSeededValue(name) !== undefined);
    this.#firstTouchedKeys = copyWithWrittenKeys(this.#firstTouchedKeys, writes);
    return leftOut.some((name) => this.findSeededValue(name) === undefined);
  }

  /** Call this for each command that may write. */
  recordWrite(write: KeyWrite): void {
    this.#setupWrites?.push(write);
    this.#touchedKeys = addWrittenKeys(this.#touchedKeys, write);
  }

  /** Call this after `endSetup`, for keys whose value changes without a write. */
  markTouched(keys: readonly ByteString[]): void {
    if (this.#touchedKeys !== 'all') for (const key of keys) this.#touchedKeys.add(key);
  }

  isTouched(key: string): boolean {
    return this.#touchedKeys === 'all' || this.#touchedKeys.has(key);
  }

  /** Returns the seeded value of a key, unless every outcome lists that key anyway. */
  findSeededValue(resource: string): Value | undefined {
    const listed = this.#firstTouchedKeys ?? this.#touchedKeys;
    const key = resource.slice(resource.indexOf(' ') + 1);
    return listed === 'all' || listed.has(key) ? undefined : this.#seed?.values.get(resource);
  }

  /** Lists the touched keys for which `findSeededValue` has a value, whether or not they still exist. */
  listTouchedSeeds(): readonly string[] {
    const [touched, listed, seed] = [this.#touchedKeys, this.#firstTouchedKeys, this.#seed];
    if (listed === undefined || listed === 'all' || seed === undefined) return [];
    if (touched !== 'all' && touched.size === listed.size) return [];
    const names =
      touched === 'all'
        ? [...seed.values.keys()]
        : seed.databases.flatMap((db) => [...touched].map((key) => `${db} ${key}`));
    return names.filter((name) => this.findSeededValue(name) !== undefined);
  }
}

/** Scripts can use any key, and so can the patterns of `SORT … BY` and `SORT … GET`. */
export function hasUndeclaredKeys({ group, name }: Command): boolean {
  return group === 'scripting' || name === 'sort' || name === 'sort_ro';
}

/** Adds the keys that a command may write to `names`, and returns the result. */
function addWrittenKeys(names: KeyNames, { command, argv }: KeyWrite): KeyNames {
  if (names === 'all') return names;
  const positions = keyPositions(command.keys ?? [], argv) ?? [];
  if (positions.length === 0 || hasUndeclaredKeys(command)) return 'all';
  for (const at of positions) names.add(argv[at]!);
  return names;
}

function copyWithWrittenKeys(names: KeyNames | undefined, writes: readonly KeyWrite[]): KeyNames {
  return names === 'all' ? names : writes.reduce(addWrittenKeys, new Set(names));
}

export function isSameWrite({ db, argv }: KeyWrite, other: KeyWrite): boolean {
  if (argv === other.argv) return db === other.db;
  if (db !== other.db || argv.length !== other.argv.length) return false;
  // `every` takes several times as long, and this visits each seeded key in each schedule.
  for (let at = 0; at < argv.length; at++) if (argv[at] !== other.argv[at]) return false;
  return true;
}

function areSameWrites(ones: readonly KeyWrite[], others: readonly KeyWrite[]): boolean {
  return ones.length === others.length && ones.every((one, at) => isSameWrite(one, others[at]!));
}
