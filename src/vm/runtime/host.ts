/** Implements `LuaHost`, the VM's interface for builtins. */
import { checkHeapRoom } from '../../base/memory/heap.ts';
import type { ChargeFuel } from '../code/lexer.ts';
import { dumpFunction } from '../dump/dump.ts';
import { numberToString } from '../value/number.ts';
import {
  Coroutine,
  type LuaFunction,
  type LuaGenerator,
  type LuaResult,
  LuaTable,
  type LuaValue,
  typeName,
  Userdata,
} from '../value/value.ts';
import { AddressAllocator } from './address.ts';
import type { DualFormBuiltin, Library, LuaHost } from './builtin.ts';
import type { Runtime } from './code-environment.ts';
import type { State } from './state.ts';

/**
 * When a builtin charges more than this many units of fuel at once, the VM checks that enough heap is free, because the
 * builtin may be about to allocate `BYTES_PER_FUEL_UNIT` bytes per unit.
 */
const HEAP_CHECK_FUEL_THRESHOLD = 2 ** 17;
const BYTES_PER_FUEL_UNIT = 16;
/** Fuel cost of compiling a chunk: a fixed amount, plus an amount per byte. */
const COMPILE_FUEL = 2000;
const COMPILE_FUEL_PER_BYTE = 20;

export class Host implements LuaHost {
  readonly runtime: Runtime;
  readonly #addresses = new AddressAllocator();
  readonly #state: State;

  constructor(runtime: Runtime) {
    this.runtime = runtime;
    this.#state = runtime.state;
  }

  /** The address that `tostring` will show for the next object. */
  get nextAddress(): number {
    return this.#addresses.nextAddress;
  }

  set nextAddress(address: number) {
    this.#addresses.nextAddress = address;
  }

  get stringMetatable(): LuaTable {
    return this.runtime.state.stringMetatable;
  }

  call(callee: LuaValue, ...args: LuaValue[]): LuaResult {
    return this.runtime.calls.fromBuiltin(callee, ...args);
  }

  callWithTwoArgs(callee: LuaFunction, a: LuaValue, b: LuaValue): LuaResult {
    return this.runtime.calls.pairFromBuiltin(callee, a, b);
  }

  callGenerator(callee: LuaValue, ...args: LuaValue[]): LuaGenerator {
    return this.runtime.calls.generatorFromBuiltin(callee, ...args);
  }

  markAsBuiltin(fn: (...args: LuaValue[]) => LuaResult): LuaFunction {
    const marked: LuaFunction = fn;
    marked.generator = null;
    marked.isBuiltin = true;
    return marked;
  }

  /**
   * Creates a builtin that has both a plain and a generator implementation. The generator belongs to this VM and is
   * stored as a property of the plain function, so the same plain function must not be passed to several VMs.
   */
  makeDualFormBuiltin({ plain, generator }: DualFormBuiltin): LuaFunction {
    if ((plain as LuaFunction).isBuiltin)
      throw new Error("A builtin with two forms can't be shared between VMs");
    const marked = this.markAsBuiltin(plain);
    marked.generator = generator;
    return marked;
  }

  /** Builds a library's table, preallocated as luaL_register does in C. */
  makeLibraryTable(members: Library): LuaTable {
    const names = Object.keys(members);
    const table = new LuaTable(0, names.length);
    for (const name of names) table.set(name, this.toLuaMember(members[name]));
    return table;
  }

  toLuaMember(member: LuaValue | DualFormBuiltin): LuaValue {
    if (typeof member === 'function')
      return member.generator === undefined ? this.markAsBuiltin(member) : member;
    return typeof member === 'object' && 'plain' in member
      ? this.makeDualFormBuiltin(member)
      : (member as LuaValue);
  }

  metatableOf(value: LuaValue): LuaTable | undefined {
    return this.runtime.calls.metatableOf(value);
  }

  metamethod(value: LuaValue, name: string): LuaValue {
    return this.runtime.calls.metamethod(value, name);
  }

  rawToString(value: LuaValue): string {
    if (typeof value === 'string') return value;
    if (typeof value === 'number') return numberToString(value);
    if (value === undefined || typeof value === 'boolean') return value === undefined ? 'nil' : String(value);
    if (value instanceof Userdata) return `userdata: ${value.address}`;
    return `${value instanceof Coroutine ? 'thread' : typeName(value)}: ${this.#addresses.addressOf(value)}`;
  }

  index(object: LuaValue, key: LuaValue): LuaValue {
    return this.runtime.access.getForBuiltin(object, key);
  }

  lessThan(a: LuaValue, b: LuaValue): boolean {
    return this.runtime.arithmetic.less(a, b, undefined);
  }

  dump(fn: LuaFunction): string {
    const { proto } = this.#state.inspectClosure(fn).loadedFunction;
    return dumpFunction(proto, this.beginCompileCharge());
  }

  trackConcatResult(text: string): string {
    return this.#state.trackConcatResult(text);
  }

  /** Call this before compiling a chunk. Returns the callback that charges fuel as the source is scanned. */
  beginCompileCharge(): ChargeFuel {
    this.chargeFuel(COMPILE_FUEL);
    return (bytes) => this.chargeFuel(COMPILE_FUEL_PER_BYTE * bytes);
  }

  chargeFuel(units: number): void {
    const state = this.#state;
    if (units > HEAP_CHECK_FUEL_THRESHOLD) checkHeapRoom(units * BYTES_PER_FUEL_UNIT);
    state.fuel -= units;
    if (state.fuel < 0) state.spend();
  }
}
