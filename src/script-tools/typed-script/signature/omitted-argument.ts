/**
 * Decides whether a call may omit an argument. Refusing a call that works would break JavaScript programs, so an argument
 * is only required if the script certainly fails without it.
 */
import type { Block, Expression, Statement } from '../../lint/syntax/tree.ts';
import { calledName } from '../../lint/syntax/tree-index.ts';
import { walk } from '../../lint/syntax/walk.ts';
import type { ParameterUses } from './infer.ts';

const NIL_REJECTING_OPERATORS = /^(?:[-+*/%^]|\.\.)$/;

/** Returns false if every run passes the argument to a command, to arithmetic or to a concatenation. */
export function mayBeOmitted(position: number, uses: ParameterUses, block: Block): boolean {
  const isArgument = (e: Expression | undefined): boolean => {
    if (e?.kind === 'group') return isArgument(e.inner);
    if (e?.kind === 'call') return calledName(e) === 'tonumber' && isArgument(e.args[0]);
    if (e?.kind === 'name')
      return e.variable?.assignmentOffsets.length === 0 && isArgument(e.variable.initializer);
    return e?.kind === 'index' && uses.argumentPositionOf(e) === position;
  };
  const fails = (e: Expression): boolean => {
    const operands = operandsOf(e);
    return (rejectsNil(e) && operands.some(isArgument)) || operands.some(fails);
  };
  let isAssigned = false;
  walk(block, (node) => {
    if (node.kind === 'assignment') isAssigned ||= node.targets.some(isArgument);
  });
  return isAssigned || !findAlwaysEvaluated(block).some(fails);
}

function rejectsNil(e: Expression): boolean {
  if (e.kind === 'binary' || e.kind === 'unary') return NIL_REJECTING_OPERATORS.test(e.operator);
  return /^(?:redis|server)\.call$/.test(calledName(e) ?? '');
}

/** Returns the parts of an expression that are evaluated whenever it is. */
function operandsOf(e: Expression): readonly Expression[] {
  if (e.kind === 'binary') return e.operator === 'and' || e.operator === 'or' ? [e.left] : [e.left, e.right];
  if (e.kind === 'unary') return [e.operand];
  if (e.kind === 'group') return [e.inner];
  if (e.kind === 'call') return e.args;
  if (e.kind === 'method') return [e.object, ...e.args];
  if (e.kind === 'index') return [e.object, e.key];
  return e.kind === 'table' ? e.items.map(({ value }) => value) : [];
}

/** Returns the expressions outside branches, loops and functions, up to the first statement that may return. */
function findAlwaysEvaluated({ statements }: Block): readonly Expression[] {
  const last = statements.findIndex(mayReturn);
  return statements.slice(0, last < 0 ? undefined : last + 1).flatMap((statement) => {
    if (statement.kind === 'call') return [statement.call];
    if (statement.kind === 'do') return findAlwaysEvaluated(statement.block);
    if (statement.kind === 'if') return statement.clauses.slice(0, 1).map(({ condition }) => condition);
    return 'values' in statement ? statement.values : [];
  });
}

function mayReturn(statement: Statement): boolean {
  const returns = (block: Block | undefined): boolean => block?.statements.some(mayReturn) === true;
  if (statement.kind === 'if')
    return statement.clauses.some(({ block }) => returns(block)) || returns(statement.elseBlock);
  return statement.kind === 'return' || ('block' in statement && returns(statement.block));
}
