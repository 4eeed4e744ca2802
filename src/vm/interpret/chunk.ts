/**
 * Tiered execution for a parsed chunk. Its functions are interpreted at first, because generating and compiling JS
 * takes longer than running them a few times. Once the interpreter has done enough work, all functions that have been
 * called are compiled together. Functions that haven't been called yet stay interpreted and are compiled separately if
 * they become hot, because scripts from libraries often contain functions that they never use.
 */
import { isRangeError } from '../../base/error.ts';
import { ENVIRONMENT_NAME, type Proto } from '../code/proto.ts';
import { type CompiledChunk, compileChunk, type Factory } from '../compile/chunk.ts';
import type { CodeEnvironment, Runtime } from '../runtime/code-environment.ts';
import { type Box, fuelFor, type LoadedFunction, type Site } from '../runtime/state.ts';
import {
  type LuaFunction,
  type LuaGenerator,
  type LuaResult,
  type LuaValue,
  NO_VALUES,
} from '../value/value.ts';
import { Frame, type FrameFunction } from './frame.ts';
import { listHelpers } from './helper.ts';
import { interpret } from './operation.ts';

/**
 * A chunk is compiled once the interpreter has executed enough of its instructions. The threshold is `COMPILE_THRESHOLD`, plus
 * `COMPILE_THRESHOLD_PER_INSTRUCTION` times the number of instructions in the chunk. A large script then runs a few dozen times before it is
 * compiled, which is more often than most test files call it.
 */
const COMPILE_THRESHOLD = 1000;
const COMPILE_THRESHOLD_PER_INSTRUCTION = 30;
/** When deciding whether a chunk is hot enough to compile, each call counts as this many instructions. */
const INSTRUCTIONS_PER_CALL = 20;
/**
 * The maximum depth of interpreted calls. Deeper calls trigger compilation, because an interpreted call takes three
 * times as much JS stack.
 */
const MAX_INTERPRETED_CALL_DEPTH = 16;

function countInstructions({ code, children }: Proto): number {
  return children.reduce((sum, child) => sum + countInstructions(child), code.length);
}

type GeneratorForm = (...args: LuaValue[]) => LuaGenerator;

export class InterpretedChunk {
  readonly #main: Proto;
  readonly #runtime: Runtime;
  readonly #environment: CodeEnvironment;
  readonly #thresholdOverride: number | undefined;
  readonly #functionByProto = new Map<Proto, InterpretedFunction>();
  /** The separate chunks for functions that hadn't been called when this chunk was compiled. */
  readonly #separateChunks = new Map<Proto, InterpretedChunk>();
  #compiled: CompiledChunk | undefined;
  /** Number of instructions left to interpret before compiling. */
  #instructionsUntilCompile: number;

  /** @param thresholdOverride how many instructions to interpret before compiling. The default depends on the chunk's size. */
  constructor(main: Proto, runtime: Runtime, environment: CodeEnvironment, thresholdOverride?: number) {
    this.#main = main;
    this.#runtime = runtime;
    this.#environment = environment;
    this.#thresholdOverride = thresholdOverride;
    this.#instructionsUntilCompile =
      thresholdOverride ?? COMPILE_THRESHOLD + COMPILE_THRESHOLD_PER_INSTRUCTION * countInstructions(main);
  }

