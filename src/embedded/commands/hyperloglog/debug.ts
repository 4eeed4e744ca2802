/** PFDEBUG, which shows the internal state of a HyperLogLog, and PFSELFTEST. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply, OK, Status } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpStringForWrite, type StringValue } from '../../keyspace/value/string.ts';
import { hashToRegisterAndValue, REGISTER_COUNT } from './element-hash.ts';
import { describeRuns, estimateCardinality, isDense, registersOf, Sketch, sketchBytes } from './sketch.ts';

const NO_KEY = new ErrorReply('ERR The specified key does not exist');
const NOT_SPARSE = new ErrorReply('ERR HLL encoding is not sparse');

const baseSpec = { group: 'hyperloglog', since: '2.8.9' } as const satisfies Partial<CommandSpec>;

export const pfdebug = command(
  {
    ...baseSpec,
    name: 'pfdebug',
    summary: 'Shows the registers or the encoding of a HyperLogLog, for debugging.',
    complexity: 'O(N) where N is the number of registers.',
    arity: 3,
    flags: 'write denyoom admin',
    acl: 'write hyperloglog admin slow dangerous',
    keys: [keyAt(2, 'RW ACCESS')],
    syntax: 'subcommand key',
    isInternal: true,
  },
  (ctx, argv) => {
    const [, what, key] = argv;
    const existing = lookUpStringForWrite(ctx, key);
    if (existing === undefined) throw NO_KEY;
    const content = sketchBytes(existing);
    if (isKeyword(what, 'GETREG')) return Array.from(registersOf(convertToDense(ctx, key, existing).content));
    if (isKeyword(what, 'TODENSE')) return convertToDense(ctx, key, existing).isNew ? 1 : 0;
    if (isKeyword(what, 'ENCODING')) return new Status(bytes(isDense(content) ? 'dense' : 'sparse'));
    if (!isKeyword(what, 'DECODE')) throw new ErrorReply(`ERR Unknown PFDEBUG subcommand '${what}'`);
    if (isDense(content)) throw NOT_SPARSE;
    return describeRuns(content);
  },
);

/** Converts the value at a key to the dense encoding, and stores it. */
function convertToDense(
  ctx: Context,
  key: ByteString,
  existing: StringValue,
): { readonly content: Buffer; readonly isNew: boolean } {
  const content = sketchBytes(existing);
  if (isDense(content)) return { content, isNew: false };
  const sketch = Sketch.of(existing);
  sketch.convertToDense();
  const dense = sketch.intoBuffer();
  ctx.db.put(key, dense);
  ctx.dirty++;
  return { content: dense.view(), isNew: true };
}

/** The number of elements that PFSELFTEST adds. The estimated count may be off by six times the standard error. */
const SELFTEST_ELEMENTS = 100_000;
const MAX_RELATIVE_ERROR = (6 * 1.04) / Math.sqrt(REGISTER_COUNT);

export const pfselftest = command(
  {
    ...baseSpec,
    name: 'pfselftest',
    summary: 'Runs a self-test of both HyperLogLog encodings.',
    complexity: 'O(1), with a large constant.',
    arity: 1,
    flags: 'admin',
    acl: 'hyperloglog admin slow dangerous',
    syntax: '',
    isInternal: true,
  },
  (ctx) => {
    const maxSparseBytes = ctx.config['hll-sparse-max-bytes'];
    const dense = Sketch.empty();
    dense.convertToDense();
    const mixed = Sketch.empty();
    const offset = Math.floor(ctx.world.random() * 1e9);
    for (let i = 1; i <= SELFTEST_ELEMENTS; i++) {
      const pattern = hashToRegisterAndValue(bytes(`${offset + i}`));
      mixed.raiseRegister(pattern >> 6, pattern & 63, maxSparseBytes);
      dense.raiseRegister(pattern >> 6, pattern & 63, maxSparseBytes);
    }
    const count = estimateCardinality(dense.intoBuffer().view());
    if (estimateCardinality(mixed.intoBuffer().view()) !== count)
      return new ErrorReply('ERR TESTFAILED dense/sparse disagree');
    if (Math.abs(count - SELFTEST_ELEMENTS) > SELFTEST_ELEMENTS * MAX_RELATIVE_ERROR)
      return new ErrorReply(
        `ERR TESTFAILED Too big error. card:${SELFTEST_ELEMENTS} abserr:${Math.abs(count - SELFTEST_ELEMENTS)}`,
      );
    return OK;
  },
);
