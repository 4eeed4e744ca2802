/**
 * A HyperLogLog (sketch) in Redis's format, which is stored as a string: `HYLL`, the encoding (0 for dense, 1 for
 * sparse), three unused bytes, the cached cardinality (whose highest bit marks it as stale), and the registers. The
 * dense encoding uses 6 bits per register. The sparse encoding is run-length encoded, and is used while the sketch is
 * small.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { writeLatin1 } from '../../../base/memory/latin1.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { type StringValue, stringLength, textOf, viewOf } from '../../keyspace/value/string.ts';
import { MAX_JS_STRING_LENGTH, StringBuffer } from '../../keyspace/value/string-buffer.ts';
import { mergeDense, writeDense } from './dense-encoding.ts';
import { REGISTER_COUNT } from './element-hash.ts';
import { estimateFromRegisters } from './estimate.ts';
import {
  MAX_SPARSE_VALUE,
  MAX_VALUE_RUN_LENGTH,
  opcodeBytesAt,
  runLengthAt,
  runValueAt,
  sizeOfRun,
  writeRun,
} from './sparse-encoding.ts';

/** The bytes `HYLL`. */
const MAGIC = 0x48594c4c;
const HEADER_BYTES = 16;
const ENCODING_OFFSET = 4;
const CARDINALITY_OFFSET = 8;
const STALE_FLAG_OFFSET = 15;
const DENSE_ENCODING = 0;
const SPARSE_ENCODING = 1;
export const DENSE_BYTES = HEADER_BYTES + (REGISTER_COUNT * 6) / 8;
/**
 * The most that the sparse encoding can grow when one register is set, which can split a run of zeros into three runs.
 */
const MAX_SPARSE_GROWTH_BYTES = 3;
/** The number of runs around a change that are checked for merging with a neighbour. */
const MAX_RUNS_TO_MERGE = 5;

const NOT_HYPERLOGLOG = new ErrorReply('WRONGTYPE Key is not a valid HyperLogLog string value.');
export const CORRUPTED = new ErrorReply('INVALIDOBJ Corrupted HLL object detected');

/**
 * Scratch buffer for modifying small sketches, which are stored as strings. Allocating a new Buffer each time would
 * take longer than the modification itself.
 */
const scratchBuffer = Buffer.alloc(MAX_JS_STRING_LENGTH);

/** Returns a string value's bytes. @throws ErrorReply if the value isn't a HyperLogLog */
export function sketchBytes(value: StringValue): Buffer {
  return validateSketch(value, viewOf(value));
}

function validateSketch(value: StringValue, bytes: Buffer, length = bytes.length): Buffer {
  const isSketch =
    typeof value !== 'number' &&
    length >= HEADER_BYTES &&
    bytes.readUInt32BE(0) === MAGIC &&
    (bytes[ENCODING_OFFSET] === SPARSE_ENCODING ||
      (bytes[ENCODING_OFFSET] === DENSE_ENCODING && length === DENSE_BYTES));
  if (!isSketch) throw NOT_HYPERLOGLOG;
  return bytes;
}

export class Sketch {
  #bytes: Buffer;
  #length: number;
  /** Whether `#bytes` still belongs to a stored value, and must be copied before the first change. */
  #isBorrowed: boolean;
  /**
   * Where `#findRun` can resume its search instead of starting from the beginning: the byte offset of an earlier run, and
   * that run's first register. The run is far enough back that the last change can't have moved it.
   */
  #resumeOffset = HEADER_BYTES;
  #resumeRegister = 0;
  /** The lowest register for which `#findRun` may resume from `#resumeOffset`. */
  #minResumableRegister = 0;

  private constructor(bytes: Buffer, length: number, isBorrowed = false) {
    this.#bytes = bytes;
    this.#length = length;
    this.#isBorrowed = isBorrowed;
  }

  static empty(): Sketch {
    scratchBuffer.writeUInt32BE(MAGIC);
    scratchBuffer.fill(0, ENCODING_OFFSET, HEADER_BYTES);
    scratchBuffer[ENCODING_OFFSET] = SPARSE_ENCODING;
    return new Sketch(scratchBuffer, writeRun(scratchBuffer, HEADER_BYTES, 0, REGISTER_COUNT));
  }

  /**
   * Opens the sketch in a value, without modifying the value. Small sketches share a scratch buffer, so call `intoBuffer`
   * before opening another.
   * @throws ErrorReply if the value isn't a HyperLogLog
   */
  static of(value: StringValue): Sketch {
    const length = stringLength(value);
    if (length > MAX_JS_STRING_LENGTH) return new Sketch(sketchBytes(value), length, true);
    writeLatin1(scratchBuffer, textOf(value), 0);
    return new Sketch(validateSketch(value, scratchBuffer, length), length);
  }

