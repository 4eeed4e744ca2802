/**
 * The terminal front end for debugging a command's script calls. It reads debugger commands from the keyboard or a
 * pipe.
 */
import { Breakpoints } from '../target/breakpoints.ts';
import type { LineReader } from '../terminal/line-reader.ts';
import { PromptSession, type SessionEndReason } from '../terminal/prompt-loop.ts';
import { View } from '../terminal/view.ts';
import type { BufferedOutput } from './buffered-output.ts';
import type { WaitingCall } from './call-queue.ts';
import { type CallListener, type DebuggerFrontEnd, isRunning } from './call-sessions.ts';
import type { CallSource } from './call-source.ts';

const CONTINUE_HINT = 'Type "continue" to resume your program.';

export class TerminalFrontEnd implements DebuggerFrontEnd {
  readonly breakpoints = new Breakpoints();
  readonly #lineReader: LineReader;
  readonly #output: BufferedOutput;

  /** @param output the debugged command's output, which is held back while a script is paused */
  constructor(lineReader: LineReader, output: BufferedOutput) {
    this.#lineReader = lineReader;
    this.#output = output;
  }

  beginCall(call: WaitingCall, source: CallSource): CallListener {
    const view = new View(source, process.stdout, CONTINUE_HINT);
    return {
      print: (text) => view.printScriptOutput(text),
      onStopped: async (script, reason) => {
        this.#output.pause();
        view.printCall(call);
        const session = new PromptSession(script, view, {
          breakpoints: this.breakpoints,
          isCalledByProgram: true,
        });
        const ending = await session.run(this.#lineReader, reason);
        if (!isRunning(call.process))
          view.error('The process that called this script has exited. Its tests may have timed out.');
        this.#lineReader.releaseTerminal();
        this.#output.resume();
        return this.#resolveEndReason(ending);
      },
    };
  }

  #resolveEndReason(reason: SessionEndReason): SessionEndReason {
    if (reason !== 'end of input') return reason;
    return this.#lineReader.isTerminal ? 'quit' : 'detach';
  }
}
