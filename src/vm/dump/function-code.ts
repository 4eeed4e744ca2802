/**
 * The state of one function being compiled to Lua 5.1 bytecode (FuncState): instructions and their lines, constants,
 * register allocation, and jump lists. Follows Lua 5.1's lcode.c.
 */
import { argA, argB, argC, argSBx, type Constant, opOf } from '../code/proto.ts';
import { encodeABC, encodeABx, isTest, OPCODE, withA, withB, withC, withOffset } from './instruction.ts';

/**
 * A linked list of jumps, as in lcode.c: this is the pc of the first jump, and each jump's offset field points to the
 * next. We don't use arrays, because allocation is slow in a new process, and an array per expression would cost more
 * than the rest of the compiler.
 */
export type JumpList = number;
export const NO_JUMPS: JumpList = -1;

export interface Local {
  readonly name: string;
  /** The first instruction where the variable is in scope, and the first where it no longer is. */
  start: number;
  end: number;
}

export interface Upvalue {
  readonly name: string;
  /** Whether `index` refers to a register of the enclosing function or to one of its upvalues. */
  readonly from: 'register' | 'upvalue';
  readonly index: number;
}

/** The two targets for patching a jump list (patchlistaux). */
interface JumpTargets {
  /** The target for jumps whose test also stores a value (TESTSET). `defaultTarget` is the target for all others. */
  readonly valueTarget: number;
  readonly defaultTarget: number;
  /** The register that TESTSET stores its value in, or NOWHERE. */
  readonly register: number;
}

/** Supplies the line number for new instructions. */
export interface LineSource {
  /** The line of the last token consumed. */
  readonly lastLine: number;
}

/** Stands for "no register" (NO_REG in lopcodes.h). */
export const NO_REGISTER = 255;

/**
 * The jump offset that marks the end of a jump list (NO_JUMP). As a real offset, -1 would make an instruction jump to
 * itself, so it is free to use as a marker.
 */
const END_OF_LIST = -1;

export class FunctionCode {
  readonly instructions: number[] = [];
  readonly lines: number[] = [];
  readonly constants: Constant[] = [];
  readonly children: FunctionCode[] = [];
  readonly locals: Local[] = [];
  readonly upvalues: Upvalue[] = [];
  readonly lineDefined: number;
  lastLineDefined = 0;
  parameterCount = 0;
  /** A bit mask of VARARG_HASARG, VARARG_ISVARARG and VARARG_NEEDSARG. */
  varargFlags = 0;
  /** Number of registers needed (maxstacksize). It is at least 2, as in C Lua. */
  registerCount = 2;
  /** The local variables in scope, indexed by register. */
  readonly activeLocals: Local[] = [];
  /** The first free register. */
  firstFreeRegister = 0;
  /** Jumps that target the next instruction to be emitted. */
  #pendingJumps: JumpList = NO_JUMPS;
  /** The pc of the last jump target. That instruction must not be merged with the one before it. */
  #lastTarget = -1;
  readonly #constantIndexes = new Map<Constant, number>();
  readonly #lineSource: LineSource;

  constructor(lineSource: LineSource, lineDefined: number) {
    this.#lineSource = lineSource;
    this.lineDefined = lineDefined;
  }

  /** The index of the next instruction. */
  get nextPc(): number {
    return this.instructions.length;
  }

  emit(instruction: number): number {
    const { nextPc } = this;
    if (this.#pendingJumps !== NO_JUMPS) {
      this.#patchTo(this.#pendingJumps, nextPc);
      this.#pendingJumps = NO_JUMPS;
    }
    this.instructions.push(instruction);
    this.lines.push(this.#lineSource.lastLine);
    return nextPc;
  }

  /** Emits an instruction with three operands. */
  emitABC(opcode: number, a: number, b: number, c: number): number {
    return this.emit(encodeABC(opcode, a, b, c));
  }

  /** Removes the last instruction. */
  removeLastInstruction(): void {
    this.instructions.pop();
    this.lines.pop();
  }

  /** `setA`, `setB` and `setC` patch one operand of the instruction at `at`. */
  setA(at: number, a: number): void {
    this.instructions[at] = withA(this.instructions[at]!, a);
  }

  setB(at: number, b: number): void {
    this.instructions[at] = withB(this.instructions[at]!, b);
  }

  setC(at: number, c: number): void {
    this.instructions[at] = withC(this.instructions[at]!, c);
  }

  /** Changes the line of the last instruction. */
  setLine(line: number): void {
    this.lines[this.nextPc - 1] = line;
  }

  /** Emits the instruction that loads a constant. */
  emitLoadConstant(register: number, constant: number): void {
    this.emit(encodeABx(OPCODE.LOADK, register, constant));
  }

  /**
   * Sets registers to nil (luaK_nil). Emits nothing at the start of a function, and merges adjacent ranges into one
   * LOADNIL.
   */
  emitLoadNil(from: number, count: number): void {
    if (this.nextPc > this.#lastTarget) {
      if (this.nextPc === 0) {
        if (from >= this.activeLocals.length) return;
      } else if (this.#mergeLoadNil(from, from + count - 1)) return;
    }
    this.emitABC(OPCODE.LOADNIL, from, from + count - 1, 0);
  }

  #mergeLoadNil(from: number, to: number): boolean {
    const previous = this.instructions[this.nextPc - 1]!;
    if (opOf(previous) !== OPCODE.LOADNIL) return false;
    const end = argB(previous);
    if (from < argA(previous) || from > end + 1) return false;
    if (to > end) this.setB(this.nextPc - 1, to);
    return true;
  }

  /**
   * Returns the index of a constant, adding it to the constant table if it is new. As in Lua 5.1, 0 and -0 share one
   * entry.
   */
  addConstant(value: Constant): number {
    let place = this.#constantIndexes.get(value);
    if (place === undefined) {
      place = this.constants.push(value) - 1;
      this.#constantIndexes.set(value, place);
    }
    return place;
  }

  /** Ensures that the function has `count` registers beyond those in use (luaK_checkstack). */
  ensureRegisters(count: number): void {
    this.registerCount = Math.max(this.registerCount, this.firstFreeRegister + count);
  }

  reserveRegisters(count: number): void {
    this.ensureRegisters(count);
    this.firstFreeRegister += count;
  }

  /** Frees the register of an operand, unless it is a constant or a local variable. */
  freeRegister(operand: number): void {
    if (operand < 0x100 && operand >= this.activeLocals.length) this.firstFreeRegister--;
  }

  /**
   * Emits a jump (luaK_jump). Pending jumps to this instruction are chained to it, so they go straight to its target.
   */
  emitJump(): JumpList {
    const held = this.#pendingJumps;
    this.#pendingJumps = NO_JUMPS;
    return this.concatJumps(this.emit(withOffset(OPCODE.JMP, END_OF_LIST)), held);
  }

  /** The next jump in a jump list. */
  #nextJump(jump: number): JumpList {
    const offset = argSBx(this.instructions[jump]!);
    return offset === END_OF_LIST ? NO_JUMPS : jump + 1 + offset;
  }

