/**
 * Compiles a parsed chunk to JS. All its functions are in one text, which gets the runtime's functions, the call sites
 * and other values as arguments. The generator form of a function is compiled separately, when it is first needed.
 */

import { evaluateHere, IS_MAIN_REALM } from '../../base/evaluate.ts';
import { checkHeapRoom } from '../../base/memory/heap.ts';
import { vm } from '../../platform/node.ts';
import type { Proto } from '../code/proto.ts';
import type { CodeEnvironment, Mode } from '../runtime/code-environment.ts';
import type { Box, Site, Unit } from '../runtime/state.ts';
import type { LuaFunction, LuaGenerator, LuaResult, LuaValue } from '../value/value.ts';
import { writeFunction, writeRest } from './function.ts';
import { Names } from './names.ts';
import type { Shared } from './writer.ts';

export type Factory<F> = (...upvalues: Box[]) => F;
/** Makes closures of each function of a chunk, from the variables that they capture. */
type Factories = Map<Proto, Factory<LuaFunction>>;
type GeneratorForm = (...args: LuaValue[]) => LuaGenerator;
/** Goes on where the interpreter has stopped, with its registers and the extra arguments. */
type Rest = (registers: readonly (LuaValue | Box)[], extra: readonly LuaValue[]) => LuaResult;

/** Memory for the code of one instruction while it is generated (measured: up to 300 bytes). */
const INSTRUCTION_BYTES = 400;
/** Memory that V8 needs for each character of the code (measured: four, with very small functions). */
const CODE_BYTES = 6;

/** What the functions of a chunk share. */
interface Compilation {
  readonly factories: Factories;
  readonly names: Names;
}

class CompiledUnit implements Unit {
  readonly proto: Proto;
  readonly #environment: CodeEnvironment;
  readonly #factories: Factories;
  #generator: Factory<GeneratorForm> | undefined = undefined;
  /** Keeps the call sites in memory as long as the functions exist; the ChunkRegistry has only weak references. */
  readonly sites: (readonly Site[])[];

  constructor(proto: Proto, environment: CodeEnvironment, { factories, names }: Compilation) {
    this.proto = proto;
    this.#environment = environment;
    this.#factories = factories;
    this.sites = [names.sites];
  }

