/** The HyperLogLog family: PFADD, PFCOUNT, PFMERGE, and for debugging PFDEBUG and PFSELFTEST. */
import type { ByteString } from '../../base/bytes.ts';
import { OK, type Reply } from '../../base/reply.ts';
import { type Argv, arg, type Command, type CommandSpec } from '../core/command/command.ts';
import { keyAt, keyRange } from '../core/command/key-spec.ts';
import type { Context } from '../core/run/context.ts';
import { command } from '../core/run/handler.ts';
import {
  lookUpStringForRead,
  lookUpStringForWrite,
  type StringValue,
  stringLength,
  toStringBuffer,
  viewOf,
} from '../keyspace/value/string.ts';
import { StringBuffer } from '../keyspace/value/string-buffer.ts';
import { pfdebug, pfselftest } from './hyperloglog/debug.ts';
import { hashToRegisterAndValue, REGISTER_COUNT } from './hyperloglog/element-hash.ts';
import { estimateFromRegisters } from './hyperloglog/estimate.ts';
import {
  cachedCardinality,
  DENSE_BYTES,
  estimateCardinality,
  invalidateCardinality,
  isDense,
  mergeSketch,
  raiseDense,
  Sketch,
  sketchBytes,
  writeCardinality,
} from './hyperloglog/sketch.ts';

const baseSpec = { group: 'hyperloglog', since: '2.8.9', arity: -2 } as const satisfies Partial<CommandSpec>;

const pfadd = command(
  {
    ...baseSpec,
    name: 'pfadd',
    summary:
      'Adds elements to a HyperLogLog, which estimates the number of distinct elements in at most 12 KB.',
    complexity: 'O(1) for each element.',
    flags: 'write denyoom fast',
    acl: 'write hyperloglog fast',
    keys: [keyAt(1, 'RW INSERT')],
    syntax: 'key [element ...]',
    reply: 'integer',
  },
  (ctx, argv) => {
    const key = argv[1];
    const stored = lookUpStringForWrite(ctx, key);
    const changes = stored === undefined ? addToNewSketch(ctx, argv) : addToExistingSketch(ctx, argv, stored);
    if (changes === 0) return 0;
    ctx.recordWrite('$', 'pfadd', key, changes);
    return 1;
  },
);

function addToNewSketch(ctx: Context, argv: Argv): number {
  const sketch = Sketch.empty();
  const changes = addElements(ctx, argv, sketch) + 1;
  sketch.invalidateCardinality();
  ctx.db.put(arg(argv, 1), sketch.intoBuffer());
  return changes;
}

function addToExistingSketch(ctx: Context, argv: Argv, stored: StringValue): number {
  if (stringLength(stored) === DENSE_BYTES && isDense(sketchBytes(stored)))
    return addInPlace(ctx, argv, stored);
  const sketch = Sketch.of(stored);
  const changes = addElements(ctx, argv, sketch);
  if (changes > 0) sketch.invalidateCardinality();
  if (changes > 0 || typeof stored !== 'object') ctx.db.put(arg(argv, 1), sketch.intoBuffer());
  return changes;
}

function addElements(ctx: Context, argv: Argv, sketch: Sketch): number {
  const maxSparseBytes = ctx.config['hll-sparse-max-bytes'];
  let changes = 0;
  for (let i = 2; i < argv.length; i++) {
    const pattern = hashToRegisterAndValue(arg(argv, i));
    if (sketch.raiseRegister(pattern >> 6, pattern & 63, maxSparseBytes)) changes++;
  }
  return changes;
}

/** Adds elements to a dense HyperLogLog in place, which is possible because its length never changes. */
function addInPlace(ctx: Context, argv: Argv, stored: StringValue): number {
  const buffer = toStringBuffer(stored);
  if (buffer !== stored) ctx.db.put(arg(argv, 1), buffer);
  const content = buffer.mutableView();
  let changes = 0;
  for (let i = 2; i < argv.length; i++) {
    const pattern = hashToRegisterAndValue(arg(argv, i));
    if (raiseDense(content, pattern >> 6, pattern & 63)) changes++;
  }
  if (changes > 0) invalidateCardinality(content);
  return changes;
}

const pfcount = command(
  {
    ...baseSpec,
    name: 'pfcount',
    summary: 'Estimates the number of distinct elements in one or more HyperLogLogs, to within about 1%.',
    complexity: 'O(1) for one key with a cached count, otherwise O(N) for N keys, with a large constant.',
    flags: 'readonly may_replicate',
    acl: 'read hyperloglog slow',
    keys: [
      {
        ...keyRange(1, -1, 1, 'RW ACCESS'),
        notes: 'RW because it may change the internal representation of the key, and propagate to replicas',
      },
    ],
    syntax: 'key ...',
    reply: 'integer',
  },
  (ctx, argv) => {
    if (argv.length > 2) return estimateFromRegisters(unionOf(ctx, argv, 1).registers);
    const key = argv[1];
    const stored = lookUpStringForRead(ctx, key);
    if (stored === undefined) return 0;
    const known = cachedCardinality(sketchBytes(stored));
    if (known !== undefined) return known;
    return refreshCardinality(ctx, key, stored);
  },
);

/** Computes the cardinality and caches it in the value. That modifies the key, so the command must be propagated. */
function refreshCardinality(ctx: Context, key: ByteString, stored: StringValue): Reply {
  ctx.db.beforeValueChange(key);
  const content = viewOf(stored);
  const cardinality = estimateCardinality(content);
  writeCardinality(content, cardinality);
  ctx.db.put(key, StringBuffer.fromBuffer(content));
  ctx.markModified(key);
  ctx.dirty++;
  return cardinality;
}

const pfmerge = command(
  {
    ...baseSpec,
    name: 'pfmerge',
    summary: 'Merges several HyperLogLogs into one.',
    complexity: 'O(N) for N keys, with a large constant.',
    flags: 'write denyoom',
    acl: 'write hyperloglog slow',
    keys: [keyAt(1, 'RW ACCESS INSERT'), keyRange(2, -1, 1, 'RO ACCESS')],
    syntax: 'destkey sourcekey@1!nothing ...',
    reply: 'OK',
  },
  (ctx, argv) => {
    const key = argv[1];
    const { registers, hasDense } = unionOf(ctx, argv, 1);
    const stored = lookUpStringForWrite(ctx, key);
    const sketch = stored === undefined ? Sketch.empty() : Sketch.of(stored);
    if (hasDense) sketch.convertToDense();
    sketch.raiseRegisters(registers, ctx.config['hll-sparse-max-bytes']);
    sketch.invalidateCardinality();
    ctx.db.put(key, sketch.intoBuffer());
    ctx.recordWrite('$', 'pfadd', key);
    return OK;
  },
);

/** Merges several HyperLogLogs by taking the maximum of each register. */
function unionOf(
  ctx: Context,
  argv: Argv,
  from: number,
): { readonly registers: Uint8Array; readonly hasDense: boolean } {
  const registers = new Uint8Array(REGISTER_COUNT);
  let hasDense = false;
  for (let i = from; i < argv.length; i++) {
    const value = lookUpStringForRead(ctx, arg(argv, i));
    if (value === undefined) continue;
    const content = sketchBytes(value);
    hasDense ||= isDense(content);
    mergeSketch(registers, content);
  }
  return { registers, hasDense };
}

export const hyperloglogCommands: readonly Command[] = [pfadd, pfcount, pfmerge, pfdebug, pfselftest];
