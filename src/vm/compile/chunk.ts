/**
 * The entry point of the Lua-to-JS compiler. All functions of a chunk are emitted into one JS source, which receives
 * the runtime's helpers, the call sites and other values as arguments.
 *
 * Each function has a plain form (an ordinary JS function) and a generator form (a `function*` that can pause). The
 * generator form is compiled separately, on first use.
 */

import { evaluateInThisRealm, IS_MAIN_REALM } from '../../base/evaluate.ts';
import { checkHeapRoom } from '../../base/memory/heap.ts';
import { vm } from '../../base/platform/node.ts';
import type { Proto } from '../code/proto.ts';
import type { CodeEnvironment, Mode } from '../runtime/code-environment.ts';
import type { Box, LoadedFunction, Site } from '../runtime/state.ts';
import type { LuaFunction, LuaGenerator, LuaResult, LuaValue } from '../value/value.ts';
import type { CompilationContext } from './code-writer.ts';
import { writeFunction, writeOsrEntry } from './function.ts';
import { GeneratedNames } from './names.ts';

export type Factory<F> = (...upvalues: Box[]) => F;
/** For each function of a chunk, a factory that creates a closure from its upvalues. */
type Factories = Map<Proto, Factory<LuaFunction>>;
type GeneratorForm = (...args: LuaValue[]) => LuaGenerator;
/**
 * Compiled code that takes over from the interpreter mid-function (on-stack replacement), given its registers and
 * varargs.
 */
type OsrEntry = (registers: readonly (LuaValue | Box)[], extra: readonly LuaValue[]) => LuaResult;

/** Upper bound on the memory needed to generate code for one instruction. Up to 300 bytes were measured. */
const HEAP_BYTES_PER_INSTRUCTION = 400;
/**
 * Upper bound on the memory that V8 needs per character of code. Four bytes were measured, with very small functions.
 */
const HEAP_BYTES_PER_CHARACTER = 6;

/** State shared by all functions of a chunk. */
interface Compilation {
  readonly factories: Factories;
  readonly names: GeneratedNames;
}

class CompiledFunction implements LoadedFunction {
  readonly proto: Proto;
  readonly #environment: CodeEnvironment;
  readonly #factories: Factories;
  #generator: Factory<GeneratorForm> | undefined = undefined;
  /**
   * Strong references to the call sites, which must not be garbage-collected while the compiled functions exist.
   * `ChunkRegistry` only holds weak references to them.
   */
  readonly retainedSites: (readonly Site[])[];

  constructor(proto: Proto, environment: CodeEnvironment, { factories, names }: Compilation) {
    this.proto = proto;
    this.#environment = environment;
    this.#factories = factories;
    this.retainedSites = [names.sites];
  }

