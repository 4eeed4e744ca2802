/**
 * Commands that combine several sorted sets: ZUNION, ZINTER, ZDIFF, their STORE variants and ZINTERCARD. Plain sets are
 * accepted too, with a score of 1 for every member. As in Redis, the smallest input is read first, because the order of
 * the additions affects the last digit of a floating-point sum.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { boundedArg, floatArg, integerArg, isKeyword } from '../../core/command/argument.ts';
import type { CostModel } from '../../core/command/command.ts';
import { type Argv, arg, type Command } from '../../core/command/command.ts';
import { keyAt, keysByNumkeys } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { SetValue } from '../../keyspace/value/set.ts';
import { ZSetValue } from '../../keyspace/value/zset.ts';
import {
  type Aggregate,
  difference,
  forEachCommonMember,
  intersection,
  type Operation,
  sortBySize,
  union,
  type WeightedInput,
} from './operation.ts';
import { resultReply, storeResult, WITH_SCORES_REPLY_TYPE } from './result.ts';

const WEIGHT_NOT_FLOAT = new ErrorReply('ERR weight value is not a float');
const LIMIT_NEGATIVE = new ErrorReply("ERR LIMIT can't be negative");

/** The options that a command takes. */
interface AllowedOptions {
  readonly allowsWeights: boolean;
  readonly allowsWithScores: boolean;
  readonly allowsLimit: boolean;
}

/** The parsed arguments of a request. */
interface CombineRequest {
  readonly inputs: WeightedInput[];
  aggregate: Aggregate;
  withScores: boolean;
  /** The LIMIT option of ZINTERCARD. 0 means no limit. */
  limit: number;
}

/** Parses `numkeys key [key ...]` from index `from`, looks up the keys, then parses the options. */
function parseRequest(
  ctx: Context,
  argv: Argv,
  from: number,
  { name, grammar }: { name: string; grammar: AllowedOptions },
): CombineRequest {
  const numkeys = integerArg(arg(argv, from));
  if (numkeys < 1) throw new ErrorReply(`ERR at least 1 input key is needed for '${name}' command`);
  const end = from + 1 + numkeys;
  if (end > argv.length) throw SYNTAX_ERROR;
  const inputs: WeightedInput[] = [];
  for (let i = from + 1; i < end; i++) inputs.push({ value: lookUpInput(ctx, arg(argv, i)), weight: 1 });
  const request: CombineRequest = { inputs, aggregate: 'sum', withScores: false, limit: 0 };
  for (let i = end; i < argv.length;) i = readOption(argv, i, grammar, request);
  if (request.aggregate === 'count' && !ctx.compat.aggregatesCounts) throw SYNTAX_ERROR;
  return request;
}

function lookUpInput(ctx: Context, key: ByteString): WeightedInput['value'] {
  const value = ctx.db.lookUpForRead(key);
  if (value === undefined || value instanceof ZSetValue || value instanceof SetValue) return value;
  throw WRONG_TYPE;
}

/** Parses the option at index `at` and returns the index of the next. */
function readOption(argv: Argv, at: number, grammar: AllowedOptions, request: CombineRequest): number {
  const argument = argv[at];
  const left = argv.length - at;
  const { inputs } = request;
  if (grammar.allowsWeights && left > inputs.length && isKeyword(argument, 'WEIGHTS')) {
    inputs.forEach((input, i) => {
      input.weight = floatArg(arg(argv, at + 1 + i), WEIGHT_NOT_FLOAT);
    });
    return at + 1 + inputs.length;
  }
  if (grammar.allowsWeights && left > 1 && isKeyword(argument, 'AGGREGATE')) {
    request.aggregate = aggregateArg(arg(argv, at + 1));
    return at + 2;
  }
  if (grammar.allowsWithScores && isKeyword(argument, 'WITHSCORES')) {
    request.withScores = true;
    return at + 1;
  }
  if (grammar.allowsLimit && left > 1 && isKeyword(argument, 'LIMIT')) {
    request.limit = boundedArg(arg(argv, at + 1), 0, Infinity, LIMIT_NEGATIVE);
    return at + 2;
  }
  throw SYNTAX_ERROR;
}

function aggregateArg(argument: ByteString): Aggregate {
  if (isKeyword(argument, 'SUM')) return 'sum';
  if (isKeyword(argument, 'MIN')) return 'min';
  if (isKeyword(argument, 'MAX')) return 'max';
  if (isKeyword(argument, 'COUNT')) return 'count';
  throw SYNTAX_ERROR;
}

/** Describes union, intersection or difference: the text for its command docs, and the function that computes it. */
interface OperationSpec {
  readonly operationName: string;
  readonly complexity: string;
  readonly cost: CostModel;
  readonly allowsWeights: boolean;
  readonly operation: Operation;
}

