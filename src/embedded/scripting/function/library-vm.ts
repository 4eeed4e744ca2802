/**
 * The Lua VM for function libraries. It loads libraries, under a time limit, and calls their functions. The VM is
 * created on first use and then kept, because a library's variables keep their values between calls.
 */

import { type ByteString, bytes } from '../../../base/bytes.ts';
import { replaceLineBreaks, untilNul } from '../../../base/error-reply.ts';
import { heapRoomBytes } from '../../../base/memory/heap.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import type { CompileCache, ScriptArguments, ScriptRunOptions } from '../../../base/script-call.ts';
import { LuaError, type LuaTable, type LuaValue, type LuaVm, withValkeyTables } from '../../../vm/index.ts';
import type { Random } from '../../../vm/stdlib/random.ts';
import { BoundedCompileCache } from '../bounded-compile-cache.ts';
import type { ScriptHost } from '../host.ts';
import { createLogMembers, createRedisLibrary, type RunState } from '../redis-library.ts';
import { LuaRunner } from '../run/lua-runner.ts';
import { ReplyLog } from '../run/reply-log.ts';
import type { SlicedRun } from '../run/sliced-run.ts';
import { createLoadTimeGlobals, makeSandbox, type VmOptions } from '../sandbox.ts';
import { errorValueToMessage, redisApiError } from '../script-error.ts';
import { buildArgvTable, buildKeysTable } from '../to-lua.ts';
import type { LibraryFunction } from './library.ts';
import { makeRegisterFunction, type RegisteredFunctions } from './register.ts';
import { builtinsOf, createStateCheck } from './stateful-check.ts';

/** Chunk name of libraries, which appears in error messages. */
const LIBRARY_CHUNK = '@user_function';
/** How long a library may take to register its functions. */
const LOAD_TIMEOUT_MS = 500;
/** How much work, in units of VM fuel, a loading library does between clock checks. */
const LOAD_FUEL_PER_CHECK = 100_000;
/** If the clock doesn't advance, as with a manual clock, loading a library times out after this many clock checks. */
const MAX_CHECKS_WITH_FROZEN_CLOCK = 100;
/** The only limit for a stored library. It is far more work than any machine does within LOAD_TIMEOUT_MS. */
const MAX_CHECKS_FOR_STORED_LIBRARY = 200_000;

export interface LibraryLoadOptions {
  /**
   * Whether the library comes from a snapshot, the AOF or a master. It has been accepted once, so the speed of this
   * machine must not decide whether it loads.
   */
  readonly wasAlreadyAccepted?: boolean;
}

interface FunctionCall {
  readonly fn: LibraryFunction;
  readonly args: ScriptArguments;
}

interface VmInstance {
  readonly vm: LuaVm;
  readonly runner: LuaRunner<FunctionCall>;
  readonly builtins: ReadonlySet<LuaValue>;
  /** The restricted globals that a library sees while it is loading. */
  readonly loadTimeGlobals: LuaTable;
}

export class LibraryVm {
  readonly #host: ScriptHost;
  readonly #random: Random;
  readonly #options: VmOptions;
  /** Spares an unchanged library the parsing. Its body still runs again, which resets its variables. */
  readonly #compileCache: CompileCache;
  readonly #runState: RunState = { resp: 2 };
  #instance: VmInstance | undefined;
  /** The functions registered so far by the library being loaded. Undefined when no library is loading. */
  #registeredFunctions: RegisteredFunctions | undefined;

  constructor(host: ScriptHost, random: Random, options: VmOptions = {}) {
    this.#host = host;
    this.#random = random;
    this.#options = options;
    this.#compileCache = new BoundedCompileCache(options.compileCache);
  }

  /**
   * Runs a library's body and returns the functions that it registers.
   * @throws ErrorReply if the body doesn't compile, fails or times out
   */
  load(
    body: ByteString,
    { wasAlreadyAccepted = false }: LibraryLoadOptions = {},
  ): readonly LibraryFunction[] {
    return this.#withServerTableImplementation(() => this.#load(body, wasAlreadyAccepted));
  }

