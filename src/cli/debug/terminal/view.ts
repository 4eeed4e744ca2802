/**
 * Prints the debugger's output: source lines, variables, Redis commands and replies. Colours are only used in a
 * terminal.
 */

import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { styleText } from 'node:util';
import { type ByteString, bytes, fromText } from '../../../base/bytes.ts';
import type { ScriptCaller } from '../../../base/debug/script-caller.ts';
import { stripVersionSuffix } from '../../../base/library-version.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { quoteArgument } from '../../../base/split-arguments.ts';
import {
  type ExpandedScript,
  formatLineReference,
  type LineOrigin,
  mapErrorLines,
  originOf,
} from '../../../embedded/scripting/include/expanded-script.ts';
import { describeContext } from '../../../script-tools/debugger/call-context.ts';
import type { ForwardedCall } from '../../../script-tools/debugger/forwarded-call.ts';
import type {
  ScriptDebugger,
  ShownCommand,
  ShownVariable,
} from '../../../script-tools/debugger/script-debugger.ts';
import { isJavaScriptFile } from '../../../script-tools/project/embedded/source/script-selector.ts';
import { typeName } from '../../../vm/index.ts';
import { describeScriptReply } from '../target/script-reply.ts';

/** Lines shown before and after the current one. */
const CONTEXT_LINES = 2;
const LINE_NUMBER_WIDTH = 4;
const DEFAULT_TERMINAL_WIDTH = 120;
/** The maximum number of commands, and of variables, to show when the script pauses. */
const MAX_PRINTED_ITEMS = 10;

const STYLES = { current: 'bold', quiet: 'dim', reason: 'cyan', error: 'red' } as const;

interface Output {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: Buffer): unknown;
}

export class View {
  readonly expandedScript: ExpandedScript;
  readonly #lines: readonly string[];
  readonly #output: Output;
  readonly #hasColours: boolean;
  /** A hint to print when the script has finished. */
  readonly #finishedHint: string;

  constructor(script: ExpandedScript, output: Output, finishedHint = '') {
    this.#finishedHint = finishedHint;
    this.expandedScript = script;
    this.#lines = script.text.replace(/\r?\n$/, '').split(/\r?\n/);
    this.#output = output;
    this.#hasColours = output.isTTY === true && !process.env.NO_COLOR;
  }

  /** Returns the source location at which the script is paused, or its last line if it has finished. */
  locationOf({ line = this.#lines.length }: ScriptDebugger): LineOrigin {
    return originOf(this.expandedScript, line);
  }

  /** Prints a line. `text` is a byte string, like the script's source. */
  print(text: string, style?: keyof typeof STYLES): void {
    const line =
      style !== undefined && this.#hasColours
        ? styleText(STYLES[style], text, { validateStream: false })
        : text;
    this.#output.write(Buffer.from(`${line}\n`, 'latin1'));
  }

  error(text: string): void {
    this.print(text, 'error');
  }

  /** Prints the keys and arguments that the debugged command called the script with. */
  printCall(call: CallSummary): void {
    const text = describeCall(call, (list) => this.#truncate(list));
    for (const line of text.split('\n')) this.print(line, 'reason');
  }

  /** Prints the script's output from redis.debug or redis.log. */
  printScriptOutput(text: string): void {
    this.print(text, 'reason');
  }

  /** Prints where the script is paused, or its reply if it has finished. */
  printStop(script: ScriptDebugger, reason: string | undefined): void {
    const { line, reply } = script;
    if (reason !== undefined) this.print(`Stopped: ${reason}`, 'reason');
    if (line === undefined) {
      if (reply !== undefined) this.#printReply(script);
      return;
    }
    const name = script.stackFrames[0]?.name;
    const origin = this.locationOf(script);
    const where = `${origin.file}:${origin.line}${name === undefined ? '' : ` in ${name}`}, step ${script.step}`;
    this.print(fromText(where), 'quiet');
    this.printSource(script, origin, CONTEXT_LINES);
    this.#printLastItems(
      script.variablesOf().filter(({ value }) => typeName(value) !== 'function'),
      'print',
      (variable) => this.printVariable(variable),
    );
  }

  #printReply(script: ScriptDebugger): void {
    const { reply } = script;
    this.print(describeScriptReply(script));
    const isError = reply instanceof ErrorReply;
    if (isError)
      for (const line of mapErrorLines(reply.text, this.expandedScript)) this.print(fromText(line), 'quiet');
    const back = isError ? 'Type "back" to inspect the last line that ran. ' : '';
    if (back + this.#finishedHint !== '') this.print(`${back}${this.#finishedHint}`.trimEnd(), 'quiet');
  }

  /**
   * Prints `context` lines on each side of a source line, with an arrow at the current line and `#` at each breakpoint.
   */
  printSource(script: ScriptDebugger, { file, line: around }: LineOrigin, context: number): void {
    const own = this.#lines.flatMap((source, i) => {
      const origin = originOf(this.expandedScript, i + 1);
      // Skip a blank line of the script if the script line after it maps to the same line number in the source, or that
      // number would be listed twice. This happens before a fragment that starts on its file's first line.
      const isDouble = source.trim() === '' && this.expandedScript.origins[i + 1]?.line === origin.line;
      return origin.file === file && !isDouble ? [{ line: origin.line, source, scriptLine: i + 1 }] : [];
    });
    const all = [...own, ...findFragmentLines(file, new Set(own.map(({ line }) => line)))];
    for (const { line, source, scriptLine } of all.sort((a, b) => a.line - b.line)) {
      if (Math.abs(line - around) > context) continue;
      const isCurrent = scriptLine === script.line;
      const marker = script.navigator.breakpoints.has(scriptLine) ? '#' : ' ';
      const text = `${isCurrent ? '->' : '  '}${marker}${`${line}`.padEnd(LINE_NUMBER_WIDTH)}${source}`;
      this.print(text.trimEnd(), isCurrent ? 'current' : 'quiet');
    }
  }

  printCommands(commands: readonly ShownCommand[]): void {
    this.#printLastItems(commands, 'calls', (command) => this.printCommand(command));
  }

  /** Shortens a long command in the middle, so that its reply stays visible. */
  printCommand({ commandText, reply }: ShownCommand): void {
    const room = this.#width - ' => '.length;
    const command = shortenMiddle(commandText, Math.max(room - reply.length, Math.ceil(room / 2)));
    this.print(this.#truncate(`${command} => ${reply}`));
  }

  /** Prints a Redis command and its reply in full, with the step and line that called it. */
  printCommandWithStep({ commandText, reply, step, line }: ShownCommand): void {
    this.print(`step ${step}, ${this.formatLineLocation(line)}: ${commandText} => ${reply}`);
  }

  /** Formats a script line's location, such as `line 3` or `lib.lua:3`. */
  formatLineLocation(line: number): string {
    return fromText(formatLineReference(this.expandedScript, line));
  }

  printBreakpoint(line: number, condition: string | undefined): void {
    const place = this.formatLineLocation(line).replace(/^line /, '');
    const when = condition === undefined ? '' : fromText(`if ${condition}: `);
    this.print(`  #${place.padEnd(LINE_NUMBER_WIDTH - 1)} ${when}${this.#lines[line - 1]}`);
  }

  printVariable({ name, text }: ShownVariable): void {
    this.print(this.#truncate(`${name} = ${text}`));
  }

  /** Prints the last few items of a list, and names the debugger command that shows them all. */
  #printLastItems<Item>(items: readonly Item[], command: string, show: (item: Item) => void): void {
    const hidden = items.length - MAX_PRINTED_ITEMS;
    if (hidden > 0) this.print(`... ${hidden} more: type "${command}" to see all`, 'quiet');
    for (const item of items.slice(-MAX_PRINTED_ITEMS)) show(item);
  }

  get #width(): number {
    return this.#output.columns || DEFAULT_TERMINAL_WIDTH;
  }

  #truncate(text: string): string {
    const width = this.#width;
    return bytes(text.length <= width ? text : `${text.slice(0, width - 3)}...`);
  }
}

