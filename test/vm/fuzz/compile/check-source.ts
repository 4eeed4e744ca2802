/**
 * Invariants for any source: it promptly compiles or raises a Lua error with a line number, the generated code contains
 * nothing injected, and running it only produces Lua values.
 */
import vm from 'node:vm';
import {
  Coroutine,
  LuaError,
  LuaTable,
  type LuaValue,
  LuaVm,
  listOf,
  RunAbort,
  Userdata,
} from '../../../../src/vm/index.ts';
import { mathLibrary } from '../../../../src/vm/stdlib/math.ts';
import { Random } from '../../../../src/vm/stdlib/random.ts';
import { stringLibrary } from '../../../../src/vm/stdlib/string.ts';
import { tableLibrary } from '../../../../src/vm/stdlib/table.ts';
import { boundNames, findUnexpectedToken } from './generated-code.ts';
import type { HostileSource } from './hostile-source.ts';

/** The time limit for compiling. It is generous because a shared machine can stall. */
const MAX_COMPILE_MS = 10_000;
/** The instruction limit for a run. */
const FUEL = 5000;
const CHUNK = '=hostile';
const MESSAGE = /^hostile:\d+: /;
const NATIVE = /\{\s*\[native code\]\s*\}$/;
const MAX_DEPTH = 5;

/** Checks sources on a VM with limited fuel, and inspects the generated code. */
export class SourceChecker {
  readonly #vm = new LuaVm();
  readonly #twin: LuaValue;
  readonly #codes: string[] = [];
  #bindings: ReadonlySet<string> | undefined;

  constructor() {
    const vm = this.#vm;
    vm.register('table', tableLibrary(vm.host));
    vm.register('math', mathLibrary(new Random()));
    vm.host.stringMetatable.set('__index', vm.register('string', stringLibrary(vm.host)));
    vm.onFuelExhausted = () => {
      throw new RunAbort('out of fuel');
    };
    this.#twin = vm.compile('local f = ... return coroutine.wrap(f)()', CHUNK) as LuaValue;
  }

  /** Returns a description of the violated invariant, or undefined. */
  complaint({ text, mayRun }: HostileSource): string | undefined {
    const before = performance.now();
    const body = this.#recordingCode(() => this.#compile(text));
    const tookMs = performance.now() - before;
    if (tookMs > MAX_COMPILE_MS) return `took ${Math.round(tookMs)} ms to compile`;
    if (typeof body === 'string') return body;
    const stranger = this.#findInjectedCode();
    if (stranger !== undefined) return stranger;
    if (!mayRun || body === undefined) return undefined;
    return (
      this.#recordingCode(() => this.#run(body) ?? this.#run(this.#twin, body)) ?? this.#findInjectedCode()
    );
  }

  /** Returns the compiled function, undefined for a proper Lua error, or a string that describes a violation. */
  #compile(text: string): (() => LuaValue) | string | undefined {
    try {
      return this.#vm.compile(text, CHUNK) as () => LuaValue;
    } catch (error) {
      if (!(error instanceof LuaError)) return `compiling threw ${describe(error)}`;
      return MESSAGE.test(error.message) ? undefined : `compiling raised ${JSON.stringify(error.message)}`;
    }
  }

  #run(callee: LuaValue, ...args: LuaValue[]): string | undefined {
    this.#vm.fuel = FUEL;
    try {
      return findNonLuaValue(listOf(this.#vm.call(callee, ...args)));
    } catch (error) {
      if (error instanceof LuaError) return findNonLuaValue([error.value]);
      return error instanceof RunAbort ? undefined : `running threw ${describe(error)}`;
    }
  }

  /** Runs `action` and records all JavaScript that is compiled meanwhile. */
  #recordingCode<T>(action: () => T): T {
    const { compileFunction } = vm;
    vm.compileFunction = (code, ...others) => {
      this.#codes.push(code);
      return compileFunction(code, ...others);
    };
    try {
      return action();
    } finally {
      vm.compileFunction = compileFunction;
    }
  }

  #findInjectedCode(): string | undefined {
    const codes = this.#codes.splice(0);
    for (const code of codes) {
      this.#bindings ??= boundNames(code);
      const stranger = findUnexpectedToken(code, this.#bindings);
      if (stranger !== undefined) return `generated code has ${JSON.stringify(stranger)}`;
    }
    return undefined;
  }
}

/** Describes the first value that isn't a Lua value, searching inside tables too. */
function findNonLuaValue(values: readonly unknown[], depth = 0): string | undefined {
  for (const value of values) {
    if (!isLuaValue(value)) return `a run gave ${describe(value)}`;
    if (!(value instanceof LuaTable) || depth === MAX_DEPTH) continue;
    for (let at = value.advanceCursor(0); at >= 0; at = value.advanceCursor(at)) {
      const foreign = findNonLuaValue([value.keyAt(at), value.valueAt(at)], depth + 1);
      if (foreign !== undefined) return foreign;
    }
  }
  return undefined;
}

function isLuaValue(value: unknown): boolean {
  switch (typeof value) {
    case 'undefined':
    case 'boolean':
    case 'number':
      return true;
    case 'string':
      return /^[\0-\xff]*$/.test(value);
    case 'function':
      return !NATIVE.test(Function.prototype.toString.call(value));
    default:
      return value instanceof LuaTable || value instanceof Coroutine || value instanceof Userdata;
  }
}

function describe(value: unknown): string {
  return value instanceof Error ? `${value.name}: ${value.message}` : String(value);
}
