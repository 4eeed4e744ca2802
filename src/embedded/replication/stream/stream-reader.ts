/**
 * Parses a replication stream into single commands and transactions (`StreamUnit`), from chunks that may end anywhere.
 */
import { type ByteString, toUpper } from '../../../base/bytes.ts';
import type { Effect } from '../../core/command/effect.ts';
import { ANY_DATABASE } from '../../wire/command-stream.ts';
import { RequestDecoder } from '../../wire/decoder.ts';
import { NameTable } from '../../wire/name-table.ts';
import type { StreamUnit } from './replication-feed.ts';

const EMPTY_NAME_TABLE = new NameTable<never>(new Map());

export class StreamReader {
  readonly #decoder = new RequestDecoder(EMPTY_NAME_TABLE);
  /** The bytes of an incomplete unit from earlier chunks. */
  #partialUnit: Buffer[] = [];
  #pendingEffects: Effect[] = [];
  #database = ANY_DATABASE;
  #isInTransaction = false;

  constructor() {
    this.#decoder.maxBulkBytes = Number.MAX_SAFE_INTEGER;
  }

  /**
   * Consumes a chunk, and yields the units that are complete. The caller must not modify the chunk afterwards.
   * @throws ProtocolError if the input isn't valid RESP
   */
  *read(bytes: Buffer, atMs: number): IterableIterator<StreamUnit> {
    const decoder = this.#decoder;
    decoder.feed(bytes, 0, bytes.length);
    let start = 0;
    while (decoder.next()) {
      if (!this.#addToUnit(decoder.argv)) continue;
      const end = bytes.length - decoder.pendingBytes;
      const group = this.#pendingEffects;
      this.#pendingEffects = [];
      yield { group, bytes: this.#prependPartialUnit(bytes.subarray(start, end)), atMs };
      start = end;
    }
    decoder.copyUnreadInput();
    if (start < bytes.length) this.#partialUnit.push(bytes.subarray(start));
  }

  #prependPartialUnit(rest: Buffer): Buffer {
    if (this.#partialUnit.length === 0) return rest;
    const whole = Buffer.concat([...this.#partialUnit, rest]);
    this.#partialUnit = [];
    return whole;
  }

  /**
   * Adds a command to the current unit, which is either a single command or a whole MULTI/EXEC transaction. Returns
   * true if the unit is now complete. A SELECT is treated as part of the unit that comes after it.
   */
  #addToUnit(argv: readonly ByteString[]): boolean {
    const name = toUpper(argv[0]!);
    if (name === 'SELECT') {
      this.#database = Number(argv[1]);
      return false;
    }
    if (name === 'MULTI') this.#isInTransaction = true;
    else if (name === 'EXEC') this.#isInTransaction = false;
    else this.#pendingEffects.push({ db: this.#database, argv });
    return !this.#isInTransaction;
  }
}