  makeGenerator(upvalues: readonly Box[]): GeneratorForm {
    this.#generator ??= this.#compileAlone('generator', (shared) =>
      writeFunction(this.proto, shared, 'undefined'),
    ) as Factory<GeneratorForm>;
    return this.#generator(...upvalues);
  }

  /** The plain form from an instruction on. */
  makeRest(start: number, upvalues: readonly Box[]): Rest {
    const factory = this.#compileAlone('plain', (shared) => writeRest(this.proto, shared, start));
    return (factory as Factory<Rest>)(...upvalues);
  }

  /** Compiles a text that `write` makes of this function, without those inside it. */
  #compileAlone(mode: Mode, write: (shared: Shared) => string): unknown {
    const { proto } = this;
    checkHeapRoom(proto.code.length * INSTRUCTION_BYTES);
    const names = new Names();
    this.sites.push(names.sites);
    const shared = share(
      mode,
      { names, environment: this.#environment },
      (child) => `f${proto.children.indexOf(child)}`,
    );
    const text = write(shared);
    const children = proto.children.map((_, i) => `f${i}=extra[${i}]`);
    const declared = children.length === 0 ? '' : `const ${children};`;
    const extra = proto.children.map((child) => this.#factories.get(child));
    return evaluate(this.#environment, { mode, names, extra, body: `${declared}return ${text};` });
  }
}

interface Text {
  readonly mode: Mode;
  readonly names: Names;
  /** The values of the parameter `extra` of the code. */
  readonly extra: readonly unknown[];
  /** Its only line breaks are those before call sites. */
  readonly body: string;
}

function evaluate(environment: CodeEnvironment, { mode, names, extra, body }: Text): unknown {
  const bindings = environment.bindings(mode);
  const head = `"use strict";const {${Object.keys(bindings).join(',')}}=bindings;`;
  checkHeapRoom(body.length * CODE_BYTES);
  const filename = environment.chunks.register(names.sites);
  // Not with `new Function`: V8 caches its code by text, and compares a long text with all others of the same length.
  const parameters = ['bindings', 'extra', ...names.parameters()];
  const code = `${head}${body}`;
  const make = IS_MAIN_REALM
    ? vm.compileFunction(code, parameters, { filename })
    : (evaluateHere(`(function(${parameters}){${code}\n})`, filename) as typeof Function.prototype);
  return make(bindings, extra, ...names.arguments());
}

/** The functions of a chunk as JS. */
export class CompiledChunk {
  readonly #units: ReadonlyMap<Proto, CompiledUnit>;
  readonly #factories: Factories;

  constructor(units: ReadonlyMap<Proto, CompiledUnit>, factories: Factories) {
    this.#units = units;
    this.#factories = factories;
  }

  /** Makes closures of a function, from the variables that they capture. */
  factoryOf(proto: Proto): Factory<LuaFunction> {
    return this.#factories.get(proto) as Factory<LuaFunction>;
  }

  /** The generator form of a function; undefined if the function is apart. */
  makeGenerator(proto: Proto, upvalues: readonly Box[]): GeneratorForm | undefined {
    return this.#units.get(proto)?.makeGenerator(upvalues);
  }

  /** The rest of a function from an instruction on, at which a turn of a loop begins. */
  goOn(proto: Proto, start: number, upvalues: readonly Box[]): Rest {
    return (this.#units.get(proto) as CompiledUnit).makeRest(start, upvalues);
  }
}

/** Returns a function and those inside it. The factories of functions that are apart are added to `factories`. */
function collect(proto: Proto, factories: Factories, apart: Apart): Proto[] {
  const factory = apart(proto);
  if (factory === undefined)
    return [proto, ...proto.children.flatMap((child) => collect(child, factories, apart))];
  factories.set(proto, factory);
  return [];
}

/** For a function that is not to be compiled with the others: its factory. The functions inside it are its own affair. */
export type Apart = (proto: Proto) => Factory<LuaFunction> | undefined;

export function compileChunk(
  main: Proto,
  environment: CodeEnvironment,
  apart: Apart = () => undefined,
): CompiledChunk {
  const factories: Factories = new Map();
  const protos = collect(main, factories, apart);
  checkHeapRoom(protos.reduce((sum, { code }) => sum + code.length, 0) * INSTRUCTION_BYTES);
  const names = new Names();
  const units = new Map(
    protos.map((proto) => [proto, new CompiledUnit(proto, environment, { factories, names })]),
  );
  const indices = new Map([...protos, ...factories.keys()].map((proto, i) => [proto, i]));
  const shared = share('plain', { names, environment }, (child) => `f${indices.get(child)}`);
  const extra = [...units.values(), ...factories.values()];
  let body = `const ${extra.map((_, i) => `${i < protos.length ? 'x' : 'f'}${i}=extra[${i}]`)};`;
  protos.forEach((proto, i) => {
    body += `const f${i}=${writeFunction(proto, shared, `x${i}`)};`;
  });
  body += `return [${protos.map((_, i) => `f${i}`)}];`;
  const compiled = evaluate(environment, { mode: 'plain', names, extra, body }) as Factory<LuaFunction>[];
  protos.forEach((proto, i) => {
    factories.set(proto, compiled[i] as Factory<LuaFunction>);
  });
  return new CompiledChunk(units, factories);
}

function share(
  mode: Mode,
  { names, environment }: { readonly names: Names; readonly environment: CodeEnvironment },
  factory: (child: Proto) => string,
): Shared {
  return {
    mode,
    globals: environment.globals,
    probe: environment.probe,
    names,
    factory,
  };
}
