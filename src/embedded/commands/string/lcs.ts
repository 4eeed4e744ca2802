/**
 * LCS: returns the longest common subsequence of two strings, its length, or the positions of the matches. It uses
 * Redis's algorithm, so it picks the same subsequence when there are several.
 */
import { type ByteString, bytes, EMPTY, toBuffer } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { bufferPool } from '../../../base/memory/buffer-pool.ts';
import { ErrorReply, MapReply, type Reply } from '../../../base/reply.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyRange } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { isString, textOf } from '../../keyspace/value/string.ts';

const NOT_STRINGS = new ErrorReply('ERR The specified keys must contain string values');
const LENGTH_AND_INDEXES = new ErrorReply(
  'ERR If you want both the length and indexes, please just use IDX.',
);
const LCS_TABLE_TOO_LARGE = new ErrorReply(
  'ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len',
);
/** The size of one cell in Redis's dynamic programming table, whose total size is limited by `proto-max-bulk-len`. */
const TABLE_CELL_BYTES = 4;

export const lcs = command(
  {
    name: 'lcs',
    summary: 'Finds the longest common subsequence of two string values.',
    since: '7.0.0',
    group: 'string',
    complexity: 'O(N*M) where N and M are the lengths of the strings',
    cost: 'string-product',
    arity: -3,
    flags: 'readonly',
    acl: 'read string slow',
    keys: [keyRange(1, 1, 1, 'RO ACCESS')],
    syntax: 'key1 key2 [LEN] [IDX] [MINMATCHLEN len] [WITHMATCHLEN]',
  },
  (ctx, argv) => {
    const first = ctx.db.lookUpForRead(argv[1]) ?? EMPTY;
    const second = ctx.db.lookUpForRead(argv[2]) ?? EMPTY;
    if (!isString(first) || !isString(second)) throw NOT_STRINGS;
    const options = readOptions(argv);
    const a = textOf(first);
    const b = textOf(second);
    checkTableSize(ctx, a, b);
    if (options.wantsLength) return computeLcsLength(a, b);
    const found = findLcs(a, b);
    return options.wantsIndexes ? matchesReply(found, options) : found.subsequence;
  },
);

interface Options {
  wantsLength: boolean;
  wantsIndexes: boolean;
  withMatchLength: boolean;
  minMatchLength: number;
}

function readOptions(argv: Argv): Options {
  const options: Options = {
    wantsLength: false,
    wantsIndexes: false,
    withMatchLength: false,
    minMatchLength: 0,
  };
  for (let i = 3; i < argv.length; i++) {
    const argument = arg(argv, i);
    if (isKeyword(argument, 'IDX')) options.wantsIndexes = true;
    else if (isKeyword(argument, 'LEN')) options.wantsLength = true;
    else if (isKeyword(argument, 'WITHMATCHLEN')) options.withMatchLength = true;
    else if (isKeyword(argument, 'MINMATCHLEN') && i + 1 < argv.length)
      options.minMatchLength = Math.max(0, integerArg(arg(argv, ++i)));
    else throw SYNTAX_ERROR;
  }
  if (options.wantsLength && options.wantsIndexes) throw LENGTH_AND_INDEXES;
  return options;
}

function checkTableSize(ctx: Context, a: ByteString, b: ByteString): void {
  const size = (a.length + 1) * (b.length + 1) * TABLE_CELL_BYTES;
  if (size > ctx.config['proto-max-bulk-len']) throw LCS_TABLE_TOO_LARGE;
}

/** Cell (i, j) of the table, at index i * (b.length + 1) + j, is the LCS length of the first i bytes of `a` and j of `b`. */
function findLcs(a: ByteString, b: ByteString): LcsResult {
  const width = b.length + 1;
  const memory = bufferPool.take((a.length + 1) * width * TABLE_CELL_BYTES);
  const table = new Int32Array(memory.buffer, memory.byteOffset, (a.length + 1) * width).fill(0, 0, width);
  const bytesOfB = toBuffer(b);
  for (let i = 0; i < a.length; i++)
    fillRow(table, { above: i * width, row: (i + 1) * width }, a.charCodeAt(i), bytesOfB);
  const found = backtrack(a, b, table);
  bufferPool.recycle(memory);
  return found;
}

/** Computes only the length, which needs just one row of the table at a time. */
function computeLcsLength(a: ByteString, b: ByteString): number {
  const table = new Int32Array(b.length + 1);
  const bytesOfB = toBuffer(b);
  for (let i = 0; i < a.length; i++) fillRow(table, { above: 0, row: 0 }, a.charCodeAt(i), bytesOfB);
  return table[b.length]!;
}

/** Computes the row for a byte of `a` from the row above, which it may overwrite. */
function fillRow(
  table: Int32Array,
  starts: { readonly above: number; readonly row: number },
  byte: number,
  b: Uint8Array,
): void {
  const { above, row } = starts;
  const width = b.length;
  let diagonal = 0;
  let left = 0;
  table[row] = 0;
  for (let j = 1; j <= width; j++) {
    const up = table[above + j]!;
    // A cell is `diagonal` or one more. It is one more if the bytes match, or if a neighbour already is. Branches would be mispredicted.
    left = diagonal + ((((byte ^ b[j - 1]!) - 1) >>> 31) | (up - diagonal) | (left - diagonal));
    table[row + j] = left;
    diagonal = up;
  }
}

/** A run of bytes that both strings share: where it starts in each, and its length. */
interface Match {
  readonly startInA: number;
  readonly startInB: number;
  readonly length: number;
}

interface LcsResult {
  readonly subsequence: ByteString;
  /** The matches in the order they are found, from the end of the strings to the start. */
  readonly matches: readonly Match[];
}

function backtrack(a: ByteString, b: ByteString, table: Int32Array): LcsResult {
  const width = b.length + 1;
  const matches: Match[] = [];
  let text = '';
  let run = 0;
  let i = a.length;
  let j = b.length;
  while (i > 0 && j > 0) {
    if (a.charCodeAt(i - 1) === b.charCodeAt(j - 1)) {
      run++;
      i--;
      j--;
      if (i > 0 && j > 0) continue;
    }
    if (run > 0) {
      matches.push({ startInA: i, startInB: j, length: run });
      text = a.slice(i, i + run) + text;
      run = 0;
    }
    if (i === 0 || j === 0) break;
    if (table[(i - 1) * width + j]! > table[i * width + j - 1]!) i--;
    else j--;
  }
  return { subsequence: bytes(text), matches };
}

function matchesReply(found: LcsResult, options: Options): Reply {
  const matches: Reply[] = [];
  for (const { startInA, startInB, length } of found.matches) {
    if (length < options.minMatchLength) continue;
    const ranges: Reply[] = [
      [startInA, startInA + length - 1],
      [startInB, startInB + length - 1],
    ];
    matches.push(options.withMatchLength ? [...ranges, length] : ranges);
  }
  return new MapReply([bytes('matches'), matches, bytes('len'), found.subsequence.length]);
}
