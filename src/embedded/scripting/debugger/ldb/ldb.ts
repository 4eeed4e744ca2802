/**
 * LDB, redis-server's Lua debugger console, which `redis-cli --ldb` talks to. It receives commands as argument arrays
 * and answers with lines of text. The wording and order match redis-server 7.0.15, and tests compare the two.
 */
import type { ByteString } from '../../../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../../../base/reply.ts';
import { LuaError, type LuaValue } from '../../../../vm/index.ts';
import { Debuggee, type DebugListener, type LineEvent } from '../debuggee.ts';
import { callCommand, evaluate } from '../evaluate.ts';
import { formatDebugReply } from '../format-reply.ts';
import { formatValue } from '../format-value.ts';
import type { Program } from '../program.ts';
import type { DebugDataset, RecordedCall } from '../replay.ts';
import { calledNameOf, callStackOf, variablesOf } from '../stack.ts';
import { type LdbMessages, messagesFor } from './messages.ts';
import { SourceListing } from './source-listing.ts';

const SCRIPT_CHUNK = 'user_script';
const CONTEXT_LINES = 5;
const WHOLE_SCRIPT_CONTEXT_LINES = 1_000_000;
/** Maximum number of arguments shown when a command is logged. */
const MAX_SHOWN_ARGUMENTS = 10;
const DEFAULT_REPLY_MAXLEN = 256;
const MIN_REPLY_MAXLEN = 60;
const TRIMMED_HINT = "<hint> The above reply was trimmed. Use 'maxlen 0' to disable trimming.";
const DISCONNECT_TIMEOUT_MESSAGE = 'timeout during Lua debugging with client closing connection';
/** Maximum number of arguments in a debugger command, and maximum size of each in bytes. */
const MAX_ARGUMENT_COUNT_AND_BYTES = 1024;
/** Number of executed lines between clock checks. */
const LINES_PER_CLOCK_CHECK = 1024;

/** Handles a debugger command. Returns the lines to show, or undefined if it resumed the script. */
type CommandHandler = (args: readonly ByteString[]) => readonly string[] | undefined;

/** Parses an integer like C's `atoi`, which returns 0 for invalid input. */
const toInteger = (text: string | undefined): number => Number.parseInt(text ?? '', 10) || 0;

export class Ldb {
  readonly #debuggee: Debuggee;
  readonly #listing: SourceListing;
  readonly #messages: LdbMessages;
  readonly #clock: () => number;
  /** How long the script may run without pausing. */
  readonly #maxUnpausedRunMs: number;
  #outputLines: string[] = [];
  /** Whether to pause before the next line. Commands and errors are only logged while stepping. */
  #isStepping = true;
  #isBreakRequested = false;
  #replyMaxlen = DEFAULT_REPLY_MAXLEN;
  #wasTrimHintShown = false;
  #resumedAtMs = 0;

  constructor(program: Program, data: DebugDataset, maxUnpausedRunMs: number) {
    this.#listing = new SourceListing(program.source);
    this.#messages = messagesFor(data.host.compat);
    this.#clock = () => data.host.monotonicMs();
    this.#maxUnpausedRunMs = maxUnpausedRunMs;
    const witness: DebugListener = {
      onCall: (argv) => this.#showCall(argv),
      onReply: (call) => this.#showReply(call),
      onError: (message) => this.#showError(message.replaceAll('redis.', `${this.#messages.apiTableName}.`)),
      onDebugPrint: (values) => this.#showValues(values),
      onBreakpoint: () => {
        this.#isBreakRequested = true;
      },
    };
    this.#debuggee = new Debuggee(program, data, witness, maxUnpausedRunMs);
  }

  /** The script's reply, once it has finished. */
  get reply(): Reply | undefined {
    return this.#debuggee.reply;
  }

  /** Returns and clears the pending output lines. */
  takeLines(): readonly string[] {
    const lines = this.#outputLines;
    this.#outputLines = [];
    return lines;
  }

  /** Resumes the script until its next pause. */
  resume(): void {
    this.#resumedAtMs = this.#clock();
    this.#debuggee.resumeUntil((event) => this.#shouldPause(event));
  }

