/** Reads the user's input line by line, with history and tab completion in a terminal. */
import { createInterface, type Interface } from 'node:readline';

const PROMPT = 'debug> ';

/** Handles tab completion and Ctrl-C. */
export interface KeyHandler {
  /** Returns the completions and the word being completed, as readline's `completer` does. */
  complete(line: string): [string[], string];
  /** Handles Ctrl-C. Returns true if it interrupted a running script; otherwise the input is closed. */
  interrupt(): boolean;
}

export class LineReader {
  readonly isTerminal: boolean;
  readonly #input: NodeJS.ReadStream;
  readonly #readline: Interface;
  readonly #lineIterator: AsyncIterator<string>;
  /** Whether the input has ended. Lines may still be buffered, but Node throws if a closed interface is used. */
  #isClosed = false;
  keyHandler: KeyHandler | undefined;

  constructor(input: NodeJS.ReadStream, output: NodeJS.WriteStream) {
    this.isTerminal = input.isTTY === true && output.isTTY === true;
    this.#input = input;
    this.#readline = createInterface({
      input,
      ...(this.isTerminal && {
        output,
        completer: (line: string) => this.keyHandler?.complete(line) ?? [[], line],
      }),
      terminal: this.isTerminal,
      prompt: this.isTerminal ? PROMPT : '',
    });
    this.#readline.on('SIGINT', () => {
      if (this.keyHandler?.interrupt() !== true) this.#readline.close();
    });
    this.#readline.once('close', () => (this.#isClosed = true));
    this.#lineIterator = this.#readline[Symbol.asyncIterator]();
  }

  /** Prompts for a line. Resolves to undefined at the end of the input. */
  async next(): Promise<string | undefined> {
    this.#setRawMode(true);
    if (!this.#isClosed) this.#readline.prompt();
    const { value, done } = await this.#lineIterator.next();
    return done === true ? undefined : value;
  }

  /** Releases the terminal until the next prompt, so that Ctrl-C reaches every process running in it. */
  releaseTerminal(): void {
    if (!this.#isClosed) this.#readline.pause();
    this.#setRawMode(false);
  }

  close(): void {
    this.#readline.close();
  }

  #setRawMode(isRaw: boolean): void {
    if (this.isTerminal) this.#input.setRawMode(isRaw);
  }
}
