/**
 * Runs a Lua function for EVAL or FCALL, and converts the result to a reply.
 *
 * The VM has two execution modes. Plain mode is fast but can't pause. Resumable mode can pause at any call or loop
 * iteration. A run starts in plain mode, and is abandoned and restarted in resumable mode in two cases:
 * - It runs long and its caller is able to wait.
 * - It overflows the JS stack. Resumable mode has Lua's own depth limits instead.
 *
 * After a restart, `ReplyLog` replays the replies from the first attempt, so each command runs only once. A function
 * that keeps state between calls can't be restarted, so it starts in resumable mode if its caller is able to wait.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import type { ScriptRunOptions } from '../../../base/script-call.ts';
import {
  first,
  LuaError,
  type LuaFunction,
  type LuaValue,
  RunAbort,
  setValkeyTables,
} from '../../../vm/index.ts';
import { fromLua } from '../from-lua.ts';
import type { RunState } from '../redis-library.ts';
import { RunBudget, StopRequest, SWITCH_TO_RESUMABLE } from '../run-budget.ts';
import type { Sandbox, VmOptions } from '../sandbox.ts';
import { buildFailureReply } from '../script-error.ts';
import type { ReplyLog } from './reply-log.ts';
import { SlicedRun } from './sliced-run.ts';

/**
 * The exception that restarts a run in resumable mode after a JS stack overflow. It is preallocated, because nothing
 * can be constructed once the stack has overflowed.
 */
const STACK_OVERFLOW_UNWIND = new RunAbort(SWITCH_TO_RESUMABLE);

/** The script or function being run, for error messages. */
export interface Callee {
  /** The SHA1 of a script, or the name of a function. */
  readonly name: ByteString;
  readonly body: LuaFunction;
}

/** The parts of a call that differ between scripts and functions. */
export interface CallAdapter<Call> {
  /** Sets the KEYS and ARGV globals, or returns the function's arguments. Called again when a run restarts. */
  prepare(call: Call): readonly LuaValue[];
  calleeOf(call: Call): Callee;
}

export class LuaRunner<Call> {
  readonly #sandbox: Sandbox;
  readonly #replyLog: ReplyLog;
  readonly #budget: RunBudget;
  readonly #adapter: CallAdapter<Call>;
  readonly #state: RunState;
  readonly #isValkey: boolean;
  readonly #onEnd: VmOptions['onEnd'];
  readonly #onRestart: VmOptions['onRestart'];

  /** @param state holds the RESP version that the script has selected with `redis.setresp` */
  constructor(
    sandbox: Sandbox,
    log: ReplyLog,
    { state, ...form }: CallAdapter<Call> & { readonly state: RunState },
    options: VmOptions = {},
  ) {
    this.#sandbox = sandbox;
    this.#replyLog = log;
    this.#adapter = form;
    this.#state = state;
    this.#onEnd = options.onEnd;
    this.#onRestart = options.onRestart;
    this.#isValkey = log.compat.product === 'valkey';
    this.#budget = new RunBudget(
      sandbox.vm,
      () => log.monotonicMs(),
      () => log.onFuelRefill(),
      options,
    );
    log.fuelCounter = sandbox.vm;
    sandbox.vm.onStackOverflow = () => (log.canReplay ? STACK_OVERFLOW_UNWIND : undefined);
  }

  /**
   * Runs a stateless function and returns its reply. Returns a `SlicedRun` instead if the call is slow and `options`
   * allow pausing.
   */
  run(body: LuaFunction, call: Call, options: ScriptRunOptions): Reply | SlicedRun {
    const outer = setValkeyTables(this.#isValkey);
    try {
      return this.#runOrRestart(body, call, options);
    } finally {
      setValkeyTables(outer);
    }
  }

  #runOrRestart(body: LuaFunction, call: Call, options: ScriptRunOptions): Reply | SlicedRun {
    try {
      const args = this.#adapter.prepare(call);
      this.#budget.begin(options);
      this.#replyLog.begin(options.maySuspend ? 'all' : 'short');
      this.#sandbox.saveCheckpoint();
      const result = this.#runPlain(body, args);
      this.#replyLog.discardReplies();
      return this.#toSuccessReply(result);
    } catch (thrown) {
      if (thrown instanceof RunAbort && thrown.reason === SWITCH_TO_RESUMABLE)
        return this.#restart(body, call, options);
      this.#replyLog.discardReplies();
      return this.#toErrorReply(call, thrown);
    }
  }

  /** Runs a function that may keep state between calls, and so can't be restarted. */
  runStateful(body: LuaFunction, call: Call, options: ScriptRunOptions): Reply | SlicedRun {
    const outer = setValkeyTables(this.#isValkey);
    try {
      const args = this.#adapter.prepare(call);
      this.#budget.begin(options);
      this.#replyLog.begin('none');
      if (!options.maySuspend) return this.#toSuccessReply(this.#runPlain(body, args));
      const run = this.#makeResumable(body, call, args);
      const reply = run.step();
      return reply === undefined ? run : reply;
    } catch (thrown) {
      return this.#toErrorReply(call, thrown);
    } finally {
      setValkeyTables(outer);
    }
  }

  #restart(body: LuaFunction, call: Call, { maySuspend }: ScriptRunOptions): Reply | SlicedRun {
    this.#onRestart?.();
    this.#replyLog.startReplay();
    this.#sandbox.restoreCheckpoint();
    try {
      const run = this.#makeResumable(body, call, this.#adapter.prepare(call));
      return maySuspend ? run : (run.step() as Reply);
    } catch (thrown) {
      return this.#toErrorReply(call, thrown);
    }
  }

  #runPlain(body: LuaFunction, args: readonly LuaValue[]): LuaValue {
    return first(this.#sandbox.vm.callWithArray(body, args));
  }

  #makeResumable(body: LuaFunction, call: Call, args: readonly LuaValue[]): SlicedRun {
    this.#budget.enterSlicedMode();
    return new SlicedRun(this.#sandbox.vm.beginSlicedRun(body, ...args), this.#budget, {
      fromResult: (result) => this.#toSuccessReply(result),
      fromError: (thrown) => this.#toErrorReply(call, thrown),
      isValkey: this.#isValkey,
    });
  }

  #toSuccessReply(result: LuaValue): Reply {
    this.#onEnd?.(result);
    return fromLua(result, this.#state.resp);
  }

  /** Converts a failed run's exception to an error reply. Rethrows anything that isn't a script error. */
  #toErrorReply(call: Call, thrown: unknown): Reply {
    const error = stopToLuaError(thrown) ?? thrown;
    if (!(error instanceof LuaError)) throw error;
    this.#onEnd?.(error, error !== thrown);
    return buildFailureReply(this.#sandbox.vm, error, {
      ...this.#adapter.calleeOf(call),
      compat: this.#replyLog.compat,
    });
  }
}

/** Converts the `RunAbort` of a terminated script to a Lua error. Returns undefined for any other exception. */
export function stopToLuaError(thrown: unknown): LuaError | undefined {
  if (!(thrown instanceof RunAbort) || !(thrown.reason instanceof StopRequest)) return undefined;
  const error = new LuaError(thrown.reason.message);
  error.position = thrown.position;
  return error;
}
