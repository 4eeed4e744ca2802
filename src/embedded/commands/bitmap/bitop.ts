/** BITOP: combines string values bit by bit, and stores the result. */
import { type ByteString, EMPTY } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { arg } from '../../core/command/command.ts';
import { keyAt, keyRange } from '../../core/command/key-spec.ts';
import { command } from '../../core/run/handler.ts';
import type { Database } from '../../keyspace/database.ts';
import { lookUpStringForRead, type StringValue, stringLength, textOf } from '../../keyspace/value/string.ts';
import { StringBuffer } from '../../keyspace/value/string-buffer.ts';
import { forEachChunk } from './chunk.ts';

const NOT_NEEDS_ONE_SOURCE = new ErrorReply('ERR BITOP NOT must be called with a single source key.');

const WORD_BYTES = 4;
/** Values are padded to blocks of four words. Unrolling the loops to that size saves a third of their time. */
const BLOCK_BYTES = 4 * WORD_BYTES;

/** Combines a source's 32-bit words into the corresponding words of the result. */
type Combine = (result: Int32Array, source: Int32Array) => void;

/** The loops count down, because reading a typed array's length is a call until V8 has fully optimised them. */
const OPERATIONS: Readonly<Record<'AND' | 'OR' | 'XOR', Combine>> = {
  AND: (result, source) => {
    for (let i = source.length - 4; i >= 0; i -= 4) {
      result[i]! &= source[i]!;
      result[i + 1]! &= source[i + 1]!;
      result[i + 2]! &= source[i + 2]!;
      result[i + 3]! &= source[i + 3]!;
    }
  },
  OR: (result, source) => {
    for (let i = source.length - 4; i >= 0; i -= 4) {
      result[i]! |= source[i]!;
      result[i + 1]! |= source[i + 1]!;
      result[i + 2]! |= source[i + 2]!;
      result[i + 3]! |= source[i + 3]!;
    }
  },
  XOR: (result, source) => {
    for (let i = source.length - 4; i >= 0; i -= 4) {
      result[i]! ^= source[i]!;
      result[i + 1]! ^= source[i + 1]!;
      result[i + 2]! ^= source[i + 2]!;
      result[i + 3]! ^= source[i + 3]!;
    }
  },
};

/** The operations that compare the first source with the union of the others. */
const FIRST_VS_UNION_OPERATIONS: Readonly<
  Record<'DIFF' | 'DIFF1' | 'ANDOR', (first: number, union: number) => number>
> = {
  DIFF: (first, union) => first & ~union,
  DIFF1: (first, union) => ~first & union,
  ANDOR: (first, union) => first & union,
};

const BASIC_OPERATION_NAMES = ['AND', 'OR', 'XOR', 'NOT'] as const;
const ALL_OPERATION_NAMES = [...BASIC_OPERATION_NAMES, 'DIFF', 'DIFF1', 'ANDOR', 'ONE'] as const;
type Operation = (typeof ALL_OPERATION_NAMES)[number];

export const bitop = command(
  {
    name: 'bitop',
    group: 'bitmap',
    summary: 'Stores the bitwise AND, OR, XOR or NOT of strings, and returns the length of the result.',
    since: '2.6.0',
    complexity: 'O(N) where N is the total length of the strings',
    cost: 'all-inputs',
    arity: -4,
    flags: 'write denyoom',
    acl: 'write bitmap slow',
    keys: [keyAt(2, 'OW UPDATE'), keyRange(3, -1, 1, 'RO ACCESS')],
    syntax:
      'operation<string>(AND|OR|XOR|NOT|DIFF +8.2.0|DIFF1 +8.2.0|ANDOR +8.2.0|ONE +8.2.0) destkey key@1 ...',
    reply: 'integer',
  },
  (ctx, argv) => {
    const operation = (ctx.compat.comparesBitmaps ? ALL_OPERATION_NAMES : BASIC_OPERATION_NAMES).find(
      (name) => isKeyword(argv[1], name),
    );
    if (operation === undefined) throw SYNTAX_ERROR;
    if (operation === 'NOT' && argv.length !== 4) throw NOT_NEEDS_ONE_SOURCE;
    if (operation in FIRST_VS_UNION_OPERATIONS && argv.length === 4)
      throw new ErrorReply(`ERR BITOP ${operation} must be called with at least two source keys.`);
    const sources: StringValue[] = [];
    let length = 0;
    for (let i = 3; i < argv.length; i++) {
      const source = lookUpStringForRead(ctx, arg(argv, i)) ?? EMPTY;
      sources.push(source);
      length = Math.max(length, stringLength(source));
    }
    const target = argv[2];
    if (length > 0) {
      const result = reuseBuffer(ctx.db, target, { sources, length }) ?? allocateWords(length);
      computeBitop(operation, sources, result);
      ctx.db.replace(target, StringBuffer.fromBuffer(result, length));
      ctx.recordWrite('$', 'set', target);
    } else if (ctx.db.delete(target)) ctx.recordWrite('g', 'del', target);
    return length;
  },
);

