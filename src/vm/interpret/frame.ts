/**
 * The stack frame of an interpreted call, with its registers. When a closure captures a variable, its register holds a
 * `Box` until the variable goes out of scope. A Lua value is never a `Box`, so the two can't be confused.
 */

import { argA, argSBx, CONSTANT_BIT, OP, opOf, type Proto } from '../code/proto.ts';
import type { InterpretedCall } from '../error/call-stack.ts';
import { createImplicitArgTable } from '../runtime/access.ts';
import type { Runtime } from '../runtime/code-environment.ts';
import { Box, fuelFor, Site } from '../runtime/state.ts';
import { type LuaResult, type LuaValue, NO_VALUES } from '../value/value.ts';

/** The function that a frame executes. */
export interface FrameFunction {
  readonly proto: Proto;
  readonly runtime: Runtime;
  /** Call sites by pc, created on demand. */
  readonly sites: (Site | undefined)[];
  /** Creates a closure of a nested function. */
  closure(child: Proto, captured: readonly Box[]): LuaValue;
  /** Counts interpreted instructions. Returns true if the function should continue as compiled code. */
  shouldCompileAfter(instructions: number): boolean;
}

export class Frame implements InterpretedCall {
  readonly loadedFunction: FrameFunction;
  readonly proto: Proto;
  readonly runtime: Runtime;
  /** The upvalues by index. The entry for the globals table is undefined. */
  readonly upvalues: readonly (Box | undefined)[];
  /** The varargs. */
  readonly varargs: readonly LuaValue[];
  /** The index of the current instruction. */
  pc = -1;
  /**
   * Holds the results of an instruction that produces a variable number of values, until the next instruction consumes
   * them all. `multiValueStart` is the register of the first result.
   */
  multiValues: readonly LuaValue[] = NO_VALUES;
  multiValueStart = 0;
  result: LuaResult = undefined;
  isFinished = false;
  /**
   * The call site at which the time slice ran out of fuel, if it has. Only the debugger's interpreter can pause there,
   * because it runs as a generator.
   */
  pausedAt: Site | undefined = undefined;
  /** The pc where compiled code should take over, or −1 if the interpreter ran to the end. */
  osrPc = -1;
  outerCall: InterpretedCall | undefined = undefined;
  readonly #registers: (LuaValue | Box)[];
  /** Whether the jump to the upcoming FORLOOP or TFORCALL has already charged the fuel for that loop iteration. */
  #isIterationCharged = false;

  constructor(
    loadedFunction: FrameFunction,
    upvalues: readonly (Box | undefined)[],
    args: readonly LuaValue[],
  ) {
    const { proto } = loadedFunction;
    this.loadedFunction = loadedFunction;
    this.proto = proto;
    this.runtime = loadedFunction.runtime;
    this.upvalues = upvalues;
    this.varargs = proto.isVararg ? args.slice(proto.parameterCount) : NO_VALUES;
    this.#registers = args.slice(0, proto.parameterCount);
    while (this.#registers.length < proto.registerCount) this.#registers.push(undefined);
    if (proto.implicitArg === 'table')
      this.#registers[proto.parameterCount] = createImplicitArgTable(this.varargs);
  }

  get registers(): readonly (LuaValue | Box)[] {
    return this.#registers;
  }

  get site(): Site {
    const { sites } = this.loadedFunction;
    return (sites[this.pc] ??= new Site(this.proto, this.pc));
  }

  get(register: number): LuaValue {
    const value = this.#registers[register];
    return value instanceof Box ? value.v : value;
  }

  set(register: number, value: LuaValue): void {
    const old = this.#registers[register];
    if (old instanceof Box) old.v = value;
    else this.#registers[register] = value;
  }

  /** The value of an operand, which is a register or a constant. */
  operand(operand: number): LuaValue {
    return (operand & CONSTANT_BIT) === 0 ? this.get(operand) : this.proto.constants[operand & ~CONSTANT_BIT];
  }

  /** Boxes a register for a closure to capture, unless it is boxed already, and returns the box. */
  box(register: number): Box {
    const value = this.#registers[register];
    return value instanceof Box ? value : (this.#registers[register] = new Box(value));
  }

  /** Closes the upvalues in registers `from` and above. Existing closures keep their boxes. */
  #closeUpvalues(from: number): void {
    for (let i = from; i < this.#registers.length; i++)
      if (this.#registers[i] instanceof Box) this.#registers[i] = undefined;
  }

  finishCall(result: LuaResult): void {
    this.result = result;
    this.isFinished = true;
  }

  /** Executes the JMP at `at`, which is the current instruction or the one after the current test. */
  executeJumpAt(at: number): void {
    const word = this.proto.code[at]!;
    if (argA(word) !== 0) this.#closeUpvalues(argA(word) - 1);
    this.goTo(at + 1 + argSBx(word));
  }

  /**
   * Jumps to an instruction, and charges fuel if that starts a new loop iteration. A `for` loop has its loop
   * instruction at the end, so a forward jump can start an iteration too.
   */
  goTo(target: number): void {
    const op = opOf(this.proto.code[target]!);
    const isTurn =
      target <= this.pc ||
      op === OP.FORLOOP ||
      (op === OP.TFORCALL && this.pc >= this.#loopBodyStart(target));
    if (isTurn) this.#beginIteration(target);
    this.#isIterationCharged = op === OP.FORLOOP || op === OP.TFORCALL;
    this.pc = target - 1;
  }

  /** Jumps to the FORLOOP of a numeric `for` for the first time, which costs no fuel. */
  enterLoop(target: number): void {
    this.#isIterationCharged = true;
    this.pc = target - 1;
  }

  /** The first instruction of the body of a generic `for`. */
  #loopBodyStart(call: number): number {
    return call + 2 + argSBx(this.proto.code[call + 1]!);
  }

  /**
   * Called by FORLOOP and TFORCALL. Charges fuel for the iteration, unless the jump to this instruction already did.
   * Returns false if compiled code should take over here.
   */
  chargeIteration(): boolean {
    if (!this.#isIterationCharged) this.#beginIteration(this.pc);
    this.#isIterationCharged = false;
    return !this.isFinished;
  }

  #beginIteration(target: number): void {
    const { state } = this.runtime;
    const length = this.pc - target;
    state.fuel -= fuelFor(length);
    if (state.fuel < 0 && state.pause(this.site)) this.pausedAt = this.site;
    if (!this.loadedFunction.shouldCompileAfter(Math.max(length, 1))) return;
    this.osrPc = target;
    this.isFinished = true;
  }
}