  /** Runs the script to completion after the client has disconnected. Terminates it if it takes too long. */
  finish(): void {
    this.#resumedAtMs = this.#clock();
    this.#debuggee.resumeUntil(({ step }) => this.#hasRunTooLong(step));
    if (this.reply === undefined) this.terminate(DISCONNECT_TIMEOUT_MESSAGE);
  }

  /** Terminates the script with an error that it can't catch. */
  terminate(message: string): void {
    this.#debuggee.terminate(message);
  }

  /** Executes a debugger command. Afterwards the script is either paused or finished. */
  handle(request: readonly ByteString[]): void {
    const [name = '', ...args] = request;
    if (
      request.length > MAX_ARGUMENT_COUNT_AND_BYTES ||
      request.some(({ length }) => length === 0 || length > MAX_ARGUMENT_COUNT_AND_BYTES)
    ) {
      this.#raiseError('protocol error');
      return;
    }
    const arg = name.toLowerCase();
    const command =
      COMMANDS.find((each) => each === arg || each.charAt(0) === arg) ?? this.#resolveCommandAlias(arg);
    const isKnown = command !== undefined && (command !== 'redis' || args.length > 0);
    const lines = isKnown ? this.#handlers[command](args) : [this.#messages.unknownCommand];
    if (lines !== undefined) this.#outputLines.push(...lines);
  }

