/** What is known of a Lua value before the script runs. */
import type { LuaTable } from '../../vm/index.ts';
import type { FunctionBody, Variable } from '../syntax/tree.ts';

/** The types of values, one bit each; true and false are two. */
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
export const ANY = 255;
export const FALSY = TYPE.nil | TYPE.false;
export const BOOLEAN = TYPE.true | TYPE.false;

/** What a table becomes in a reply, one bit each; `other`: a type of RESP3, or nobody knows. */
export const FORM = { list: 1, status: 2, error: 4, other: 8 } as const;

/** Fields that make a table an error, a status, or another type of RESP3. */
export const REPLY_FIELDS: ReadonlyMap<string, number> = new Map([
  ['err', FORM.error],
  ['ok', FORM.status],
  ...['map', 'set', 'double', 'big_number', 'verbatim_string'].map((name) => [name, FORM.other] as const),
]);

/** Where a string comes from, one bit each. */
export const SOURCE = { unknown: 1, keys: 2, args: 4, reply: 8 } as const;

export interface Value {
  /** All types that it may have. */
  readonly types: number;
  /** The types that it has in one run or another, as far as is known: none for a value of which nothing is. */
  readonly likely: number;
  /** Bits of SOURCE; 0 for what stands in the script itself. */
  readonly sources: number;
  /** The script has made it, or taken it out of data: it is no element of KEYS, nor is anything in it. */
  readonly isMade?: true | undefined;
  /** The parameter of a function of the script that it is, or that it is in. */
  readonly parameter?: Variable | undefined;
  /** If it is always the same. */
  readonly constant?: string | number | undefined;
  /** What is known of a table. */
  readonly table?: TableFacts | undefined;
  /** What another table can become in the reply of the script: bits of FORM. */
  readonly form?: number | undefined;
  /** The key or argument that it is: it is only nil if callers do not give that. */
  readonly word?: GivenWord | undefined;
  /** The name of a function of the sandbox, such as `redis.call`; for nil, that of what does not exist. */
  readonly name?: string | undefined;
  /** A function of the script. */
  readonly definition?: Definition | undefined;
  /** The command whose reply it is. */
  readonly command?: string | undefined;
  /** Where the command stands whose reply it is, or an element of that, or the number in one that may be false. */
  readonly repliedAt?: number | undefined;
  /** The command that makes this array grow with the data: it is that reply, or was built from it. */
  readonly growsWith?: string | undefined;
  /** Marks a table decoded from stored JSON, and the string that it is encoded to. */
  readonly json?: 'decoded' | 'encoded again' | undefined;
  /** About how large a number is, or the number in a string. */
  readonly size?: number | undefined;
  /** Whether a number, or that in a string, has a fraction. It is only possible after a division by a constant. */
  readonly fraction?: 'likely' | 'possible' | undefined;
  /** What the variables of a loop get, if it is an iterator. */
  readonly elements?: readonly Value[] | undefined;
  /** The result of `unpack`, which has no values if nobody has looked at the length of the list. */
  readonly mayBeNothing?: true | undefined;
  /** The values after it, if an expression has several; `unknown` if nobody knows how many. */
  readonly rest?: readonly Value[] | 'unknown' | undefined;
}

export type TableFacts =
  /** A table of the sandbox, such as `string`. */
  | { readonly kind: 'library'; readonly name: string; readonly members: LuaTable }
  /** KEYS or ARGV, or the parameters that a function gets for them. */
  | { readonly kind: 'words'; readonly usage: WordUsage }
  /**
   * A list that a command has returned, which has no fields. Its length is given by the request, or grows with the data, or
   * neither is known.
   */
  | {
      readonly kind: 'list';
      readonly element: Value;
      readonly length: 'given' | 'any' | 'unbounded';
      /** Elements that are not like the others. */
      readonly items?: readonly Value[];
    }
  /** A status reply: `{ ok = 'OK' }`. */
  | { readonly kind: 'status' };

/** An element of KEYS or ARGV, or the number in it. */
export interface GivenWord {
  readonly position: number;
  readonly isNumber: boolean;
}

/** Which elements of KEYS or ARGV are used. */
export interface WordUsage {
  readonly source: 'keys' | 'args';
  /** How the script calls the table. */
  readonly name: string;
  /** Where each position is used first. */
  readonly positions: Map<number, number>;
  /** They are also used in another way than by a constant position. */
  isOpen: boolean;
}

/** What is known of a function of the script. */
export interface Definition {
  readonly body: FunctionBody;
  readonly returns: Value;
  /** The first command in it that writes. */
  readonly writes: string | undefined;
}

/**
 * The same value but for these facts. It is no spread, so that all values have one shape: V8 gives each place of a spread a
 * shape of its own, and every rule that reads a value is slower for it.
 */
