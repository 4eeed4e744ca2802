/** Expression descriptors (expdesc) and the code that discharges them into registers, as in Lua 5.1's lcode.c. */
import { argA, CONSTANT_BIT, type Constant } from '../code/proto.ts';
import { type FunctionCode, type JumpList, NO_JUMPS } from './function-code.ts';
import { encodeABx, OPCODE } from './instruction.ts';

/** The kinds of expression (expkind). The meaning of `info` depends on the kind. */
type Kind =
  | 'nothing'
  | 'nil'
  | 'true'
  | 'false'
  /** `info` is an index into the constants. */
  | 'constant'
  /** The number is in `value`. */
  | 'number'
  /** `info` is the variable's register. */
  | 'local'
  /** `info` is an index into the upvalues. */
  | 'upvalue'
  /** `info` is the constant index of the global's name. */
  | 'global'
  /** `info` is the table's register, and `keyOperand` is the key as an RK operand. */
  | 'indexed'
  /** `info` is the pc of the jump that is taken if the comparison is true. */
  | 'comparison'
  /** `info` is the pc of the instruction that computes the value. Its target register isn't decided yet (VRELOCABLE). */
  | 'movable'
  /** `info` is the register that holds the value (VNONRELOC). */
  | 'register'
  /** `info` is the pc of the CALL or VARARG instruction, which may produce several values. */
  | 'call'
  | 'varargs';

export class Expression {
  kind: Kind;
  info: number;
  keyOperand = 0;
  /**
   * The value of a numeric literal. It starts as undefined instead of 0, because V8 allocates a heap number for every
   * instance if a field only ever holds numbers.
   */
  value: Constant = undefined;
  /** The jump lists that exit the expression when it is true and when it is false. */
  whenTrue: JumpList = NO_JUMPS;
  whenFalse: JumpList = NO_JUMPS;