  #load(body: ByteString, isStored: boolean): readonly LibraryFunction[] {
    const { vm, builtins, loadTimeGlobals: globals } = this.#getInstance();
    const textOf = this.#host.compat.endsLibraryAtNul
      ? (text: ByteString) => bytes(untilNul(text))
      : identity;
    const main = withErrorReply(
      'Error compiling function',
      errorMessageOf,
      () => vm.compileLazily(textOf(body), LIBRARY_CHUNK, this.#compileCache).body,
    );
    const registration: RegisteredFunctions = new Map();
    this.#registeredFunctions = registration;
    try {
      withErrorReply('Error registering functions', createErrorValueFormatter(vm), () =>
        vm.withGlobals(globals, () => this.#withLoadTimeout(vm, isStored, () => vm.call(main))),
      );
    } finally {
      this.#registeredFunctions = undefined;
    }
    return [...registration.values()].map((fn) => ({
      ...fn,
      description: fn.description && textOf(fn.description),
      keepsState: createStateCheck(vm, fn.body, builtins),
    }));
  }

  /**
   * Calls a function and returns its reply or error. Returns a `SlicedRun` instead if the call is slow and `options`
   * allow pausing.
   */
  call(fn: LibraryFunction, args: ScriptArguments, options: ScriptRunOptions): Reply | SlicedRun {
    const { runner } = this.#getInstance();
    const call = { fn, args };
    return fn.keepsState() ? runner.runStateful(fn.body, call, options) : runner.run(fn.body, call, options);
  }

  /**
   * Enforces the load timeout. An ordinary Lua error is enough, because `pcall` isn't available while a library loads.
   */
  #withLoadTimeout(vm: LuaVm, isStored: boolean, action: () => void): void {
    const { fuel } = vm;
    const startMs = this.#host.monotonicMs();
    let rations = isStored ? MAX_CHECKS_FOR_STORED_LIBRARY : MAX_CHECKS_WITH_FROZEN_CLOCK;
    vm.fuel = LOAD_FUEL_PER_CHECK;
    vm.onFuelExhausted = () => {
      const elapsedMs = isStored ? 0 : this.#host.monotonicMs() - startMs;
      const isOver = elapsedMs === 0 ? --rations === 0 : elapsedMs > LOAD_TIMEOUT_MS;
      if (isOver) throw redisApiError('ERR FUNCTION LOAD timeout');
      if (heapRoomBytes() <= 0) throw new LuaError('not enough memory');
      return LOAD_FUEL_PER_CHECK;
    };
    try {
      action();
    } finally {
      vm.onFuelExhausted = undefined;
      vm.fuel = fuel;
    }
  }

  #getInstance(): VmInstance {
    this.#instance ??= this.#withServerTableImplementation(() => this.#createInstance());
    return this.#instance;
  }

  #withServerTableImplementation<Result>(action: () => Result): Result {
    return withValkeyTables(this.#host.compat.product === 'valkey', action);
  }

  #createInstance(): VmInstance {
    const log = new ReplyLog(this.#host);
    const sandbox = makeSandbox({
      compat: this.#host.compat,
      clockMs: () => log.clockMs(),
      redis: createRedisLibrary(log, this.#runState),
      random: this.#random,
      exposesErrorHandler: false,
    });
    const register_function = makeRegisterFunction(
      () => this.#registeredFunctions,
      this.#options.acceptsKeyLocking,
    );
    const { vm } = sandbox;
    vm.expectLongLivedClosures();
    this.#options.onVmCreated?.(vm);
    const members = { register_function, ...createLogMembers(this.#host) };
    const whileLoading = createLoadTimeGlobals(vm, members, this.#host.compat);
    const prepare = ({ args }: FunctionCall): readonly LuaValue[] => {
      this.#runState.resp = 2;
      return [buildKeysTable(args), buildArgvTable(args)];
    };
    return {
      vm,
      runner: new LuaRunner(
        sandbox,
        log,
        { prepare, calleeOf: ({ fn }: FunctionCall) => fn, state: this.#runState },
        this.#options,
      ),
      builtins: builtinsOf(vm.globals, whileLoading),
      loadTimeGlobals: whileLoading,
    };
  }
}

const identity = (text: ByteString): ByteString => text;
const errorMessageOf = (error: LuaError): string => error.message;
const createErrorValueFormatter =
  (vm: LuaVm) =>
  (error: LuaError): string =>
    errorValueToMessage(vm, error.value);

/** Turns a Lua error into the error reply of FUNCTION LOAD. */
function withErrorReply<Result>(
  what: string,
  text: (error: LuaError) => string,
  action: () => Result,
): Result {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    throw new ErrorReply(replaceLineBreaks(`ERR ${what}: ${untilNul(text(error))}`));
  }
}
