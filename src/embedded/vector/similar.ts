/** The VSIM command, which finds the elements most similar to a query. */
import type { ByteString } from '../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../base/memory/allocation-meter.ts';
import { EMPTY_ARRAY, ErrorReply, MapReply, type Reply } from '../../base/reply.ts';
import { floatArg, isKeyword } from '../core/command/argument.ts';
import { arg } from '../core/command/command.ts';
import { keyAt } from '../core/command/key-spec.ts';
import { command } from '../core/run/handler.ts';
import { dimensionMismatchError, inputDimensionMismatchError } from './add.ts';
import { baseSpec, checkArity, INVALID_EF, positiveIntegerArg, scoreReply, vectorArg } from './argument.ts';
import { compileFilter, type Filter } from './filter/expression.ts';
import type { NearestRows } from './search/link.ts';
import { lookUpVectorSetForRead, type VectorSet } from './vector-set.ts';

const DEFAULT_COUNT = 10;
const DEFAULT_EF = 100;
/** The default for FILTER-EF is COUNT times this. */
const FILTER_EF_PER_RESULT = 100;
/** The heap that one result needs: its entries in the search's arrays and in the reply, and its score. */
const HEAP_BYTES_PER_RESULT = 6 * ESTIMATED_BYTES.pushed + 2 * ESTIMATED_BYTES.object;

const VSIM_SYNTAX_ERROR = new ErrorReply('ERR syntax error in VSIM command');
const ELEMENT_NOT_FOUND = new ErrorReply('ERR element not found in set');
const INVALID_COUNT = new ErrorReply('ERR invalid COUNT');
const INVALID_EPSILON = new ErrorReply('ERR invalid EPSILON');
const INVALID_FILTER_EF = new ErrorReply('ERR invalid FILTER-EF');

interface VsimOptions {
  withScores: boolean;
  withAttributes: boolean;
  isExact: boolean;
  count: number;
  ef: number;
  /** The EPSILON option. Results whose score is below 1 - epsilon are dropped. */
  epsilon: number;
  filter: Filter | undefined;
  filterEf: number | undefined;
}

export const vsim = command(
  {
    ...baseSpec,
    name: 'vsim',
    summary: 'Returns the elements of a vector set that are most similar to a vector or an element.',
    complexity: 'O(log(N)) where N is the number of elements; O(N) with TRUTH',
    flags: 'readonly',
    acl: 'read slow',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax:
      'key query(ELE element|FP32 bytes|values(VALUES numvalues<integer> value<double> ...)) [WITHSCORES] [WITHATTRIBS] [COUNT count] [EPSILON distance<double>] [EF effort<integer>] [FILTER expression] [FILTER-EF filter-effort<integer>] [TRUTH] [NOTHREAD]',
  },
  (ctx, argv) => {
    checkArity(argv, 4, Number.POSITIVE_INFINITY);
    const set = lookUpVectorSetForRead(ctx, arg(argv, 1));
    if (set === undefined) return EMPTY_ARRAY;
    const { vector, nextIndex } = queryArg(set, argv);
    const options = readOptions(argv, nextIndex);
    return resultsReply(set, searchWithOptions(set, vector, options), { ...options, resp: ctx.resp });
  },
);

/** Parses the query, which is either a vector or the name of an element whose vector is used. */
function queryArg(set: VectorSet, argv: readonly ByteString[]): { vector: Float32Array; nextIndex: number } {
  if (isKeyword(argv[2], 'ELE')) {
    const index = set.indexOf(arg(argv, 3));
    if (index < 0) throw ELEMENT_NOT_FOUND;
    return { vector: set.vectorAt(index), nextIndex: 4 };
  }
  const given = vectorArg(argv, 2);
  const { length } = given.vector;
  const { dimension, projection } = set.settings;
  if (length === dimension || length === projection?.inputDimension) return given;
  throw projection === undefined
    ? dimensionMismatchError(length, dimension)
    : inputDimensionMismatchError(length, projection.inputDimension);
}

function readOptions(argv: readonly ByteString[], first: number): VsimOptions {
  const options: VsimOptions = {
    withScores: false,
    withAttributes: false,
    isExact: false,
    count: DEFAULT_COUNT,
    ef: DEFAULT_EF,
    epsilon: Number.POSITIVE_INFINITY,
    filter: undefined,
    filterEf: undefined,
  };
  for (let at = first; at < argv.length; at++) {
    const name = arg(argv, at).toUpperCase();
    if (name === 'WITHSCORES') options.withScores = true;
    else if (name === 'WITHATTRIBS') options.withAttributes = true;
    else if (name === 'TRUTH') options.isExact = true;
    else if (name !== 'NOTHREAD') readOptionValue(options, name, argv[++at]);
  }
  return options;
}

function readOptionValue(options: VsimOptions, name: string, value: ByteString | undefined): void {
  const read = VALUE_OPTION_PARSERS[name];
  if (read === undefined || value === undefined) throw VSIM_SYNTAX_ERROR;
  read(options, value);
}

/** The options that are followed by a value. */
const VALUE_OPTION_PARSERS: Readonly<Record<string, (options: VsimOptions, value: ByteString) => void>> = {
  COUNT: (options, value) => {
    options.count = positiveIntegerArg(value, INVALID_COUNT);
  },
  EPSILON: (options, value) => {
    options.epsilon = floatArg(value, INVALID_EPSILON);
    if (options.epsilon <= 0) throw INVALID_EPSILON;
  },
  EF: (options, value) => {
    options.ef = positiveIntegerArg(value, INVALID_EF);
  },
  FILTER: (options, value) => {
    options.filter = compileFilter(value);
  },
  'FILTER-EF': (options, value) => {
    options.filterEf = positiveIntegerArg(value, INVALID_FILTER_EF);
  },
};

function searchWithOptions(set: VectorSet, vector: Float32Array, options: VsimOptions): NearestRows {
  const { count, filter, filterEf = count * FILTER_EF_PER_RESULT, isExact } = options;
  const acceptsRow =
    filter &&
    ((index: number): boolean => {
      const attributes = set.attributesAt(index);
      return attributes !== '' && filter(attributes);
    });
  const ef = isExact ? count : Math.max(count, options.ef);
  allocationMeter.reserveOrThrow(Math.min(ef, set.size) * HEAP_BYTES_PER_RESULT);
  return set.search(vector, { ef, acceptsRow, isExact, maxVisited: filter && filterEf });
}

interface ReplyOptions extends VsimOptions {
  readonly resp: 2 | 3;
}

function resultsReply(set: VectorSet, { rows, distances }: NearestRows, options: ReplyOptions): Reply {
  const { count, epsilon, withScores, withAttributes, resp } = options;
  const flat: Reply[] = [];
  for (let at = 0; at < Math.min(count, rows.length); at++) {
    const index = rows[at]!;
    const distance = distances[at]!;
    // As in Redis, EPSILON never excludes a NaN distance, which is stored here as Infinity.
    if (Number.isFinite(distance) && distance / 2 > epsilon) continue;
    flat.push(set.elementAt(index));
    const details: Reply[] = [];
    if (withScores) details.push(scoreReply(distance));
    if (withAttributes) details.push(set.attributesAt(index) || null);
    if (resp === 3 && details.length === 2) flat.push(details);
    else flat.push(...details);
  }
  return withScores || withAttributes ? new MapReply(flat) : flat;
}
