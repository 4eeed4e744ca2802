/** Derives the TypeScript type of a script's reply from the inferred Lua values. */

import type { Expression, TableConstructor, Variable } from '../../lint/syntax/tree.ts';
import { ALL_TYPES, REPLY_FORM, replyFormOf, TYPE, type Value } from '../../lint/value/value.ts';

/** The type of an error reply, which rejects the promise instead of resolving it. */
const NEVER_TYPE = 'never';
const UNKNOWN_TYPE = 'unknown';
const UNKNOWN_ARRAY_TYPE = 'unknown[]';
const LITERAL_TYPE_TEXT_PATTERN = /^[\w:. -]{1,40}$/;

/** A value that a script returns, with its expression. */
export interface ReturnedValue {
  readonly expression: Expression | undefined;
  readonly value: Value;
}

export interface ReplyFacts {
  /** The inferred values of the items in table constructors. */
  readonly values: ReadonlyMap<Expression, Value>;
  /** Variables that are always numbers. */
  readonly numberVariables: ReadonlySet<Variable>;
  /** Whether a value is a key or argument that callers must always pass. */
  readonly isRequiredParameter: (value: Value) => boolean;
}

export function replyTypeOf(returned: readonly ReturnedValue[], facts: ReplyFacts): string {
  return unionOf(returned.flatMap((each) => literalTypeOf(each.value) ?? typesOf(each, facts)));
}

/**
 * Returns the literal type of a constant such as `'ok'`. Only a whole reply and the first element of a tuple get one,
 * because that is where scripts put the tag that tells their outcomes apart.
 */
function literalTypeOf({ types, constant }: Value): string | undefined {
  return types === TYPE.string && typeof constant === 'string' && LITERAL_TYPE_TEXT_PATTERN.test(constant)
    ? `'${constant}'`
    : undefined;
}

/** Returns the members of the union type for one returned value. */
function typesOf({ expression, value }: ReturnedValue, facts: ReplyFacts): readonly string[] {
  if (isNumberVariable(expression, facts)) return ['number'];
  if (expression?.kind === 'table' && replyFormOf(value) === REPLY_FORM.list)
    return [inferTupleType(expression, facts)];
  const types = typesWithoutImpossibleNil(value, facts);
  if (value.types === ALL_TYPES) return [UNKNOWN_TYPE];
  const members: string[] = [];
  // Redis converts true to 1, and truncates numbers to integers.
  if ((types & (TYPE.number | TYPE.true)) !== 0) members.push('number');
  if ((types & TYPE.string) !== 0) members.push('string');
  if ((types & TYPE.table) !== 0) members.push(...inferTableTypes(value, facts));
  if ((types & (TYPE.nil | TYPE.false | TYPE.function | TYPE.other)) !== 0) members.push('null');
  return members;
}

function isNumberVariable(e: Expression | undefined, { numberVariables }: ReplyFacts): boolean {
  return e?.kind === 'name' && e.variable !== undefined && numberVariables.has(e.variable);
}

/** Returns a value's types, without nil if it is a required key or argument. */
function typesWithoutImpossibleNil(value: Value, { isRequiredParameter }: ReplyFacts): number {
  return isRequiredParameter(value) ? value.types & ~TYPE.nil : value.types;
}

function inferTableTypes(value: Value, facts: ReplyFacts): readonly string[] {
  const { table } = value;
  if (table?.kind === 'arguments') return ['string[]'];
  if (table?.kind === 'list')
    return [arrayTypeOf(unionOf(typesOf({ expression: undefined, value: table.element }, facts)))];
  const form = replyFormOf(value);
  if ((form & REPLY_FORM.other) !== 0) return [UNKNOWN_TYPE];
  // An error table adds no type, because it rejects the promise.
  return [
    ...((form & REPLY_FORM.status) === 0 ? [] : ['string']),
    ...((form & REPLY_FORM.list) === 0 ? [] : [UNKNOWN_ARRAY_TYPE]),
  ];
}

function arrayTypeOf(element: string): string {
  return element.includes(' | ') ? `(${element})[]` : `${element}[]`;
}

/** Returns the tuple type for a table constructor. Redis cuts off the reply at the first nil. */
function inferTupleType({ items }: TableConstructor, facts: ReplyFacts): string {
  const elements = items.filter(({ key }) => key === undefined).map((item) => item.value);
  const last = elements.at(-1);
  // The table's length is unknown in two cases: if it is `{}`, which is usually filled later, and if its last item may
  // expand to several values.
  if (last === undefined || facts.values.get(last)?.extraResults !== undefined) return UNKNOWN_ARRAY_TYPE;
  // An item such as `[2] = x` may extend the list.
  if (items.some(({ key }) => key !== undefined && key.kind !== 'string')) return UNKNOWN_ARRAY_TYPE;
  const types: string[] = [];
  let mayEnd = false;
  for (const expression of elements) {
    const value = facts.values.get(expression);
    if (value === undefined) return UNKNOWN_ARRAY_TYPE;
    if (value.types === TYPE.nil) break;
    mayEnd ||=
      (typesWithoutImpossibleNil(value, facts) & TYPE.nil) !== 0 && !isNumberVariable(expression, facts);
    const there = { ...value, types: value.types === ALL_TYPES ? ALL_TYPES : value.types & ~TYPE.nil };
    // An error inside an array doesn't reject the promise. It becomes an element of the array.
    const mayFail = (replyFormOf(value) & REPLY_FORM.error) !== 0;
    const tag = types.length === 0 ? literalTypeOf(there) : undefined;
    const shown = tag ?? (mayFail ? UNKNOWN_TYPE : unionOf(typesOf({ expression, value: there }, facts)));
    types.push(mayEnd ? `${shown.includes(' | ') ? `(${shown})` : shown}?` : shown);
  }
  return `[${types.join(', ')}]`;
}

/** Builds a union type, and drops the members that another member already covers. */
function unionOf(types: readonly string[]): string {
  const members = new Set(types.filter((type) => type !== NEVER_TYPE));
  if (members.has(UNKNOWN_TYPE)) return UNKNOWN_TYPE;
  if (members.has(UNKNOWN_ARRAY_TYPE))
    for (const member of members)
      if (member !== UNKNOWN_ARRAY_TYPE && member.endsWith(']')) members.delete(member);
  if (members.has('string')) for (const member of members) if (member.startsWith("'")) members.delete(member);
  if (members.delete('null')) members.add('null');
  return members.size === 0 ? NEVER_TYPE : [...members].join(' | ');
}