  get isSparse(): boolean {
    return this.#bytes[ENCODING_OFFSET] === SPARSE_ENCODING;
  }

  /** Returns the sketch's bytes as a value to store. The sketch must not be used afterwards. */
  intoBuffer(): StringBuffer {
    this.#copyOnWrite();
    return StringBuffer.fromBuffer(this.#bytes, this.#length);
  }

  /**
   * Raises a register to `value`. Returns false if it was already at least that high.
   * @throws ErrorReply if the sketch is corrupt
   */
  raiseRegister(register: number, value: number, maxSparseBytes: number): boolean {
    if (this.isSparse) {
      const did = value > MAX_SPARSE_VALUE ? 'full' : this.#raiseSparse(register, value, maxSparseBytes);
      if (did !== 'full') return did;
      this.convertToDense();
    }
    this.#copyOnWrite();
    return raiseDense(this.#bytes, register, value);
  }

  /** Sets all registers. None may be lower than its current value. @throws ErrorReply if the sketch is corrupt */
  raiseRegisters(registers: Uint8Array, maxSparseBytes: number): void {
    for (let register = 0; register < REGISTER_COUNT && this.isSparse; register++) {
      const value = registers[register]!;
      if (value > 0) this.raiseRegister(register, value, maxSparseBytes);
    }
    if (this.isSparse) return;
    this.#copyOnWrite();
    writeDense(this.#bytes.subarray(HEADER_BYTES), registers);
  }

  /** Converts the sketch to the dense encoding. @throws ErrorReply if it is corrupt */
  convertToDense(): void {
    if (!this.isSparse) return;
    const dense = Buffer.allocUnsafeSlow(DENSE_BYTES);
    this.#bytes.copy(dense, 0, 0, HEADER_BYTES);
    dense[ENCODING_OFFSET] = DENSE_ENCODING;
    writeDense(dense.subarray(HEADER_BYTES), registersOf(this.#bytes.subarray(0, this.#length)));
    this.#bytes = dense;
    this.#length = dense.length;
    this.#isBorrowed = false;
  }

  /** Marks the stored cardinality as out of date. */
  invalidateCardinality(): void {
    this.#copyOnWrite();
    invalidateCardinality(this.#bytes);
  }

  /** Copies the buffer before the first write if it is shared, leaving room to grow. */
  #copyOnWrite(): void {
    if (!this.#isBorrowed) return;
    const own = Buffer.allocUnsafeSlow(this.#length + (this.isSparse ? MAX_SPARSE_GROWTH_BYTES : 0));
    this.#bytes.copy(own, 0, 0, this.#length);
    this.#bytes = own;
    this.#isBorrowed = false;
  }

  #raiseSparse(register: number, value: number, maxBytes: number): boolean | 'full' {
    const { at, first, previousAt } = this.#findRun(register);
    const content = this.#bytes;
    const held = runValueAt(content, at);
    if (held >= value) return false;
    const oldSize = opcodeBytesAt(content, at);
    const before = register - first;
    const after = runLengthAt(content, at) - before - 1;
    const size = sizeOfRun(held, before) + 1 + sizeOfRun(held, after);
    if (size > oldSize && this.#length + size - oldSize > maxBytes) return 'full';
    this.#copyOnWrite();
    this.#resizeRun(at, oldSize, size);
    let end = before > 0 ? writeRun(this.#bytes, at, held, before) : at;
    end = writeRun(this.#bytes, end, value, 1);
    if (after > 0) writeRun(this.#bytes, end, held, after);
    this.#mergeRunsFrom(previousAt);
    return true;
  }

  /**
   * Finds the run containing a register. Returns the run's byte offset, its first register, and the offset of the
   * previous run.
   * @throws ErrorReply if the sketch is corrupt
   */
  #findRun(register: number): { readonly at: number; readonly first: number; readonly previousAt: number } {
    const content = this.#bytes;
    const isLater = register >= this.#minResumableRegister;
    let at = isLater ? this.#resumeOffset : HEADER_BYTES;
    let first = isLater ? this.#resumeRegister : 0;
    let [previousAt, previousFirst, passedAt, passedFirst] = [at, first, at, first];
    for (;;) {
      if (at >= this.#length) throw CORRUPTED;
      const end = first + runLengthAt(content, at);
      if (register < end) break;
      passedAt = previousAt;
      passedFirst = previousFirst;
      previousAt = at;
      previousFirst = first;
      first = end;
      at += opcodeBytesAt(content, at);
    }
    // Setting this register may merge the previous run with its neighbour, so the next search must resume from the run
    // before the previous one.
    const hasPassed = passedAt < previousAt;
    this.#resumeOffset = hasPassed ? passedAt : HEADER_BYTES;
    this.#resumeRegister = hasPassed ? passedFirst : 0;
    this.#minResumableRegister = hasPassed ? previousFirst : 0;
    return { at, first, previousAt };
  }

  /** Resizes the run at a position from `oldSize` to `size` bytes, shifting the later runs. */
  #resizeRun(at: number, oldSize: number, size: number): void {
    const length = this.#length + size - oldSize;
    if (length > this.#bytes.length) {
      const grown = Buffer.allocUnsafeSlow(this.#bytes.length * 2);
      this.#bytes.copy(grown, 0, 0, this.#length);
      this.#bytes = grown;
    }
    this.#bytes.copyWithin(at + size, at + oldSize, this.#length);
    this.#length = length;
  }

  /**
   * Merges adjacent runs with the same value, exactly as far as Redis does, so that the resulting bytes are identical.
   */
  #mergeRunsFrom(start: number): void {
    const content = this.#bytes;
    let at = start;
    for (let left = MAX_RUNS_TO_MERGE; left > 0 && at < this.#length; left--) {
      const value = runValueAt(content, at);
      const next = at + opcodeBytesAt(content, at);
      const together = runLengthAt(content, at) + (next < this.#length ? runLengthAt(content, next) : 0);
      const fits = value > 0 && next < this.#length && runValueAt(content, next) === value;
      if (fits && together <= MAX_VALUE_RUN_LENGTH) {
        writeRun(content, at, value, together);
        content.copyWithin(next, next + 1, this.#length);
        this.#length--;
      } else at = next;
    }
  }
}

/** Raises a register of a dense sketch to `value`. Returns false if it was already that high. */
export function raiseDense(bytes: Buffer, register: number, value: number): boolean {
  const bit = register * 6;
  const at = HEADER_BYTES + (bit >> 3);
  const shift = bit & 7;
  const pair = bytes[at]! | ((bytes[at + 1] ?? 0) << 8);
  if (((pair >> shift) & 63) >= value) return false;
  const changed = (pair & ~(63 << shift)) | (value << shift);
  bytes[at] = changed & 0xff;
  // The last register ends on the last byte, so there is no following byte to write.
  if (at + 1 < bytes.length) bytes[at + 1] = changed >> 8;
  return true;
}

/** Unpacks a sketch's registers, one per byte. @throws ErrorReply if the sketch is corrupt */
export function registersOf(bytes: Buffer): Uint8Array {
  const registers = new Uint8Array(REGISTER_COUNT);
  mergeSketch(registers, bytes);
  return registers;
}

/** Merges a sketch into `registers`, keeping the maximum of each. @throws ErrorReply if the sketch is corrupt */
export function mergeSketch(registers: Uint8Array, bytes: Buffer): void {
  if (isDense(bytes)) {
    mergeDense(registers, bytes.subarray(HEADER_BYTES));
    return;
  }
  let register = 0;
  for (let at = HEADER_BYTES; at < bytes.length; at += opcodeBytesAt(bytes, at)) {
    const end = register + runLengthAt(bytes, at);
    if (end > REGISTER_COUNT) throw CORRUPTED;
    const value = runValueAt(bytes, at);
    if (value === 0) register = end;
    for (; register < end; register++) if (value > registers[register]!) registers[register] = value;
  }
  if (register !== REGISTER_COUNT) throw CORRUPTED;
}

export function isDense(bytes: Buffer): boolean {
  return bytes[ENCODING_OFFSET] === DENSE_ENCODING;
}

/** Estimates the number of distinct elements. @throws ErrorReply if the sketch is corrupt */
export function estimateCardinality(bytes: Buffer): number {
  return estimateFromRegisters(registersOf(bytes));
}

/** Returns the cached cardinality, or undefined if it is stale. */
export function cachedCardinality(bytes: Buffer): number | undefined {
  if (bytes[STALE_FLAG_OFFSET]! & 0x80) return undefined;
  return Number(bytes.readBigUInt64LE(CARDINALITY_OFFSET));
}

export function writeCardinality(bytes: Buffer, cardinality: number): void {
  bytes.writeBigUInt64LE(BigInt(cardinality), CARDINALITY_OFFSET);
}

export function invalidateCardinality(bytes: Buffer): void {
  bytes[STALE_FLAG_OFFSET] = bytes[STALE_FLAG_OFFSET]! | 0x80;
}

/**
 * Formats the runs for PFDEBUG DECODE: `z:5` for zeros, `Z:500` for a long run of zeros, and `v:3,2` for other values.
 */
export function describeRuns(content: Buffer): ByteString {
  const words: string[] = [];
  for (let at = HEADER_BYTES; at < content.length; at += opcodeBytesAt(content, at)) {
    const length = runLengthAt(content, at);
    const value = runValueAt(content, at);
    if (value > 0) words.push(`v:${value},${length}`);
    else words.push(`${opcodeBytesAt(content, at) === 2 ? 'Z' : 'z'}:${length}`);
  }
  return bytes(words.join(' '));
}
