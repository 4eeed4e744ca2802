/** Counts the work of script calls, for `tidelock profile` and for the fuzzer's measurements of growth. */
import type { ByteString } from '../../base/bytes.ts';
import { removeGuard } from '../../base/fence/fenced-script.ts';
import type { Core } from '../../embedded/core/core.ts';
import { createCallResolver } from '../../embedded/engine/script/called-script.ts';
import {
  type CalledScript,
  combineObservers,
  type ScriptObserver,
} from '../../embedded/engine/script/observer.ts';
import { LuaError } from '../../vm/index.ts';
import type { CallRecorder } from '../recorder/call-recorder.ts';
import { countCommand } from './command-work.ts';
import { estimateMs, type LineWork } from './work.ts';
import { WorkCounter } from './work-counter.ts';

/** Returns an observer that passes the work of each call to `onWork`, when the call ends. */
export function observeWork(
  core: Core,
  onWork: (lines: readonly LineWork[], called: CalledScript) => void,
  counter = new WorkCounter(),
): ScriptObserver {
  let running: CalledScript | undefined;
  return {
    onVmCreated: (vm) => counter.instrument(vm),
    onCall: (called) => {
      running = called;
      counter.beginCall();
      return undefined;
    },
    wrapCommand: (argv, run) => {
      const command = core.commands.find(argv[0]!);
      if (command === undefined) return run();
      const request = { command, argv, db: core.executor.ctx.db, nowMs: core.keyspace.nowMs() };
      return countCommand(counter.workOfCommand(command.name), request, run);
    },
    onRestart: () => counter.resetLuaWork(),
    onEnd: (outcome) => {
      const returned = outcome instanceof LuaError ? undefined : outcome;
      if (running === undefined) return;
      const command = running.kind === 'script' ? 'eval' : 'fcall';
      onWork(counter.endCall(command, running.scriptArgs.argv.length, returned), running);
      running = undefined;
    },
  };
}

/** The estimated time of a line's Lua code, or of one command on that line. */
export interface LineEstimate extends Omit<LineWork, 'work'> {
  ms: number;
}

/** The estimates for all calls of a script or function in one process. */
export interface ScriptProfile {
  readonly source: ByteString;
  readonly functionName: ByteString | undefined;
  callCount: number;
  /** The estimate for the most expensive call. */
  maxMs: number;
  readonly lines: Record<string, LineEstimate>;
}

/** Sums the estimates of all calls, and has some of them recorded, so that they can be replayed on more data. */
export class ScriptProfiler {
  readonly #profiles = new Map<string, ScriptProfile>();
  readonly #recorder: CallRecorder;
  readonly #onCall: () => void;

  constructor(recorder: CallRecorder, onCall: () => void = () => undefined) {
    this.#recorder = recorder;
    this.#onCall = onCall;
  }

  get profiles(): readonly ScriptProfile[] {
    return [...this.#profiles.values()];
  }

  observe(core: Core): ScriptObserver {
    const resolve = createCallResolver(core, (source, flags) => ({ source: removeGuard(source), flags }));
    const add = (lines: readonly LineWork[], called: CalledScript): void => {
      const source = resolve(called)?.script.source;
      if (source !== undefined && lines.length > 0) this.#addCall(this.#profileOf(called, source), lines);
    };
    const counter = new WorkCounter();
    // A fence's guard isn't the user's work, so the count starts again after it.
    const recording = this.#recorder.observe(core, () => counter.beginCall());
    return combineObservers(observeWork(core, add, counter), recording);
  }

  #profileOf({ kind, name }: CalledScript, source: ByteString): ScriptProfile {
    const functionName = kind === 'function' ? name : undefined;
    const id = kind === 'function' ? `${name} ${source}` : source;
    const profile = this.#profiles.get(id) ?? { source, functionName, callCount: 0, maxMs: 0, lines: {} };
    this.#profiles.set(id, profile);
    return profile;
  }

  #addCall(profile: ScriptProfile, lines: readonly LineWork[]): void {
    let totalMs = 0;
    for (const { line, functionLine, command, work } of lines) {
      const ms = estimateMs(work);
      (profile.lines[`${functionLine} ${line} ${command}`] ??= { line, functionLine, command, ms: 0 }).ms +=
        ms;
      totalMs += ms;
    }
    profile.callCount++;
    profile.maxMs = Math.max(profile.maxMs, totalMs);
    this.#onCall();
  }
}
