/**
 * Debug hooks, like lua_sethook in C: they report calls and lines to a debugger or a line counter. Functions in a
 * watched chunk are always interpreted, in generator form, so a hook can inspect and pause them. Other code pays
 * nothing: a VM without a hook doesn't even load this directory.
 */
import { type Chunk, ENVIRONMENT_NAME, OP, opOf, type Proto } from '../code/proto.ts';
import { Frame, type FrameFunction } from '../interpret/frame.ts';
import { OPERATIONS } from '../interpret/operation.ts';
import { TableAccess } from '../runtime/access.ts';
import { Arithmetic } from '../runtime/arithmetic.ts';
import { GeneratorClass } from '../runtime/call.ts';
import type { Runtime } from '../runtime/code-environment.ts';
import { generatorComparisonBindings } from '../runtime/generator-comparison.ts';
import {
  type Box,
  fuelFor,
  type LoadedFunction,
  MAX_GENERATOR_NESTING,
  Site,
  TailCall,
} from '../runtime/state.ts';
import { SLICE_ENDED, Threads } from '../runtime/thread.ts';
import {
  Coroutine,
  FreshStackCall,
  type LuaFunction,
  type LuaGenerator,
  type LuaResult,
  type LuaValue,
  NO_VALUES,
} from '../value/value.ts';
import type { LuaVm } from '../vm.ts';
import { ActiveCall } from './active-call.ts';
import { SPLIT_INSTRUCTIONS } from './step.ts';

/**
 * The callbacks of a debug hook. A callback may throw a `RunAbort` to end the run. Lua code that it calls doesn't
 * trigger the hook.
 */
export interface LuaHook {
  /** Whether to watch a chunk's functions. By default, every chunk is watched. */
  watches?(chunk: Chunk): boolean;
  /** Called when a function is entered, with its arguments in place. */
  enter?(call: ActiveCall): void;
  /** Called when a function exits by returning, making a tail call or failing. */
  leave?(call: ActiveCall): void;
  /**
   * Called before a new line, exactly as with Lua 5.1's LUA_MASKLINE: at a function's first instruction, when the line
   * number changes, and after every backward jump.
   */
  line?(call: ActiveCall, line: number): void;
  /**
   * Like the `line` callback, but it can pause the run. If it returns true, the run pauses before the line, and when
   * `LuaRun.step` resumes the run, `shouldPause` is called again. If the run can't pause at this point, `shouldPause` is called again
   * immediately. An error that `shouldPause` throws is raised in the Lua function.
   */
  shouldPause?(call: ActiveCall, line: number): boolean;
}

/** Installs a hook for all chunks that this VM compiles from now on. */
export function setHook(vm: LuaVm, hook: LuaHook): void {
  const tracer = new Tracer(vm.host.runtime, hook);
  vm.loadWatchedChunk = (main) =>
    hook.watches?.(main.chunk) === false ? undefined : new WatchedFunction(main, tracer).closure(main, []);
}

/**
 * Builds the runtime for functions that run as generators. When one of its helpers needs a metamethod, it returns the
 * metamethod's generator instead of calling it.
 */
function generatorRuntime({ state, calls, arithmetic: plainArithmetic }: Runtime): Runtime {
  const arithmetic = new Arithmetic(state, calls, calls.resumableMetacall);
  return {
    state,
    calls,
    access: new TableAccess(calls, state, calls.resumableMetacall),
    arithmetic: Object.assign(
      arithmetic,
      generatorComparisonBindings({ state, calls, arithmetic, plainArithmetic }),
    ),
  };
}

/**
 * Whether an instruction is only the second half of the previous instruction. The original Lua 5.1 executes each such
 * pair as a single instruction.
 */
const isContinuationOpcode = (op: number): boolean => op === OP.EXTRAARG || op === OP.TFORLOOP;

class Tracer {
  readonly runtime: Runtime;
  readonly #hook: LuaHook;
  readonly #threads: Threads;
  /** True while a hook callback runs, so that the Lua code it calls doesn't trigger the hook. */
  #isInHook = false;

  constructor(runtime: Runtime, hook: LuaHook) {
    this.runtime = generatorRuntime(runtime);
    this.#hook = hook;
    this.#threads = new Threads(runtime.state, runtime.calls);
  }

