/**
 * Runs a debugging session for each script call that the debugged program makes, one at a time. Watched keys carry over
 * from one session to the next.
 */
import { fromText } from '../../../base/bytes.ts';
import { STOPPED_AT_BREAKPOINT, type StopReason } from '../../../script-tools/debugger/navigator.ts';
import { openForwardedCall, outcomeOf } from '../../../script-tools/debugger/open-forwarded-call.ts';
import type { ScriptDebugger } from '../../../script-tools/debugger/script-debugger.ts';
import {
  type Breakpoint,
  type BreakpointResolution,
  type Breakpoints,
  locateBreakpoint,
  type ScriptWithSource,
} from '../target/breakpoints.ts';
import { stepForward } from '../target/move-forward.ts';
import type { SessionEndReason } from '../terminal/prompt-loop.ts';
import type { CallQueue, WaitingCall } from './call-queue.ts';
import { type CallSource, CallSources } from './call-source.ts';
import { StopRule } from './stop-rule.ts';

/** The debugger's front end: a terminal or an editor. */
export interface DebuggerFrontEnd {
  readonly breakpoints: Breakpoints;
  /**
   * Set by `CallSessions`. The front end calls it when the user changes breakpoints while the debugged program is
   * running.
   */
  onBreakpointsChanged?: () => void;
  /** Called at the start of each script call that might pause. */
  beginCall(call: WaitingCall, source: CallSource): CallListener;
}

export interface CallListener {
  /** Receives the script's output from redis.debug and redis.log. */
  print(text: string): void;
  /**
   * Called when the script pauses, and resolves when the debugged program may continue. `reason` is undefined if the
   * script paused at its first line.
   */
  onStopped(script: ScriptDebugger, reason: StopReason | undefined): Promise<SessionEndReason>;
}

interface CallSessionsOptions {
  readonly queue: CallQueue;
  readonly frontEnd: DebuggerFrontEnd;
  /** The project directory. */
  readonly root: string;
  readonly script: string | undefined;
}

export class CallSessions {
  readonly #queue: CallQueue;
  readonly #frontEnd: DebuggerFrontEnd;
  readonly #stopRule: StopRule;
  readonly #sources: CallSources;
  /** The labels of the scripts that ran without being debugged. */
  readonly skippedScripts = new Set<string>();
  hasDebuggedCall = false;
  /** The locations (`file:line`) of the breakpoints that matched a script. */
  readonly #matchedBreakpoints = new Set<string>();

  constructor({ queue, frontEnd, root, script }: CallSessionsOptions) {
    this.#queue = queue;
    this.#frontEnd = frontEnd;
    frontEnd.onBreakpointsChanged = () => queue.clearSkippedScripts();
    this.#stopRule = new StopRule(frontEnd.breakpoints, script);
    this.#sources = new CallSources(root, script);
  }

  /** Handles script calls until the debugged program exits, or the user quits or detaches. */
  async run(): Promise<SessionEndReason> {
    for (let call = await this.#queue.next(); call !== undefined; call = await this.#queue.next()) {
      const reason = await this.#handleCall(call);
      if (reason !== 'continue') {
        await this.#queue.waitUntilOutcomeRead(call, () => isRunning(call.process));
        this.#queue.close();
        return reason;
      }
    }
    return 'continue';
  }

  /** The locations of the breakpoints that matched none of the scripts that were called. */
  get unmatchedBreakpoints(): readonly string[] {
    return this.#frontEnd.breakpoints.all
      .map(formatLocation)
      .filter((place) => !this.#matchedBreakpoints.has(place));
  }

  async #handleCall(call: WaitingCall): Promise<SessionEndReason> {
    const source = this.#sources.sourceOf(call);
    const decision = this.#stopRule.decide(call, source);
    if (decision === 'pass') {
      this.skippedScripts.add(source.label);
      this.#queue.skipScript(call);
      this.#queue.answer(call);
      return 'continue';
    }
    this.hasDebuggedCall = true;
    const listener = this.#frontEnd.beginCall(call, source);
    const { scriptDebugger: script, close } = await openForwardedCall(call, call.snapshotPath, (text) =>
      listener.print(text),
    );
    try {
      const opened = { script, expanded: source };
      const problem = this.#findInvalidCondition(this.#frontEnd.breakpoints.applyTo(opened));
      for (const key of this.#stopRule.watchedKeys) script.navigator.watches.addKey(key);
      const reason = problem ?? (decision === 'run' ? await runToFirstStop(script) : undefined);
      const ending =
        script.reply === undefined ? await this.#notifyStopped(listener, script, reason) : 'continue';
      this.#recordMatchedBreakpoints(opened);
      this.#queue.answer(call, outcomeOf(script));
      return ending;
    } finally {
      await close();
    }
  }

  /**
   * Returns a reason to pause immediately if a breakpoint's condition is invalid in this script. The condition couldn't
   * be checked when it was typed, and would otherwise silently never match.
   */
  #findInvalidCondition(all: readonly BreakpointResolution[]): StopReason | undefined {
    for (const [i, placed] of all.entries())
      if ('problem' in placed && placed.cause === 'condition')
        return {
          kind: 'breakpoint',
          text: fromText(
            `breakpoint ${formatLocation(this.#frontEnd.breakpoints.all[i]!)}: ${placed.problem}`,
          ),
        };
    return undefined;
  }

  #recordMatchedBreakpoints(opened: ScriptWithSource): void {
    for (const each of this.#frontEnd.breakpoints.all)
      if ('line' in locateBreakpoint({ ...each, condition: undefined }, opened))
        this.#matchedBreakpoints.add(formatLocation(each));
  }

  async #notifyStopped(
    listener: CallListener,
    script: ScriptDebugger,
    reason: StopReason | undefined,
  ): Promise<SessionEndReason> {
    this.#queue.setFrozen(true);
    const ending = await listener.onStopped(script, reason);
    this.#stopRule.watchedKeys = script.navigator.watches.keys;
    this.#queue.clearSkippedScripts();
    this.#queue.setFrozen(false);
    return ending;
  }
}

const formatLocation = ({ file, line }: Breakpoint): string => `${file}:${line}`;

/** Whether there is a process with this id. */
export function isRunning(id: number): boolean {
  try {
    return process.kill(id, 0);
  } catch {
    return false;
  }
}

/** Runs the script until it hits a breakpoint or changes something that is watched. */
async function runToFirstStop(script: ScriptDebugger): Promise<StopReason | undefined> {
  return script.navigator.isAtBreakpoint ? STOPPED_AT_BREAKPOINT : stepForward(script, 'on', () => false);
}
