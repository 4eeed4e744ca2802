/**
 * The bytecode of one function that is being compiled: instructions with their lines, constants, registers, and jumps
 * whose target is not known yet (the lower half of Lua 5.1's lcode.c).
 */
import { argA, argB, argC, argSBx, type Constant, opOf } from '../code/proto.ts';
import {
  isTest,
  largeOperand,
  OPCODE,
  threeOperands,
  withA,
  withB,
  withC,
  withOffset,
} from './instruction.ts';

/**
 * Jumps with the same target: the position of one of them, whose offset leads to the next. An array for each expression
 * would take more time than all the rest, because memory is slow in a young process.
 */
export type Jumps = number;
export const NO_JUMPS: Jumps = -1;

export interface Local {
  readonly name: string;
  /** The first instruction where it exists, and the first where it no longer does. */
  start: number;
  end: number;
}

export interface Upvalue {
  readonly name: string;
  /** A register of the enclosing function, or one of its upvalues. */
  readonly from: 'register' | 'upvalue';
  readonly index: number;
}

/** The targets of jumps. */
interface Landing {
  /** For jumps whose test also stores a value. */
  readonly test: number;
  readonly plain: number;
  /** The register for that value, or NOWHERE. */
  readonly register: number;
}

/** Tells the line for new instructions. */
export interface Reader {
  /** The line of the token read last. */
  readonly lastLine: number;
}

/** No register. */
export const NOWHERE = 255;

/** The offset of the last of several jumps. A real jump never leads to itself. */
const LAST = -1;

export class FunctionCode {
  readonly instructions: number[] = [];
  readonly lines: number[] = [];
  readonly constants: Constant[] = [];
  readonly children: FunctionCode[] = [];
  readonly locals: Local[] = [];
  readonly upvalues: Upvalue[] = [];
  readonly lineDefined: number;
  lastLineDefined = 0;
  parameters = 0;
  /** VARARG_HASARG, VARARG_ISVARARG and VARARG_NEEDSARG. */
  varargs = 0;
  /** How many registers it needs; at least two, as in C. */
  registers = 2;
  /** The local variables in scope; the index of each is its register. */
  readonly scope: Local[] = [];
  /** The first free register. */
  free = 0;
  /** Jumps to the next instruction. */
  #pending: Jumps = NO_JUMPS;
  /** The last instruction that is the target of a jump: it must not be merged with the one before it. */
  #lastTarget = -1;
  readonly #places = new Map<Constant, number>();
  readonly #reader: Reader;

  constructor(reader: Reader, lineDefined: number) {
    this.#reader = reader;
    this.lineDefined = lineDefined;
  }

  /** The index of the next instruction. */
  get next(): number {
    return this.instructions.length;
  }

  emit(instruction: number): number {
    const { next } = this;
    if (this.#pending !== NO_JUMPS) {
      this.#aim(this.#pending, next);
      this.#pending = NO_JUMPS;
    }
    this.instructions.push(instruction);
    this.lines.push(this.#reader.lastLine);
    return next;
  }

  /** Emits an instruction with three operands. */
  code(opcode: number, a: number, b: number, c: number): number {
    return this.emit(threeOperands(opcode, a, b, c));
  }

  /** Removes the last instruction. */
  retract(): void {
    this.instructions.pop();
    this.lines.pop();
  }

  /** Changes an operand of an instruction. */
  setA(at: number, a: number): void {
    this.instructions[at] = withA(this.instructions[at] as number, a);
  }

  setB(at: number, b: number): void {
    this.instructions[at] = withB(this.instructions[at] as number, b);
  }

  setC(at: number, c: number): void {
    this.instructions[at] = withC(this.instructions[at] as number, c);
  }

  /** Changes the line of the last instruction. */
  setLine(line: number): void {
    this.lines[this.next - 1] = line;
  }

  /** Emits the instruction that loads a constant. */
  load(register: number, constant: number): void {
    this.emit(largeOperand(OPCODE.LOADK, register, constant));
  }

  /** Sets registers to nil. Not needed at the start of a function; neighbouring registers share one instruction. */
  clear(from: number, count: number): void {
    if (this.next > this.#lastTarget) {
      if (this.next === 0) {
        if (from >= this.scope.length) return;
      } else if (this.#widenClear(from, from + count - 1)) return;
    }
    this.code(OPCODE.LOADNIL, from, from + count - 1, 0);
  }

  #widenClear(from: number, to: number): boolean {
    const previous = this.instructions[this.next - 1] as number;
    if (opOf(previous) !== OPCODE.LOADNIL) return false;
    const end = argB(previous);
    if (from < argA(previous) || from > end + 1) return false;
    if (to > end) this.setB(this.next - 1, to);
    return true;
  }

  /** The index of a constant, which is added if it is new. 0 and -0 share one, as in Lua 5.1. */
  constant(value: Constant): number {
    let place = this.#places.get(value);
    if (place === undefined) {
      place = this.constants.push(value) - 1;
      this.#places.set(value, place);
    }
    return place;
  }

  /** Makes sure that there are this many registers besides those in use. */
  needRegisters(count: number): void {
    this.registers = Math.max(this.registers, this.free + count);
  }

  reserve(count: number): void {
    this.needRegisters(count);
    this.free += count;
  }

  /** Frees the register of an operand, unless it is a constant or a local variable. */
  release(operand: number): void {
    if (operand < 0x100 && operand >= this.scope.length) this.free--;
  }

  /** Emits a jump. Jumps that would lead to it get its target instead. */
  jump(): Jumps {
    const held = this.#pending;
    this.#pending = NO_JUMPS;
    return this.join(this.emit(withOffset(OPCODE.JMP, LAST)), held);
  }

  /** The next of several jumps with the same target. */
  #after(jump: number): Jumps {
    const offset = argSBx(this.instructions[jump] as number);
    return offset === LAST ? NO_JUMPS : jump + 1 + offset;
  }

