/** The abstract values of the analysis: what can be inferred about a Lua value without running the script. */
import type { LuaTable } from '../../../vm/index.ts';
import type { FunctionBody, Variable } from '../syntax/tree.ts';

/** Bit flags for Lua's types. `true` and `false` are separate types. */
export const TYPE = {
  nil: 1,
  false: 2,
  true: 4,
  number: 8,
  string: 16,
  table: 32,
  function: 64,
  other: 128,
} as const;
export const ALL_TYPES = 255;
export const FALSY = TYPE.nil | TYPE.false;
export const BOOLEAN = TYPE.true | TYPE.false;

/** Bit flags for the kind of reply that a returned table becomes. `other` is a RESP3 type, or unknown. */
export const REPLY_FORM = { list: 1, status: 2, error: 4, other: 8 } as const;

/** The fields that turn a returned table into an error, a status or a RESP3 type. */
export const REPLY_FORM_BY_FIELD: ReadonlyMap<string, number> = new Map([
  ['err', REPLY_FORM.error],
  ['ok', REPLY_FORM.status],
  ...['map', 'set', 'double', 'big_number', 'verbatim_string'].map(
    (name) => [name, REPLY_FORM.other] as const,
  ),
]);

/** Bit flags for where a string comes from. */
export const SOURCE = { unknown: 1, keys: 2, args: 4, reply: 8 } as const;

export interface Value {
  /** All types that the value may have, as TYPE bits. */
  readonly types: number;
  /**
   * The types that the value is expected to have in at least some runs, such as string and false for a GET reply. This
   * is 0 for an unknown value.
   */
  readonly likelyTypes: number;
  /** Where the value comes from, as SOURCE bits. This is 0 for a literal in the script. */
  readonly sourceBits: number;
  /**
   * Set if the script built the value or read it from stored data. Such a value is not an element of KEYS, and doesn't
   * contain one.
   */
  readonly isComputed?: true | undefined;
  /** Set if a string may contain the text of an element of KEYS or ARGV, with its punctuation unchanged. */
  readonly containsArgument?: true | undefined;
  /** Set if the value is a function parameter, or a member of one. */
  readonly parameter?: Variable | undefined;
  /** The value itself, if it is a constant. */
  readonly constant?: string | number | undefined;
  /** The table's structure, if it is known. */
  readonly table?: TableFacts | undefined;
  /** The kinds of reply that the table can become, as FORM bits. Only used if the `table` field is undefined. */
  readonly replyFormBits?: number | undefined;
  /**
   * Set if the value is an element of KEYS or ARGV. Such a value is only nil if the caller doesn't pass that element.
   */
  readonly scriptArgument?: ScriptArgument | undefined;
  /**
   * The name of a built-in function, such as `redis.call`. If the value is nil because a library member doesn't exist,
   * this is that member's name.
   */
  readonly builtinName?: string | undefined;
  /** Set if the value is one of the script's own functions. */
  readonly functionSummary?: FunctionSummary | undefined;
  /** The command that returned this value. */
  readonly command?: string | undefined;
  /**
   * The source offset of the Redis call that this value came from. It is set if the value is the call's reply, an
   * element of that reply, or the result of `tonumber` on a reply that may be false.
   */
  readonly commandOffset?: number | undefined;
  /**
   * Set if the array's length grows with the stored data. The array is then a command's unbounded reply, or was built
   * from one, and this field is that command's name.
   */
  readonly unboundedCommand?: string | undefined;
  /**
   * `decoded` marks a table that was decoded from stored JSON. `encoded again` marks the string that results from
   * encoding such a table.
   */
  readonly jsonState?: 'decoded' | 'encoded again' | undefined;
  /** The approximate magnitude of a number or numeric string. */
  readonly magnitude?: number | undefined;
  /**
   * Set if a number or numeric string may have a fractional part. The result of dividing by a constant is marked
   * `possible` rather than `likely`.
   */
  readonly fractionLikelihood?: 'likely' | 'possible' | undefined;
  /** The number of elements that a list has at least, because the script has checked that. */
  readonly minLength?: number | undefined;
  /** For an iterator: the values of the loop variables. */
  readonly loopValues?: readonly Value[] | undefined;
  /** Marks the result of `unpack` on an array whose length wasn't checked. That call may return no values at all. */
  readonly mayUnpackNothing?: true | undefined;
  /** The further values of an expression with multiple results, or `unknown` if their number isn't known. */
  readonly extraResults?: readonly Value[] | 'unknown' | undefined;
}

