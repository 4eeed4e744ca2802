/** What the debugger shows: the source around a line, variables, commands and replies. Colours only on a terminal. */
import { existsSync, readFileSync } from 'node:fs';
import { type ByteString, bytes, fromText } from '../../../base/bytes.ts';
import { quoteWord } from '../../../base/quoted-words.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import type { HandedCall } from '../../../engine/script/handed-call.ts';
import type {
  ScriptDebugger,
  ShownCommand,
  ShownVariable,
} from '../../../script/debugger/script-debugger.ts';
import {
  mentionedLines,
  type Origin,
  originOf,
  shownLine,
  type WholeScript,
} from '../../../script/include/whole-script.ts';
import { isJavaScriptFile } from '../../../script/program-word.ts';
import { formatReply } from '../../../wire/reply-text.ts';

/** Lines shown before and after the current one. */
const CONTEXT = 2;
const NUMBER_WIDTH = 4;
const DEFAULT_WIDTH = 120;
/** How many commands and variables are shown at a stop. */
const MOST_ITEMS = 10;

const STYLES = { current: '1', quiet: '2', reason: '36', error: '31' } as const;

interface Output {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: Buffer): unknown;
}

export class View {
  readonly whole: WholeScript;
  readonly #lines: readonly string[];
  readonly #output: Output;
  readonly #hasColours: boolean;
  /** What can be done when the script is over. */
  readonly #advice: string;

  constructor(whole: WholeScript, output: Output, advice = '') {
    this.#advice = advice;
    this.whole = whole;
    this.#lines = whole.text.replace(/\r?\n$/, '').split(/\r?\n/);
    this.#output = output;
    this.#hasColours = output.isTTY === true && !process.env.NO_COLOR;
  }

  /** Where the script waits; at its end, its last line. */
  placeOf({ line = this.#lines.length }: ScriptDebugger): Origin {
    return originOf(this.whole, line);
  }

  /** Prints a line. Its characters are bytes, as those of the script. */
  print(text: string, style?: keyof typeof STYLES): void {
    const line = style !== undefined && this.#hasColours ? `\x1b[${STYLES[style]}m${text}\x1b[0m` : text;
    this.#output.write(Buffer.from(`${line}\n`, 'latin1'));
  }

  error(text: string): void {
    this.print(text, 'error');
  }

  /** What a program calls the script with. */
  called(call: CalledWith): void {
    this.print(this.#cut(calledText(call)), 'reason');
  }

  /** What the script has written with redis.debug or redis.log. */
  printed(text: string): void {
    this.print(text, 'reason');
  }

  /** The place where the script waits, or its reply. */
  stop(script: ScriptDebugger, reason: string | undefined): void {
    const { line, reply } = script;
    if (reason !== undefined) this.print(`Stopped: ${reason}`, 'reason');
    if (line === undefined) {
      if (reply !== undefined) this.reply(reply);
      return;
    }
    const name = script.functions[0]?.name;
    const place = this.placeOf(script);
    const where = `${place.file}:${place.line}${name === undefined ? '' : ` in ${name}`}, step ${script.step}`;
    this.print(fromText(where), 'quiet');
    this.source(script, place, CONTEXT);
    this.#few(
      script.variablesOf().filter(({ text }) => !text.startsWith('"function@')),
      'print',
      (variable) => this.variable(variable),
    );
  }

  reply(reply: Reply): void {
    this.print(`The script is over. Its reply: ${formatReply(reply, { raw: false }).trimEnd()}`);
    const isError = reply instanceof ErrorReply;
    if (isError)
      for (const line of mentionedLines(reply.text, this.whole)) this.print(fromText(line), 'quiet');
    const back = isError ? '"back" returns to the line before, with its variables. ' : '';
    if (back + this.#advice !== '') this.print(`${back}${this.#advice}`.trimEnd(), 'quiet');
  }

  /** Lines of a file around one of them, with an arrow at the current one and a mark at each breakpoint. */
  source(script: ScriptDebugger, { file, line: around }: Origin, context: number): void {
    const own = this.#lines.flatMap((source, i) => {
      const origin = originOf(this.whole, i + 1);
      // A blank line before a piece that begins its file has no line of its own there.
      const isDouble = source.trim() === '' && this.whole.origins[i + 1]?.line === origin.line;
      return origin.file === file && !isDouble ? [{ line: origin.line, source, inScript: i + 1 }] : [];
    });
    const all = [...own, ...pieceLines(file, new Set(own.map(({ line }) => line)))];
    for (const { line, source, inScript } of all.sort((a, b) => a.line - b.line)) {
      if (Math.abs(line - around) > context) continue;
      const isCurrent = inScript === script.line;
      const mark = script.navigator.breakpoints.has(inScript) ? '#' : ' ';
      const text = `${isCurrent ? '->' : '  '}${mark}${`${line}`.padEnd(NUMBER_WIDTH)}${source}`;
      this.print(text.trimEnd(), isCurrent ? 'current' : 'quiet');
    }
  }