const UNION: OperationSpec = {
  operationName: 'union',
  complexity: 'O(N + M*log M) where N is the total size of the inputs and M the size of the result.',
  cost: 'all-inputs',
  allowsWeights: true,
  operation: union,
};
const INTERSECTION: OperationSpec = {
  operationName: 'intersection',
  complexity:
    'O(N*K + M*log M) where N is the size of the smallest input, K the number of inputs and M the size of the result.',
  cost: 'smallest-input',
  allowsWeights: true,
  operation: intersection,
};
const DIFFERENCE: OperationSpec = {
  operationName: 'difference',
  complexity:
    'O(N*K + M*log M) where N is the size of the first input, K the number of inputs and M the size of the result.',
  cost: 'first-input',
  allowsWeights: false,
  operation: difference,
};

const WEIGHTS_AGGREGATE_SYNTAX =
  ' [WEIGHTS weight!double ...] [AGGREGATE aggregate(SUM|MIN|MAX|COUNT +8.8.0)]';

function createReadCommand(name: string, spec: OperationSpec): Command {
  const grammar: AllowedOptions = {
    allowsWeights: spec.allowsWeights,
    allowsWithScores: true,
    allowsLimit: false,
  };
  return command(
    {
      name,
      summary: `Returns the ${spec.operationName} of several sorted sets.`,
      since: '6.2.0',
      group: 'sorted-set',
      complexity: spec.complexity,
      cost: spec.cost,
      arity: -3,
      flags: 'readonly movablekeys',
      acl: 'read sortedset slow',
      keys: [keysByNumkeys(1, 'RO ACCESS')],
      syntax: `numkeys key ...${spec.allowsWeights ? WEIGHTS_AGGREGATE_SYNTAX : ''} [WITHSCORES]`,
      reply: WITH_SCORES_REPLY_TYPE,
    },
    (ctx, argv) => {
      const request = parseRequest(ctx, argv, 1, { name, grammar });
      return resultReply(spec.operation(request.inputs, request.aggregate), request.withScores, ctx.resp);
    },
  );
}

function createStoreCommand(name: string, since: string, spec: OperationSpec): Command {
  const grammar: AllowedOptions = {
    allowsWeights: spec.allowsWeights,
    allowsWithScores: false,
    allowsLimit: false,
  };
  return command(
    {
      name,
      summary: `Stores the ${spec.operationName} of several sorted sets at a key.`,
      since,
      group: 'sorted-set',
      complexity: spec.complexity,
      cost: spec.cost,
      arity: -4,
      flags: 'write denyoom movablekeys',
      acl: 'write sortedset slow',
      keys: [keyAt(1, 'OW UPDATE'), keysByNumkeys(2, 'RO ACCESS')],
      syntax: `destination numkeys key@1 ...${spec.allowsWeights ? WEIGHTS_AGGREGATE_SYNTAX : ''}`,
      reply: 'integer',
    },
    (ctx, argv) => {
      const request = parseRequest(ctx, argv, 2, { name, grammar });
      return storeResult(ctx, argv[1], spec.operation(request.inputs, request.aggregate), name);
    },
  );
}

export const zunion = createReadCommand('zunion', UNION);
export const zinter = createReadCommand('zinter', INTERSECTION);
export const zdiff = createReadCommand('zdiff', DIFFERENCE);
export const zunionstore = createStoreCommand('zunionstore', '2.0.0', UNION);
export const zinterstore = createStoreCommand('zinterstore', '2.0.0', INTERSECTION);
export const zdiffstore = createStoreCommand('zdiffstore', '6.2.0', DIFFERENCE);

export const zintercard = command(
  {
    name: 'zintercard',
    summary: 'Returns how many members the intersection of several sorted sets has.',
    since: '7.0.0',
    group: 'sorted-set',
    complexity: 'O(N*K) where N is the size of the smallest input and K the number of inputs.',
    cost: 'smallest-input',
    arity: -3,
    flags: 'readonly movablekeys',
    acl: 'read sortedset slow',
    keys: [keysByNumkeys(1, 'RO ACCESS')],
    syntax: 'numkeys key ... [LIMIT limit]',
    reply: 'integer',
  },
  (ctx, argv) => {
    const grammar: AllowedOptions = { allowsWeights: false, allowsWithScores: false, allowsLimit: true };
    const { inputs, limit } = parseRequest(ctx, argv, 1, { name: 'zintercard', grammar });
    let cardinality = 0;
    forEachCommonMember(sortBySize(inputs), 'sum', () => ++cardinality !== limit);
    return cardinality;
  },
);