  makeGenerator(upvalues: readonly Box[]): GeneratorForm {
    this.#generator ??= this.#compileSingleFunction('generator', (context) =>
      writeFunction(this.proto, context, 'undefined'),
    ) as Factory<GeneratorForm>;
    return this.#generator(...upvalues);
  }

  /** Compiles the plain form of this function with its entry point at instruction `start`. */
  makeOsrEntry(start: number, upvalues: readonly Box[]): OsrEntry {
    const factory = this.#compileSingleFunction('plain', (context) =>
      writeOsrEntry(this.proto, context, start),
    );
    return (factory as Factory<OsrEntry>)(...upvalues);
  }

  /**
   * Compiles only this function, from the JS source that `write` generates. Its nested functions aren't compiled again;
   * their existing factories are reused.
   */
  #compileSingleFunction(mode: Mode, write: (context: CompilationContext) => string): unknown {
    const { proto } = this;
    checkHeapRoom(proto.code.length * HEAP_BYTES_PER_INSTRUCTION);
    const names = new GeneratedNames();
    this.retainedSites.push(names.sites);
    const context = createCompilationContext(
      mode,
      { names, environment: this.#environment },
      (child) => `f${proto.children.indexOf(child)}`,
    );
    const text = write(context);
    const children = proto.children.map((_, i) => `f${i}=extra[${i}]`);
    const declared = children.length === 0 ? '' : `const ${children};`;
    const linkedValues = proto.children.map((child) => this.#factories.get(child));
    return evaluate(this.#environment, { mode, names, linkedValues, body: `${declared}return ${text};` });
  }
}

interface GeneratedCode {
  readonly mode: Mode;
  readonly names: GeneratedNames;
  /** Passed to the generated code as its `extra` parameter. */
  readonly linkedValues: readonly unknown[];
  /** The JS source. It must have a line break before each call site, and no others. */
  readonly body: string;
}

function evaluate(environment: CodeEnvironment, { mode, names, linkedValues, body }: GeneratedCode): unknown {
  const bindings = environment.bindings(mode);
  const head = `"use strict";const {${Object.keys(bindings).join(',')}}=bindings;`;
  checkHeapRoom(body.length * HEAP_BYTES_PER_CHARACTER);
  const filename = environment.chunks.register(names.sites);
  // Avoid `new Function`: V8 caches its result by source, and compares a long source with all others of the same
  // length.
  const parameters = ['bindings', 'extra', ...names.parameters()];
  const code = `${head}${body}`;
  const make = IS_MAIN_REALM
    ? vm.compileFunction(code, parameters, { filename })
    : (evaluateInThisRealm(`(function(${parameters}){${code}\n})`, filename) as typeof Function.prototype);
  return make(bindings, linkedValues, ...names.arguments());
}

/** The compiled JS functions of a chunk. */
export class CompiledChunk {
  readonly #functionByProto: ReadonlyMap<Proto, CompiledFunction>;
  readonly #factories: Factories;

  constructor(functionByProto: ReadonlyMap<Proto, CompiledFunction>, factories: Factories) {
    this.#functionByProto = functionByProto;
    this.#factories = factories;
  }

  /** Returns the factory that creates a function's closures from their upvalues. */
  factoryOf(proto: Proto): Factory<LuaFunction> {
    return this.#factories.get(proto) as Factory<LuaFunction>;
  }

  /** Returns a function's generator form, or undefined if the function is compiled separately from this chunk. */
  makeGenerator(proto: Proto, upvalues: readonly Box[]): GeneratorForm | undefined {
    return this.#functionByProto.get(proto)?.makeGenerator(upvalues);
  }

  /** Compiles a function for entry at instruction `start`, which is the start of a loop iteration. */
  makeOsrEntry(proto: Proto, start: number, upvalues: readonly Box[]): OsrEntry {
    return (this.#functionByProto.get(proto) as CompiledFunction).makeOsrEntry(start, upvalues);
  }
}

/**
 * Lists a function and its nested functions, except those compiled separately, whose factories are added to
 * `factories`.
 */
function collectProtos(proto: Proto, factories: Factories, findSeparate: FindSeparateFactory): Proto[] {
  const factory = findSeparate(proto);
  if (factory === undefined)
    return [proto, ...proto.children.flatMap((child) => collectProtos(child, factories, findSeparate))];
  factories.set(proto, factory);
  return [];
}

/**
 * Looks up whether a function, together with its nested functions, is compiled separately from its chunk. Returns the
 * factory for the function's closures if so, and otherwise undefined.
 */
export type FindSeparateFactory = (proto: Proto) => Factory<LuaFunction> | undefined;

export function compileChunk(
  main: Proto,
  environment: CodeEnvironment,
  findSeparate: FindSeparateFactory = () => undefined,
): CompiledChunk {
  const factories: Factories = new Map();
  const protos = collectProtos(main, factories, findSeparate);
  checkHeapRoom(protos.reduce((sum, { code }) => sum + code.length, 0) * HEAP_BYTES_PER_INSTRUCTION);
  const names = new GeneratedNames();
  const functionByProto = new Map(
    protos.map((proto) => [proto, new CompiledFunction(proto, environment, { factories, names })]),
  );
  const indices = new Map([...protos, ...factories.keys()].map((proto, i) => [proto, i]));
  const context = createCompilationContext(
    'plain',
    { names, environment },
    (child) => `f${indices.get(child)}`,
  );
  const linkedValues = [...functionByProto.values(), ...factories.values()];
  let body = `const ${linkedValues.map((_, i) => `${i < protos.length ? 'x' : 'f'}${i}=extra[${i}]`)};`;
  protos.forEach((proto, i) => {
    body += `const f${i}=${writeFunction(proto, context, `x${i}`)};`;
  });
  body += `return [${protos.map((_, i) => `f${i}`)}];`;
  const compiled = evaluate(environment, {
    mode: 'plain',
    names,
    linkedValues,
    body,
  }) as Factory<LuaFunction>[];
  protos.forEach((proto, i) => {
    factories.set(proto, compiled[i]!);
  });
  return new CompiledChunk(functionByProto, factories);
}

function createCompilationContext(
  mode: Mode,
  { names, environment }: { readonly names: GeneratedNames; readonly environment: CodeEnvironment },
  factoryNameOf: (child: Proto) => string,
): CompilationContext {
  return {
    mode,
    globals: environment.globals,
    probe: environment.probe,
    hasLongLivedClosures: environment.hasLongLivedClosures,
    names,
    factoryNameOf,
  };
}
