/**
 * A copy of the server's data, which many schedules start from. Cloning every collection each time would make a schedule pay for
 * keys that it never uses. So the server borrows the values of a second copy, and only those that a command has named are cloned again.
 * So are all hashes whose fields have a TTL, because a command such as `SORT` deletes expired fields without naming their key.
 *
 * The index of keys is copied as a whole, which takes a few nanoseconds per key and keeps the order of `SCAN` and `RANDOMKEY`.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Command } from '../../../embedded/core/command/command.ts';
import { keyPositions } from '../../../embedded/core/command/key-spec.ts';
import type { Core } from '../../../embedded/core/core.ts';
import type { Database } from '../../../embedded/keyspace/database.ts';
import { cloneValue } from '../../../embedded/keyspace/value/value.ts';

export class DataCopy {
  /** No command ever sees these values. */
  readonly original: Core;
  readonly #lender: Core;
  /** The keys whose values the lender may no longer have intact, whatever their database. */
  readonly #usedKeys = new Set<ByteString>();

  constructor(source: Core, createCore: () => Core) {
    this.original = createCore();
    this.#lender = createCore();
    this.original.copyDataFrom(source);
    this.#lender.copyDataFrom(source);
  }

  /** Replaces the data of `server`. Until that data is replaced again, pass each of its commands to `recordCommand`. */
  install(server: Core): void {
    for (const db of this.original.keyspace.databases) if (db.size > 0) this.#repair(db);
    this.#usedKeys.clear();
    server.copyDataFrom(this.#lender, { sharesValues: true });
  }

  /** Reads count too, because some change a value: `PFCOUNT` caches its result. */
  recordCommand(command: Command, argv: readonly ByteString[]): void {
    for (const at of keyPositions(command.keys ?? [], argv) ?? []) this.#usedKeys.add(argv[at]!);
  }

  #repair(original: Database): void {
    const lender = this.#lender.keyspace.databases[original.index]!;
    for (const key of [...this.#usedKeys, ...this.original.fieldExpiry.keysIn(original)]) {
      const value = original.peekIgnoringExpiry(key)?.value;
      if (typeof value !== 'object') continue;
      lender.put(key, cloneValue(value));
      lender.setAccessStamp(key, original.accessStampOf(key) as number);
    }
  }
}
