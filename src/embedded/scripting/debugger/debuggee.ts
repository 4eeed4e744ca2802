/**
 * A script under the debugger. It can pause before any line, resume, and go backwards (record and replay).
 *
 * To go backwards, the script is rerun from the start in a new VM, with the recorded replies of its commands, up to the
 * target line. Code that the user executed at a pause is replayed too.
 *
 * A position in the run is a step number. Every line that starts executing is one step, counted from 1.
 */
import { hasTail } from '../../../base/fence/fenced-script.ts';
import type { Reply } from '../../../base/reply.ts';
import type { ScriptRunOptions } from '../../../base/script-call.ts';
import { LuaError, type LuaRun, type LuaVm, withValkeyTables } from '../../../vm/index.ts';
import type { ActiveCall } from '../../../vm/trace/active-call.ts';
import { fromLua } from '../from-lua.ts';
import { stopToLuaError } from '../run/lua-runner.ts';
import { RunBudget, StopRequest } from '../run-budget.ts';
import { buildFailureReply } from '../script-error.ts';
import type { LibraryListener } from './observed-library.ts';
import type { LoadedProgram, Program } from './program.ts';
import { CallRecorder, type DebugDataset, type RecordedCall, type RecordedWrite } from './replay.ts';

/** Describes the line that the script is about to execute. */
export interface LineEvent {
  readonly step: number;
  readonly line: number;
  /** The chunk name, as shown in error messages. */
  readonly chunkName: string;
  /** The current stack frame, linked to its callers. Valid until the script resumes. */
  readonly call: ActiveCall;
  /** Whether the script has called `redis.breakpoint()` since the previous line. */
  readonly isBreakpointRequested: boolean;
}

/** Listener for the script's commands, errors and output. It isn't notified while the script is being replayed. */
export interface DebugListener extends LibraryListener {
  onCall(argv: RecordedCall['argv']): void;
  onReply(call: RecordedCall): void;
}

/**
 * Code that the user asked the debugger to run while the script is paused. If this code throws, the script raises that
 * error at the current line.
 */
export type UserAction<Result = unknown> = (vm: LuaVm, call: ActiveCall | undefined) => Result;

interface RecordedAction {
  readonly step: number;
  readonly action: UserAction;
}

type ShouldPause = (event: LineEvent) => boolean;

/** The run in progress. */
interface ActiveRun extends LoadedProgram {
  readonly run: LuaRun;
  readonly budget: RunBudget;
}

const SILENT_LISTENER: DebugListener = {
  onCall: () => {},
  onReply: () => {},
  onError: () => {},
  onDebugPrint: () => {},
  onBreakpoint: () => {},
};

/** Only the debugger may pause the script; it is never time-sliced. */
const NO_TIME_SLICING: ScriptRunOptions = { maySuspend: false };

export class Debuggee {
  readonly #program: Program;
  /** Whether the main function is a fence's, which calls the user's script. The fence's lines aren't steps. */
  readonly #isFenced: boolean;
  readonly #callRecorder: CallRecorder;
  readonly #listener: DebugListener;
  readonly #userActionRunOptions: ScriptRunOptions;
  /** The listener to notify: `#listener`, or a no-op listener during a replay. */
  #activeListener: DebugListener;
  #activeRun: ActiveRun | undefined;
  #currentStep = 0;
  #pausedAt: LineEvent | undefined;
  #reply: Reply | undefined;
  #actions: RecordedAction[] = [];
  #shouldPause: ShouldPause = () => true;
  /**
   * The user's code to run the next time the VM is entered, after which the script stays paused. If this is undefined,
   * the script resumes instead.
   */
  #pendingAction: { readonly act: UserAction; readonly done: (result: unknown) => void } | undefined;
  #wasJustResumed = false;
  /** The chunk's main function. For a library, it runs while the library loads. */
  #mainProto: ActiveCall['proto'] | undefined;
  #isBreakpointRequested = false;
  readonly #frameStartSteps = new WeakMap<ActiveCall, number>();
  /**
   * Set once the script has failed, so that we don't pause in the error object's metamethods, which may still run
   * afterwards.
   */
  #hasScriptFailed = false;

