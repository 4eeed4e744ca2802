/**
 * Accumulates the generated JS of one function. The generated code uses these names:
 * - `r0`, `r1`…: registers. A register that a closure captures holds a `Box`.
 * - `u0`…: upvalues, which are boxes too.
 * - `s0`…: call sites. `k0`…: constants that aren't literals.
 * - `va`: the varargs. `m`: all results of the previous call.
 * - `S`: the VM's `State`. `G`: the globals. `T`: the `LuaTable` class.
 * - `n`, `i`, `v`, `x`, `y`, `z`: temporaries.
 */

import { type Probe, type ProbePoint, startsLineOrBlock } from '../code/probe.ts';
import { argBx, CONSTANT_BIT, type Constant, ENVIRONMENT_NAME, OP, opOf, type Proto } from '../code/proto.ts';
import type { Mode } from '../runtime/code-environment.ts';
import { fuelFor } from '../runtime/state.ts';
import type { FixedGlobals } from '../value/fixed-globals.ts';
import { hashString } from '../value/hash.ts';
import type { LuaValue } from '../value/value.ts';
import { isTooLongToInline } from './bytecode-size.ts';
import type { RegisterFact } from './flow/register-flow.ts';
import type { GeneratedNames } from './names.ts';

/** State shared by all functions that are compiled together. */
export interface CompilationContext {
  readonly mode: Mode;
  readonly globals: FixedGlobals;
  readonly probe: Probe | undefined;
  readonly hasLongLivedClosures?: true | undefined;
  readonly names: GeneratedNames;
  /** Returns the JS name of a nested function's closure factory. */
  factoryNameOf(child: Proto): string;
}

/** A field in a table constructor with a precomputed layout (see constructor.ts). */
export interface ConstructorField {
  /** All field names of the constructor, in source order. */
  readonly fieldNames: readonly string[];
  readonly index: number;
  /** The index of this field's value in the node array. */
  readonly valueIndex: number;
  /**
   * Whether the field names all hash to different slots. If so, a nil value doesn't affect where the other fields go.
   */
  readonly isCollisionFree: boolean;
}

/** The registers that closures capture. */
function findCapturedRegisters(proto: Proto): ReadonlySet<number> {
  const captured = new Set<number>();
  for (const word of proto.code) {
    if (opOf(word) !== OP.CLOSURE) continue;
    for (const { name, inStack, index } of proto.children[argBx(word)]!.upvalues) {
      if (inStack && name !== ENVIRONMENT_NAME) captured.add(index);
    }
  }
  return captured;
}

/** The JS expression that charges fuel for this many instructions and evaluates to the remaining fuel. */
export function chargeFuelCode(instructions: number): string {
  const units = fuelFor(instructions);
  return units === 1 ? '--S.fuel' : `(S.fuel-=${units})`;
}

/** The emitted fragments are joined whenever there are this many. */
const MAX_PENDING_FRAGMENTS = 1024;

export class CodeWriter {
  readonly proto: Proto;
  readonly context: CompilationContext;
  readonly capturedRegisters: ReadonlySet<number>;
  readonly globals: FixedGlobals;
  /** Whether the function is too long to inline table access (see bytecode-size.ts). */
  readonly isTooLongToInline: boolean;
  /** The index of the current instruction. */
  pc = 0;
  /** The first instruction of the current block. */
  blockStart = 0;
  /** The constructor fields with a precomputed layout, by the pc of the instruction that sets them. */
  readonly constructorFieldsByPc = new Map<number, ConstructorField>();
  /** The inferred register types at the current instruction. */
  facts: Map<number, RegisterFact> = new Map();
  /** Whether the previous call's result, in `m`, is known to be a single value rather than an array. */
  isResultSingleValue = false;
  /**
   * The code generated so far. New fragments are collected in `#pendingFragments`, and are periodically joined into one string
   * that is added to `#joinedFragments`.
   */
  readonly #joinedFragments: string[] = [];
  #pendingFragments: string[] = [];