  /** Valkey also accepts `valkey` and `v` for the `redis` command. */
  #resolveCommandAlias(arg: string): 'redis' | undefined {
    return this.#messages.apiTableName === 'server' && (arg === 'v' || arg === 'valkey')
      ? 'redis'
      : undefined;
  }

  readonly #handlers: Readonly<Record<(typeof COMMANDS)[number], CommandHandler>> = {
    help: () => this.#messages.help,
    step: () => this.#step(),
    next: () => this.#step(),
    continue: () => this.#continue(),
    list: ([line, context]) => {
      const around = toInteger(line);
      return this.#listing.formatAround(
        around > 0 ? around : this.#listing.currentLine,
        context === undefined ? CONTEXT_LINES : toInteger(context),
      );
    },
    whole: () => this.#listing.formatAround(1, WHOLE_SCRIPT_CONTEXT_LINES),
    print: (args) => this.#print(args),
    break: (args) => this.#listing.runBreakCommand(args),
    trace: () => this.#trace(),
    eval: (args) => this.#evaluate(args.join(' ')),
    redis: (args) => this.#callCommand(args),
    maxlen: (args) => [this.#setReplyMaxlen(args)],
    abort: () => this.#raiseError('script aborted for user request'),
  };

  #step(): undefined {
    this.#isStepping = true;
    this.resume();
  }

  #continue(): undefined {
    this.resume();
  }

  /** Raises an error at the current line. The script continues if it catches the error. */
  #raiseError(message: string): undefined {
    this.#debuggee.runAction(() => {
      throw new LuaError(message);
    });
  }

  /** Decides whether to pause before a line. */
  #shouldPause({ line, chunkName, step }: LineEvent): boolean {
    this.#listing.currentLine = line;
    if (!chunkName.includes(SCRIPT_CHUNK)) return false;
    const reason = this.#describePauseReason(line, step);
    if (reason === undefined) return false;
    this.#isStepping = false;
    this.#isBreakRequested = false;
    this.#outputLines.push(`* Stopped at ${line}, stop reason = ${reason}`, this.#listing.formatLine(line));
    return true;
  }

  #describePauseReason(line: number, step: number): string | undefined {
    if (this.#isBreakRequested) return `${this.#messages.apiTableName}.breakpoint() called`;
    if (this.#listing.hasBreakpoint(line)) return 'break point';
    if (this.#isStepping) return 'step over';
    return this.#hasRunTooLong(step) ? 'timeout reached, infinite loop?' : undefined;
  }

  /** Whether the script has run for too long without pausing. */
  #hasRunTooLong(step: number): boolean {
    return step % LINES_PER_CLOCK_CHECK === 0 && this.#clock() - this.#resumedAtMs >= this.#maxUnpausedRunMs;
  }

  #print([name]: readonly ByteString[]): readonly string[] {
    const calls = callStackOf(this.#debuggee.pausedAt?.call);
    if (name === undefined) {
      const shown = variablesOf(calls[0]).flatMap((each) =>
        this.#truncateLine(`<value> ${each.name} = ${this.#formatValue(each.value)}`),
      );
      return shown.length === 0 ? ['No local variables in the current context.'] : shown;
    }
    for (const call of calls)
      for (const each of variablesOf(call)) if (each.name === name) return this.#formatValueLines(each.value);
    if (name !== 'KEYS' && name !== 'ARGV') return ['No such variable.'];
    return this.#formatValueLines(this.#debuggee.inspect((vm) => vm.globals.get(name)));
  }

  #trace(): readonly string[] {
    return callStackOf(this.#debuggee.pausedAt?.call).flatMap((call, level) =>
      call.proto.displayName.includes(SCRIPT_CHUNK)
        ? [
            `${level === 0 ? 'In' : 'From'} ${calledNameOf(call) ?? 'top level'}:`,
            this.#listing.formatLine(call.line),
          ]
        : [],
    );
  }

  #evaluate(code: string): readonly string[] {
    const result = this.#debuggee.runAction((vm) => evaluate(vm, code));
    if (result === undefined) return [];
    return 'error' in result
      ? [`<error> ${result.error}`]
      : this.#truncateLine(`<retval> ${this.#formatValue(result.value)}`);
  }

  #callCommand(argv: readonly ByteString[]): readonly string[] {
    this.#isStepping = true;
    this.#debuggee.runAction((vm) => callCommand(vm, argv));
    this.#isStepping = false;
    return [];
  }

  #setReplyMaxlen(args: readonly ByteString[]): string {
    if (args.length === 1) {
      const length = toInteger(args[0]);
      this.#wasTrimHintShown = true;
      this.#replyMaxlen = length === 0 ? 0 : Math.max(length, MIN_REPLY_MAXLEN);
    }
    return this.#replyMaxlen === 0
      ? '<value> replies are unlimited.'
      : `<value> replies are truncated at ${this.#replyMaxlen} bytes.`;
  }

  #formatValue(value: LuaValue): string {
    return formatValue(this.#debuggee.vm, value);
  }

  #formatValueLines(value: LuaValue): readonly string[] {
    return this.#truncateLine(`<value> ${this.#formatValue(value)}`);
  }

  /** Truncates a line to `maxlen`. The first truncated line is followed by a hint. */
  #truncateLine(line: string): readonly string[] {
    if (this.#replyMaxlen === 0 || line.length <= this.#replyMaxlen) return [line];
    const trimmed = `${line.slice(0, this.#replyMaxlen)} ...`;
    if (this.#wasTrimHintShown) return [trimmed];
    this.#wasTrimHintShown = true;
    return [trimmed, TRIMMED_HINT];
  }

  #showCall(argv: readonly ByteString[]): void {
    if (!this.#isStepping) return;
    const more =
      argv.length > MAX_SHOWN_ARGUMENTS ? ` ... (${argv.length - MAX_SHOWN_ARGUMENTS - 1} more)` : '';
    this.#outputLines.push(
      `${this.#messages.commandPrefix} ${argv.slice(0, MAX_SHOWN_ARGUMENTS).join(' ')}${more}`,
    );
  }

  #showReply({ reply, resp, isRejected }: RecordedCall): void {
    if (reply instanceof ErrorReply) this.#showError(isRejected ? formatRejection(reply) : `-${reply.text}`);
    if (this.#isStepping && !isRejected)
      this.#outputLines.push(...this.#truncateLine(`<reply> ${formatDebugReply(reply, resp)}`));
  }

  #showError(message: string): void {
    if (this.#isStepping) this.#outputLines.push(`<error> ${message}`);
  }

  #showValues(values: readonly LuaValue[]): void {
    const texts = values.map((value) => this.#formatValue(value));
    this.#outputLines.push(`<debug> line ${this.#listing.currentLine}: ${texts.join(', ')}`);
  }
}

/**
 * Formats the error for a command that was rejected before it ran. If the error code isn't ERR, redis-server prints the
 * error in RESP format, including the CRLF.
 */
function formatRejection({ text, code }: ErrorReply): string {
  return code === 'ERR' ? text.slice('ERR '.length) : `-${text}\r\n`;
}

/** Each command starts with a different letter, which is its abbreviation. */
const COMMANDS = [
  'help',
  'step',
  'next',
  'continue',
  'trace',
  'maxlen',
  'break',
  'eval',
  'abort',
  'redis',
  'print',
  'list',
  'whole',
] as const;
