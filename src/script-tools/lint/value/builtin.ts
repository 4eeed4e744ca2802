/** Infers the results of the sandbox's built-in functions, in as much detail as the rules need. */
import {
  FALSY,
  firstValue,
  fractionLikelihoodOf,
  NUMBER,
  ofType,
  REPLY_FORM,
  SOURCE,
  STRING,
  TYPE,
  UNKNOWN,
  type Value,
  withFacts,
} from './value.ts';

/** The arguments of a call. `mayHaveMore` means that an unknown number of arguments may follow. */
export interface Arguments {
  readonly values: readonly Value[];
  readonly mayHaveMore: boolean;
}

/** The arguments of a call, with their source offsets. */
export interface LocatedArguments extends Arguments {
  readonly offsets: readonly number[];
  /**
   * If the last argument is an `unpack` call whose array may be unexpectedly empty, this is the source offset of that
   * call.
   */
  readonly maybeEmptyUnpackAt?: number | undefined;
}

type ResultInferrer = (args: Arguments) => Value;

const MAYBE_NUMBER = ofType(TYPE.number | TYPE.nil, { likelyTypes: TYPE.number });
const MAYBE_STRING = ofType(TYPE.string | TYPE.nil, { likelyTypes: TYPE.string });
const STATUS_REPLY = ofType(TYPE.table, { table: { kind: 'status' } });
const BOOLEAN = ofType(TYPE.true | TYPE.false);
const FRACTION = ofType(TYPE.number, { fractionLikelihood: 'likely' });

/** Combines the origins (SOURCE bits) of the arguments, which the result inherits. */
function sourceBitsOfArguments({ values, mayHaveMore }: Arguments): number {
  const start: number = mayHaveMore ? SOURCE.unknown : 0;
  return values.reduce((sources, value) => sources | sourceBitsOfValue(value), start);
}

/**
 * Returns the origins of a value, as SOURCE bits. A table that the script built itself may contain strings of any
 * origin, so it also gets `SOURCE.unknown`.
 */
export function sourceBitsOfValue({ sourceBits, table, types, isComputed }: Value): number {
  if (isComputed === true) return sourceBits;
  if (table?.kind === 'arguments') return SOURCE[table.usage.source];
  return sourceBits | ((types & TYPE.table) === 0 || table !== undefined ? 0 : SOURCE.unknown);
}

const alwaysReturning =
  (value: Value): ResultInferrer =>
  (args) =>
    withFacts(value, { sourceBits: sourceBitsOfArguments(args), isComputed: true });

/** Infers a numeric result that has a fractional part only if one of the arguments does. */
const inferNumericResult: ResultInferrer = (args) =>
  withFacts(NUMBER, {
    sourceBits: sourceBitsOfArguments(args),
    magnitude: args.values.length === 1 ? args.values[0]?.magnitude : undefined,
    fractionLikelihood: fractionLikelihoodOf(args.values),
  });

const inferToNumber: ResultInferrer = (args) => {
  const {
    scriptArgument,
    commandOffset,
    types = 0,
  }: Partial<Value> = args.values.length === 1 ? (args.values[0] ?? {}) : {};
  const { sourceBits, fractionLikelihood, magnitude } = inferNumericResult(args);
  return withFacts(MAYBE_NUMBER, {
    sourceBits,
    fractionLikelihood,
    magnitude,
    scriptArgument: scriptArgument && { ...scriptArgument, isNumber: true },
    commandOffset: (types & FALSY) === 0 ? undefined : commandOffset,
  });
};

function inferToString(args: Arguments): Value {
  const [{ isComputed, containsArgument, parameter } = UNKNOWN] = args.values;
  return withFacts(STRING, {
    sourceBits: sourceBitsOfArguments(args),
    isComputed,
    containsArgument,
    parameter,
    fractionLikelihood: fractionLikelihoodOf(args.values),
  });
}

function inferCaseChange(args: Arguments): Value {
  return withFacts(alwaysReturning(STRING)(args), { containsArgument: args.values[0]?.containsArgument });
}

function inferEncodeResult(args: Arguments): Value {
  const jsonState = args.values[0]?.jsonState === 'decoded' ? 'encoded again' : undefined;
  return withFacts(STRING, { sourceBits: sourceBitsOfArguments(args), isComputed: true, jsonState });
}

/**
 * Infers the result of a decoding function such as `cjson.decode`. The result has the same origin (SOURCE bits) as the
 * encoded string.
 */
function inferDecodeResult(name: string, args: Arguments): Value {
  const sourceBits = sourceBitsOfArguments(args);
  const isStored = name === 'cjson.decode' && (sourceBits & (SOURCE.reply | SOURCE.unknown)) !== 0;
  return withFacts(UNKNOWN_MULTI_RESULT, {
    sourceBits,
    isComputed: true,
    jsonState: isStored ? 'decoded' : undefined,
  });
}

/** `pcall(cjson.decode, text)` returns a flag and the decoded value. */
function inferPcall({ values: [callee, ...values], mayHaveMore }: Arguments): Value {
  if (callee?.builtinName !== 'cjson.decode') return UNKNOWN_MULTI_RESULT;
  return withFacts(BOOLEAN, {
    extraResults: [firstValue(inferDecodeResult(callee.builtinName, { values, mayHaveMore }))],
  });
}

