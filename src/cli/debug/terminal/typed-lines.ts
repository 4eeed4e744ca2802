/** TypedLines: what the user types, line by line; on a terminal with history and completion. */
import { createInterface, type Interface } from 'node:readline';

const PROMPT = 'debug> ';

/** Who gets what is typed. */
export interface Typist {
  /** The possible endings of a word, and the word. */
  complete(line: string): [string[], string];
  /** Ctrl-C was typed. Returns whether that has interrupted something; if not, the input is over. */
  interrupt(): boolean;
}

export class TypedLines {
  readonly isTerminal: boolean;
  readonly #input: NodeJS.ReadStream;
  readonly #lines: Interface;
  readonly #next: AsyncIterator<string>;
  typist: Typist | undefined;

  constructor(input: NodeJS.ReadStream, output: NodeJS.WriteStream) {
    this.isTerminal = input.isTTY === true && output.isTTY === true;
    this.#input = input;
    this.#lines = createInterface({
      input,
      ...(this.isTerminal && {
        output,
        completer: (line: string) => this.typist?.complete(line) ?? [[], line],
      }),
      terminal: this.isTerminal,
      prompt: this.isTerminal ? PROMPT : '',
    });
    this.#lines.on('SIGINT', () => {
      if (this.typist?.interrupt() !== true) this.#lines.close();
    });
    this.#next = this.#lines[Symbol.asyncIterator]();
  }

  /** Asks for a line; undefined at the end of the input. */
  async next(): Promise<string | undefined> {
    this.#setRawMode(true);
    this.#lines.prompt();
    const { value, done } = await this.#next.next();
    return done === true ? undefined : value;
  }

  /** Leaves the terminal to others until the next line: Ctrl-C reaches all programs that run in it. */
  rest(): void {
    this.#lines.pause();
    this.#setRawMode(false);
  }

  close(): void {
    this.#lines.close();
  }

  #setRawMode(isRaw: boolean): void {
    if (this.isTerminal) this.#input.setRawMode(isRaw);
  }
}
