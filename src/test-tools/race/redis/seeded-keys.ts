/**
 * Tracks which keys a schedule has touched since `setup`, so that it needn't read, copy and compare the others.
 *
 * A key that no command has written since `setup` still has its seeded value. If `setup` sends the same writes every time, that
 * value is the same in all schedules, and can't tell two of them apart. Otherwise, as with random IDs, every key counts as touched.
 *
 * The keys that the first schedule wrote count as touched in all later ones. Most outcomes then list the same keys, whose
 * timestamps and IDs can be masked in pairs. Any other seeded key is only listed if it has changed, together with its seeded value.
 */
import type { ByteString } from '../../../base/bytes.ts';

export interface SetupWrite {
  readonly db: number;
  readonly argv: readonly ByteString[];
}

interface Seed<Value> {
  /** The values may depend on the time, so they only apply to schedules that start at this one. */
  readonly startMs: number;
  readonly writes: readonly SetupWrite[];
  /** By resource name, which is the number of the database and the key. */
  readonly values: ReadonlyMap<string, Value>;
  readonly databases: readonly number[];
}

/** Key names, whatever their database. `'all'` stands for a command that can change any key, such as `FLUSHDB`. */
type KeyNames = Set<string> | 'all';

export class SeededKeys<Value> {
  #seed: Seed<Value> | undefined;
  /** Only set while `setup` runs. */
  #setupWrites: SetupWrite[] | undefined;
  #touchedKeys: KeyNames = 'all';
  #firstTouchedKeys: KeyNames | undefined;

  /** Call this before the data of the last schedule is flushed. */
  beginSetup(): void {
    if (this.#seed !== undefined) this.#firstTouchedKeys ??= this.#touchedKeys;
    this.#touchedKeys = 'all';
    this.#setupWrites = [];
  }

  /** Returns false if `setup` has turned out to vary, so that the outcomes of earlier schedules lack keys. */
  endSetup(startMs: number, readValues: () => ReadonlyMap<string, Value>): boolean {
    const writes = this.#setupWrites ?? [];
    this.#setupWrites = undefined;
    if (this.#firstTouchedKeys === 'all') return true;
    this.#touchedKeys = new Set(this.#firstTouchedKeys);
    if (this.#seed?.startMs !== startMs) {
      const values = readValues();
      const databases = [...new Set([...values.keys()].map((name) => Number.parseInt(name, 10)))];
      this.#seed = { startMs, writes, values, databases };
    }
    if (areSameWrites(writes, this.#seed.writes)) return true;
    const hasLeftOutKeys = [...this.#seed.values.keys()].some(
      (name) => this.findSeededValue(name) !== undefined,
    );
    this.#firstTouchedKeys = this.#touchedKeys = 'all';
    return !hasLeftOutKeys;
  }

  /** Call this for each command that may write. */
  recordWrite(db: number, argv: readonly ByteString[], listKeys: () => readonly string[] | 'all'): void {
    this.#setupWrites?.push({ db, argv });
    if (this.#touchedKeys === 'all') return;
    const keys = listKeys();
    if (keys === 'all') this.#touchedKeys = keys;
    else for (const key of keys) this.#touchedKeys.add(key);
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

export function areSameWrites(ones: readonly SetupWrite[], others: readonly SetupWrite[]): boolean {
  const isSame = ({ db, argv }: SetupWrite, other: SetupWrite) => {
    if (db !== other.db || argv.length !== other.argv.length) return false;
    // `every` takes several times as long, and this visits each seeded key in each schedule.
    for (let at = 0; at < argv.length; at++) if (argv[at] !== other.argv[at]) return false;
    return true;
  };
  return ones.length === others.length && ones.every((one, at) => isSame(one, others[at]!));
}