export type TableFacts =
  /** A library table of the sandbox, such as `string`. */
  | { readonly kind: 'library'; readonly name: string; readonly members: LuaTable }
  /** KEYS or ARGV, or the corresponding parameter of a registered function. */
  | { readonly kind: 'arguments'; readonly usage: ArgumentUsage }
  /**
   * An array reply, which has no named fields. Its length is fixed by the command's arguments (`given`), grows with the
   * data (`unbounded`), or is not known (`any`).
   */
  | {
      readonly kind: 'list';
      readonly element: Value;
      readonly lengthKind: 'given' | 'any' | 'unbounded';
      /** The individual elements, if they have different types. */
      readonly items?: readonly Value[];
    }
  /** A status reply: `{ ok = 'OK' }`. */
  | { readonly kind: 'status' };

/** An element of KEYS or ARGV, possibly converted with `tonumber`. */
export interface ScriptArgument {
  readonly position: number;
  readonly isNumber: boolean;
}

/** Records which elements of KEYS or ARGV a script uses. */
export interface ArgumentUsage {
  readonly source: 'keys' | 'args';
  /** The table's name in the script. */
  readonly name: string;
  /** Maps each index of KEYS or ARGV that the script uses to the source offset of its first use. */
  readonly firstUseOffsetByIndex: Map<number, number>;
  /** Whether the script also uses the table as a whole, or with a non-constant index. */
  isUsedDynamically: boolean;
}

/** The inferred behaviour of one of the script's own functions. */
export interface FunctionSummary {
  readonly body: FunctionBody;
  readonly returnValue: Value;
  /** The first write command in the function. */
  readonly firstWriteCommand: string | undefined;
}

/**
 * Copies a value and overrides some fields. This avoids object spread so that all values share one hidden class: V8
 * creates a separate one for each spread site, which slows down every rule that reads a value.
 */
export function withFacts(value: Value, facts?: Partial<Value>): Value {
  const copy: Required<Value> = {
    types: value.types,
    likelyTypes: value.likelyTypes,
    sourceBits: value.sourceBits,
    isComputed: value.isComputed,
    containsArgument: value.containsArgument,
    parameter: value.parameter,
    constant: value.constant,
    table: value.table,
    replyFormBits: value.replyFormBits,
    scriptArgument: value.scriptArgument,
    builtinName: value.builtinName,
    functionSummary: value.functionSummary,
    command: value.command,
    commandOffset: value.commandOffset,
    unboundedCommand: value.unboundedCommand,
    jsonState: value.jsonState,
    magnitude: value.magnitude,
    fractionLikelihood: value.fractionLikelihood,
    minLength: value.minLength,
    loopValues: value.loopValues,
    mayUnpackNothing: value.mayUnpackNothing,
    extraResults: value.extraResults,
  };
  return Object.assign(copy, facts);
}

export const UNKNOWN = withFacts({ types: ALL_TYPES, likelyTypes: 0, sourceBits: SOURCE.unknown });

/** Creates a value whose possible types (`types`) and expected types (`likelyTypes`) are both the given ones. */
export function ofType(types: number, more?: Partial<Value>): Value {
  return withFacts({ types, likelyTypes: types, sourceBits: 0 }, more);
}

export const NIL = ofType(TYPE.nil);
export const NUMBER = ofType(TYPE.number);
export const STRING = ofType(TYPE.string);
export const TABLE = ofType(TYPE.table);

export function constantValue(value: string | number): Value {
  const isNumber = typeof value === 'number';
  const types = isNumber ? TYPE.number : TYPE.string;
  const magnitude = isNumber ? Math.abs(value) : undefined;
  const fractionLikelihood =
    isNumber && Number.isFinite(value) && !Number.isInteger(value) ? 'likely' : undefined;
  return ofType(types, { constant: value, magnitude, fractionLikelihood });
}

/** Whether a number computed from these values has a fractional part. */
export function fractionLikelihoodOf(values: readonly Value[]): Value['fractionLikelihood'] {
  if (values.some(({ fractionLikelihood }) => fractionLikelihood === 'likely')) return 'likely';
  return values.some(({ fractionLikelihood }) => fractionLikelihood === 'possible') ? 'possible' : undefined;
}

/** Whether a value definitely isn't an element of KEYS, and doesn't contain one. */
export function isComputed({ isComputed: isMade, sourceBits, types, table }: Value): boolean {
  const isOwnTable = types === TYPE.table && table === undefined;
  return isMade === true || (!isOwnTable && (sourceBits & (SOURCE.unknown | SOURCE.keys)) === 0);
}

