/**
 * A copy of the server's data, which many schedules start from. Cloning every collection each time would make a schedule pay for
 * keys that it never uses. So the server borrows the values of a second copy, and only those that it may have changed are cloned again.
 *
 * The index of keys is copied as a whole, which takes a few nanoseconds per key and keeps the order of `SCAN` and `RANDOMKEY`.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { type Command, FLAGS } from '../../../embedded/core/command/command.ts';
import { keyPositions } from '../../../embedded/core/command/key-spec.ts';
import type { Core } from '../../../embedded/core/core.ts';
import { cloneValue } from '../../../embedded/keyspace/value/value.ts';

export class DataCopy {
  /** No command ever sees these values. */
  readonly original: Core;
  readonly #lender: Core;
  /** The keys whose values the lender may no longer have intact, whatever their database. */
  #usedKeys: Set<ByteString> | 'all' = 'all';

  constructor(source: Core, createCore: () => Core) {
    this.original = createCore();
    this.#lender = createCore();
    this.original.copyDataFrom(source);
  }

  /** Replaces the data of `server`. Until that data is dropped, pass each of its commands to `recordCommand`. */
  install(server: Core): void {
    if (this.#usedKeys === 'all') this.#lender.copyDataFrom(this.original);
    else this.#repair(this.#usedKeys);
    this.#usedKeys = new Set();
    server.copyDataFrom(this.#lender, { sharesValues: true });
  }

  /** Reads count too, because some change a value: `PFCOUNT` caches its result. */
  recordCommand(command: Command, argv: readonly ByteString[]): void {
    if (this.#usedKeys === 'all') return;
    const positions = keyPositions(command.keys ?? [], argv) ?? [];
    if (positions.length === 0 && command.mask & FLAGS.write) this.#usedKeys = 'all';
    else for (const at of positions) this.#usedKeys.add(argv[at]!);
  }

  #repair(usedKeys: ReadonlySet<ByteString>): void {
    const { keyspace, fieldExpiry } = this.original;
    for (const db of keyspace.databases.filter(({ size }) => size > 0)) {
      const lender = this.#lender.keyspace.databases[db.index]!;
      // A hash can lose its expired fields although no command names it.
      for (const key of [...usedKeys, ...fieldExpiry.candidateKeysIn(db)]) {
        const value = db.peekIgnoringExpiry(key)?.value;
        if (typeof value !== 'object') continue;
        lender.put(key, cloneValue(value));
        lender.setAccessStamp(key, db.accessStampOf(key) as number);
      }
    }
  }
}
