/**
 * The bindings of compiled code: everything that it refers to by name. Plain and generator forms use the same names,
 * but helpers that may call a metamethod differ, because in generator form they may return a generator instead of a
 * value.
 */

import type { Probe } from '../code/probe.ts';
import type { ChunkRegistry } from '../error/call-stack.ts';
import { power } from '../libm/power.ts';
import type { FixedGlobals } from '../value/fixed-globals.ts';
import {
  FreshStackCall,
  type LuaFunction,
  type LuaResult,
  LuaTable,
  type LuaValue,
  NO_VALUES,
} from '../value/value.ts';
import { createImplicitArgTable, setList, setPrecomputedField, setVarargs, TableAccess } from './access.ts';
import { Arithmetic, prepareFor } from './arithmetic.ts';
import { CallDispatcher, GeneratorClass } from './call.ts';
import { generatorComparisonBindings } from './generator-comparison.ts';
import { Box, MAX_GENERATOR_NESTING, type Site, type State, TailCall } from './state.ts';

export interface Runtime {
  readonly state: State;
  readonly calls: CallDispatcher;
  readonly access: TableAccess;
  readonly arithmetic: Arithmetic;
}

export function makeRuntime(state: State): Runtime {
  const calls = new CallDispatcher(state);
  return {
    state,
    calls,
    access: new TableAccess(calls, state, calls.plainMetacall),
    arithmetic: new Arithmetic(state, calls, calls.plainMetacall),
  };
}

/** Builtins that compiled code recognises by identity and inlines. */
export interface InlinedBuiltins {
  readonly next: LuaFunction;
  readonly ipairsStep: LuaFunction;
  readonly select: LuaFunction;
  /** `coroutine.yield`. */
  readonly yield: LuaFunction;
}

export type Bindings = Readonly<Record<string, unknown>>;

/**
 * The two forms of a function: an ordinary JS function, or a generator, which can pause at any call or loop iteration.
 */
export type Mode = 'plain' | 'generator';

/** Everything that the compiler needs from a VM. */
export interface CodeEnvironment {
  /** Maps lines of generated code to call sites. */
  readonly chunks: ChunkRegistry<Site>;
  readonly globals: FixedGlobals;
  /** Set when coverage or profiling is on. */
  readonly probe?: Probe;
  /** Set by `LuaVm.expectLongLivedClosures`. */
  readonly hasLongLivedClosures?: true;
  /** The bindings for plain or generator form. */
  bindings(mode: Mode): Bindings;
}

/**
 * Creates the compiler's environment for a VM. The bindings for each mode are only created when code is first compiled
 * in that mode, because most scripts are only ever interpreted.
 */
export function makeCodeEnvironment(runtime: Runtime, inlined: InlinedBuiltins): CodeEnvironment {
  const made: Partial<Record<Mode, Bindings>> = {};
  return {
    chunks: runtime.state.chunks,
    globals: runtime.state.fixedGlobals,
    bindings: (mode) =>
      (made[mode] ??= (mode === 'plain' ? plainBindings : generatorBindings)(runtime, inlined)),
  };
}

function plainBindings(runtime: Runtime, inlined: InlinedBuiltins): Bindings {
  const { calls, access, arithmetic } = runtime;
  return {
    ...commonBindings(runtime, inlined),
    ...accessBindings(access),
    ...arithmeticBindings(arithmetic),
    equalTables: (a: LuaTable, b: LuaValue, site: Site) => arithmetic.equalTables(a, b, site),
    less: (a: LuaValue, b: LuaValue, site: Site) => arithmetic.less(a, b, site),
    lessEqual: (a: LuaValue, b: LuaValue, site: Site) => arithmetic.lessEqual(a, b, site),
    concatAll: (values: readonly LuaValue[], site: Site) => arithmetic.concatAll(values, site),
    callIterator: (callee: LuaValue, a: LuaValue, b: LuaValue, site: Site) =>
      calls.callIterator(callee, a, b, site),
  };
}

function generatorBindings(runtime: Runtime, inlined: InlinedBuiltins): Bindings {
  const { state, calls } = runtime;
  const arithmetic = new Arithmetic(state, calls, calls.resumableMetacall);
  return {
    ...commonBindings(runtime, inlined),
    ...accessBindings(new TableAccess(calls, state, calls.resumableMetacall)),
    ...arithmeticBindings(arithmetic),
    ...generatorComparisonBindings({ state, calls, arithmetic, plainArithmetic: runtime.arithmetic }),
    callIterator: (callee: LuaValue, a: LuaValue, b: LuaValue, site: Site) =>
      calls.callIteratorGenerator(callee, a, b, site),
  };
}

function commonBindings({ state, calls, access }: Runtime, inlined: InlinedBuiltins): Bindings {
  return {
    S: state,
    G: state.globals,
    T: LuaTable,
    Box,
    TailCall,
    Gen: GeneratorClass,
    FreshStackCall,
    MAX_NESTING: MAX_GENERATOR_NESTING,
    NONE: NO_VALUES,
    NEXT: inlined.next,
    INEXT: inlined.ipairsStep,
    SELECT: inlined.select,
    YIELD: inlined.yield,
    prepareFor,
    advance: (table: LuaTable, key: LuaValue, cursor: number, site: Site) =>
      access.cursorAfterKey(table, key, cursor, site),
    setLaidOut: setPrecomputedField,
    setList,
    setVarargs,
    extraArguments: createImplicitArgTable,
    callValue: (callee: LuaValue, args: readonly LuaValue[], site: Site) =>
      calls.callValue(callee, args, site),
    postpone: (callee: LuaValue, args: readonly LuaValue[], site: Site) =>
      calls.deferTailCall(callee, args, site),
    finish: (result: LuaResult) => calls.finish(result),
    firstOf: (result: LuaResult) => calls.finishToFirstValue(result),
    start: (callee: LuaValue, args: LuaValue[], site: Site) => calls.beginCall(callee, args, site),
    restart: (call: TailCall) => calls.beginTailCallChain(call),
  };
}

function accessBindings(access: TableAccess): Bindings {
  return {
    indexNil: (site: Site) => access.createNilIndexError(site),
    getField: (object: LuaValue, key: string, hash: number, site: Site) =>
      access.getField(object, key, hash, site),
    getIndex: (object: LuaValue, key: LuaValue, site: Site) => access.getIndex(object, key, site),
    setField: (object: LuaValue, key: string, hash: number, value: LuaValue, site: Site) =>
      access.setField(object, key, hash, value, site),
    setIndex: (object: LuaValue, key: LuaValue, value: LuaValue, site: Site) =>
      access.setIndex(object, key, value, site),
  };
}

function arithmeticBindings(arithmetic: Arithmetic): Bindings {
  return {
    add: arithmetic.add,
    sub: arithmetic.sub,
    mul: arithmetic.mul,
    div: arithmetic.div,
    mod: arithmetic.mod,
    pow: arithmetic.pow,
    power,
    negate: (a: LuaValue, site: Site) => arithmetic.negate(a, site),
    len: (a: LuaValue, site: Site) => arithmetic.len(a, site),
    concat: (a: LuaValue, b: LuaValue, site: Site) => arithmetic.concat(a, b, site),
  };
}
