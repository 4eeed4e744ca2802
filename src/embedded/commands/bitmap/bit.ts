/** Bitmap commands for a single bit: SETBIT, GETBIT. */
import { ErrorReply } from '../../../base/reply.ts';
import { boundedArg } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { command } from '../../core/run/handler.ts';
import {
  byteAt,
  lookUpStringForRead,
  lookUpStringForWrite,
  toStringBuffer,
} from '../../keyspace/value/string.ts';
import { offsetArg } from './offset.ts';

const NOT_BIT = new ErrorReply('ERR bit is not an integer or out of range');

const baseSpec = {
  group: 'bitmap',
  since: '2.2.0',
  complexity: 'O(1)',
} as const satisfies Partial<CommandSpec>;

export const setbit = command(
  {
    ...baseSpec,
    name: 'setbit',
    summary: 'Sets or clears one bit of a string, growing the string if necessary, and returns the old bit.',
    arity: 4,
    flags: 'write denyoom',
    acl: 'write bitmap slow',
    keys: [keyAt(1, 'RW ACCESS UPDATE')],
    syntax: 'key offset value<integer>',
    reply: 'integer',
  },
  (ctx, argv) => {
    const key = argv[1];
    const offset = offsetArg(ctx, argv[2]);
    const bit = boundedArg(argv[3], 0, 1, NOT_BIT);
    const existing = lookUpStringForWrite(ctx, key);
    const buffer = toStringBuffer(existing);
    const position = Math.floor(offset / 8);
    const shift = 7 - (offset % 8);
    const byte = buffer.byteAt(position);
    const before = (byte >> shift) & 1;
    const changes = before !== bit || position >= buffer.length;
    if (changes) buffer.setByte(position, (byte & ~(1 << shift)) | (bit << shift));
    else buffer.markModifiedInPlace();
    if (buffer !== existing) ctx.db.put(key, buffer);
    if (changes) ctx.recordWrite('$', 'setbit', key);
    return before;
  },
);

export const getbit = command(
  {
    ...baseSpec,
    name: 'getbit',
    summary: 'Returns one bit of a string, or 0 if the offset is past its end.',
    arity: 3,
    flags: 'readonly fast',
    acl: 'read bitmap fast',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key offset',
    reply: 'integer',
  },
  (ctx, argv) => {
    const offset = offsetArg(ctx, argv[2]);
    const value = lookUpStringForRead(ctx, argv[1]);
    return value === undefined ? 0 : (byteAt(value, Math.floor(offset / 8)) >> (7 - (offset % 8))) & 1;
  },
);
