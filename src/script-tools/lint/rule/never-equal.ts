/** Finds comparisons whose result is always the same, because the two sides never have the same type. */
import { createReplaceFix } from '../diagnostic/fix.ts';
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { type BinaryOperation, spanOf } from '../syntax/tree.ts';
import { BOOLEAN, FALSY, SOURCE, TYPE, typeName, type Value } from '../value/value.ts';

export const NEVER_EQUAL = warningRule(
  'a comparison that always has the same result, such as `redis.call("GET", key) == nil`',
);

export function checkNeverEqual(e: BinaryOperation, left: Value, right: Value, report: Report): void {
  if ((left.types & right.types) !== 0) return;
  const result = `this comparison is always ${e.operator === '==' ? 'false' : 'true'}`;
  const nil = [e.left, e.right].find(({ kind }) => kind === 'nil');
  const isMissingReply = comparesFalseReplyWithNil(left, right) || comparesFalseReplyWithNil(right, left);
  report(
    'never-equal',
    e.at,
    `${result}: ${explainCommonMistake(left, right) ?? explainCommonMistake(right, left) ?? describeTypeMismatch(left, right)}`,
    {
      fix:
        nil !== undefined && isMissingReply
          ? createReplaceFix('Compare with false', spanOf(nil), 'false')
          : undefined,
    },
  );
}

/** Whether the script compares a reply with nil, although that reply is false, not nil, when the key is missing. */
export function comparesFalseReplyWithNil({ types, sourceBits }: Value, other: Value): boolean {
  return other.types === TYPE.nil && (types & TYPE.false) !== 0 && (sourceBits & SOURCE.reply) !== 0;
}

/** Explains why two values can never be equal, if it is one of the common mistakes. */
function explainCommonMistake(value: Value, other: Value): string | undefined {
  const { types, command, table } = value;
  if (comparesFalseReplyWithNil(value, other)) return 'Redis returns false for a missing value, not nil';
  if (table?.kind === 'status' && (other.types & TYPE.string) !== 0)
    return 'a status reply is a table; compare its ok field instead';
  if (types === TYPE.number && (other.types & ~BOOLEAN) === 0 && command !== undefined)
    return `${command.replace('|', ' ').toUpperCase()} returns a number such as 0 or 1, not a boolean`;
  return undefined;
}

function describeTypeMismatch(left: Value, right: Value): string {
  if (((left.types | right.types) & ~(BOOLEAN | TYPE.nil)) === 0)
    return 'the two sides can never have the same value';
  const [a, b] = [left, right].map(({ types }) => types & ~FALSY || types) as [number, number];
  const advice = (a | b) === (TYPE.number | TYPE.string) ? '; convert the string with tonumber()' : '';
  return `${describeTypes(a)} never equals ${describeTypes(b)}${advice}`;
}

function describeTypes(types: number): string {
  return types === TYPE.nil ? 'nil' : `a ${typeName(types)}`;
}