  #setTarget(jump: number, target: number): void {
    this.instructions[jump] = withOffset(this.instructions[jump]!, target - (jump + 1));
  }

  /** Concatenates two jump lists (luaK_concat). */
  concatJumps(some: JumpList, others: JumpList): JumpList {
    if (some === NO_JUMPS) return others;
    if (others === NO_JUMPS) return some;
    let last = some;
    for (let next = this.#nextJump(last); next !== NO_JUMPS; next = this.#nextJump(last)) last = next;
    this.#setTarget(last, others);
    return some;
  }

  /** Marks the next instruction as the target of a jump, and returns its index. */
  markLabel(): number {
    this.#lastTarget = this.nextPc;
    return this.nextPc;
  }

  /** Patches a jump list to target the next instruction (luaK_patchtohere). */
  patchToHere(jumps: JumpList): void {
    this.markLabel();
    this.#pendingJumps = this.concatJumps(this.#pendingJumps, jumps);
  }

  /** Patches a jump list to target the given instruction (luaK_patchlist). */
  patchList(jumps: JumpList, target: number): void {
    if (target === this.nextPc) this.patchToHere(jumps);
    else this.#patchTo(jumps, target);
  }

  #patchTo(jumps: JumpList, target: number): void {
    for (let jump = jumps, next = jumps; jump !== NO_JUMPS; jump = next) {
      next = this.#nextJump(jump);
      this.setTestRegister(jump, NO_REGISTER);
      this.#setTarget(jump, target);
    }
  }

  /**
   * Patches each jump in a list to one of two targets. Jumps whose test stores a value in `register` go to `valueTarget`, and
   * all others go to `defaultTarget`.
   */
  patchToTargets(jumps: JumpList, { valueTarget, defaultTarget, register }: JumpTargets): void {
    for (let jump = jumps, next = jumps; jump !== NO_JUMPS; jump = next) {
      next = this.#nextJump(jump);
      this.#setTarget(jump, this.setTestRegister(jump, register) ? valueTarget : defaultTarget);
    }
  }

  /** The pc of the test that controls a jump, or of the jump itself if it is unconditional (getjumpcontrol). */
  jumpControlPc(jump: number): number {
    return jump >= 1 && isTest(this.instructions[jump - 1]!) ? jump - 1 : jump;
  }

  /** Whether any jump in the list doesn't store a value, so that a boolean must be loaded (need_value). */
  needsValue(jumps: JumpList): boolean {
    for (let jump = jumps; jump !== NO_JUMPS; jump = this.#nextJump(jump))
      if (opOf(this.instructions[this.jumpControlPc(jump)]!) !== OPCODE.TESTSET) return true;
    return false;
  }

  /** Turns every TESTSET in a jump list into a TEST (removevalues). */
  removeValues(jumps: JumpList): void {
    for (let jump = jumps; jump !== NO_JUMPS; jump = this.#nextJump(jump))
      this.setTestRegister(jump, NO_REGISTER);
  }

  /**
   * Sets the target register of the TESTSET before a jump, or turns it into a TEST (patchtestreg). Returns false if
   * there is no TESTSET.
   */
  setTestRegister(jump: number, register: number): boolean {
    const at = this.jumpControlPc(jump);
    const test = this.instructions[at]!;
    if (opOf(test) !== OPCODE.TESTSET) return false;
    const isMoved = register !== NO_REGISTER && register !== argB(test);
    this.instructions[at] = isMoved
      ? withA(test, register)
      : encodeABC(OPCODE.TEST, argB(test), 0, argC(test));
    return true;
  }
}
