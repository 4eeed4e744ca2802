/**
 * Finds the test and the line that called a script, for `tidelock debug` and `tidelock play`. A client's command reaches
 * the engine later and from another stack, so the client hooks note each script call, and the engine looks it up by its
 * keys and arguments. The result is only shown to the user, and is left out when it is ambiguous.
 */
import { fromBuffer, fromText } from '../bytes.ts';
import { parseStackLine } from './stack-line.ts';

export interface ScriptCaller {
  /** The innermost line outside packages, as `path:line`. */
  readonly place?: string | undefined;
  /** The title of the running Vitest or Jest test. */
  readonly test?: string | undefined;
}

interface RecordedCall extends ScriptCaller {
  /** The keys and arguments. */
  readonly words: string;
}

/** Notes of calls that never reach an engine in this process are dropped beyond this number. */
const MAX_RECORDED_CALLS = 1000;
const MAX_STACK_FRAMES = 50;
/** Shared by all copies of this package in a realm. */
const RECORDED_CALLS_KEY = Symbol.for('tidelock.script-callers');

interface TestRunnerGlobals {
  [RECORDED_CALLS_KEY]?: RecordedCall[];
  readonly __vitest_worker__?: {
    readonly current?: { readonly type: string; readonly name: string; readonly concurrent?: boolean };
  };
  readonly expect?: {
    getState?(): {
      readonly currentTestName?: string;
      readonly currentConcurrentTestName?: () => string | undefined;
    };
  };
}

const testRunnerGlobals = globalThis as TestRunnerGlobals;

/** Whether this process runs under `tidelock debug` or `tidelock play`. */
export const isDebugged = (): boolean => Boolean(process.env.TIDELOCK_DEBUG);

/** Under the debugger, makes a client's method note each script call. `argumentsOf` gets the method's first argument. */
export function recordScriptCalls<Command>(
  prototype: object,
  method: string,
  argumentsOf: (command: Command) => readonly unknown[],
): void {
  const send: unknown = Reflect.get(prototype, method);
  if (!isDebugged() || typeof send !== 'function') return;
  Reflect.set(prototype, method, function (this: object, command: Command, ...rest: readonly unknown[]) {
    const [name, , , ...args] = argumentsOf(command);
    if (/^(?:eval|fcall)/i.test(String(name))) {
      const bytes = args.map((arg) => (Buffer.isBuffer(arg) ? fromBuffer(arg) : fromText(String(arg))));
      testRunnerGlobals[RECORDED_CALLS_KEY] = [
        ...(testRunnerGlobals[RECORDED_CALLS_KEY] ?? []),
        { ...currentCaller(), words: JSON.stringify(bytes) },
      ].slice(-MAX_RECORDED_CALLS);
    }
    return send.call(this, command, ...rest);
  });
}

/** Returns the caller of the script that is about to run with these keys and arguments. */
export function takeRecordedCaller(args: readonly string[]): ScriptCaller {
  const wanted = JSON.stringify(args);
  const notes = testRunnerGlobals[RECORDED_CALLS_KEY] ?? [];
  testRunnerGlobals[RECORDED_CALLS_KEY] = notes.filter((note) => note.words !== wanted);
  const matching = notes.filter((note) => note.words === wanted);
  // Without a note, the call may be a direct one, such as `engine.eval`.
  if (matching.length === 0) return currentCaller();
  const only = (field: keyof ScriptCaller): string | undefined => {
    const [first, another] = new Set(matching.flatMap((note) => note[field] ?? []));
    return another === undefined ? first : undefined;
  };
  return { place: only('place'), test: only('test') };
}

function currentCaller(): ScriptCaller {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_STACK_FRAMES;
  const { stack = '' } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  const frames = stack.split('\n').flatMap((text) => {
    const frame = parseStackLine(text);
    return frame === undefined ? [] : [`${frame.location.replace(/^file:\/\//, '')}:${frame.line}`];
  });
  // The first frame is this function, so it shows where tidelock is, even if it is linked instead of installed.
  const own = /^.*[\\/](?:dist|src)[\\/]/.exec(frames[0] ?? '')?.[0] ?? '\0';
  const place = frames.find((frame) => !frame.startsWith(own) && !/[\\/]node_modules[\\/]/.test(frame));
  return { place, test: currentTest() };
}

function currentTest(): string | undefined {
  if (testRunnerGlobals.__vitest_worker__ === undefined) {
    const state = testRunnerGlobals.expect?.getState?.();
    return state?.currentConcurrentTestName?.() ?? state?.currentTestName;
  }
  const { current } = testRunnerGlobals.__vitest_worker__;
  return current?.type === 'test' && current.concurrent !== true ? current.name : undefined;
}
