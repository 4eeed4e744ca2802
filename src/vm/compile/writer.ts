/**
 * Accumulates the generated JS of one function. The generated code uses these names:
 * - `r0`, `r1`…: registers. A register that a closure captures holds a `Box`.
 * - `u0`…: upvalues, which are boxes too.
 * - `s0`…: call sites. `k0`…: constants that aren't literals.
 * - `va`: the varargs. `m`: all results of the previous call.
 * - `S`: the VM's `State`. `G`: the globals. `T`: the `LuaTable` class.
 * - `n`, `i`, `v`, `x`, `y`, `z`: temporaries.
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

/** State shared by all functions that are compiled together. */
export interface Shared {
  readonly mode: Mode;
  readonly globals: FixedGlobals;
  readonly probe: Probe | undefined;
  readonly names: Names;
  /** Returns the JS name of a nested function's closure factory. */
  factory(child: Proto): string;
}

/** A field in a table constructor with a precomputed layout (see constructor.ts). */
export interface Field {
  /** All field names of the constructor, in source order. */
  readonly names: readonly string[];
  readonly index: number;
  /** The index of this field's value in the node array. */
  readonly place: number;
  /**
   * Whether the field names all hash to different slots. If so, a nil value doesn't affect where the other fields go.
   */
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

/** The JS expression that charges fuel for this many instructions and evaluates to the remaining fuel. */
export function fuelLeft(instructions: number): string {
  const units = fuelFor(instructions);
  return units === 1 ? '--S.fuel' : `(S.fuel-=${units})`;
}

/** The emitted fragments are joined whenever there are this many. */
const MAX_PARTS = 1024;

export class Writer {
  readonly proto: Proto;
  readonly shared: Shared;
  readonly captured: ReadonlySet<number>;
  readonly globals: FixedGlobals;
  /** Whether the function is too long to inline table access (see length.ts). */
  readonly isLong: boolean;
  /** The index of the current instruction. */
  pc = 0;
  /** The first instruction of the current block. */
  blockStart = 0;
  /** The constructor fields with a precomputed layout, by the pc of the instruction that sets them. */
  readonly fields = new Map<number, Field>();
  /** The inferred register types at the current instruction. */
  facts: Map<number, Fact> = new Map();
  /** Whether the previous call's result, in `m`, is known to be a single value rather than an array. */
  isOpenBare = false;
  /**
   * The code generated so far. New fragments are collected in `#parts`, and are periodically joined into one string
   * that is added to `#pieces`.
   */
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

  /** Flattens the recent fragments. V8 keeps each as a rope, which takes many times the memory of a flat string. */
  #join(): void {
    this.#pieces.push(this.#parts.join(''));
    this.#parts = [];
  }

  read(register: number): string {
    return this.captured.has(register) ? `r${register}.v` : `r${register}`;
  }

  /** Emits an assignment to a register. */
  write(register: number, value: string): void {
    this.emit(`${this.read(register)}=${value};`);
  }

  /**
   * Returns a JS variable that holds a register's value. A captured register is first copied to the temporary `name`.
   */
  local(register: number, name: string): string {
    if (!this.captured.has(register)) return `r${register}`;
    this.emit(`${name}=r${register}.v;`);
    return name;
  }

  constant(index: number): Constant {
    return this.proto.constants[index];
  }

  /** The JS for a constant Lua value. */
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

  /** Whether a register is known to hold a string. */
  isString(register: number): boolean {
    return this.facts.get(register) === 'string';
  }

  /**
   * Wraps a runtime call that may invoke a metamethod. In generator form the call may return a generator, which must be
   * run.
   */
  helper(call: string): string {
    return this.shared.mode === 'plain' ? call : `((z=${call})instanceof Gen?yield*z:z)`;
  }

  /** Emits code that charges fuel for this many instructions. The generator form may pause here. */
  spendFuel(instructions: number): void {
    const site = this.site();
    const left = fuelLeft(instructions);
    if (this.shared.mode === 'plain') this.emit(`if(${left}<0)S.spend(${site});`);
    else this.emit(`if(${left}<0&&S.pause(${site})){yield;S.wake(${site});}`);
  }

  /**
   * Emits the instrumentation code that runs before the instruction at `pc`, which must be in the current block. Emits
   * nothing if no probe is installed.
   */
  probe(pc: number): void {
    this.emit(this.shared.probe?.before(this.#pointAt(pc)) ?? '');
  }

  /** Returns the current test instruction's condition, wrapped in the probe's instrumentation code if there is any. */
  probedTest(condition: string): string {
    return this.shared.probe?.test?.(condition, this.#pointAt(this.pc)) ?? condition;
  }

  #pointAt(pc: number): Point {
    const { proto, shared } = this;
    const name = (value: object): string => shared.names.fixed(value as LuaValue);
    return { proto, pc, isBeginning: isBeginning(proto, pc, this.blockStart), name };
  }

  /**
   * Returns the JS name of the current call site. Each site starts a new line, so that error/call-stack.ts can identify
   * it by line number.
   */
  site(): string {
    const { names } = this.shared;
    if (!names.hasSite(this.proto, this.pc)) this.emit('\n');
    return names.site(this.proto, this.pc);
  }

  /** The JS for a string key's main position in `table`, as an index into its node array. */
  static position(table: string, key: string): string {
    return `(${hashString(key) & 0x3fffffff}&${table}.mask)<<2`;
  }
}
