/** Lists the keys of all databases for the Data panel, each compared with its state before the script ran. */
import { type ByteString, toText } from '../../../base/bytes.ts';
import { quoteArgument } from '../../../base/split-arguments.ts';
import type { Effect } from '../../../embedded/core/command/effect.ts';
import { keysWrittenBy } from '../../../embedded/core/command/written-key.ts';
import type { Engine } from '../../../embedded/engine/engine.ts';
import { toResp2Reply } from '../../../embedded/wire/format-reply.ts';
import { EngineDebugDataset } from '../../debugger/engine-debug-dataset.ts';
import type { Key, KeyList } from '../protocol.ts';
import { compareKey, pickChangedFirst } from './difference.ts';
import { type Extent, type KeySnapshot, type ReadOnlyCaller, readKey } from './key-reader.ts';
import { truncateText } from './truncate.ts';

const MAX_KEYS = 100;
/** Matches control characters, and what invalid UTF-8 decodes to. */
const UNPRINTABLE_PATTERN = /^$|[\p{C}\uFFFD]/u;

type DataReader = Pick<EngineDebugDataset, 'read' | 'usedDatabases'>;

export class KeyLister {
  readonly #engine: Engine;
  readonly #initial: DataReader;
  readonly #initialNamesByDb: ReadonlyMap<number, ReadonlySet<ByteString>>;
  readonly #initialKeys = new Map<`${Extent} ${number} ${string}`, KeySnapshot | undefined>();

  /** @param engine contains the data as it was before the script */
  constructor(engine: Engine) {
    this.#engine = engine;
    this.#initial = createReader(engine);
    this.#initialNamesByDb = new Map(
      this.#initial.usedDatabases.map((db) => [db, new Set(listNames(this.#initial, db))]),
    );
  }

  /**
   * Adds the names that these effects may have written, in any database: MOVE and COPY write to another one than they run
   * in. A command without keys, such as FLUSHALL or SWAPDB, may write all of them.
   */
  collectWrittenNames(effects: readonly Effect[], written = new Set<ByteString>()): Set<ByteString> {
    for (const { argv } of effects) {
      const keys = keysWrittenBy(this.#engine.core.commands, argv);
      for (const names of keys === 'any' ? this.#initialNamesByDb.values() : [keys])
        for (const name of names) written.add(name);
    }
    return written;
  }

  /** Lists the keys at a step of the script. Without arguments, it lists the initial keys. */
  listAtStep(now = this.#initial, effects: readonly Effect[] = []): KeyList {
    return this.#list(now, this.collectWrittenNames(effects), (before, readNow, extent) => [
      before,
      extent === 'preview' ? before : readNow(),
    ]);
  }

  /**
   * Lists the console's keys. TTLs are rounded up to whole seconds, and a key isn't marked as changed just because its
   * TTL has counted down.
   */
  listForConsole(engine: Engine, written: ReadonlySet<ByteString>, elapsedMs: number): KeyList {
    const aged = (key: KeySnapshot | undefined, byMs: number): KeySnapshot | undefined =>
      key?.ttlMs === undefined ? key : { ...key, ttlMs: Math.ceil((key.ttlMs - byMs) / 1000) * 1000 };
    return this.#list(createReader(engine), written, (initial, readNow, extent) => {
      const before = aged(initial, elapsedMs);
      return [before, extent === 'whole' ? aged(readNow(), 0) : readNow() && before];
    });
  }

  /** Lists up to {@link MAX_KEYS} keys by database and name. If there are more, written keys take priority. */
  #list(
    now: DataReader,
    written: ReadonlySet<ByteString>,
    versionsOf: (
      initial: KeySnapshot | undefined,
      readNow: () => KeySnapshot | undefined,
      extent: Extent,
    ) => readonly [before: KeySnapshot | undefined, now: KeySnapshot | undefined],
  ): KeyList {
    const databases = [...new Set([...this.#initialNamesByDb.keys(), ...now.usedDatabases])].sort(
      (a, b) => a - b,
    );
    const all = databases.flatMap((db) => {
      const initial = this.#initialNamesByDb.get(db) ?? new Set();
      const names = [...new Set([...initial, ...listNames(now, db)])].sort();
      return names.map((name) => ({
        db,
        name,
        change: written.has(name) || !initial.has(name) || undefined,
      }));
    });
    const chosen = pickChangedFirst(all, MAX_KEYS);
    const keys = chosen.flatMap(({ db, name, change }): Key | [] => {
      const extent = change ? 'whole' : 'preview';
      const readNow = () => readKey(callerFor(now, db), name, extent);
      const key = compareKey(
        truncateText(UNPRINTABLE_PATTERN.test(toText(name)) ? quoteArgument(name) : toText(name)),
        ...versionsOf(this.#readInitialKey(db, name, extent), readNow, extent),
      );
      return key === undefined ? [] : { db, ...key };
    });
    return { keys, hiddenKeyCount: all.length - chosen.length };
  }

  #readInitialKey(db: number, name: ByteString, extent: Extent): KeySnapshot | undefined {
    const id = `${extent} ${db} ${name}` as const;
    if (!this.#initialKeys.has(id))
      this.#initialKeys.set(id, readKey(callerFor(this.#initial, db), name, extent));
    return this.#initialKeys.get(id);
  }
}

/** Reads from a copy of the engine, so that the reads don't show up in its statistics or in MONITOR. */
function createReader(engine: Engine): DataReader {
  return new EngineDebugDataset(engine, { mode: { readonly: true } }, () => {});
}

function callerFor(reader: DataReader, db: number): ReadOnlyCaller {
  return (...argv) => toResp2Reply(reader.read(db, argv.flat() as ByteString[]));
}

function listNames(reader: DataReader, db: number): readonly ByteString[] {
  return callerFor(reader, db)('KEYS', '*') as readonly ByteString[];
}
