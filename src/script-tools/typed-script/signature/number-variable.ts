/** Finds the variables that always hold a number, such as a counter that a loop increments. */
import type { Block, Expression, Variable } from '../../lint/syntax/tree.ts';
import { walk } from '../../lint/syntax/walk.ts';

export function findNumberVariables(block: Block): ReadonlySet<Variable> {
  const given = new Map<Variable, (Expression | undefined)[]>();
  walk(block, (node) => {
    if (node.kind === 'local')
      for (const [i, variable] of node.variables.entries()) given.set(variable, [node.values[i]]);
    else if (node.kind === 'assignment')
      for (const [i, target] of node.targets.entries())
        if (target.kind === 'name' && target.variable !== undefined)
          given.get(target.variable)?.push(node.values[i]);
  });
  const numbers = new Set(given.keys());
  // Repeat until nothing changes, because a variable that turns out not to be a number may have been assigned to
  // others.
  for (let before = -1; before !== numbers.size;) {
    before = numbers.size;
    for (const variable of numbers)
      if (!given.get(variable)?.every((value) => isNumber(value, numbers))) numbers.delete(variable);
  }
  return numbers;
}

const ARITHMETIC_OPERATORS: ReadonlySet<string> = new Set(['+', '-', '*', '/', '%', '^']);

function isNumber(e: Expression | undefined, numbers: ReadonlySet<Variable>): boolean {
  if (e?.kind === 'name') return e.variable !== undefined && numbers.has(e.variable);
  if (e?.kind === 'group') return isNumber(e.inner, numbers);
  if (e?.kind === 'unary') return e.operator !== 'not';
  return e?.kind === 'number' || (e?.kind === 'binary' && ARITHMETIC_OPERATORS.has(e.operator));
}