export function changed(value: Value, facts?: Partial<Value>): Value {
  const copy: Required<Value> = {
    types: value.types,
    likely: value.likely,
    sources: value.sources,
    isMade: value.isMade,
    parameter: value.parameter,
    constant: value.constant,
    table: value.table,
    form: value.form,
    word: value.word,
    name: value.name,
    definition: value.definition,
    command: value.command,
    repliedAt: value.repliedAt,
    growsWith: value.growsWith,
    json: value.json,
    size: value.size,
    fraction: value.fraction,
    elements: value.elements,
    mayBeNothing: value.mayBeNothing,
    rest: value.rest,
  };
  return Object.assign(copy, facts);
}

export const UNKNOWN = changed({ types: ANY, likely: 0, sources: SOURCE.unknown });

/** A value of certain types, all of which are likely. */
export function ofType(types: number, more?: Partial<Value>): Value {
  return changed({ types, likely: types, sources: 0 }, more);
}

export const NIL = ofType(TYPE.nil);
export const NUMBER = ofType(TYPE.number);
export const STRING = ofType(TYPE.string);
export const TABLE = ofType(TYPE.table);

export function constant(value: string | number): Value {
  const isNumber = typeof value === 'number';
  const types = isNumber ? TYPE.number : TYPE.string;
  const size = isNumber ? Math.abs(value) : undefined;
  const fraction = isNumber && Number.isFinite(value) && !Number.isInteger(value) ? 'likely' : undefined;
  return ofType(types, { constant: value, size, fraction });
}

/** Whether a number has a fraction that is made of these. */
export function fractionOf(values: readonly Value[]): Value['fraction'] {
  if (values.some(({ fraction }) => fraction === 'likely')) return 'likely';
  return values.some(({ fraction }) => fraction === 'possible') ? 'possible' : undefined;
}

/** Whether a value is sure to be no element of KEYS, and to have none in it. */
export function isMade({ isMade, sources, types, table }: Value): boolean {
  const isOwnTable = types === TYPE.table && table === undefined;
  return isMade === true || (!isOwnTable && (sources & (SOURCE.unknown | SOURCE.keys)) === 0);
}

/** What is known when it is one of two values. */
export function union(a: Value, b: Value): Value {
  if (a === b) return a;
  const same = <Name extends keyof Value>(name: Name): Value[Name] | undefined =>
    a[name] === b[name] ? a[name] : undefined;
  return {
    types: a.types | b.types,
    likely: a.likely | b.likely,
    sources: a.sources | b.sources,
    isMade: isMade(a) && isMade(b) ? true : undefined,
    parameter: same('parameter'),
    constant: same('constant'),
    table: a.table === undefined || b.table === undefined ? tableOf(a, b) : same('table'),
    form: formOf(a) | formOf(b),
    word: (a.types & TYPE.nil) === 0 ? b.word : (b.types & TYPE.nil) === 0 ? a.word : same('word'),
    name: same('name'),
    definition: same('definition'),
    command: same('command'),
    repliedAt: a.repliedAt ?? b.repliedAt,
    growsWith: a.growsWith ?? b.growsWith,
    // A table that the script itself may have created is in cjson's format already.
    json: (a.types & ~FALSY) === 0 ? b.json : (b.types & ~FALSY) === 0 ? a.json : same('json'),
    size: same('size'),
    fraction: fractionOf([a, b]),
    elements: same('elements'),
    mayBeNothing: undefined,
    rest: a.rest === undefined && b.rest === undefined ? undefined : 'unknown',
  };
}

/** If only one of two values can be a table, what is known of it stays true. */
function tableOf(a: Value, b: Value): TableFacts | undefined {
  if (a.table !== undefined) return (b.types & TYPE.table) === 0 ? a.table : undefined;
  return (a.types & TYPE.table) === 0 ? b.table : undefined;
}

/** What a value becomes in a reply if it is a table: bits of FORM. */
export function formOf({ types, table, form = FORM.other }: Value): number {
  if ((types & TYPE.table) === 0) return 0;
  if (table === undefined) return form;
  return table.kind === 'status' ? FORM.status : FORM.list;
}

/** The types among these that a value is sure to have in some run, and that are not accepted; 0 if there are none. */
export function refusedTypes(value: Value, accepted: number, refused = ~accepted & ~FALSY): number {
  if ((value.types & accepted) === 0) return value.likely & ~FALSY || value.types;
  return value.likely & refused;
}

/** What is known of a value that turns out to have one of these types. */
export function narrow(value: Value, types: number): Value {
  if ((value.types & types) === 0) return UNKNOWN;
  if ((value.types & ~types) === 0) return value;
  const repliedAt = (types & FALSY) === 0 ? undefined : value.repliedAt;
  return changed(value, { types: value.types & types, likely: value.likely & types, repliedAt });
}

/** A value in an expression that takes only one. */
export function single(value: Value): Value {
  return value.rest === undefined ? value : changed(value, { rest: undefined });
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

/** The name of the first of these types. */
export function typeName(types: number): string {
  return TYPE_NAMES.find(([bits]) => (types & bits) !== 0)?.[1] ?? 'value';
}
