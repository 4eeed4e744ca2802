/** Bitmap commands that search a value: BITCOUNT, BITPOS. */
import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { countBits, findBit } from '../../../base/structs/bit-set.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpStringForRead, type StringValue, stringLength } from '../../keyspace/value/string.ts';
import { forEachChunk } from './chunk.ts';

const NOT_BIT = new ErrorReply('ERR The bit argument must be 1 or 0.');

const baseSpec = {
  group: 'bitmap',
  complexity: 'O(N) where N is the length of the range examined',
  cost: 'all-inputs',
  flags: 'readonly',
  acl: 'read bitmap slow',
  keys: [keyAt(1, 'RO ACCESS')],
} as const satisfies Partial<CommandSpec>;

export const bitcount = command(
  {
    ...baseSpec,
    name: 'bitcount',
    summary: 'Counts the bits that are set in a string, or in a range of it.',
    since: '2.6.0',
    arity: -2,
    syntax: 'key [index(start end [index_unit(BYTE|BIT) +7.0.0])]',
    reply: 'integer',
  },
  (ctx, argv) => {
    if (ctx.compat.checksBitRangeFirst) {
      if (argv.length === 3 && !ctx.compat.countsBitsToEnd) throw SYNTAX_ERROR;
      checkRange(argv.slice(2));
    }
    const value = lookUpStringForRead(ctx, argv[1]);
    if (value === undefined) return 0;
    const length = stringLength(value);
    if (argv.length === 2) return countSetBits(value, { first: 0, last: length * 8 - 1 });
    const needsEnd = !ctx.compat.countsBitsToEnd;
    if (argv.length > 5 || (argv.length === 3 && needsEnd)) throw SYNTAX_ERROR;
    const start = integerArg(arg(argv, 2));
    const end = argv.length > 3 ? integerArg(arg(argv, 3)) : -1;
    if (start < 0 && end < 0 && start > end) return 0;
    return countSetBits(value, bitRange(start, end, length, isBitUnit(argv[4])));
  },
);

function countSetBits(value: StringValue, { first, last }: BitRange): number {
  let count = 0;
  forEachChunk(value, Math.floor(first / 8), Math.floor(last / 8) + 1, (bytes, at) => {
    count += countBits(bytes, Math.max(first - at * 8, 0), Math.min(last - at * 8, bytes.length * 8 - 1));
    return false;
  });
  return count;
}

/** Validates the range arguments without looking at the key. @throws ErrorReply if one is invalid */
function checkRange([start, end, unit, ...others]: readonly ByteString[]): void {
  if (others.length > 0) throw SYNTAX_ERROR;
  if (start !== undefined) integerArg(start);
  isBitUnit(unit);
  if (end !== undefined) integerArg(end);
}

export const bitpos = command(
  {
    ...baseSpec,
    name: 'bitpos',
    summary: 'Finds the first bit that is set or clear in a string, or in a range of it.',
    since: '2.8.7',
    arity: -3,
    syntax: 'key bit [index(start [end_index(end [index_unit(BYTE|BIT) +7.0.0])])]',
    reply: 'integer',
  },
  (ctx, argv) => {
    const bit = integerArg(argv[2]);
    if (bit !== 0 && bit !== 1) throw NOT_BIT;
    if (ctx.compat.checksBitRangeFirst) checkRange(argv.slice(3));
    const value = lookUpStringForRead(ctx, argv[1]);
    if (value === undefined) return bit === 1 ? -1 : 0;
    if (argv.length > 6) throw SYNTAX_ERROR;
    const length = stringLength(value);
    const start = argv.length > 3 ? integerArg(arg(argv, 3)) : 0;
    const inBits = isBitUnit(argv[5]);
    const end = argv.length > 4 ? integerArg(arg(argv, 4)) : length - 1;
    const range = bitRange(start, end, length, inBits);
    if (range.first > range.last) return -1;
    const found = findFirstBit(value, bit, range);
    // If the request has no `end`, the value is treated as padded with zeros on the right.
    return found < 0 && bit === 0 && argv.length <= 4 ? length * 8 : found;
  },
);

/** Returns the position of the first bit equal to `bit` in the range, or -1 if there is none. */
function findFirstBit(value: StringValue, bit: 0 | 1, { first, last }: BitRange): number {
  let found = -1;
  forEachChunk(value, Math.floor(first / 8), Math.floor(last / 8) + 1, (bytes, at) => {
    const inPiece = findBit(
      bytes,
      bit,
      Math.max(first - at * 8, 0),
      Math.min(last - at * 8, bytes.length * 8 - 1),
    );
    if (inPiece >= 0) found = at * 8 + inPiece;
    return inPiece >= 0;
  });
  return found;
}

/** An inclusive range of bits. It is empty if `first > last`. */
interface BitRange {
  readonly first: number;
  readonly last: number;
}

/** Whether the range is in bits rather than bytes. @throws ErrorReply if the unit isn't BIT or BYTE */
function isBitUnit(unit: ByteString | undefined): boolean {
  if (unit === undefined || isKeyword(unit, 'BYTE')) return false;
  if (isKeyword(unit, 'BIT')) return true;
  throw SYNTAX_ERROR;
}

/** Converts `start` and `end` to a range of bits. Negative positions count from the end of the value. */
function bitRange(start: number, end: number, byteLength: number, inBits: boolean): BitRange {
  const length = inBits ? byteLength * 8 : byteLength;
  const from = Math.max(start < 0 ? length + start : start, 0);
  const to = Math.min(Math.max(end < 0 ? length + end : end, 0), length - 1);
  return inBits ? { first: from, last: to } : { first: from * 8, last: to * 8 + 7 };
}
