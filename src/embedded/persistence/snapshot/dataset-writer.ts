/**
 * Writes a point-in-time copy of the dataset in chunks, without forking, while commands keep running. Before a command
 * modifies a key that hasn't been written yet, that key is written first. This works because the keys in a file can be
 * in any order.
 */
import type { Core } from '../../core/core.ts';
import { KeyWalk, type WalkedKey } from '../../keyspace/key-walk.ts';
import type { RdbDialect } from '../../rdb/rdb-version.ts';
import type { ChunkSource, DatasetEncoder, LargeValueWriter } from './dataset-encoder.ts';
import { isLarge } from './large-rdb-value.ts';
import { RdbEncoder } from './rdb-encoder.ts';

/** The largest chunk that `next` returns. */
const MAX_CHUNK_BYTES = 256 * 1024;

export interface DatasetWriterOptions {
  /**
   * Set if the caller writes everything synchronously, so that nothing can change meanwhile. Large values then use
   * redis-server's encodings too. Default false.
   */
  readonly isSynchronous?: boolean;
  /** The output format. By default, it is RDB. */
  readonly encoder?: DatasetEncoder;
  /** The RDB version to write. By default, it is that of the server that the engine emulates. */
  readonly dialect?: RdbDialect;
  /** Ends the walk at once, after which `next` throws. */
  readonly signal?: AbortSignal | undefined;
}

export class DatasetWriter {
  readonly #isSynchronous: boolean;
  readonly #encoder: DatasetEncoder;
  readonly #signal: AbortSignal | undefined;
  #walks: readonly KeyWalk[];
  readonly #isFull = (): boolean => this.#encoder.isFull();
  /** Large values waiting to be written, because the walk has reached them or a command was about to change them. */
  readonly #queuedLargeValues: LargeValueWriter[] = [];
  /** The large value being written. Nothing else may be written until it is complete. */
  #currentLargeValue: LargeValueWriter | undefined;
  /** The output that is ready. `#readyOutputOffset` is how much of it `next` has returned. */
  #readyOutput: Buffer | undefined;
  #readyOutputOffset = 0;
  #currentWalkIndex = 0;
  #isFinished = false;
  /** The number of keys at the start. */
  readonly initialKeyCount: number;
  keysWritten = 0;

  constructor(core: Core, { isSynchronous = false, dialect, encoder, signal }: DatasetWriterOptions = {}) {
    core.replication.ifCreated?.applyReceivedWrites();
    this.#isSynchronous = isSynchronous;
    this.#signal = signal;
    signal?.addEventListener('abort', () => this.end());
    this.#encoder = encoder ?? new RdbEncoder(core, { dialect });
    this.initialKeyCount = core.keyspace.databases.reduce((sum, db) => sum + db.size, 0);
    this.#encoder.begin();
    this.#walks = core.keyspace.databases
      .filter((db) => db.size > 0)
      .map((db) => {
        const visit = (found: WalkedKey): void => this.#writeKey(db.index, found);
        // When everything is written synchronously, no command can run meanwhile, so the walk needn't be notified of
        // changes.
        return isSynchronous ? new KeyWalk(db, visit) : db.startWalk(visit);
      });
  }

  /** Returns the next chunk, or undefined after the last one. The chunk is never overwritten. */
  next(): Buffer | undefined {
    this.#signal?.throwIfAborted();
    while (this.#readyOutput === undefined) {
      if (this.#isFinished) return undefined;
      this.#writeStep();
    }
    const chunk = this.#readyOutput.subarray(
      this.#readyOutputOffset,
      this.#readyOutputOffset + MAX_CHUNK_BYTES,
    );
    this.#readyOutputOffset += chunk.length;
    if (this.#readyOutputOffset === this.#readyOutput.length) this.#readyOutput = undefined;
    if (!this.#isFinished) this.#encoder.checksum?.update(chunk);
    return chunk;
  }

  /** Stops tracking changes to the data, and lets go of it. It must be called at the end, even after a failure. */
  end(): void {
    this.#isFinished = true;
    this.#currentLargeValue?.end();
    this.#currentLargeValue = undefined;
    for (const large of this.#queuedLargeValues.splice(0)) large.end();
    for (const walk of this.#walks) walk.end();
    this.#walks = [];
  }

  #writeStep(): void {
    const form = this.#encoder;
    if (this.#currentLargeValue !== undefined) {
      const open = this.#currentLargeValue;
      if (!open.step()) this.#currentLargeValue = undefined;
      this.#takeOutput(open);
    } else if (this.#queuedLargeValues.length > 0) {
      this.#takeOutput(form);
      this.#currentLargeValue = this.#queuedLargeValues.shift();
    } else if (this.#currentWalkIndex < this.#walks.length) {
      if (!this.#walks[this.#currentWalkIndex]!.step(this.#isFull)) this.#currentWalkIndex++;
      if (this.#isFull()) this.#takeOutput(form);
    } else {
      form.end();
      this.#takeOutput(form);
      this.#isFinished = true;
    }
  }

  #takeOutput(source: ChunkSource): void {
    this.#readyOutput = source.take();
    this.#readyOutputOffset = 0;
  }

  #writeKey(index: number, found: WalkedKey): void {
    this.keysWritten++;
    const large =
      !this.#isSynchronous && isLarge(found.value) ? this.#encoder.beginLargeValue(index, found) : undefined;
    if (large === undefined) this.#encoder.writeKey(index, found);
    else this.#queuedLargeValues.push(large);
  }
}

/** Serialises all data synchronously into an RDB buffer. */
export function writeRdbSync(core: Core): Buffer {
  const writer = new DatasetWriter(core, { isSynchronous: true });
  const chunks: Buffer[] = [];
  try {
    for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) chunks.push(chunk);
  } finally {
    writer.end();
  }
  return Buffer.concat(chunks);
}
