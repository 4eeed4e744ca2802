/** Proves that a number only depends on constants and on the lengths of tables, so that a loop up to it hides no growth. */
import type { Block, Expression, Variable } from '../../lint/syntax/tree.ts';
import { calledName } from '../../lint/syntax/tree-index.ts';
import { walk } from '../../lint/syntax/walk.ts';

/** The expressions that give a variable its value. An omitted argument is undefined. */
type Sources = readonly (Expression | undefined)[];

const ARITHMETIC_FUNCTION_PATTERN = /^math\.(?:abs|ceil|floor|max|min)$/;

export function createBoundCheck(block: Block | undefined): (e: Expression) => boolean {
  const sourcesByVariable = findSources(block);
  const verdicts = new Map<Variable, boolean>();
  const isVariableBounded = (variable: Variable): boolean => {
    const known = verdicts.get(variable);
    if (known !== undefined) return known;
    // A variable that depends on itself, through recursion, isn't bounded.
    verdicts.set(variable, false);
    const sources = sourcesByVariable.get(variable) ?? [variable.initializer];
    const verdict = variable.assignmentOffsets.length === 0 && sources.every(isBounded);
    verdicts.set(variable, verdict);
    return verdict;
  };
  const isBounded = (e: Expression | undefined): boolean => {
    switch (e?.kind) {
      case 'number':
        return true;
      case 'unary':
        return e.operator === '#' || isBounded(e.operand);
      case 'group':
        return isBounded(e.inner);
      case 'binary':
        return isBounded(e.left) && isBounded(e.right);
      case 'name':
        return e.variable !== undefined && isVariableBounded(e.variable);
      case 'call':
        if (ARITHMETIC_FUNCTION_PATTERN.test(calledName(e) ?? '')) return e.args.every(isBounded);
        return calledName(e) === 'select' && e.args[0]?.kind === 'string' && e.args[0].value === '#';
      default:
        return false;
    }
  };
  return isBounded;
}

/** Covers the counters of numeric loops, and the parameters of local functions that are only ever called by name. */
function findSources(block: Block | undefined): ReadonlyMap<Variable, Sources> {
  const sources = new Map<Variable, Sources>();
  const functions = new Map<
    Variable,
    { readonly parameters: readonly Variable[]; readonly calls: Sources[] }
  >();
  walk(block, (node) => {
    if (node.kind === 'numbers') sources.set(node.variables[0]!, node.values);
    else if (node.kind === 'function' && 'variable' in node)
      functions.set(node.variable, { parameters: node.body.parameters, calls: [] });
    else if (node.kind === 'call' && 'callee' in node && node.callee.kind === 'name' && node.callee.variable)
      functions.get(node.callee.variable)?.calls.push(node.args);
  });
  for (const [{ readCount }, { parameters, calls }] of functions)
    if (calls.length === readCount)
      for (const [i, parameter] of parameters.entries())
        sources.set(
          parameter,
          calls.map((args) => args[i]),
        );
  return sources;
}
