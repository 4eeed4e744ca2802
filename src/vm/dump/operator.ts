/**
 * Compiles operators to Lua 5.1 bytecode, as in lcode.c. `and` and `or` become jumps, and constant operands are folded.
 */

import { FOLD, type Fold } from '../code/folding.ts';
import { argA, argB, opOf } from '../code/proto.ts';
import { SYMBOL, TOKEN } from '../code/token.ts';
import {
  dischargeToAnyRegister,
  dischargeVariable,
  Expression,
  freeExpression,
  toAnyRegister,
  toNextRegister,
  toOperand,
  toValue,
} from './expression.ts';
import { type FunctionCode, type JumpList, NO_JUMPS, NO_REGISTER } from './function-code.ts';
import { encodeABC, OPCODE } from './instruction.ts';

interface BinaryOperator {
  /** Left and right binding priority. */
  readonly leftPriority: number;
  readonly rightPriority: number;
  readonly opcode: number;
}

interface Comparison extends BinaryOperator {
  /** The jump is taken if the comparison gives this result (1 for true, 0 for false). */
  readonly jumpIfResult: 0 | 1;
}

interface Arithmetic extends BinaryOperator {
  readonly fold: Fold;
}

/** Division by zero isn't folded. */
function skipFoldOnZeroDivisor(fold: Fold): Fold {
  return (a, b) => (b === 0 ? Number.NaN : fold(a, b));
}

const { MINUS, LENGTH } = SYMBOL;

const ARITHMETIC_OPERATORS = new Map<number, Arithmetic>([
  [SYMBOL.PLUS, { leftPriority: 6, rightPriority: 6, opcode: OPCODE.ADD, fold: FOLD.add }],
  [MINUS, { leftPriority: 6, rightPriority: 6, opcode: OPCODE.SUB, fold: FOLD.subtract }],
  [SYMBOL.STAR, { leftPriority: 7, rightPriority: 7, opcode: OPCODE.MUL, fold: FOLD.multiply }],
  [
    SYMBOL.SLASH,
    { leftPriority: 7, rightPriority: 7, opcode: OPCODE.DIV, fold: skipFoldOnZeroDivisor(FOLD.divide) },
  ],
  [
    SYMBOL.PERCENT,
    { leftPriority: 7, rightPriority: 7, opcode: OPCODE.MOD, fold: skipFoldOnZeroDivisor(FOLD.modulo) },
  ],
  [SYMBOL.CARET, { leftPriority: 10, rightPriority: 9, opcode: OPCODE.POW, fold: FOLD.power }],
]);

const COMPARISON_OPERATORS = new Map<number, Comparison>([
  [TOKEN.EQ, { leftPriority: 3, rightPriority: 3, opcode: OPCODE.EQ, jumpIfResult: 1 }],
  [TOKEN.NE, { leftPriority: 3, rightPriority: 3, opcode: OPCODE.EQ, jumpIfResult: 0 }],
  [SYMBOL.LESS, { leftPriority: 3, rightPriority: 3, opcode: OPCODE.LT, jumpIfResult: 1 }],
  [TOKEN.LE, { leftPriority: 3, rightPriority: 3, opcode: OPCODE.LE, jumpIfResult: 1 }],
  [SYMBOL.GREATER, { leftPriority: 3, rightPriority: 3, opcode: OPCODE.LT, jumpIfResult: 0 }],
  [TOKEN.GE, { leftPriority: 3, rightPriority: 3, opcode: OPCODE.LE, jumpIfResult: 0 }],
]);

const PRIORITIES_BY_TOKEN = new Map<
  number,
  { readonly leftPriority: number; readonly rightPriority: number }
>([
  ...ARITHMETIC_OPERATORS,
  ...COMPARISON_OPERATORS,
  [TOKEN.CONCAT, { leftPriority: 5, rightPriority: 4 }],
  [TOKEN.AND, { leftPriority: 2, rightPriority: 2 }],
  [TOKEN.OR, { leftPriority: 1, rightPriority: 1 }],
]);

export const UNARY_PRIORITY = 8;
const UNARY_OPERATORS = new Set<number>([MINUS, LENGTH, TOKEN.NOT]);

export const isUnary = (token: number): boolean => UNARY_OPERATORS.has(token);

/** The priorities of a binary operator, or undefined if the token isn't one. */
export function prioritiesOf(
  token: number,
): { readonly leftPriority: number; readonly rightPriority: number } | undefined {
  return PRIORITIES_BY_TOKEN.get(token);
}

function emitTestAndJump(code: FunctionCode, test: number): JumpList {
  code.emit(test);
  return code.emitJump();
}

/** Emits a jump that is taken if the value's truthiness equals `truth` (jumponcond). */
function jumpOnCondition(code: FunctionCode, e: Expression, truth: 0 | 1): JumpList {
  if (e.kind === 'movable') {
    const instruction = code.instructions[e.info]!;
    if (opOf(instruction) === OPCODE.NOT) {
      code.removeLastInstruction();
      return emitTestAndJump(code, encodeABC(OPCODE.TEST, argB(instruction), 0, 1 - truth));
    }
  }
  dischargeToAnyRegister(code, e);
  freeExpression(code, e);
  return emitTestAndJump(code, encodeABC(OPCODE.TESTSET, NO_REGISTER, e.info, truth));
}

function invertJump(code: FunctionCode, comparison: Expression): void {
  const test = code.jumpControlPc(comparison.info);
  code.setA(test, 1 - argA(code.instructions[test]!));
}