  commands(commands: readonly ShownCommand[]): void {
    this.#few(commands, 'calls', (command) => this.command(command));
  }

  command({ words, reply }: ShownCommand): void {
    this.print(this.#cut(`${words} => ${reply}`));
  }

  /** The same with its place. */
  commandAt({ words, reply, step, line }: ShownCommand): void {
    this.print(this.#cut(`step ${step}, ${this.line(line)}: ${words} => ${reply}`));
  }

  /** A line of the script as text. */
  line(line: number): string {
    return fromText(shownLine(this.whole, line));
  }

  breakpoint(line: number, condition: string | undefined): void {
    const place = this.line(line).replace(/^line /, '');
    const when = condition === undefined ? '' : fromText(`if ${condition}: `);
    this.print(`  #${place.padEnd(NUMBER_WIDTH - 1)} ${when}${this.#lines[line - 1]}`);
  }

  variable({ name, text }: ShownVariable): void {
    this.print(this.#cut(`${name} = ${text}`));
  }

  /** The last ones of a list, and with which command the others are shown. */
  #few<Item>(items: readonly Item[], command: string, show: (item: Item) => void): void {
    const hidden = items.length - MOST_ITEMS;
    if (hidden > 0) this.print(`... ${hidden} more: ${command}`, 'quiet');
    for (const item of items.slice(-MOST_ITEMS)) show(item);
  }

  #cut(text: string): string {
    const width = this.#output.columns || DEFAULT_WIDTH;
    return bytes(text.length <= width ? text : `${text.slice(0, width - 3)}...`);
  }
}

/** Lines in a row that begin with `${PIECE}`, the first perhaps after the beginning of its template. */
const PIECE_LINES = /(?:^(?:[^`\n]*`)?[ \t]*\$\{.*\n)+/gm;

/** The lines of a program that take in pieces, beside these lines of a script. The script has only what they stand for. */
function pieceLines(file: string, known: ReadonlySet<number>): readonly ListedLine[] {
  const isThere = isJavaScriptFile(file) && existsSync(file);
  const text = isThere ? readFileSync(file, 'latin1').replaceAll('\r', '') : '';
  return [...text.matchAll(PIECE_LINES)].flatMap(({ 0: rows, index }) => {
    const first = text.slice(0, index).split('\n').length;
    const lines = rows
      .split('\n')
      .slice(0, -1)
      .map((source, i) => ({ line: first + i, source, inScript: 0 }));
    const isOwn = known.has(first - 1) || known.has(first + lines.length);
    return isOwn ? lines.filter(({ line }) => !known.has(line)) : [];
  });
}

interface ListedLine {
  /** In its file. */
  readonly line: number;
  readonly source: string;
  /** 0 if the script does not have it. */
  readonly inScript: number;
}

type CalledWith = Pick<HandedCall, 'kind' | 'name' | 'keys' | 'args'>;

/** What a program calls, and with what. */
export function calledText({ kind, name, keys, args }: CalledWith): string {
  const list = (words: readonly ByteString[]): string => words.map(quoteWord).join(' ') || 'none';
  const what = kind === 'function' ? `the function ${name}` : 'this script';
  return `The program calls ${what}. Keys: ${list(keys)}; arguments: ${list(args)}`;
}
