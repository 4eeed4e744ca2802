/**
 * Expressions before they are in a register, and the instructions that put them there (the upper half of Lua 5.1's
 * lcode.c).
 */
import { argA, CONSTANT_BIT, type Constant } from '../code/proto.ts';
import { type FunctionCode, type Jumps, NO_JUMPS } from './function-code.ts';
import { largeOperand, OPCODE } from './instruction.ts';

/** The kinds of expressions, each with the meaning of `at`. */
type Kind =
  | 'nothing'
  | 'nil'
  | 'true'
  | 'false'
  /** A string: its index among the constants. */
  | 'constant'
  /** A number; it is in `value`. */
  | 'number'
  /** Its register. */
  | 'local'
  /** Its index among the upvalues. */
  | 'upvalue'
  /** The index of its name among the constants. */
  | 'global'
  /** The table's register; `key` is its key, as an operand. */
  | 'indexed'
  /** The jump that is taken when it is true. */
  | 'comparison'
  /** The instruction that computes it. Its target register is not decided yet. */
  | 'movable'
  /** Its register. */
  | 'register'
  /** The instruction that computes it, which may return several values. */
  | 'call'
  | 'varargs';

export class Expression {
  kind: Kind;
  at: number;
  key = 0;
  /** The value of a number. (With the type `number`, V8 would allocate memory for it in each expression.) */
  value: Constant = undefined;
  /** The jumps that leave the expression when it is true, and when it is false. */
  whenTrue: Jumps = NO_JUMPS;
  whenFalse: Jumps = NO_JUMPS;

  constructor(kind: Kind, at = 0) {
    this.kind = kind;
    this.at = at;
  }

  static number(value: number): Expression {
    const expression = new Expression('number');
    expression.value = value;
    return expression;
  }

  get hasJumps(): boolean {
    return this.whenTrue !== NO_JUMPS || this.whenFalse !== NO_JUMPS;
  }

  get isNumeral(): boolean {
    return this.kind === 'number' && !this.hasJumps;
  }

  get givesMany(): boolean {
    return this.kind === 'call' || this.kind === 'varargs';
  }

  become(kind: Kind, at: number): void {
    this.kind = kind;
    this.at = at;
  }

  /** Copies everything from another expression. */
  replace(other: Expression): void {
    Object.assign(this, other);
  }
}

/** The count that means all values. */
export const ALL = -1;

/** Sets how many values a call or `...` returns. */
export function setResults(code: FunctionCode, e: Expression, count: number): void {
  if (e.kind === 'call') code.setC(e.at, count + 1);
  else if (e.kind === 'varargs') {
    code.setB(e.at, count + 1);
    code.setA(e.at, code.free);
    code.reserve(1);
  }
}

/** Makes a call or `...` return one value. */
export function takeOne(code: FunctionCode, e: Expression): void {
  if (e.kind === 'call') e.become('register', argA(code.instructions[e.at] as number));
  else if (e.kind === 'varargs') {
    code.setB(e.at, 2);
    e.kind = 'movable';
  }
}

/** Reads a variable, so that the expression is a value. */
export function read(code: FunctionCode, e: Expression): void {
  switch (e.kind) {
    case 'local':
      e.kind = 'register';
      break;
    case 'upvalue':
      e.become('movable', code.code(OPCODE.GETUPVAL, 0, e.at, 0));
      break;
    case 'global':
      e.become('movable', code.emit(largeOperand(OPCODE.GETGLOBAL, 0, e.at)));
      break;
    case 'indexed':
      code.release(e.key);
      code.release(e.at);
      e.become('movable', code.code(OPCODE.GETTABLE, 0, e.at, e.key));
      break;
    default:
      takeOne(code, e);
  }
}

/** Frees the register that it holds. */
export function release(code: FunctionCode, e: Expression): void {
  if (e.kind === 'register') code.release(e.at);
}

function place(code: FunctionCode, e: Expression, register: number): void {
  read(code, e);
  switch (e.kind) {
    case 'nil':
      code.clear(register, 1);
      break;
    case 'true':
    case 'false':
      code.code(OPCODE.LOADBOOL, register, e.kind === 'true' ? 1 : 0, 0);
      break;
    case 'constant':
      code.load(register, e.at);
      break;
    case 'number':
      code.load(register, code.constant(e.value));
      break;
    case 'movable':
      code.setA(e.at, register);
      break;
    case 'register':
      if (register !== e.at) code.code(OPCODE.MOVE, register, e.at, 0);
      break;
    default:
      return;
  }
  e.become('register', register);
}