/** Emits code that falls through if the expression is true, and jumps if it is false (luaK_goiftrue). */
export function continueIfTrue(code: FunctionCode, e: Expression): void {
  dischargeVariable(code, e);
  if (e.kind === 'comparison') {
    invertJump(code, e);
    e.whenFalse = code.concatJumps(e.whenFalse, e.info);
  } else if (e.kind !== 'constant' && e.kind !== 'number' && e.kind !== 'true') {
    e.whenFalse = code.concatJumps(e.whenFalse, jumpOnCondition(code, e, 0));
  }
  code.patchToHere(e.whenTrue);
  e.whenTrue = NO_JUMPS;
}

function continueIfFalse(code: FunctionCode, e: Expression): void {
  dischargeVariable(code, e);
  if (e.kind === 'comparison') e.whenTrue = code.concatJumps(e.whenTrue, e.info);
  else if (e.kind !== 'nil' && e.kind !== 'false')
    e.whenTrue = code.concatJumps(e.whenTrue, jumpOnCondition(code, e, 1));
  code.patchToHere(e.whenFalse);
  e.whenFalse = NO_JUMPS;
}

function emitNot(code: FunctionCode, e: Expression): void {
  dischargeVariable(code, e);
  if (e.kind === 'comparison') invertJump(code, e);
  else if (e.kind === 'nil' || e.kind === 'false') e.kind = 'true';
  else if (e.kind === 'movable' || e.kind === 'register') {
    dischargeToAnyRegister(code, e);
    freeExpression(code, e);
    e.setKind('movable', code.emitABC(OPCODE.NOT, 0, e.info, 0));
  } else e.kind = 'false';
  const { whenTrue } = e;
  e.whenTrue = e.whenFalse;
  e.whenFalse = whenTrue;
  code.removeValues(e.whenTrue);
  code.removeValues(e.whenFalse);
}

/** Folds an operation on two numeric literals into `a`. Returns false if they aren't literals or the result is NaN. */
function tryFold(fold: Fold, a: Expression, b: Expression): boolean {
  if (!a.isNumeral || !b.isNumeral) return false;
  const value = fold(a.value as number, b.value as number);
  if (Number.isNaN(value)) return false;
  a.value = value;
  return true;
}

function emitArithmetic(code: FunctionCode, opcode: number, a: Expression, b: Expression): void {
  const second = toOperand(code, b);
  const first = toOperand(code, a);
  freeExpression(code, first > second ? a : b);
  freeExpression(code, first > second ? b : a);
  a.setKind('movable', code.emitABC(opcode, 0, first, second));
}

function emitUnaryArithmetic(code: FunctionCode, opcode: number, e: Expression): void {
  const operand = toAnyRegister(code, e);
  freeExpression(code, e);
  e.setKind('movable', code.emitABC(opcode, 0, operand, 0));
}

function emitComparison(
  code: FunctionCode,
  { opcode, jumpIfResult }: Comparison,
  a: Expression,
  b: Expression,
): void {
  const first = toOperand(code, a);
  const second = toOperand(code, b);
  freeExpression(code, b);
  freeExpression(code, a);
  const isTurned = jumpIfResult === 0 && opcode !== OPCODE.EQ;
  const test = isTurned
    ? encodeABC(opcode, 1, second, first)
    : encodeABC(opcode, jumpIfResult, first, second);
  a.setKind('comparison', emitTestAndJump(code, test));
}

/** Merges `a .. b .. c` into a single CONCAT. */
function emitConcat(code: FunctionCode, a: Expression, b: Expression): void {
  toValue(code, b);
  if (b.kind === 'movable' && opOf(code.instructions[b.info]!) === OPCODE.CONCAT) {
    freeExpression(code, a);
    code.setB(b.info, a.info);
    a.setKind('movable', b.info);
  } else {
    toNextRegister(code, b);
    emitArithmetic(code, OPCODE.CONCAT, a, b);
  }
}

/** Applies a unary operator (luaK_prefix). */
export function applyUnary(code: FunctionCode, token: number, e: Expression): void {
  if (token === TOKEN.NOT) emitNot(code, e);
  else if (token === LENGTH) emitUnaryArithmetic(code, OPCODE.LEN, e);
  else if (!tryFold(FOLD.negate, e, Expression.number(0))) emitUnaryArithmetic(code, OPCODE.UNM, e);
}

/** Prepares the left operand before the right one is parsed (luaK_infix). */
export function prepareLeft(code: FunctionCode, token: number, e: Expression): void {
  if (token === TOKEN.AND) continueIfTrue(code, e);
  else if (token === TOKEN.OR) continueIfFalse(code, e);
  else if (token === TOKEN.CONCAT) toNextRegister(code, e);
  else if (!ARITHMETIC_OPERATORS.has(token) || !e.isNumeral) toOperand(code, e);
}

/** Applies a binary operator, leaving the result in `left` (luaK_posfix). */
export function applyBinary(code: FunctionCode, token: number, left: Expression, right: Expression): void {
  const operator = ARITHMETIC_OPERATORS.get(token);
  const comparison = COMPARISON_OPERATORS.get(token);
  if (operator !== undefined) {
    if (!tryFold(operator.fold, left, right)) emitArithmetic(code, operator.opcode, left, right);
  } else if (comparison !== undefined) emitComparison(code, comparison, left, right);
  else if (token === TOKEN.CONCAT) emitConcat(code, left, right);
  else {
    dischargeVariable(code, right);
    if (token === TOKEN.AND) right.whenFalse = code.concatJumps(right.whenFalse, left.whenFalse);
    else right.whenTrue = code.concatJumps(right.whenTrue, left.whenTrue);
    left.copyFrom(right);
  }
}
