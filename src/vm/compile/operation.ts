/**
 * Generates JS for arithmetic, comparison and concatenation. Operations on numbers and strings are inlined, behind a
 * `typeof` guard if the types aren't known. The runtime handles the rest: string-to-number coercion and metamethods.
 */
import { argA, argB, argC, CONSTANT_BIT, OP, opOf } from '../code/proto.ts';
import type { CodeWriter } from './code-writer.ts';

const ARITHMETIC_CODE_BY_OPCODE = new Map<
  number,
  { readonly helper: string; readonly text: (a: string, b: string) => string }
>([
  [OP.ADD, { helper: 'add', text: (a, b) => `${a}+${b}` }],
  [OP.SUB, { helper: 'sub', text: (a, b) => `${a}-${b}` }],
  [OP.MUL, { helper: 'mul', text: (a, b) => `${a}*${b}` }],
  [OP.DIV, { helper: 'div', text: (a, b) => `${a}/${b}` }],
  [OP.MOD, { helper: 'mod', text: (a, b) => `${a}-Math.floor(${a}/${b})*${b}` }],
  [OP.POW, { helper: 'pow', text: (a, b) => `power(${a},${b})` }],
]);

/** A JS guard that checks that all operands are numbers, or '' if they are known to be. */
export function numberGuardCode(
  writer: CodeWriter,
  operands: readonly number[],
  texts: readonly string[],
): string {
  return operands
    .map((operand, i) => (writer.isNumber(operand) ? '' : `typeof ${texts[i]}==='number'`))
    .filter((guard, i, all) => guard !== '' && all.indexOf(guard) === i)
    .join('&&');
}

/** Returns an operand as a variable or literal, which is safe to use more than once. */
function reusableOperand(writer: CodeWriter, operand: number, name: string): string {
  return (operand & CONSTANT_BIT) !== 0 ? writer.operand(operand) : writer.registerAsVariable(operand, name);
}

/** ADD, SUB, MUL, DIV, MOD and POW. */
export function writeArithmetic(writer: CodeWriter, instruction: number): void {
  const [left, right] = [argB(instruction), argC(instruction)];
  const a = reusableOperand(writer, left, 'x');
  const b = reusableOperand(writer, right, 'y');
  const operator = ARITHMETIC_CODE_BY_OPCODE.get(opOf(instruction));
  if (operator === undefined) throw new Error(`no such operator: ${opOf(instruction)}`);
  const guard = numberGuardCode(writer, [left, right], [a, b]);
  const fast = operator.text(a, b);
  writer.writeRegister(
    argA(instruction),
    guard === ''
      ? fast
      : `${guard}?${fast}:${writer.wrapMetamethodCall(`${operator.helper}(${a},${b},${writer.site()})`)}`,
  );
}

export function writeUnaryMinus(writer: CodeWriter, instruction: number): void {
  const a = reusableOperand(writer, argB(instruction), 'x');
  const guard = numberGuardCode(writer, [argB(instruction)], [a]);
  writer.writeRegister(
    argA(instruction),
    guard === '' ? `-${a}` : `${guard}?-${a}:${writer.wrapMetamethodCall(`negate(${a},${writer.site()})`)}`,
  );
}

export function writeNot(writer: CodeWriter, instruction: number): void {
  const a = reusableOperand(writer, argB(instruction), 'x');
  writer.writeRegister(argA(instruction), `${a}===undefined||${a}===false`);
}

export function writeLength(writer: CodeWriter, instruction: number): void {
  const a = reusableOperand(writer, argB(instruction), 'x');
  if (writer.isString(argB(instruction))) {
    writer.writeRegister(argA(instruction), `${a}.length`);
    return;
  }
  const slow = writer.wrapMetamethodCall(`len(${a},${writer.site()})`);
  writer.writeRegister(
    argA(instruction),
    `${a} instanceof T?${a}.length():typeof ${a}==='string'?${a}.length:${slow}`,
  );
}

/** CONCAT: concatenates a range of registers, from right to left. */
export function writeConcat(writer: CodeWriter, instruction: number): void {
  const registers: number[] = [];
  for (let register = argB(instruction); register <= argC(instruction); register++) registers.push(register);
  const texts = registers.map((register) => writer.readRegister(register));
  const guard = texts
    .filter((_, i) => !writer.isString(registers[i]!))
    .map((text) => `typeof ${text}==='string'`)
    .join('&&');
  const slow = writer.wrapMetamethodCall(
    texts.length === 2 ? `concat(${texts},${writer.site()})` : `concatAll([${texts}],${writer.site()})`,
  );
  writer.writeRegister(
    argA(instruction),
    texts.length > 3 ? slow : `${guard || 'true'}?${texts.join('+')}:${slow}`,
  );
}

/** The JS condition for EQ, LT, LE, TEST or TESTSET. It is true if the following jump is taken. */
export function testCondition(writer: CodeWriter, instruction: number): string {
  const op = opOf(instruction);
  if (op === OP.TEST)
    return truthinessTest(reusableOperand(writer, argA(instruction), 'x'), argC(instruction) !== 0);
  if (op === OP.TESTSET)
    return truthinessTest(reusableOperand(writer, argB(instruction), 'x'), argC(instruction) !== 0);
  const test = op === OP.EQ ? equalityCondition(writer, instruction) : orderingCondition(writer, instruction);
  return argA(instruction) !== 0 ? test : `!(${test})`;
}

function truthinessTest(value: string, wanted: boolean): string {
  return wanted ? `${value}!==undefined&&${value}!==false` : `${value}===undefined||${value}===false`;
}

function equalityCondition(writer: CodeWriter, instruction: number): string {
  const [left, right] = [argB(instruction), argC(instruction)];
  const a = reusableOperand(writer, left, 'x');
  const b = reusableOperand(writer, right, 'y');
  const isSimple = (left & CONSTANT_BIT) !== 0 || (right & CONSTANT_BIT) !== 0;
  if (isSimple || writer.isNumber(left) || writer.isNumber(right)) return `${a}===${b}`;
  return `${a}===${b}||${a} instanceof T&&${writer.wrapMetamethodCall(`equalTables(${a},${b},${writer.site()})`)}`;
}

function orderingCondition(writer: CodeWriter, instruction: number): string {
  const [left, right] = [argB(instruction), argC(instruction)];
  const a = reusableOperand(writer, left, 'x');
  const b = reusableOperand(writer, right, 'y');
  const isLess = opOf(instruction) === OP.LT;
  const fast = `${a}${isLess ? '<' : '<='}${b}`;
  const guard = numberGuardCode(writer, [left, right], [a, b]);
  if (guard === '') return fast;
  const slow = writer.wrapMetamethodCall(`${isLess ? 'less' : 'lessEqual'}(${a},${b},${writer.site()})`);
  return `(${guard}?${fast}:${slow})`;
}