/** The result of each built-in function. Functions that aren't listed return an unknown value. */
const RESULT_INFERRERS: readonly (readonly [ResultInferrer, string])[] = [
  [
    alwaysReturning(STRING),
    `type string.format string.sub string.rep string.reverse string.char table.concat
    cmsgpack.pack struct.pack redis.sha1hex bit.tohex`,
  ],
  [inferToString, 'tostring'],
  [inferCaseChange, 'string.lower string.upper'],
  [inferEncodeResult, 'cjson.encode'],
  [
    alwaysReturning(NUMBER),
    `math.fmod string.len table.getn table.maxn bit.band bit.bor bit.bxor bit.bnot bit.lshift
    bit.rshift bit.arshift bit.rol bit.ror bit.tobit bit.bswap struct.size`,
  ],
  [inferNumericResult, 'math.max math.min math.abs'],
  [(args) => withFacts(inferNumericResult(args), { fractionLikelihood: undefined }), 'math.floor math.ceil'],
  [alwaysReturning(FRACTION), 'math.sqrt math.exp math.log math.log10 math.sin math.cos math.tan'],
  [inferToNumber, 'tonumber'],
  [alwaysReturning(STATUS_REPLY), 'redis.status_reply'],
  [alwaysReturning(ofType(TYPE.table, { replyFormBits: REPLY_FORM.error })), 'redis.error_reply'],
  [alwaysReturning(BOOLEAN), 'rawequal redis.acl_check_cmd'],
  [alwaysReturning(withFacts(MAYBE_STRING, { extraResults: 'unknown' })), 'string.match'],
  // `gsub` also returns the number of replacements, which is easily passed on by mistake.
  [alwaysReturning(withFacts(STRING, { extraResults: [NUMBER] })), 'string.gsub'],
];
export const INFERRER_BY_BUILTIN: ReadonlyMap<string, ResultInferrer> = new Map(
  RESULT_INFERRERS.flatMap(([result, names]) =>
    names.split(/\s+/).map((name): [string, ResultInferrer] => [name, result]),
  ),
);
export const UNKNOWN_MULTI_RESULT: Value = withFacts(UNKNOWN, { extraResults: 'unknown' });
const DECODE_FUNCTION_PATTERN = /^(?:cjson\.decode|cmsgpack\.unpack\w*|struct\.unpack)$/;

/** Infers the result of calling the built-in function with this name. */
export function inferResult(name: string, args: Arguments): Value {
  if (name === 'pcall') return inferPcall(args);
  return (
    INFERRER_BY_BUILTIN.get(name)?.(args) ??
    (DECODE_FUNCTION_PATTERN.test(name) ? inferDecodeResult(name, args) : UNKNOWN_MULTI_RESULT)
  );
}

/** Returns the values of the loop variables when `ipairs` or `pairs` iterates over a table. */
export function loopValuesOf(name: string | undefined, value: Value | undefined): readonly Value[] {
  if ((name !== 'ipairs' && name !== 'pairs') || value === undefined) return [];
  if (value.table === undefined) return [UNKNOWN, memberOf(value)];
  return value.table?.kind === 'arguments' || value.table?.kind === 'list' ? [NUMBER, elementOf(value)] : [];
}

/** Returns a member of a table whose contents are unknown. The member inherits the table's origin. */
export function memberOf(table: Value): Value {
  const { isComputed, parameter } = table;
  return withFacts(UNKNOWN, { sourceBits: sourceBitsOfValue(table), isComputed, parameter });
}

/** Returns an element of KEYS, ARGV or an array reply, assuming that it exists. */
export function elementOf({ table }: Value): Value {
  if (table?.kind === 'list') return table.element;
  return table?.kind === 'arguments'
    ? withFacts(STRING, { sourceBits: SOURCE[table.usage.source], containsArgument: true })
    : UNKNOWN;
}

/** Roughly the current Unix time in seconds, used to estimate the magnitude of the TIME reply. */
const APPROXIMATE_UNIX_SECONDS = 1.8e9;

/**
 * Infers the element of an array at `position`. Unlike `elementOf`, this doesn't assume that the element exists, so the
 * result may be nil.
 */
export function elementAt(value: Value, position?: number): Value {
  if (value.command === 'time' && position === 1)
    return withFacts(elementOf(value), { magnitude: APPROXIMATE_UNIX_SECONDS });
  const item = value.table?.kind === 'list' ? value.table.items?.[(position ?? 0) - 1] : undefined;
  if (item !== undefined) return item;
  const element = elementOf(value);
  const isThere = value.table?.kind === 'list' && value.table.lengthKind === 'given';
  if (isThere || element === UNKNOWN) return element;
  const isArgument = value.table?.kind === 'arguments' && position !== undefined;
  return withFacts(element, {
    types: element.types | TYPE.nil,
    scriptArgument: isArgument ? { position, isNumber: false } : undefined,
  });
}
