/**
 * Tracks the blocks and local variables of one function: resolves names, ends variables with their block, and collects
 * the jumps of `break` statements.
 */
import { Expression } from './expression.ts';
import { FunctionCode, type Jumps, type Local, NO_JUMPS, type Reader } from './function-code.ts';
import { OPCODE } from './instruction.ts';

interface Block {
  readonly parent: Block | undefined;
  readonly isLoop: boolean;
  /** How many local variables were in scope before the block. */
  readonly outer: number;
  breaks: Jumps;
  /** Whether a closure has captured one of the block's local variables. */
  isCaptured: boolean;
}

export class Scope {
  readonly code: FunctionCode;
  readonly parent: Scope | undefined;
  #block: Block | undefined;
  /** Number of declared locals that have come into scope so far. */
  #opened = 0;

  constructor(reader: Reader, lineDefined: number, parent?: Scope) {
    this.parent = parent;
    this.code = new FunctionCode(reader, lineDefined);
  }

  /** Declares a local variable. It isn't visible until `open` is called. */
  declare(name: string): void {
    this.code.locals.push({ name, start: 0, end: 0 });
  }

  /** Brings the next `count` declared variables into scope (adjustlocalvars). */
  open(count: number): void {
    const { locals, next, scope } = this.code;
    for (let i = 0; i < count; i++) {
      const local = locals[this.#opened++] as Local;
      local.start = next;
      scope.push(local);
    }
  }

  /** Takes local variables out of scope until `count` remain (removevars). */
  close(count: number): void {
    const { next, scope } = this.code;
    while (scope.length > count) (scope.pop() as Local).end = next;
  }

  enter(kind: 'loop' | 'block'): void {
    const outer = this.code.scope.length;
    this.#block = {
      parent: this.#block,
      isLoop: kind === 'loop',
      outer,
      breaks: NO_JUMPS,
      isCaptured: false,
    };
  }

  leave(): void {
    const { code } = this;
    const block = this.#block as Block;
    this.#block = block.parent;
    this.close(block.outer);
    if (block.isCaptured) code.code(OPCODE.CLOSE, block.outer, 0, 0);
    code.free = code.scope.length;
    code.land(block.breaks);
  }

  get isCaptured(): boolean {
    return (this.#block as Block).isCaptured;
  }

  break(): void {
    let block = this.#block as Block;
    let isCaptured = false;
    for (; !block.isLoop; block = block.parent as Block) isCaptured ||= block.isCaptured;
    if (isCaptured) this.code.code(OPCODE.CLOSE, block.outer, 0, 0);
    block.breaks = this.code.join(block.breaks, this.code.jump());
  }

  /** Resolves a name to a local, an upvalue or a global. */
  variable(name: string): Expression {
    const register = this.#register(name);
    if (register >= 0) return new Expression('local', register);
    const upvalue = this.#captured(name);
    return upvalue >= 0
      ? new Expression('upvalue', upvalue)
      : new Expression('global', this.code.constant(name));
  }

  /** The register of a local variable, or −1 if there is none. */
  #register(name: string): number {
    const { scope } = this.code;
    let register = scope.length - 1;
    while (register >= 0 && scope[register]?.name !== name) register--;
    return register;
  }

  /** Captures a variable of an enclosing function and returns its upvalue index, or −1 if there is no such variable. */
  #captured(name: string): number {
    const { parent } = this;
    if (parent === undefined) return -1;
    const register = parent.#register(name);
    if (register >= 0) {
      parent.#capture(register);
      return this.#upvalue(name, 'register', register);
    }
    const outer = parent.#captured(name);
    return outer < 0 ? -1 : this.#upvalue(name, 'upvalue', outer);
  }

  #upvalue(name: string, from: 'register' | 'upvalue', index: number): number {
    const { upvalues } = this.code;
    const known = upvalues.findIndex((upvalue) => upvalue.from === from && upvalue.index === index);
    return known >= 0 ? known : upvalues.push({ name, from, index }) - 1;
  }

  #capture(register: number): void {
    let block = this.#block;
    while (block !== undefined && block.outer > register) block = block.parent;
    if (block !== undefined) block.isCaptured = true;
  }
}