  /** A new closure of the chunk's main function. */
  get mainClosure(): LuaFunction {
    return this.closure(this.#main, []);
  }

  get compiled(): CompiledChunk {
    this.#compiled ??= compileChunk(this.#main, this.#environment, (proto) => this.#compileSeparately(proto));
    return this.#compiled;
  }

  /** Compiles the main function and its helpers now, so that their closures never need to forward a call. */
  compileHelpers(): void {
    const helpers = new Set(listHelpers(this.#main));
    this.#compiled = compileChunk(this.#main, this.#environment, (proto) =>
      helpers.has(proto) ? undefined : this.#compileSeparately(proto),
    );
  }

  #compileSeparately(proto: Proto): Factory<LuaFunction> | undefined {
    if (proto === this.#main || this.#functionByProto.get(proto)?.wasCalled === true) return undefined;
    const chunk = new InterpretedChunk(proto, this.#runtime, this.#environment, this.#thresholdOverride);
    this.#separateChunks.set(proto, chunk);
    return (...captured) => chunk.closure(proto, captured);
  }

  makeGenerator(proto: Proto, captured: readonly Box[]): GeneratorForm {
    const generator = this.compiled.makeGenerator(proto, captured);
    return generator ?? (this.#separateChunks.get(proto) as InterpretedChunk).makeGenerator(proto, captured);
  }

  /** The compiled chunk, compiling it now if it has become hot. Undefined while it should still be interpreted. */
  get compiledIfHot(): CompiledChunk | undefined {
    const isDue =
      this.#instructionsUntilCompile <= 0 ||
      this.#runtime.state.recorder.interpretedCallDepth >= MAX_INTERPRETED_CALL_DEPTH;
    if (this.#compiled !== undefined || !isDue) return this.#compiled;
    try {
      return this.compiled;
    } catch (thrown) {
      if (!isRangeError(thrown)) throw thrown;
      // There isn't enough heap or stack to compile right now, so keep interpreting.
      this.#instructionsUntilCompile = COMPILE_THRESHOLD;
      return undefined;
    }
  }

  recordInstructions(instructions: number): void {
    this.#instructionsUntilCompile -= instructions;
  }

  #functionOf(proto: Proto): InterpretedFunction {
    let unit = this.#functionByProto.get(proto);
    if (unit === undefined)
      this.#functionByProto.set(proto, (unit = new InterpretedFunction(proto, this.#runtime, this)));
    return unit;
  }

  closure(proto: Proto, captured: readonly Box[]): LuaFunction {
    if (this.#compiled !== undefined) return this.#compiled.factoryOf(proto)(...captured);
    const unit = this.#functionOf(proto);
    const closure: LuaFunction = (...args) => {
      if (closure.compiled !== undefined) return closure.compiled(...args);
      if (this.compiledIfHot === undefined) return unit.run(captured, args);
      const owner = this.#separateChunks.get(proto) ?? this;
      const chunk = owner.compiledIfHot;
      if (chunk === undefined) return owner.#functionOf(proto).run(captured, args);
      closure.compiled = chunk.factoryOf(proto)(...captured);
      return closure.compiled(...args);
    };
    return closure;
  }
}

class InterpretedFunction implements LoadedFunction, FrameFunction {
  readonly proto: Proto;
  readonly runtime: Runtime;
  readonly sites: (Site | undefined)[] = [];
  readonly #chunk: InterpretedChunk;
  wasCalled = false;

  constructor(proto: Proto, runtime: Runtime, chunk: InterpretedChunk) {
    this.proto = proto;
    this.runtime = runtime;
    this.#chunk = chunk;
  }

  makeGenerator(upvalues: readonly Box[]): GeneratorForm {
    this.wasCalled = true;
    return this.#chunk.makeGenerator(this.proto, upvalues);
  }

  closure(child: Proto, captured: readonly Box[]): LuaFunction {
    return this.#chunk.closure(child, captured);
  }

  shouldCompileAfter(instructions: number): boolean {
    this.#chunk.recordInstructions(instructions);
    return this.#chunk.compiledIfHot !== undefined;
  }

  /** Interprets one call of the function, switching to compiled code if a loop becomes hot. */
  run(captured: readonly Box[], args: readonly LuaValue[]): LuaResult {
    const { proto } = this;
    const { state } = this.runtime;
    this.wasCalled = true;
    state.fuel -= fuelFor(proto.code.length);
    if (state.fuel < 0 && state.enter(this, captured)) return NO_VALUES;
    this.#chunk.recordInstructions(proto.code.length + INSTRUCTIONS_PER_CALL);
    const frame = new Frame(this, this.#arrangeByUpvalueIndex(captured), args);
    const result = interpret(frame);
    if (frame.osrPc < 0) return result;
    return this.#chunk.compiled.makeOsrEntry(proto, frame.osrPc, captured)(frame.registers, frame.varargs);
  }

  /** Arranges the captured boxes by upvalue index, leaving a gap at the index of the globals table. */
  #arrangeByUpvalueIndex(captured: readonly Box[]): readonly (Box | undefined)[] {
    let next = 0;
    return this.proto.upvalues.map(({ name }) => (name === ENVIRONMENT_NAME ? undefined : captured[next++]));
  }
}