const paddedLength = (length: number): number => Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES;

/** Avoids the Buffer pool, so that the result is word-aligned and `wordsOf` returns a view instead of a copy. */
const allocateWords = (length: number): Buffer => Buffer.allocUnsafeSlow(paddedLength(length));

/**
 * Returns the memory of the value that the result replaces, if it fits exactly. V8 marks the whole heap after every
 * 64 MB of new buffers, which costs more than the operation itself.
 */
function reuseBuffer(
  db: Database,
  target: ByteString,
  { sources, length }: { readonly sources: readonly StringValue[]; readonly length: number },
): Buffer | undefined {
  const old = db.peekWithoutDeleting(target);
  if (!(old instanceof StringBuffer) || old.length !== length || sources.includes(old)) return undefined;
  db.beforeValueChange(target);
  const { buffer, byteOffset } = old.view();
  return byteOffset === 0 && buffer.byteLength === paddedLength(length) ? Buffer.from(buffer) : undefined;
}

/** Allocates before it writes, so that running out of memory leaves a reused buffer unchanged. */
function computeBitop(operation: Operation, sources: readonly StringValue[], result: Buffer): void {
  if (operation === 'NOT') combineAll(result, sources, undefined);
  else if (operation === 'AND' || operation === 'OR' || operation === 'XOR')
    combineAll(result, sources, OPERATIONS[operation]);
  else if (operation === 'ONE') result.set(bitsSetInExactlyOne(sources, result.length));
  else {
    const first = paddedWords(sources[0] ?? EMPTY, result.length);
    const words = wordsOf(combineAll(result, sources.slice(1), OPERATIONS.OR), 0, result.length);
    const combine = FIRST_VS_UNION_OPERATIONS[operation];
    for (let i = 0; i < words.length; i++) words[i] = combine(first[i]!, words[i]!);
  }
}

/** Computes the bits that are set in exactly one source. */
function bitsSetInExactlyOne(sources: readonly StringValue[], length: number): Buffer {
  const result = combineAll(allocateWords(length), [], OPERATIONS.OR);
  const once = wordsOf(result, 0, result.length);
  const seen = new Int32Array(once.length);
  for (const source of sources)
    paddedWords(source, length).forEach((word, i) => {
      once[i] = (once[i]! & ~word) | (word & ~seen[i]!);
      seen[i] = seen[i]! | word;
    });
  return result;
}

function paddedWords(source: StringValue, length: number): Int32Array {
  const padded = combineAll(allocateWords(length), [source], OPERATIONS.OR);
  return wordsOf(padded, 0, padded.length);
}

/** Fills `result`, a whole number of blocks, with all sources combined, or with one inverted if `combine` is undefined. */
function combineAll(result: Buffer, sources: readonly StringValue[], combine: Combine | undefined): Buffer {
  const size = result.length;
  const first = sources[0] ?? EMPTY;
  if (typeof first === 'object') result.set(first.view());
  else result.latin1Write(textOf(first), 0, size);
  result.fill(0, stringLength(first));
  if (combine === undefined) invert(wordsOf(result, 0, size));
  else for (let i = 1; i < sources.length; i++) combineWith(result, sources[i]!, combine);
  return result;
}

function invert(words: Int32Array): void {
  for (let i = words.length - 1; i >= 0; i--) words[i] = ~words[i]!;
}

/** Combines another source into the result. A shorter source is treated as zero-padded. */
function combineWith(result: Buffer, source: StringValue, combine: Combine): void {
  const length = stringLength(source);
  forEachChunk(source, 0, length, (bytes, at) => {
    const rest = bytes.length % BLOCK_BYTES;
    const whole = bytes.length - rest;
    combine(wordsOf(result, at, whole), wordsOf(bytes, 0, whole));
    if (rest === 0) return false;
    const last = Buffer.alloc(BLOCK_BYTES);
    bytes.copy(last, 0, whole);
    combine(wordsOf(result, at + whole, BLOCK_BYTES), wordsOf(last, 0, BLOCK_BYTES));
    return false;
  });
  if (combine === OPERATIONS.AND) result.fill(0, paddedLength(length));
}

/** Returns part of a buffer as 32-bit words: a view if it is aligned, otherwise a copy. */
function wordsOf(bytes: Buffer, start: number, length: number): Int32Array {
  const at = bytes.byteOffset + start;
  if (at % WORD_BYTES === 0) return new Int32Array(bytes.buffer, at, length / WORD_BYTES);
  return new Int32Array(Uint8Array.from(bytes.subarray(start, start + length)).buffer);
}