function shortenMiddle(text: string, width: number): string {
  const half = Math.max(1, Math.floor((width - '...'.length) / 2));
  return text.length <= width ? text : `${text.slice(0, half)}...${text.slice(-half)}`;
}

/**
 * Matches consecutive lines that start with `${…}`. Such a line may also contain the template literal's opening
 * backtick.
 */
const FRAGMENT_LINES_PATTERN = /(?:^(?:[^`\n\r\u2028\u2029]*`)?[ \t]*\$\{.*\n)+/gm;

/**
 * Finds the source lines that interpolate a fragment and are adjacent to the `known` lines of a script. The script
 * itself only contains the fragment's text, so these lines would otherwise be missing from the listing.
 */
function findFragmentLines(file: string, known: ReadonlySet<number>): readonly ListedLine[] {
  const isThere = isJavaScriptFile(file) && existsSync(file);
  const text = isThere ? readFileSync(file, 'latin1').replaceAll('\r', '') : '';
  return [...text.matchAll(FRAGMENT_LINES_PATTERN)].flatMap(({ 0: rows, index }) => {
    const first = text.slice(0, index).split('\n').length;
    const lines = rows
      .split('\n')
      .slice(0, -1)
      .map((source, i) => ({ line: first + i, source, scriptLine: 0 }));
    const isOwn = known.has(first - 1) || known.has(first + lines.length);
    return isOwn ? lines.filter(({ line }) => !known.has(line)) : [];
  });
}

interface ListedLine {
  /** The line number in the source file. */
  readonly line: number;
  readonly source: string;
  /** The line number in the assembled script, or 0 if the line isn't part of it. */
  readonly scriptLine: number;
}

type CallSummary = Pick<ForwardedCall, 'kind' | 'name' | 'keys' | 'args' | 'caller' | 'context'>;

/** Describes a script call with its keys and arguments. A second line names its caller, if that is known. */
export function describeCall(
  { kind, name, keys, args, caller, context }: CallSummary,
  shorten = (list: string) => list,
): string {
  const list = (args: readonly ByteString[]): string => shorten(args.map(quoteArgument).join(' ')) || 'none';
  const what = kind === 'function' ? `the function ${stripVersionSuffix(name) ?? name}` : 'this script';
  const from = describeCaller(caller);
  // The protocol shows in the reply, and would otherwise be named for every call of some clients.
  const how = describeContext({ ...context, resp: undefined });
  return `Your program called ${what}${how && ` (${how})`}. Keys: ${list(keys)}; arguments: ${list(args)}${from && `\n${from}`}`;
}

/** Returns a sentence such as `Called from src/shop.ts:12 in the test "sells".`, or an empty string. */
export function describeCaller({ place, test }: ScriptCaller = {}, root = '.'): string {
  const parts = [
    place && `from ${relative(root, place).replaceAll('\\', '/')}`,
    test && `in the test "${test}"`,
  ].filter(Boolean);
  return parts.length === 0 ? '' : `Called ${parts.join(' ')}.`;
}