  constructor(kind: Kind, at = 0) {
    this.kind = kind;
    this.info = at;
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

  get hasMultipleResults(): boolean {
    return this.kind === 'call' || this.kind === 'varargs';
  }

  setKind(kind: Kind, at: number): void {
    this.kind = kind;
    this.info = at;
  }

  /** Copies all fields from another expression. */
  copyFrom(other: Expression): void {
    Object.assign(this, other);
  }
}

/** The count that means "all values" (LUA_MULTRET). */
export const ALL_RESULTS = -1;

/** Sets how many values a call or `...` returns. */
export function setResults(code: FunctionCode, e: Expression, count: number): void {
  if (e.kind === 'call') code.setC(e.info, count + 1);
  else if (e.kind === 'varargs') {
    code.setB(e.info, count + 1);
    code.setA(e.info, code.firstFreeRegister);
    code.reserveRegisters(1);
  }
}

/** Makes a call or `...` return one value. */
export function setOneResult(code: FunctionCode, e: Expression): void {
  if (e.kind === 'call') e.setKind('register', argA(code.instructions[e.info]!));
  else if (e.kind === 'varargs') {
    code.setB(e.info, 2);
    e.kind = 'movable';
  }
}

/** Emits the read of a variable, turning the expression into a value (luaK_dischargevars). */
export function dischargeVariable(code: FunctionCode, e: Expression): void {
  switch (e.kind) {
    case 'local':
      e.kind = 'register';
      break;
    case 'upvalue':
      e.setKind('movable', code.emitABC(OPCODE.GETUPVAL, 0, e.info, 0));
      break;
    case 'global':
      e.setKind('movable', code.emit(encodeABx(OPCODE.GETGLOBAL, 0, e.info)));
      break;
    case 'indexed':
      code.freeRegister(e.keyOperand);
      code.freeRegister(e.info);
      e.setKind('movable', code.emitABC(OPCODE.GETTABLE, 0, e.info, e.keyOperand));
      break;
    default:
      setOneResult(code, e);
  }
}

/** Frees the expression's register, if it is a temporary (freeexp). */
export function freeExpression(code: FunctionCode, e: Expression): void {
  if (e.kind === 'register') code.freeRegister(e.info);
}

function dischargeToRegister(code: FunctionCode, e: Expression, register: number): void {
  dischargeVariable(code, e);
  switch (e.kind) {
    case 'nil':
      code.emitLoadNil(register, 1);
      break;
    case 'true':
    case 'false':
      code.emitABC(OPCODE.LOADBOOL, register, e.kind === 'true' ? 1 : 0, 0);
      break;
    case 'constant':
      code.emitLoadConstant(register, e.info);
      break;
    case 'number':
      code.emitLoadConstant(register, code.addConstant(e.value));
      break;
    case 'movable':
      code.setA(e.info, register);
      break;
    case 'register':
      if (register !== e.info) code.emitABC(OPCODE.MOVE, register, e.info, 0);
      break;
    default:
      return;
  }
  e.setKind('register', register);
}

/** Puts the expression in some register, ignoring its jump lists (discharge2anyreg). */
export function dischargeToAnyRegister(code: FunctionCode, e: Expression): void {
  if (e.kind === 'register') return;
  code.reserveRegisters(1);
  dischargeToRegister(code, e, code.firstFreeRegister - 1);
}

/** Puts the expression in the given register (exp2reg). */
function toRegister(code: FunctionCode, e: Expression, register: number): void {
  dischargeToRegister(code, e, register);
  if (e.kind === 'comparison') e.whenTrue = code.concatJumps(e.whenTrue, e.info);
  if (e.hasJumps) patchJumpLists(code, e, register);
  e.whenTrue = NO_JUMPS;
  e.whenFalse = NO_JUMPS;
  e.setKind('register', register);
}

function patchJumpLists(code: FunctionCode, e: Expression, register: number): void {
  let [isFalse, isTrue] = [0, 0];
  if (code.needsValue(e.whenTrue) || code.needsValue(e.whenFalse)) {
    const past = e.kind === 'comparison' ? NO_JUMPS : code.emitJump();
    code.markLabel();
    isFalse = code.emitABC(OPCODE.LOADBOOL, register, 0, 1);
    code.markLabel();
    isTrue = code.emitABC(OPCODE.LOADBOOL, register, 1, 0);
    code.patchToHere(past);
  }
  const end = code.markLabel();
  code.patchToTargets(e.whenFalse, { valueTarget: end, defaultTarget: isFalse, register });
  code.patchToTargets(e.whenTrue, { valueTarget: end, defaultTarget: isTrue, register });
}

export function toNextRegister(code: FunctionCode, e: Expression): void {
  dischargeVariable(code, e);
  freeExpression(code, e);
  code.reserveRegisters(1);
  toRegister(code, e, code.firstFreeRegister - 1);
}

/** Puts the expression in a register unless it is already in one, and returns the register (luaK_exp2anyreg). */
export function toAnyRegister(code: FunctionCode, e: Expression): number {
  dischargeVariable(code, e);
  if (e.kind === 'register') {
    if (!e.hasJumps) return e.info;
    if (e.info >= code.activeLocals.length) {
      toRegister(code, e, e.info);
      return e.info;
    }
  }
  toNextRegister(code, e);
  return e.info;
}

/** Turns the expression into a value with no pending jumps (luaK_exp2val). */
export function toValue(code: FunctionCode, e: Expression): void {
  if (e.hasJumps) toAnyRegister(code, e);
  else dischargeVariable(code, e);
}

/**
 * Turns the expression into an RK operand: a constant if its index is small enough, otherwise a register (luaK_exp2RK).
 */
export function toOperand(code: FunctionCode, e: Expression): number {
  toValue(code, e);
  if (e.kind === 'nil' || e.kind === 'true' || e.kind === 'false' || e.kind === 'number') {
    if (code.constants.length < CONSTANT_BIT) e.setKind('constant', code.addConstant(constantOf(e)));
  }
  if (e.kind === 'constant' && e.info < CONSTANT_BIT) return e.info | CONSTANT_BIT;
  return toAnyRegister(code, e);
}

function constantOf(e: Expression): Constant {
  if (e.kind === 'number') return e.value;
  return e.kind === 'nil' ? undefined : e.kind === 'true';
}

/** Emits an assignment to a variable (luaK_storevar). */
export function storeVariable(code: FunctionCode, variable: Expression, value: Expression): void {
  switch (variable.kind) {
    case 'local':
      freeExpression(code, value);
      toRegister(code, value, variable.info);
      return;
    case 'upvalue':
      code.emitABC(OPCODE.SETUPVAL, toAnyRegister(code, value), variable.info, 0);
      break;
    case 'global':
      code.emit(encodeABx(OPCODE.SETGLOBAL, toAnyRegister(code, value), variable.info));
      break;
    default:
      code.emitABC(OPCODE.SETTABLE, variable.info, variable.keyOperand, toOperand(code, value));
  }
  freeExpression(code, value);
}

/** Turns `table` into the expression `table[key]` (luaK_indexed). */
export function emitIndex(code: FunctionCode, table: Expression, key: Expression): void {
  table.keyOperand = toOperand(code, key);
  table.kind = 'indexed';
}

/** Emits SELF and turns `object` into the method, with the object as its first argument (luaK_self). */
export function emitSelf(code: FunctionCode, object: Expression, name: Expression): void {
  toAnyRegister(code, object);
  freeExpression(code, object);
  const register = code.firstFreeRegister;
  code.reserveRegisters(2);
  code.emitABC(OPCODE.SELF, register, object.info, toOperand(code, name));
  freeExpression(code, name);
  object.setKind('register', register);
}