  /** @param limitMs time limit for code that the user enters at a pause */
  constructor(program: Program, data: DebugDataset, debugListener: DebugListener, limitMs: number) {
    this.#program = program;
    this.#isFenced = hasTail(program.source);
    this.#userActionRunOptions = { maySuspend: false, limits: { timeoutMs: limitMs } };
    this.#listener = debugListener;
    this.#activeListener = debugListener;
    this.#callRecorder = new CallRecorder(data, {
      onCall: (argv) => this.#activeListener.onCall(argv),
      onReply: (call) => this.#activeListener.onReply(call),
    });
  }

  /** The line where the script is paused, or undefined if it hasn't started or has finished. */
  get pausedAt(): LineEvent | undefined {
    return this.#pausedAt;
  }

  /** The script's reply, once it has finished. */
  get reply(): Reply | undefined {
    return this.#reply;
  }

  /** The number of lines that have started executing. */
  get step(): number {
    return this.#currentStep;
  }

  /** The commands that the script has called so far, starting at index `first`. */
  callsFrom(first: number): readonly RecordedCall[] {
    return this.#callRecorder.callsFrom(first);
  }

  /** The number of commands that the script has called so far. */
  get callCount(): number {
    return this.#callRecorder.count;
  }

  /** The script's function prototypes, the main function first. Empty until the script has started. */
  get functionProtos(): readonly ActiveCall['proto'][] {
    const all = this.#mainProto === undefined ? [] : [this.#mainProto];
    for (const proto of all) all.push(...proto.children);
    return all;
  }

  /** The numbers of the lines that contain code, in ascending order. Empty until the script has started. */
  get codeLines(): readonly number[] {
    const lines = new Set(this.functionProtos.flatMap((proto) => [...proto.lines]));
    return [...lines].sort((a, b) => a - b);
  }

  get vm(): LuaVm {
    return this.#startedRun.vm;
  }

  /** The step at which a stack frame was entered. This identifies the frame across replays. */
  frameEntryStepOf(call: ActiveCall): number {
    return this.#frameStartSteps.get(call) ?? 0;
  }

  /** Resumes until `decide` returns true for a line, or the script finishes. */
  resumeUntil(decide: ShouldPause): void {
    this.#shouldPause = decide;
    if (this.#reply === undefined) this.#run();
  }

  /**
   * Runs `act` as if the script had done it just before the current line, and discards everything recorded after this
   * point. Returns the result, or undefined if the script has finished or `act` threw (the script then continues with
   * that error).
   */
  runAction<Result>(act: UserAction<Result>): Result | undefined {
    if (this.#pausedAt === undefined) return undefined;
    this.#callRecorder.discardLaterCalls();
    this.#actions = this.#actions.filter(({ step }) => step <= this.#currentStep);
    let result: Result | undefined;
    this.#pendingAction = { act, done: (value) => (result = value as Result) };
    this.#run();
    return result;
  }

  /**
   * Runs `act` to inspect the script, at a pause or inside a `decide` callback. It must have no side effects and can't
   * call commands.
   */
  inspect<Result>(act: UserAction<Result>): Result {
    this.#callRecorder.rejectsCommands = true;
    try {
      return this.#performAction(act, this.#pausedAt?.call);
    } finally {
      this.#callRecorder.rejectsCommands = false;
    }
  }

  /** Runs a read-only command against the data as of the current line. */
  runReadOnlyCommand(argv: RecordedCall['argv']): Reply {
    return this.#callRecorder.runReadOnlyCommand(argv);
  }

  /** Brings the data to its state at the current line. */
  updateData(): void {
    this.#callRecorder.updateData();
  }

  /** The script's writes up to the current line, as replayable commands. */
  get effects(): readonly RecordedWrite[] {
    return this.#callRecorder.effects;
  }

  /** Goes back to a step that the script has already reached. */
  rewindTo(step: number): void {
    this.#replaySilently(() => this.resumeUntil((event) => event.step === step));
  }

  /**
   * Replays the script to find the last step before the current one for which `matches` returns true. This moves the
   * script, so the caller must call `rewindTo` afterwards.
   */
  findPreviousStep(matches: ShouldPause): number | undefined {
    const end = this.#reply === undefined ? this.#currentStep : Number.POSITIVE_INFINITY;
    let last: number | undefined;
    this.#replaySilently(() =>
      this.resumeUntil((event) => {
        if (event.step >= end) return true;
        if (matches(event)) last = event.step;
        return false;
      }),
    );
    return last;
  }

  /** Terminates the script with an error that it can't catch. */
  terminate(message: string): void {
    this.#activeRun?.run.abort(new StopRequest(message));
    this.#run();
  }

  /** Restarts the script and runs `action` without notifying the listener. */
  #replaySilently(action: () => void): void {
    this.#activeRun = undefined;
    this.#reply = undefined;
    this.#activeListener = SILENT_LISTENER;
    try {
      action();
    } finally {
      this.#activeListener = this.#listener;
    }
  }

  get #startedRun(): ActiveRun {
    this.#activeRun ??= this.#withServerTableImplementation(() => this.#startRun());
    return this.#activeRun;
  }

  /**
   * Runs `action` with Redis's or Valkey's implementation of Lua tables, whichever is being emulated. Every call into
   * the VM must be wrapped like this.
   */
  #withServerTableImplementation<Result>(action: () => Result): Result {
    return withValkeyTables(this.#callRecorder.compat.product === 'valkey', action);
  }

  #startRun(): ActiveRun {
    this.#callRecorder.rewind();
    this.#currentStep = 0;
    this.#pausedAt = undefined;
    this.#hasScriptFailed = false;
    const listener: LibraryListener = {
      onError: (message) => this.#activeListener.onError(message),
      onDebugPrint: (values) => this.#activeListener.onDebugPrint(values),
      onBreakpoint: () => {
        this.#isBreakpointRequested = true;
        this.#activeListener.onBreakpoint();
      },
    };
    const hook = { shouldPause: (call: ActiveCall, line: number) => this.#onLine(call, line) };
    const loaded = this.#program.load({ host: this.#callRecorder, hook, listener });
    const budget = new RunBudget(
      loaded.vm,
      () => this.#callRecorder.monotonicMs(),
      () => {},
    );
    budget.begin(NO_TIME_SLICING);
    return { ...loaded, budget, run: loaded.vm.beginSlicedRun(loaded.body, ...loaded.args) };
  }

  /** Runs until the script pauses or finishes. */
  #run(): void {
    this.#withServerTableImplementation(() => this.#runUntilPaused());
  }

  #runUntilPaused(): void {
    const machine = this.#startedRun;
    this.#wasJustResumed = true;
    try {
      let results = machine.run.runSlice();
      while (results === undefined && this.#pausedAt === undefined) results = machine.run.runSlice();
      if (results !== undefined) this.#finish(fromLua(results[0], machine.state.resp));
    } catch (thrown) {
      const error = stopToLuaError(thrown) ?? thrown;
      if (!(error instanceof LuaError)) throw error;
      this.#hasScriptFailed = true;
      this.#finish(
        buildFailureReply(machine.vm, error, {
          name: this.#program.name,
          body: machine.body,
          compat: this.#callRecorder.compat,
        }),
      );
    }
  }

  #finish(reply: Reply): void {
    this.#pausedAt = undefined;
    this.#reply = reply;
  }

  /**
   * The line hook. It is called before each line, and again each time the debugger re-enters a paused script. Returns
   * whether to pause.
   */
  #onLine(call: ActiveCall, line: number): boolean {
    this.#mainProto ??= call.proto;
    if (this.#activeRun === undefined || this.#hasScriptFailed) return false;
    if (this.#pausedAt !== undefined) return this.#runPendingAction();
    if (this.#isFenced && call.proto.lineDefined === 0 && call.caller === undefined) return false;
    this.#wasJustResumed = false;
    const step = ++this.#currentStep;
    this.#callRecorder.position = { step, line };
    if (!this.#frameStartSteps.has(call)) this.#frameStartSteps.set(call, step);
    const event = {
      step,
      line,
      chunkName: call.proto.displayName,
      call,
      isBreakpointRequested: this.#isBreakpointRequested,
    };
    this.#isBreakpointRequested = false;
    for (const each of this.#actions) if (each.step === step) this.#performAction(each.action, call);
    if (!this.#shouldPause(event)) return false;
    this.#pausedAt = event;
    return true;
  }

  #runPendingAction(): boolean {
    const stop = this.#pausedAt;
    const waiting = this.#pendingAction;
    this.#pausedAt = undefined;
    // Only run the pending action if the debugger has resumed the script. Code that can't be suspended, such as a
    // metamethod called by a builtin, reaches the next line without pausing and also ends up here.
    if (!this.#wasJustResumed || waiting === undefined) return false;
    this.#wasJustResumed = false;
    this.#pendingAction = undefined;
    this.#actions.push({ step: this.#currentStep, action: waiting.act });
    waiting.done(this.#performAction(waiting.act, stop?.call));
    this.#pausedAt = stop;
    return true;
  }

  #performAction<Result>(act: UserAction<Result>, call: ActiveCall | undefined): Result {
    const { vm, budget } = this.#startedRun;
    budget.begin(this.#userActionRunOptions);
    try {
      return this.#withServerTableImplementation(() => act(vm, call));
    } finally {
      budget.begin(NO_TIME_SLICING);
    }
  }
}
