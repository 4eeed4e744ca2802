/** BITFIELD and BITFIELD_RO: read, set and increment integers of any width inside a string value. */
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { int64Arg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { byteAt, lookUpStringForRead } from '../../keyspace/value/string.ts';
import {
  applyOverflow,
  applySetOverflow,
  type FieldType,
  fieldTypeArg,
  type Overflow,
  overflowArg,
  readField,
  writeField,
} from './field.ts';
import { fieldOffsetArg, openBitmapForWrite } from './offset.ts';

const ONLY_GET = new ErrorReply('ERR BITFIELD_RO only supports the GET subcommand');

interface Operation {
  readonly kind: 'GET' | 'SET' | 'INCRBY';
  readonly type: FieldType;
  readonly offset: number;
  readonly operand: bigint;
  readonly overflow: Overflow;
}

const baseSpec = {
  group: 'bitmap',
  complexity: 'O(1) for each operation',
  arity: -2,
} as const satisfies Partial<CommandSpec>;

export const bitfield = command(
  {
    ...baseSpec,
    name: 'bitfield',
    summary: 'Reads, sets and increments integers of any width inside a string value.',
    since: '3.2.0',
    flags: 'write denyoom',
    acl: 'write bitmap slow',
    keys: [
      {
        ...keyAt(1, 'RW ACCESS UPDATE VARIABLE_FLAGS'),
        notes: 'This command allows both access and modification of the key',
        flagsOf: (argv) => (hasOnlyGetOperations(argv) ? 'RO ACCESS' : 'RW ACCESS UPDATE'),
      },
    ],
    syntax:
      'key [operation(GET encoding_offset(encoding offset!string)|write([OVERFLOW wrap_sat_fail(WRAP|SAT|FAIL)] write_operation(SET encoding_offset_value(encoding offset!string value<integer>)|INCRBY encoding_offset_increment(encoding offset!string increment)))) ...]',
  },
  (ctx, argv) => {
    const operations = readOperations(ctx, argv);
    const writes = operations.filter(({ kind }) => kind !== 'GET');
    return writes.length === 0
      ? runGetOperations(ctx, argv, operations)
      : runOperations(ctx, argv, operations);
  },
);

export const bitfieldRo = command(
  {
    ...baseSpec,
    name: 'bitfield_ro',
    summary: 'Reads integers of any width inside a string value.',
    since: '6.0.0',
    flags: 'readonly fast',
    acl: 'read bitmap fast',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key [GET encoding_offset(encoding offset!string) ...GET]',
  },
  (ctx, argv) => {
    const operations = readOperations(ctx, argv);
    if (operations.some(({ kind }) => kind !== 'GET')) throw ONLY_GET;
    return runGetOperations(ctx, argv, operations);
  },
);

function hasOnlyGetOperations(argv: readonly string[]): boolean {
  for (let i = 2; i < argv.length;) {
    const argument = argv[i]?.toUpperCase();
    const length = argument === 'GET' ? 3 : argument === 'OVERFLOW' ? 2 : Number.POSITIVE_INFINITY;
    if (i + length > argv.length) return false;
    i += length;
  }
  return true;
}

function readOperations(ctx: Context, argv: Argv): readonly Operation[] {
  const operations: Operation[] = [];
  let overflow: Overflow = 'WRAP';
  for (let i = 2; i < argv.length;) {
    const left = argv.length - i - 1;
    if (isKeyword(argv[i], 'OVERFLOW') && left >= 1) {
      overflow = overflowArg(arg(argv, i + 1));
      i += 2;
      continue;
    }
    const kind = parseOperationKind(argv, i, left);
    const type = fieldTypeArg(arg(argv, i + 1));
    const offset = fieldOffsetArg(ctx, arg(argv, i + 2), type.bitCount);
    const operand = kind === 'GET' ? 0n : BigInt(int64Arg(arg(argv, i + 3)));
    operations.push({ kind, type, offset, operand, overflow });
    i += kind === 'GET' ? 3 : 4;
  }
  return operations;
}

function parseOperationKind(argv: Argv, position: number, left: number): Operation['kind'] {
  if (isKeyword(argv[position], 'GET') && left >= 2) return 'GET';
  if (isKeyword(argv[position], 'SET') && left >= 3) return 'SET';
  if (isKeyword(argv[position], 'INCRBY') && left >= 3) return 'INCRBY';
  throw SYNTAX_ERROR;
}

function runGetOperations(ctx: Context, argv: Argv, operations: readonly Operation[]): Reply {
  const value = lookUpStringForRead(ctx, arg(argv, 1));
  const at = (position: number): number => (value === undefined ? 0 : byteAt(value, position));
  return operations.map(({ offset, type }) => toInteger(readField(at, offset, type)));
}

function runOperations(ctx: Context, argv: Argv, operations: readonly Operation[]): Reply {
  const key = arg(argv, 1);
  const ends = operations.map(({ kind, offset, type }) => (kind === 'GET' ? 0 : offset + type.bitCount - 1));
  const { buffer, hasGrown } = openBitmapForWrite(ctx, key, Math.max(...ends));
  const at = (position: number): number => buffer.byteAt(position);
  let changes = 0;
  const replies = operations.map(({ kind, type, offset, operand, overflow }): Reply => {
    const before = readField(at, offset, type);
    if (kind === 'GET') return toInteger(before);
    // For an unsigned field, a negative operand is reinterpreted as an unsigned 64-bit integer.
    const given = type.signed ? operand : BigInt.asUintN(64, operand);
    const next =
      kind === 'SET'
        ? applySetOverflow(given, type, overflow)
        : applyOverflow(before + operand, type, overflow);
    if (next === undefined) return null;
    writeField(buffer, offset, type.bitCount, next);
    if (hasGrown || next !== before) changes++;
    return toInteger(kind === 'SET' ? before : next);
  });
  if (changes > 0) ctx.recordWrite('$', 'setbit', key, changes);
  // Every write overflowed, but the string was created or extended. Unlike Redis, propagate that.
  else if (hasGrown) ctx.propagateArgv(argv);
  return replies;
}

function toInteger(value: bigint): Reply {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}