  constructor(proto: Proto, context: CompilationContext) {
    this.proto = proto;
    this.context = context;
    this.capturedRegisters = findCapturedRegisters(proto);
    this.globals = context.globals;
    this.isTooLongToInline = isTooLongToInline(proto);
  }

  emit(text: string): void {
    if (this.#pendingFragments.push(text) === MAX_PENDING_FRAGMENTS) this.#flattenFragments();
  }

  text(): string {
    this.#flattenFragments();
    const text = this.#joinedFragments.join('');
    this.#joinedFragments.splice(0, Number.POSITIVE_INFINITY, text);
    return text;
  }

  /** Flattens the recent fragments. V8 keeps each as a rope, which takes many times the memory of a flat string. */
  #flattenFragments(): void {
    this.#joinedFragments.push(this.#pendingFragments.join(''));
    this.#pendingFragments = [];
  }

  readRegister(register: number): string {
    return this.capturedRegisters.has(register) ? `r${register}.v` : `r${register}`;
  }

  /** Emits an assignment to a register. */
  writeRegister(register: number, value: string): void {
    this.emit(`${this.readRegister(register)}=${value};`);
  }

  /**
   * Returns a JS variable that holds a register's value. A captured register is first copied to the temporary `name`.
   */
  registerAsVariable(register: number, name: string): string {
    if (!this.capturedRegisters.has(register)) return `r${register}`;
    this.emit(`${name}=r${register}.v;`);
    return name;
  }

  constant(index: number): Constant {
    return this.proto.constants[index];
  }

  /** The JS for a constant Lua value. */
  constantCode(value: LuaValue): string {
    return this.context.names.constantCode(value);
  }

  /** The JS for an operand, which is a register or a constant. */
  operand(operand: number): string {
    return (operand & CONSTANT_BIT) === 0
      ? this.readRegister(operand)
      : this.constantCode(this.constant(operand & ~CONSTANT_BIT));
  }

  /** The value of an operand if it is a constant string. */
  constantStringOf(operand: number): string | undefined {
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
  wrapMetamethodCall(call: string): string {
    return this.context.mode === 'plain' ? call : `((z=${call})instanceof Gen?yield*z:z)`;
  }

  /** Emits code that charges fuel for this many instructions. The generator form may pause here. */
  spendFuel(instructions: number): void {
    const site = this.site();
    const left = chargeFuelCode(instructions);
    if (this.context.mode === 'plain') this.emit(`if(${left}<0)S.spend(${site});`);
    else this.emit(`if(${left}<0&&S.pause(${site})){yield;S.wake(${site});}`);
  }

  /**
   * Emits the instrumentation code that runs before the instruction at `pc`, which must be in the current block. Emits
   * nothing if no probe is installed.
   */
  emitProbe(pc: number): void {
    this.emit(this.context.probe?.before(this.#probePointAt(pc)) ?? '');
  }

  /** Returns the current test instruction's condition, wrapped in the probe's instrumentation code if there is any. */
  wrapConditionInProbe(condition: string): string {
    return this.context.probe?.wrapCondition?.(condition, this.#probePointAt(this.pc)) ?? condition;
  }

  #probePointAt(pc: number): ProbePoint {
    const { proto, context } = this;
    const bindValue = (value: object): string => context.names.constantCode(value as LuaValue);
    const readRegister = (register: number): string => this.readRegister(register);
    const isStart = startsLineOrBlock(proto, pc, this.blockStart);
    return { proto, pc, startsLineOrBlock: isStart, readRegister, bindValue };
  }

  /**
   * Returns the JS name of the current call site. Each site starts a new line, so that error/call-stack.ts can identify
   * it by line number.
   */
  site(): string {
    const { names } = this.context;
    if (!names.hasSite(this.proto, this.pc)) this.emit('\n');
    return names.site(this.proto, this.pc);
  }

  /** The JS for a string key's main position in `table`, as an index into its node array. */
  static mainPositionCode(table: string, key: string): string {
    return `(${hashString(key) & 0x3fffffff}&${table}.mask)<<2`;
  }
}