/** Puts it into any register, without regard to its jumps. */
export function placeAnywhere(code: FunctionCode, e: Expression): void {
  if (e.kind === 'register') return;
  code.reserve(1);
  place(code, e, code.free - 1);
}

/** Puts it into this register. */
function toRegister(code: FunctionCode, e: Expression, register: number): void {
  place(code, e, register);
  if (e.kind === 'comparison') e.whenTrue = code.join(e.whenTrue, e.at);
  if (e.hasJumps) settleJumps(code, e, register);
  e.whenTrue = NO_JUMPS;
  e.whenFalse = NO_JUMPS;
  e.become('register', register);
}

function settleJumps(code: FunctionCode, e: Expression, register: number): void {
  let [isFalse, isTrue] = [0, 0];
  if (code.needsValue(e.whenTrue) || code.needsValue(e.whenFalse)) {
    const past = e.kind === 'comparison' ? NO_JUMPS : code.jump();
    code.label();
    isFalse = code.code(OPCODE.LOADBOOL, register, 0, 1);
    code.label();
    isTrue = code.code(OPCODE.LOADBOOL, register, 1, 0);
    code.land(past);
  }
  const end = code.label();
  code.direct(e.whenFalse, { test: end, plain: isFalse, register });
  code.direct(e.whenTrue, { test: end, plain: isTrue, register });
}

export function toNextRegister(code: FunctionCode, e: Expression): void {
  read(code, e);
  release(code, e);
  code.reserve(1);
  toRegister(code, e, code.free - 1);
}

/** Puts it into any register, unless it is in one, and returns the register. */
export function toAnyRegister(code: FunctionCode, e: Expression): number {
  read(code, e);
  if (e.kind === 'register') {
    if (!e.hasJumps) return e.at;
    if (e.at >= code.scope.length) {
      toRegister(code, e, e.at);
      return e.at;
    }
  }
  toNextRegister(code, e);
  return e.at;
}

/** Makes it a value without jumps. */
export function toValue(code: FunctionCode, e: Expression): void {
  if (e.hasJumps) toAnyRegister(code, e);
  else read(code, e);
}

/** Makes it an operand: a register, or a constant if its index is small enough. */
export function toOperand(code: FunctionCode, e: Expression): number {
  toValue(code, e);
  if (e.kind === 'nil' || e.kind === 'true' || e.kind === 'false' || e.kind === 'number') {
    if (code.constants.length < CONSTANT_BIT) e.become('constant', code.constant(constantOf(e)));
  }
  if (e.kind === 'constant' && e.at < CONSTANT_BIT) return e.at | CONSTANT_BIT;
  return toAnyRegister(code, e);
}

function constantOf(e: Expression): Constant {
  if (e.kind === 'number') return e.value;
  return e.kind === 'nil' ? undefined : e.kind === 'true';
}

/** Gives a variable a value. */
export function store(code: FunctionCode, variable: Expression, value: Expression): void {
  switch (variable.kind) {
    case 'local':
      release(code, value);
      toRegister(code, value, variable.at);
      return;
    case 'upvalue':
      code.code(OPCODE.SETUPVAL, toAnyRegister(code, value), variable.at, 0);
      break;
    case 'global':
      code.emit(largeOperand(OPCODE.SETGLOBAL, toAnyRegister(code, value), variable.at));
      break;
    default:
      code.code(OPCODE.SETTABLE, variable.at, variable.key, toOperand(code, value));
  }
  release(code, value);
}

/** Makes `table` the expression `table[key]`. */
export function index(code: FunctionCode, table: Expression, key: Expression): void {
  table.key = toOperand(code, key);
  table.kind = 'indexed';
}

/** Makes `object` the method of this name, with the object as its first argument. */
export function method(code: FunctionCode, object: Expression, name: Expression): void {
  toAnyRegister(code, object);
  release(code, object);
  const register = code.free;
  code.reserve(2);
  code.code(OPCODE.SELF, register, object.at, toOperand(code, name));
  release(code, name);
  object.become('register', register);
}
