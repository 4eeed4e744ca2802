/** Finds `unpack` of a reply whose length depends on the data. */

import { type Report, warningRule } from '../diagnostic/rule.ts';
import { displayName } from '../diagnostic/usage.ts';
import { constantInitializer } from '../syntax/json.ts';
import { isSameExpression } from '../syntax/request.ts';
import type { BinaryOperation, Call, Expression, Variable } from '../syntax/tree.ts';
import { type Value, withFacts } from '../value/value.ts';

export const UNPACK_LIMIT = warningRule(
  '`unpack` of an array that grows with the data, which fails at about 8,000 elements',
);

/** Tracks the arrays of a script whose length depends on the data. */
export class GrowingArrays {
  /**
   * Arrays that the script fills while looping over an unbounded reply, each mapped to the command that returned the
   * reply.
   */
  readonly #commandByArray = new Map<Variable, string>();
  /** Arrays whose length is compared with a limit. */
  readonly #cappedArrays = new Set<Variable>();
  /** The enclosing loops over unbounded replies. */
  readonly #unboundedLoops: { readonly at: number; readonly command: string }[] = [];

  /**
   * Runs `body`, which analyses a loop. `command` is set if the loop iterates over that command's entire unbounded
   * reply.
   */
  inLoop<Result>(at: number, command: string | undefined, body: () => Result): Result {
    if (command === undefined) return body();
    this.#unboundedLoops.push({ at, command });
    const result = body();
    this.#unboundedLoops.pop();
    return result;
  }

  /**
   * Records that the script appends to an array. If the array's variable is ever reassigned, as in `batch = {}`, we
   * assume that the array is a batch of limited size.
   */
  recordAppend(array: Expression | undefined): void {
    const variable = variableIn(array);
    if (variable?.initializer?.kind !== 'table' || variable.assignmentOffsets.length > 0) return;
    const loop = this.#unboundedLoops.findLast(({ at }) => variable.at < at);
    if (loop !== undefined) this.#commandByArray.set(variable, loop.command);
  }

  /**
   * Records a `<` or `>` comparison, which may cap an array's length. Comparing the length with 0 or 1 only tests for
   * an empty array.
   */
  recordComparison({ left, right }: BinaryOperation): void {
    for (const [side, limit] of [
      [left, right],
      [right, left],
    ] as const) {
      const variable = variableIn(lengthOperandOf(side));
      if (variable !== undefined && !(limit.kind === 'number' && limit.value <= 1))
        this.#cappedArrays.add(variable);
    }
  }

  /**
   * Returns a variable's value with `unboundedCommand` updated: set if the array is filled from an unbounded reply, and
   * cleared if the script limits its length.
   */
  withGrowthInfo(variable: Variable, value: Value): Value {
    if (this.#commandByArray.size === 0 && value.unboundedCommand === undefined) return value;
    const unboundedCommand = this.#cappedArrays.has(variable)
      ? undefined
      : (value.unboundedCommand ?? this.#commandByArray.get(variable));
    return unboundedCommand === value.unboundedCommand ? value : withFacts(value, { unboundedCommand });
  }
}

const variableIn = (e: Expression | undefined): Variable | undefined =>
  e?.kind === 'name' ? e.variable : undefined;

/** Returns the `list` in `#list`, also through a variable that holds the length. */
export function lengthOperandOf(e: Expression | undefined): Expression | undefined {
  const length = constantInitializer(e) ?? e;
  return length?.kind === 'unary' && length.operator === '#' ? length.operand : undefined;
}

export function checkUnpackLimit([list]: readonly Value[], { at, args }: Call, report: Report): void {
  const [array, first, last] = args;
  const isToEnd =
    last === undefined || (first?.kind === 'number' && isSameExpression(lengthOperandOf(last), array));
  if (list?.unboundedCommand === undefined || !isToEnd) return;
  // Don't report an array built from HGETALL, because it usually holds only the few fields of one record.
  if (list.unboundedCommand === 'hgetall' && list.table === undefined) return;
  const name = displayName(list.unboundedCommand);
  report(
    'unpack-limit',
    at,
    `unpack fails with 8000 elements or more, and ${name} may return that many; process them in batches`,
    { cause: name },
  );
}
