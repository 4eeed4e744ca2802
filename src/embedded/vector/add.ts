/** The VADD command, which adds an element to a vector set. */
import type { ByteString } from '../../base/bytes.ts';
import { OUT_OF_MEMORY } from '../../base/error-reply.ts';
import { ErrorReply } from '../../base/reply.ts';
import { arg } from '../core/command/command.ts';
import { keyAt } from '../core/command/key-spec.ts';
import type { Context } from '../core/run/context.ts';
import { command } from '../core/run/handler.ts';
import {
  baseSpec,
  checkArity,
  INVALID_EF,
  INVALID_VECTOR,
  positiveIntegerArg,
  vectorArg,
} from './argument.ts';
import type { Quantization } from './search/rows.ts';
import { makeProjection } from './search/unit-vector.ts';
import { lookUpVectorSetForWrite, VectorSet, type VectorSettings } from './vector-set.ts';

const DEFAULT_EF = 200;
const MAX_EF = 1_000_000;
const DEFAULT_LINKS = 16;
const [MIN_LINKS, MAX_LINKS] = [4, 4096];
/**
 * The maximum number of entries in a projection matrix (64 MiB). Redis has no limit, and would run out of memory
 * instead.
 */
const MAX_PROJECTION_ENTRIES = 2 ** 24;

const INVALID_OPTION = new ErrorReply('ERR invalid option after element');
const INVALID_LINKS = new ErrorReply('ERR invalid M');
const QUANTIZATION_MISMATCH = new ErrorReply('ERR asked quantization mismatch with existing vector set');
const LINKS_MISMATCH = new ErrorReply('ERR asked M value mismatch with existing vector set');
const CANNOT_ADD_PROJECTION = new ErrorReply('ERR cannot add projection to existing set without projection');

interface VaddOptions {
  quantization: Quantization;
  ef: number;
  links: number;
  attributes: ByteString | undefined;
}

export const vadd = command(
  {
    ...baseSpec,
    name: 'vadd',
    summary: 'Adds an element to a vector set, or replaces its vector.',
    complexity: 'O(log(N)) where N is the number of elements',
    flags: 'write denyoom',
    acl: 'write slow',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax:
      'key [REDUCE dimension<integer>] vector(FP32 bytes|values(VALUES numvalues<integer> value<double> ...)) element [CAS] [quantization(NOQUANT|Q8|BIN)] [EF effort<integer>] [SETATTR attributes] [M links<integer>]',
  },
  (ctx, argv) => {
    checkArity(argv, 5, Number.POSITIVE_INFINITY);
    const reduces = arg(argv, 2).toUpperCase() === 'REDUCE';
    const reducedDimension = reduces ? positiveIntegerArg(arg(argv, 3), INVALID_VECTOR) : undefined;
    const { vector, nextIndex } = vectorArg(argv, reduces ? 4 : 2);
    checkArity(argv, nextIndex + 1, Number.POSITIVE_INFINITY);
    const options = readOptions(argv, nextIndex + 1);
    const key = arg(argv, 1);
    const found = lookUpVectorSetForWrite(ctx, key);
    ctx.markModified(key);
    if (found !== undefined)
      checkSettings(found.settings, { ...options, reducedDimension, inputDimension: vector.length });
    const set =
      found ?? createVectorSet(ctx, key, { ...options, reducedDimension, inputDimension: vector.length });
    if (!set.tryReserve()) throw OUT_OF_MEMORY;
    const isNew = set.add({ ...options, element: arg(argv, nextIndex), vector }, () => ctx.world.random());
    ctx.dirty++;
    return isNew;
  },
);

/** Parses the options. If one is repeated, the last occurrence wins. */
function readOptions(argv: readonly ByteString[], first: number): VaddOptions {
  const options: VaddOptions = {
    quantization: 'byte',
    ef: DEFAULT_EF,
    links: DEFAULT_LINKS,
    attributes: undefined,
  };
  for (let at = first; at < argv.length; at++) {
    const name = arg(argv, at).toUpperCase();
    const value = argv[at + 1];
    if (name === 'CAS') continue; // Ignore CAS. In Redis, it only moves the neighbour search to a thread.
    if (name === 'NOQUANT') options.quantization = 'float';
    else if (name === 'Q8') options.quantization = 'byte';
    else if (name === 'BIN') options.quantization = 'bit';
    else {
      if (value === undefined) throw INVALID_OPTION;
      if (name === 'EF') options.ef = positiveIntegerArg(value, INVALID_EF, MAX_EF);
      else if (name === 'SETATTR') options.attributes = value;
      else if (name === 'M') options.links = positiveIntegerArg(value, INVALID_LINKS, MAX_LINKS);
      else throw INVALID_OPTION;
      if (options.links < MIN_LINKS) throw INVALID_LINKS;
      at++;
    }
  }
  return options;
}

interface RequestedSettings extends Pick<VaddOptions, 'quantization' | 'links'> {
  /** The target dimension given with REDUCE. */
  readonly reducedDimension: number | undefined;
  /** The dimension of the vector in the request, before any reduction. */
  readonly inputDimension: number;
}

/**
 * Checks that the options, including those left at their defaults, match the existing set. @throws ErrorReply if they
 * don't
 */
function checkSettings(
  settings: VectorSettings,
  { quantization, links, reducedDimension, inputDimension }: RequestedSettings,
): void {
  const { dimension, projection } = settings;
  if (quantization !== settings.quantization) throw QUANTIZATION_MISMATCH;
  if (links !== settings.links) throw LINKS_MISMATCH;
  if (projection === undefined) {
    if (inputDimension !== dimension) throw dimensionMismatchError(inputDimension, dimension);
    if (reducedDimension !== undefined) throw CANNOT_ADD_PROJECTION;
  } else if (reducedDimension !== dimension) throw dimensionMismatchError(inputDimension, dimension);
  else if (inputDimension !== projection.inputDimension)
    throw inputDimensionMismatchError(inputDimension, projection.inputDimension);
}

export function dimensionMismatchError(given: number, dimension: number): ErrorReply {
  return new ErrorReply(`ERR Vector dimension mismatch - got ${given} but set has ${dimension}`);
}

export function inputDimensionMismatchError(given: number, expected: number): ErrorReply {
  return new ErrorReply(
    `ERR Input dimension mismatch for projection - got ${given} but projection expects ${expected}`,
  );
}

function createVectorSet(
  ctx: Context,
  key: ByteString,
  { quantization, links, reducedDimension, inputDimension }: RequestedSettings,
): VectorSet {
  if (reducedDimension !== undefined && reducedDimension * inputDimension > MAX_PROJECTION_ENTRIES)
    throw INVALID_VECTOR;
  const projection =
    reducedDimension === undefined ? undefined : makeProjection(inputDimension, reducedDimension);
  const set = new VectorSet(
    { dimension: reducedDimension ?? inputDimension, quantization, links, projection },
    ctx.server.stats.moduleValueCount++,
  );
  ctx.db.put(key, set);
  return set;
}