/** Merges two values into one that covers both. */
export function union(a: Value, b: Value): Value {
  if (a === b) return a;
  const same = <Name extends keyof Value>(name: Name): Value[Name] | undefined =>
    a[name] === b[name] ? a[name] : undefined;
  return {
    types: a.types | b.types,
    likelyTypes: a.likelyTypes | b.likelyTypes,
    sourceBits: a.sourceBits | b.sourceBits,
    isComputed: isComputed(a) && isComputed(b) ? true : undefined,
    containsArgument: a.containsArgument ?? b.containsArgument,
    parameter: same('parameter'),
    constant: same('constant'),
    table: a.table === undefined || b.table === undefined ? mergeTableFacts(a, b) : same('table'),
    replyFormBits: replyFormOf(a) | replyFormOf(b),
    scriptArgument:
      (a.types & TYPE.nil) === 0
        ? b.scriptArgument
        : (b.types & TYPE.nil) === 0
          ? a.scriptArgument
          : same('scriptArgument'),
    builtinName: same('builtinName'),
    functionSummary: same('functionSummary'),
    command: same('command'),
    commandOffset: a.commandOffset ?? b.commandOffset,
    unboundedCommand: a.unboundedCommand ?? b.unboundedCommand,
    // Keep the `jsonState` marker only if both values have it, or if one of them is nil or false. A script that falls back to
    // a table of its own, as in `stored and cjson.decode(stored) or {}`, probably wrote the stored JSON itself, and
    // re-encoding JSON that came from cjson changes nothing.
    jsonState:
      (a.types & ~FALSY) === 0 ? b.jsonState : (b.types & ~FALSY) === 0 ? a.jsonState : same('jsonState'),
    magnitude: same('magnitude'),
    fractionLikelihood: fractionLikelihoodOf([a, b]),
    minLength: a.minLength && b.minLength && Math.min(a.minLength, b.minLength),
    loopValues: same('loopValues'),
    mayUnpackNothing: undefined,
    extraResults: a.extraResults === undefined && b.extraResults === undefined ? undefined : 'unknown',
  };
}

/** Merges the `table` facts of two values. The facts are kept if only one of the values can be a table. */
function mergeTableFacts(a: Value, b: Value): TableFacts | undefined {
  if (a.table !== undefined) return (b.types & TYPE.table) === 0 ? a.table : undefined;
  return (a.types & TYPE.table) === 0 ? b.table : undefined;
}

/** Returns the kinds of reply that a table becomes, as FORM bits. Returns 0 if the value can't be a table. */
export function replyFormOf({ types, table, replyFormBits = REPLY_FORM.other }: Value): number {
  if ((types & TYPE.table) === 0) return 0;
  if (table === undefined) return replyFormBits;
  return table.kind === 'status' ? REPLY_FORM.status : REPLY_FORM.list;
}

/**
 * Returns the value's likely types that an operation would reject, as TYPE bits, or 0 if there are none. A type is
 * likely if the value is expected to have it in at least some runs.
 */
export function findRejectedTypes(value: Value, accepted: number, refused = ~accepted & ~FALSY): number {
  if ((value.types & accepted) === 0) return value.likelyTypes & ~FALSY || value.types;
  return value.likelyTypes & refused;
}

/** Narrows a value to the given types. */
export function narrow(value: Value, types: number): Value {
  if ((value.types & types) === 0) return UNKNOWN;
  if ((value.types & ~types) === 0) return value;
  const commandOffset = (types & FALSY) === 0 ? undefined : value.commandOffset;
  return withFacts(value, {
    types: value.types & types,
    likelyTypes: value.likelyTypes & types,
    commandOffset,
  });
}

/** Truncates multiple results to the first value. */
export function firstValue(value: Value): Value {
  return value.extraResults === undefined ? value : withFacts(value, { extraResults: undefined });
}

const TYPE_NAMES: readonly (readonly [number, string])[] = [
  [TYPE.nil, 'nil'],
  [BOOLEAN, 'boolean'],
  [TYPE.number, 'number'],
  [TYPE.string, 'string'],
  [TYPE.table, 'table'],
  [TYPE.function, 'function'],
  [TYPE.other, 'userdata'],
];

/** Returns the Lua name of the first type in a set of TYPE bits. */
export function typeName(types: number): string {
  return TYPE_NAMES.find(([bits]) => (types & bits) !== 0)?.[1] ?? 'value';
}
