/** Lists a script's source the way redis-server's debugger does, marking the current line and breakpoints. */
import { type ByteString, bytes } from '../../../../base/bytes.ts';
import { parseInt64 } from '../../../../base/number/number.ts';

const MAX_BREAKPOINTS = 64;
const LINE_NUMBER_WIDTH = 3;

export class SourceListing {
  readonly #lines: readonly string[];
  readonly #breakpoints: number[] = [];
  /** The line that most recently started executing. It may be in another chunk, such as one from `loadstring`. */
  currentLine = -1;

  constructor(source: ByteString) {
    const trimmed = source.replace(/(?<![\r\n])[\r\n]+$/, '');
    this.#lines = trimmed === '' ? [] : trimmed.split('\n');
  }

  hasBreakpoint(line: number): boolean {
    return this.#breakpoints.includes(line);
  }

  /** Formats one line with its number and markers. */
  formatLine(number: number): string {
    const arrow = this.currentLine === number ? '->' : '  ';
    const mark = this.hasBreakpoint(number) ? '#' : ' ';
    const text = this.#lines[number - 1] ?? '<out of range source code line>';
    return `${arrow}${mark}${`${number}`.padEnd(LINE_NUMBER_WIDTH)} ${text}`;
  }

  /** Formats `line` and up to `context` lines on either side. */
  formatAround(line: number, context: number): string[] {
    return this.#lines.flatMap((_text, i) =>
      Math.abs(line - i - 1) > context ? [] : [this.formatLine(i + 1)],
    );
  }

  /** Implements the `break` command, which lists, adds and removes breakpoints. */
  runBreakCommand(args: readonly ByteString[]): string[] {
    if (args.length > 0) return args.flatMap((arg) => this.#applyBreakArgument(arg));
    if (this.#breakpoints.length === 0) return ["No breakpoints set. Use 'b <line>' to add one."];
    return [
      `${this.#breakpoints.length} breakpoints set:`,
      ...this.#breakpoints.map((line) => this.formatLine(line)),
    ];
  }

  #applyBreakArgument(arg: ByteString): string[] {
    const line = Number(parseInt64(bytes(arg)) ?? Number.NaN);
    if (Number.isNaN(line)) return [`Invalid argument:'${arg}'`];
    if (line === 0) {
      this.#breakpoints.length = 0;
      return ['All breakpoints removed.'];
    }
    return line > 0 ? this.#addBreakpoint(line) : [this.#removeBreakpoint(-line)];
  }

  #addBreakpoint(line: number): string[] {
    if (this.#breakpoints.length === MAX_BREAKPOINTS) return ['Too many breakpoints set.'];
    if (line > this.#lines.length || this.hasBreakpoint(line)) return ['Wrong line number.'];
    this.#breakpoints.push(line);
    return this.formatAround(line, 1);
  }

  #removeBreakpoint(line: number): string {
    const at = this.#breakpoints.indexOf(line);
    if (at < 0) return 'No breakpoint in the specified line.';
    this.#breakpoints.splice(at, 1);
    return 'Breakpoint removed.';
  }
}