  #setTarget(jump: number, target: number): void {
    this.instructions[jump] = withOffset(this.instructions[jump] as number, target - (jump + 1));
  }

  /** All jumps of both. */
  join(some: Jumps, others: Jumps): Jumps {
    if (some === NO_JUMPS) return others;
    if (others === NO_JUMPS) return some;
    let last = some;
    for (let next = this.#after(last); next !== NO_JUMPS; next = this.#after(last)) last = next;
    this.#setTarget(last, others);
    return some;
  }

  /** Marks the next instruction as the target of a jump, and returns its index. */
  label(): number {
    this.#lastTarget = this.next;
    return this.next;
  }

  /** Makes jumps lead to the next instruction. */
  land(jumps: Jumps): void {
    this.label();
    this.#pending = this.join(this.#pending, jumps);
  }

  /** Makes jumps lead to an instruction. */
  send(jumps: Jumps, target: number): void {
    if (target === this.next) this.land(jumps);
    else this.#aim(jumps, target);
  }

  #aim(jumps: Jumps, target: number): void {
    for (let jump = jumps, next = jumps; jump !== NO_JUMPS; jump = next) {
      next = this.#after(jump);
      this.setTestRegister(jump, NOWHERE);
      this.#setTarget(jump, target);
    }
  }

  /** Sets the targets of jumps: one for those whose test stores a value in the register, one for the others. */
  direct(jumps: Jumps, { test, plain, register }: Landing): void {
    for (let jump = jumps, next = jumps; jump !== NO_JUMPS; jump = next) {
      next = this.#after(jump);
      this.#setTarget(jump, this.setTestRegister(jump, register) ? test : plain);
    }
  }

  /** The index of the test before a jump; of the jump itself if there is none. */
  control(jump: number): number {
    return jump >= 1 && isTest(this.instructions[jump - 1] as number) ? jump - 1 : jump;
  }

  /** Whether any of these jumps stores no value, so that one must be loaded. */
  needsValue(jumps: Jumps): boolean {
    for (let jump = jumps; jump !== NO_JUMPS; jump = this.#after(jump))
      if (opOf(this.instructions[this.control(jump)] as number) !== OPCODE.TESTSET) return true;
    return false;
  }

  /** Makes the tests before jumps store no value. */
  forgetValues(jumps: Jumps): void {
    for (let jump = jumps; jump !== NO_JUMPS; jump = this.#after(jump)) this.setTestRegister(jump, NOWHERE);
  }

  /** Makes the test before a jump store its value in this register, or not at all; false if it has none. */
  setTestRegister(jump: number, register: number): boolean {
    const at = this.control(jump);
    const test = this.instructions[at] as number;
    if (opOf(test) !== OPCODE.TESTSET) return false;
    const isMoved = register !== NOWHERE && register !== argB(test);
    this.instructions[at] = isMoved
      ? withA(test, register)
      : threeOperands(OPCODE.TEST, argB(test), 0, argC(test));
    return true;
  }
}
