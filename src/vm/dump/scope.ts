/**
 * Tracks the blocks and local variables of one function: resolves names, ends variables with their block, and collects
 * the jumps of `break` statements.
 */
import { Expression } from './expression.ts';
import { FunctionCode, type JumpList, type LineSource, type Local, NO_JUMPS } from './function-code.ts';
import { OPCODE } from './instruction.ts';

interface Block {
  readonly parent: Block | undefined;
  readonly isLoop: boolean;
  /** How many local variables were in scope before the block. */
  readonly outerLocalCount: number;
  breakJumps: JumpList;
  /** Whether a closure has captured one of the block's local variables. */
  hasCapturedLocal: boolean;
}

export class Scope {
  readonly code: FunctionCode;
  readonly parent: Scope | undefined;
  #block: Block | undefined;
  /** Number of declared locals that have come into scope so far. */
  #activatedCount = 0;

  constructor(reader: LineSource, lineDefined: number, parent?: Scope) {
    this.parent = parent;
    this.code = new FunctionCode(reader, lineDefined);
  }

  /** Declares a local variable. It isn't visible until `activateLocals` is called. */
  declare(name: string): void {
    this.code.locals.push({ name, start: 0, end: 0 });
  }

  /** Brings the next `count` declared variables into scope (adjustlocalvars). */
  activateLocals(count: number): void {
    const { locals, nextPc, activeLocals } = this.code;
    for (let i = 0; i < count; i++) {
      const local = locals[this.#activatedCount++]!;
      local.start = nextPc;
      activeLocals.push(local);
    }
  }

  /** Takes local variables out of scope until `count` remain (removevars). */
  removeLocals(count: number): void {
    const { nextPc, activeLocals } = this.code;
    while (activeLocals.length > count) (activeLocals.pop() as Local).end = nextPc;
  }

  enterBlock(kind: 'loop' | 'block'): void {
    const outerLocalCount = this.code.activeLocals.length;
    this.#block = {
      parent: this.#block,
      isLoop: kind === 'loop',
      outerLocalCount,
      breakJumps: NO_JUMPS,
      hasCapturedLocal: false,
    };
  }

  leaveBlock(): void {
    const { code } = this;
    const block = this.#block as Block;
    this.#block = block.parent;
    this.removeLocals(block.outerLocalCount);
    if (block.hasCapturedLocal) code.emitABC(OPCODE.CLOSE, block.outerLocalCount, 0, 0);
    code.firstFreeRegister = code.activeLocals.length;
    code.patchToHere(block.breakJumps);
  }

  get isCurrentBlockCaptured(): boolean {
    return (this.#block as Block).hasCapturedLocal;
  }

  emitBreak(): void {
    let block = this.#block as Block;
    let isCaptured = false;
    for (; !block.isLoop; block = block.parent as Block) isCaptured ||= block.hasCapturedLocal;
    if (isCaptured) this.code.emitABC(OPCODE.CLOSE, block.outerLocalCount, 0, 0);
    block.breakJumps = this.code.concatJumps(block.breakJumps, this.code.emitJump());
  }

  /** Resolves a name to a local, an upvalue or a global. */
  resolveVariable(name: string): Expression {
    const register = this.#findRegister(name);
    if (register >= 0) return new Expression('local', register);
    const upvalue = this.#resolveUpvalue(name);
    return upvalue >= 0
      ? new Expression('upvalue', upvalue)
      : new Expression('global', this.code.addConstant(name));
  }

  /** The register of a local variable, or −1 if there is none. */
  #findRegister(name: string): number {
    const { activeLocals } = this.code;
    let register = activeLocals.length - 1;
    while (register >= 0 && activeLocals[register]?.name !== name) register--;
    return register;
  }

  /** Captures a variable of an enclosing function and returns its upvalue index, or −1 if there is no such variable. */
  #resolveUpvalue(name: string): number {
    const { parent } = this;
    if (parent === undefined) return -1;
    const register = parent.#findRegister(name);
    if (register >= 0) {
      parent.#markCaptured(register);
      return this.#addUpvalue(name, 'register', register);
    }
    const outer = parent.#resolveUpvalue(name);
    return outer < 0 ? -1 : this.#addUpvalue(name, 'upvalue', outer);
  }

  #addUpvalue(name: string, from: 'register' | 'upvalue', index: number): number {
    const { upvalues } = this.code;
    const known = upvalues.findIndex((upvalue) => upvalue.from === from && upvalue.index === index);
    return known >= 0 ? known : upvalues.push({ name, from, index }) - 1;
  }

  #markCaptured(register: number): void {
    let block = this.#block;
    while (block !== undefined && block.outerLocalCount > register) block = block.parent;
    if (block !== undefined) block.hasCapturedLocal = true;
  }
}
