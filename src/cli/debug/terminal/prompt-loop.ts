/** Runs the debugger's prompt loop for one execution of a script. */
import { fromText } from '../../../base/bytes.ts';
import type { ExpandedScript } from '../../../embedded/scripting/include/expanded-script.ts';
import {
  type Direction,
  INTERRUPTED,
  type StepKind,
  type StopReason,
} from '../../../script-tools/debugger/navigator.ts';
import type { ScriptDebugger } from '../../../script-tools/debugger/script-debugger.ts';
import { Breakpoints } from '../target/breakpoints.ts';
import { stepForward, yieldToEventLoop } from '../target/move-forward.ts';
import { COMMANDS, findCommand, type Session } from './commands.ts';
import type { KeyHandler, LineReader } from './line-reader.ts';
import type { View } from './view.ts';

/** When a step is repeated many times, check for Ctrl-C after this many steps. */
const STEPS_PER_INTERRUPT_CHECK = 64;

/** Why a session ended: a debugger command, or the end of the input. */
export type SessionEndReason = 'quit' | 'continue' | 'detach' | 'end of input';

interface SessionOptions {
  readonly breakpoints?: Breakpoints;
  /**
   * Whether the script was called by a program that is being debugged, such as `npm test`. That program resumes when
   * the session ends.
   */
  readonly isCalledByProgram?: boolean;
}

export class PromptSession implements Session, KeyHandler {
  readonly script: ScriptDebugger;
  readonly view: View;
  readonly breakpoints: Breakpoints;
  readonly isCalledByProgram: boolean;
  /** The last stepping command, which an empty line repeats. */
  #lastStepCommand = '';
  #endReason: SessionEndReason | undefined;
  #isStepping = false;
  #isInterrupted = false;

  constructor(
    script: ScriptDebugger,
    view: View,
    { breakpoints = new Breakpoints(), isCalledByProgram = false }: SessionOptions = {},
  ) {
    this.script = script;
    this.view = view;
    this.breakpoints = breakpoints;
    this.isCalledByProgram = isCalledByProgram;
  }

  get expanded(): ExpandedScript {
    return this.view.expandedScript;
  }

  /** Shows the script's position, then runs the user's commands until the session ends. */
  async run(lines: LineReader, reason?: StopReason): Promise<SessionEndReason> {
    lines.keyHandler = this;
    this.view.printStop(this.script, reason?.text);
    while (this.#endReason === undefined) {
      const line = await lines.next();
      if (line === undefined) return 'end of input';
      await this.#handleLine(line.trim());
    }
    return this.#endReason;
  }

  endSession(reason: SessionEndReason): void {
    this.#endReason = reason;
  }

  /** Handles Ctrl-C. Returns whether the script was running. */
  interrupt(): boolean {
    this.#isInterrupted = true;
    return this.#isStepping;
  }

  /** Steps `times` times, or until the script pauses for another reason, and shows the new position. */
  async move(move: StepKind, direction: Direction, times = 1): Promise<void> {
    const { script, view } = this;
    if (this.isCalledByProgram && direction === 'forward' && script.reply !== undefined) {
      this.endSession('continue');
      return;
    }
    const before = script.commandCount;
    this.#isStepping = true;
    this.#isInterrupted = false;
    let reason: StopReason | undefined;
    for (let i = 1; i <= times && reason === undefined; i++) {
      reason =
        direction === 'back'
          ? script.move(move, direction)
          : await stepForward(script, move, () => this.#isInterrupted);
      if (script.line === undefined) break;
      if (i % STEPS_PER_INTERRUPT_CHECK === 0) await yieldToEventLoop();
      if (this.#isInterrupted) reason ??= INTERRUPTED;
    }
    this.#isStepping = false;
    if (direction === 'forward') view.printCommands(script.commandsFrom(before));
    view.printStop(script, reason?.text);
  }

  async goTo(step: number): Promise<void> {
    const { script, view } = this;
    let reason: StopReason | undefined;
    this.#isStepping = true;
    this.#isInterrupted = false;
    if (step > script.step) reason = await stepForward(script, step, () => this.#isInterrupted);
    else script.goTo(step);
    this.#isStepping = false;
    view.printStop(script, reason?.text);
  }

  async #handleLine(line: string): Promise<void> {
    const text = line === '' ? this.#lastStepCommand : line;
    const [, name = '', rest = ''] = /^(\S*)\s*(.*)/s.exec(text) ?? [];
    if (name === '') return;
    const command = findCommand(name);
    if (command === undefined) {
      this.view.error(`unknown command ${fromText(name)}: type "help" for a list`);
      return;
    }
    if (command.isRepeatable === true) this.#lastStepCommand = text;
    await command.run(this, rest);
  }

  /** Completes the first word as a command name, and later words as variable names. */
  complete(line: string): [string[], string] {
    const arg = /(?<!\S)\S*$/.exec(line)?.[0] ?? '';
    const names =
      arg === line
        ? COMMANDS.map((command) => command.names[0] as string)
        : this.script.variablesOf().map(({ name }) => name);
    return [names.filter((name) => name.startsWith(arg)), arg];
  }
}
