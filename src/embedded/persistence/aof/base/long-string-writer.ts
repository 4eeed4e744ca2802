/**
 * Writes a very long string to an AOF base file in chunks, as a batch of its own. This takes two passes over the
 * string, because the batch's checksum must be written before it.
 */
import { type ByteString, bytes } from '../../../../base/bytes.ts';
import { Crc64 } from '../../../rdb/crc64.ts';
import { RequestWriter } from '../../../wire/request-writer.ts';
import type { LargeValueWriter } from '../../snapshot/dataset-encoder.ts';
import { formatChecksumLine } from '../file/batch.ts';

const CHUNK_BYTES = 128 * 1024;

export interface LongStringKeyInfo {
  readonly database: number;
  readonly key: ByteString;
  /** The command that sets the key's TTL, if it has one. */
  readonly expiryCommand: readonly ByteString[] | undefined;
}

export class LongStringWriter implements LargeValueWriter {
  readonly #text: ByteString;
  readonly #bytesBeforeValue: Buffer;
  readonly #bytesAfterValue: Buffer;
  readonly #checksum = new Crc64();
  #isChecksumWritten = false;
  #offset = 0;
  #readyChunk: Buffer | undefined;

  constructor(text: ByteString, { database, key, expiryCommand }: LongStringKeyInfo) {
    this.#text = text;
    const head = new RequestWriter();
    head.writeCommand([bytes('SELECT'), bytes(String(database))]);
    head.writeString(`*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${text.length}\r\n`);
    this.#bytesBeforeValue = head.view();
    const tail = new RequestWriter();
    tail.writeString('\r\n');
    if (expiryCommand !== undefined) tail.writeCommand(expiryCommand);
    this.#bytesAfterValue = tail.view();
    this.#checksum.update(this.#bytesBeforeValue);
  }

  step(): boolean {
    const chunk = Buffer.from(this.#text.slice(this.#offset, this.#offset + CHUNK_BYTES), 'latin1');
    this.#offset += chunk.length;
    const isOver = this.#offset === this.#text.length;
    if (this.#isChecksumWritten) {
      this.#readyChunk = isOver ? Buffer.concat([chunk, this.#bytesAfterValue]) : chunk;
      return !isOver;
    }
    this.#checksum.update(chunk);
    if (!isOver) return true;
    const sum = this.#checksum.update(this.#bytesAfterValue).digest().readUInt32LE(0);
    const length = this.#bytesBeforeValue.length + this.#text.length + this.#bytesAfterValue.length;
    this.#readyChunk = Buffer.concat([Buffer.from(formatChecksumLine(length, sum)), this.#bytesBeforeValue]);
    this.#isChecksumWritten = true;
    this.#offset = 0;
    return true;
  }

  take(): Buffer | undefined {
    const ready = this.#readyChunk;
    this.#readyChunk = undefined;
    return ready;
  }

  /** Strings are immutable, so there is nothing to release. */
  end(): void {}
}