  /** Interprets one call. error/call-stack.ts recognises this method by name. */
  *interpret(call: ActiveCall): LuaGenerator {
    const { frame } = call;
    const { code } = frame.proto;
    const { state } = this.runtime;
    const { recorder } = state;
    state.fuel -= fuelFor(code.length);
    if (state.fuel < 0) {
      const start = new Site(frame.proto, 0);
      if (state.pause(start)) {
        yield;
        state.wake(start);
      }
    }
    call.outerCall = recorder.innermostInterpretedCall;
    recorder.innermostInterpretedCall = call;
    try {
      if (this.#hook.enter !== undefined) this.#callHook(() => this.#hook.enter?.(call));
      while (!frame.isFinished) {
        const instruction = code[++frame.pc]!;
        const op = opOf(instruction);
        if (!isContinuationOpcode(op) && this.#callLineHook(call) && this.#hook.shouldPause !== undefined)
          while (this.#shouldPause(call)) {
            yield;
            state.wake(frame.site);
          }
        const step = SPLIT_INSTRUCTIONS[op];
        if (step === undefined) OPERATIONS[op]!(frame, instruction);
        else {
          let result = step.begin(frame, instruction);
          if (result instanceof GeneratorClass || result instanceof TailCall)
            result = yield* this.#drive(result);
          if (recorder.innermostInterpretedCall !== call) this.#relinkStack(call, instruction);
          step.end(frame, instruction, result);
        }
        if (frame.pausedAt !== undefined) {
          const at = frame.pausedAt;
          frame.pausedAt = undefined;
          yield;
          state.wake(at);
        }
      }
      return frame.result;
    } finally {
      recorder.innermostInterpretedCall = call.outerCall;
      if (this.#hook.leave !== undefined) this.#callHook(() => this.#hook.leave?.(call));
    }
  }

  /**
   * Runs the generator or tail call that an instruction has started, as compiled generators do (see compile/call.ts).
   */
  *#drive(begun: LuaResult | LuaGenerator): LuaGenerator {
    const { state, calls } = this.runtime;
    let result = begun;
    for (;;) {
      if (result instanceof GeneratorClass) {
        if (++state.nesting > MAX_GENERATOR_NESTING)
          result = yield new FreshStackCall(result as LuaGenerator);
        else result = yield* result as LuaGenerator;
        state.nesting--;
      } else if (result instanceof TailCall) result = calls.beginTailCallChain(result);
      else return result as LuaResult;
    }
  }

  /** Relinks the call stack after a call that switched coroutines, either by resuming one or by yielding. */
  #relinkStack(call: ActiveCall, instruction: number): void {
    const { recorder } = this.runtime.state;
    const op = opOf(instruction);
    const callee =
      op === OP.CALL || op === OP.TAILCALL ? call.frame.get((instruction >>> 6) & 0xff) : undefined;
    if (typeof callee === 'function' && callee.canYield === true)
      call.linkToResumer(recorder.innermostInterpretedCall);
    recorder.innermostInterpretedCall = call;
  }

  /** Asks the hook whether to pause. */
  #shouldPause(call: ActiveCall): boolean {
    let isWaiting = false;
    this.runtime.state.at = call.site;
    this.#callHook(() => {
      isWaiting = this.#hook.shouldPause?.(call, call.line) === true;
    });
    return isWaiting;
  }

  /**
   * Calls the line hook if a new line starts at this instruction, and returns whether one does (traceexec in lvm.c).
   */
  #callLineHook(call: ActiveCall): boolean {
    if (this.#isInHook) return false;
    const { pc, proto } = call.frame;
    const { lastHookedPc } = call;
    const line = proto.lines[pc]!;
    call.lastHookedPc = pc;
    const isNew = pc === 0 || pc <= lastHookedPc || line !== proto.lines[lastHookedPc];
    if (isNew && this.#hook.line !== undefined) this.#callHook(() => this.#hook.line?.(call, line));
    return isNew;
  }

  #callHook(action: () => void): void {
    if (this.#isInHook) return;
    this.#isInHook = true;
    try {
      action();
    } finally {
      this.#isInHook = false;
    }
  }

  /** Runs a function to completion for a caller that can't pause. */
  runToEnd(fn: LuaFunction, args: readonly LuaValue[]): LuaResult {
    const { state } = this.runtime;
    const { nesting } = state;
    const thread = new Coroutine(fn);
    try {
      let step = this.#threads.advance(thread, args);
      while (step === SLICE_ENDED) step = this.#threads.advance(thread, undefined);
      return step.length === 1 ? step[0] : step;
    } finally {
      state.nesting = nesting;
    }
  }
}

/** A Lua function in a chunk that a debug hook is watching. */
class WatchedFunction implements LoadedFunction, FrameFunction {
  readonly proto: Proto;
  readonly sites: (Site | undefined)[] = [];
  readonly #tracer: Tracer;
  readonly #children = new Map<Proto, WatchedFunction>();

  constructor(proto: Proto, tracer: Tracer) {
    this.proto = proto;
    this.#tracer = tracer;
  }

  get runtime(): Runtime {
    return this.#tracer.runtime;
  }

  /** Watched functions are never compiled. */
  shouldCompileAfter(): boolean {
    return false;
  }

  closure(proto: Proto, captured: readonly Box[]): LuaFunction {
    if (proto !== this.proto) return this.#childFunction(proto).closure(proto, captured);
    const { state } = this.runtime;
    const closure: LuaFunction = (...args) => {
      // `State.inspectClosure` reads a closure's upvalues by calling it with `state.fuel` set to 0. In that case
      // `state.enter` returns true, and the function must return without running.
      if (state.fuel <= 0 && state.enter(this, captured)) return NO_VALUES;
      return this.#tracer.runToEnd(closure, args);
    };
    closure.generator = this.makeGenerator(captured);
    return closure;
  }

  #childFunction(proto: Proto): WatchedFunction {
    let child = this.#children.get(proto);
    if (child === undefined) this.#children.set(proto, (child = new WatchedFunction(proto, this.#tracer)));
    return child;
  }

  makeGenerator(captured: readonly Box[]): (...args: LuaValue[]) => LuaGenerator {
    let next = 0;
    const upvalues = this.proto.upvalues.map(({ name }) =>
      name === ENVIRONMENT_NAME ? undefined : captured[next++],
    );
    const { state } = this.runtime;
    return (...args) => {
      const frame = new Frame(this, upvalues, args);
      const { at, current: coroutine } = state;
      return this.#tracer.interpret(new ActiveCall(frame, { callSite: at, coroutine }));
    };
  }
}
