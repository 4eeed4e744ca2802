/** Commands for one element of a vector set: VEMB, VISMEMBER, VREM. */
import { bytes } from '../../base/bytes.ts';
import { ErrorReply, Status } from '../../base/reply.ts';
import { isKeyword } from '../core/command/argument.ts';
import { arg } from '../core/command/command.ts';
import { keyAt } from '../core/command/key-spec.ts';
import { command } from '../core/run/handler.ts';
import { baseSpec, checkArity, doubleReply } from './argument.ts';
import type { Quantization } from './search/rows.ts';
import { lookUpVectorSetForRead, lookUpVectorSetForWrite, type VectorSet } from './vector-set.ts';

const INVALID_OPTION = new ErrorReply('ERR invalid option');

export const QUANTIZATION_NAMES: Readonly<Record<Quantization, Status>> = {
  float: new Status(bytes('f32')),
  byte: new Status(bytes('int8')),
  bit: new Status(bytes('bin')),
};

export const vemb = command(
  {
    ...baseSpec,
    name: 'vemb',
    summary: 'Returns the vector of an element in a vector set. Quantized vectors are approximate.',
    complexity: 'O(1)',
    flags: 'readonly fast',
    acl: 'read fast',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key element [RAW]',
    reply: 'other?',
  },
  (ctx, argv) => {
    checkArity(argv, 3, Number.POSITIVE_INFINITY);
    const isRaw = argv.length === 4 && isKeyword(argv[3], 'RAW');
    if (argv.length > 3 && !isRaw) throw INVALID_OPTION;
    const set = lookUpVectorSetForRead(ctx, arg(argv, 1));
    const index = set?.indexOf(arg(argv, 2)) ?? -1;
    if (set === undefined || index < 0) return null;
    return isRaw ? rawEmbeddingReply(set, index) : [...set.vectorAt(index)].map(doubleReply);
  },
);

function rawEmbeddingReply(set: VectorSet, index: number) {
  const { raw, range, norm } = set.storedElementAt(index);
  const { quantization } = set.settings;
  const content = bytes(Buffer.from(raw).latin1Slice());
  const ranges = quantization === 'byte' ? [doubleReply(range)] : [];
  return [QUANTIZATION_NAMES[quantization], content, doubleReply(norm), ...ranges];
}

export const vismember = command(
  {
    ...baseSpec,
    name: 'vismember',
    summary: 'Returns whether an element is in a vector set.',
    complexity: 'O(1)',
    flags: 'readonly',
    acl: 'read slow',
    keys: [keyAt(1, 'RO')],
    syntax: 'key element',
  },
  (ctx, argv) => {
    checkArity(argv, 3);
    return (lookUpVectorSetForRead(ctx, arg(argv, 1))?.indexOf(arg(argv, 2)) ?? -1) >= 0;
  },
);

export const vrem = command(
  {
    ...baseSpec,
    name: 'vrem',
    summary: 'Removes an element from a vector set. Deletes the key if the set becomes empty.',
    complexity: 'O(log(N)) where N is the number of elements',
    flags: 'write',
    acl: 'write slow',
    keys: [keyAt(1, 'RW DELETE')],
    syntax: 'key element',
  },
  (ctx, argv) => {
    checkArity(argv, 3);
    const key = arg(argv, 1);
    const set = lookUpVectorSetForWrite(ctx, key);
    ctx.markModified(key);
    const index = set?.indexOf(arg(argv, 2)) ?? -1;
    if (set === undefined || index < 0) return false;
    set.removeAt(index);
    ctx.dirty++;
    if (set.size === 0) ctx.db.delete(key);
    return true;
  },
);
