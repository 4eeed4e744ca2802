/**
 * Writer: collects the generated JS of one function, and knows the names of registers, upvalues, constants and call
 * sites in it. Registers are JS variables `r0`, `r1`…; captured ones contain a Box. `u0`… are the boxes of upvalues,
 * `s0`… call sites.
 */

import { isBeginning, type Point, type Probe } from '../code/probe.ts';
import { argBx, CONSTANT_BIT, type Constant, ENVIRONMENT, OP, opOf, type Proto } from '../code/proto.ts';
import type { Mode } from '../runtime/code-environment.ts';
import { fuelFor } from '../runtime/state.ts';
import type { FixedGlobals } from '../value/fixed-globals.ts';
import { hashString } from '../value/hash.ts';
import type { LuaValue } from '../value/value.ts';
import type { Fact } from './flow/register-flow.ts';
import { isLong } from './length.ts';
import type { Names } from './names.ts';

/** What the functions that are compiled together share. */
export interface Shared {
  readonly mode: Mode;
  readonly globals: FixedGlobals;
  readonly probe: Probe | undefined;
  readonly names: Names;
  /** The name of the factory for closures of an inner function. */
  factory(child: Proto): string;
}

/** A field of a table constructor whose table is created with all keys in place (constructor.ts). */
export interface Field {
  /** All the names, in the order of the constructor. */
  readonly names: readonly string[];
  readonly index: number;
  /** The index of its value in the nodes. */
  readonly place: number;
  /** No two names have the same main position. Then a field that is nil does not change the positions of others. */
  readonly isApart: boolean;
}

/** The registers that closures capture. */
function findCaptured(proto: Proto): ReadonlySet<number> {
  const captured = new Set<number>();
  for (const word of proto.code) {
    if (opOf(word) !== OP.CLOSURE) continue;
    for (const { name, inStack, index } of (proto.children[argBx(word)] as Proto).upvalues) {
      if (inStack && name !== ENVIRONMENT) captured.add(index);
    }
  }
  return captured;
}

/** The JS expression that uses the fuel for this many instructions and returns what is left. */
export function fuelLeft(instructions: number): string {
  const units = fuelFor(instructions);
  return units === 1 ? '--S.fuel' : `(S.fuel-=${units})`;
}

/** After this many parts, the code so far is joined. */
const MAX_PARTS = 1024;

export class Writer {
  readonly proto: Proto;
  readonly shared: Shared;
  readonly captured: ReadonlySet<number>;
  readonly globals: FixedGlobals;
  /** The function is long: table access calls the runtime (length.ts). */
  readonly isLong: boolean;
  /** The index of the current instruction. */
  pc = 0;
  /** The first instruction of the current block. */
  blockStart = 0;
  /** The fields of tables that were created with all keys in place, by the instruction that sets them. */
  readonly fields = new Map<number, Field>();
  /** What is known of registers at the current instruction. */
  facts: Map<number, Fact> = new Map();
  /** The results for the next instruction (`m`) are known to be a single value, not an array. */
  isOpenBare = false;
  /** The code so far, in parts. */
  readonly #pieces: string[] = [];
  #parts: string[] = [];

  constructor(proto: Proto, shared: Shared) {
    this.proto = proto;
    this.shared = shared;
    this.captured = findCaptured(proto);
    this.globals = shared.globals;
    this.isLong = isLong(proto);
  }

  emit(text: string): void {
    if (this.#parts.push(text) === MAX_PARTS) this.#join();
  }

  text(): string {
    this.#join();
    const text = this.#pieces.join('');
    this.#pieces.splice(0, Number.POSITIVE_INFINITY, text);
    return text;
  }

  /** Joins the parts: V8 keeps each as a tree of smaller strings, which needs many times the memory of its text. */
  #join(): void {
    this.#pieces.push(this.#parts.join(''));
    this.#parts = [];
  }

  read(register: number): string {
    return this.captured.has(register) ? `r${register}.v` : `r${register}`;
  }

  /** Writes an assignment to a register. */
  write(register: number, value: string): void {
    this.emit(`${this.read(register)}=${value};`);
  }

  /** The JS variable with the value of a register. If the register is captured, the value is first copied to `name`. */
  local(register: number, name: string): string {
    if (!this.captured.has(register)) return `r${register}`;
    this.emit(`${name}=r${register}.v;`);
    return name;
  }

  constant(index: number): Constant {
    return this.proto.constants[index];
  }

  /** The JS for a Lua value that cannot change. */
  fixed(value: LuaValue): string {
    return this.shared.names.fixed(value);
  }

  /** The JS for an operand, which is a register or a constant. */
  operand(operand: number): string {
    return (operand & CONSTANT_BIT) === 0
      ? this.read(operand)
      : this.fixed(this.constant(operand & ~CONSTANT_BIT));
  }

  /** The value of an operand if it is a constant string. */
  stringOf(operand: number): string | undefined {
    if ((operand & CONSTANT_BIT) === 0) return undefined;
    const constant = this.constant(operand & ~CONSTANT_BIT);
    return typeof constant === 'string' ? constant : undefined;
  }

  isNumber(operand: number): boolean {
    if ((operand & CONSTANT_BIT) === 0) return this.facts.get(operand) === 'number';
    return typeof this.constant(operand & ~CONSTANT_BIT) === 'number';
  }

  /** Whether a register is known to have a string. */
  isString(register: number): boolean {
    return this.facts.get(register) === 'string';
  }

  /** A call of the runtime that may call a metamethod. In a generator, it may return a generator, which must be run. */
  helper(call: string): string {
    return this.shared.mode === 'plain' ? call : `((z=${call})instanceof Gen?yield*z:z)`;
  }

  /** Writes the use of fuel for this many instructions. A generator may pause here. */
  spendFuel(instructions: number): void {
    const site = this.site();
    const left = fuelLeft(instructions);
    if (this.shared.mode === 'plain') this.emit(`if(${left}<0)S.spend(${site});`);
    else this.emit(`if(${left}<0&&S.pause(${site})){yield;S.wake(${site});}`);
  }

  /** Writes the probe's statement before an instruction of the current block. */
  probe(pc: number): void {
    this.emit(this.shared.probe?.before(this.#pointAt(pc)) ?? '');
  }

  /** The condition of the current test, as the probe wants it. */
  probedTest(condition: string): string {
    return this.shared.probe?.test?.(condition, this.#pointAt(this.pc)) ?? condition;
  }

  #pointAt(pc: number): Point {
    const { proto, shared } = this;
    const name = (value: object): string => shared.names.fixed(value as LuaValue);
    return { proto, pc, isBeginning: isBeginning(proto, pc, this.blockStart), name };
  }

  /**
   * The name of the current call site. Each begins a new line, so that call-stack.ts can find it by the line number.
   */
  site(): string {
    const { names } = this.shared;
    if (!names.hasSite(this.proto, this.pc)) this.emit('\n');
    return names.site(this.proto, this.pc);
  }

  /** The JS for the main position of a string key in `table`. */
  static position(table: string, key: string): string {
    return `(${hashString(key) & 0x3fffffff}&${table}.mask)<<2`;
  }
}
