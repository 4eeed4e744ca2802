/**
 * The debugger API that user interfaces build on. It presents lines, variables and commands as text, and moves forwards
 * and backwards through a script or function.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { ErrorReply, type Reply, Status } from '../../base/reply.ts';
import { Debuggee } from '../../embedded/scripting/debugger/debuggee.ts';
import {
  callCommand,
  catchAsEvaluation,
  type Evaluation,
  stripPosition,
} from '../../embedded/scripting/debugger/evaluate.ts';
import { formatDebugReply } from '../../embedded/scripting/debugger/format-reply.ts';
import { formatValue, LUA_STYLE } from '../../embedded/scripting/debugger/format-value.ts';
import type { Program } from '../../embedded/scripting/debugger/program.ts';
import type { RecordedCall, RecordedWrite } from '../../embedded/scripting/debugger/replay.ts';
import { callStackOf } from '../../embedded/scripting/debugger/stack.ts';
import { TOKEN_BY_KEYWORD } from '../../vm/code/token.ts';
import { LuaTable, type LuaValue } from '../../vm/index.ts';
import type { ActiveCall, Variable } from '../../vm/trace/active-call.ts';
import type { CallContext } from './call-context.ts';
import type { EngineDebugDataset } from './engine-debug-dataset.ts';
import { Expression } from './expression.ts';
import { checkExpression, findSyntaxError, mayBeInScope } from './expression-check.ts';
import { type Direction, Navigator, type StepKind, type StopReason } from './navigator.ts';
import { formatDatabase, hasWritten, type WritePredicate } from './watch.ts';

/** Time limit for code that the user enters at a pause. */
const USER_CODE_LIMIT_MS = 5000;

const ALREADY_FINISHED = 'the script has finished; step back first';

export interface ShownVariable {
  readonly name: string;
  readonly text: string;
  /** The raw value. Pass it to `tableEntriesOf` to expand a table. */
  readonly value: LuaValue;
  /**
   * For a table entry, the suffix that accesses it in Lua, such as `.name` or `[1]`. Undefined if the key has no
   * literal form.
   */
  readonly accessSuffix?: string | undefined;
}

/** A stack frame and its current line. */
export interface ShownFrame {
  /**
   * The function's name. It is undefined for the main chunk, and for a function that was called by the server or by a
   * library function.
   */
  readonly name: string | undefined;
  readonly line: number;
}

/** A command that the script has called, formatted for display. */
export interface ShownCommand {
  readonly step: number;
  readonly line: number;
  /** The command with its arguments, and with its database unless that is 0. */
  readonly commandText: string;
  readonly reply: string;
}

/** The result of code that the user entered. */
export type ShownResult = { readonly text: string; readonly value: LuaValue } | { readonly error: string };

/** Maximum number of table entries shown. */
const MAX_SHOWN_TABLE_ENTRIES = 1000;

export class ScriptDebugger {
  readonly #debuggee: Debuggee;
  readonly #data: EngineDebugDataset;
  readonly #isWrite: WritePredicate;
  readonly navigator: Navigator;
  /** Whether the user has run code or a write command at a pause. */
  isAltered = false;

  /** @param print receives the output of `redis.debug` */
  constructor(
    program: Program,
    data: EngineDebugDataset,
    isWrite: WritePredicate,
    print: (text: string) => void,
  ) {
    const printAll = (values: readonly LuaValue[]): void =>
      print(`redis.debug: ${values.map((value) => this.#formatValue(value)).join(', ')}`);
    this.#debuggee = new Debuggee(
      program,
      data,
      {
        onCall: () => {},
        onReply: () => {},
        onError: () => {},
        onDebugPrint: (values) => printAll(values),
        onBreakpoint: () => {},
      },
      USER_CODE_LIMIT_MS,
    );
    this.#data = data;
    this.#isWrite = isWrite;
    this.navigator = new Navigator(this.#debuggee, isWrite, () => data.host.monotonicMs());
  }

  get context(): CallContext {
    return this.#data.context;
  }

  /** The data as of the current line. It is valid until the script moves. */
  get data(): Pick<EngineDebugDataset, 'read' | 'usedDatabases'> {
    this.#debuggee.updateData();
    return this.#data;
  }

  /** The line about to execute, or undefined if the script has finished. */
  get line(): number | undefined {
    return this.#debuggee.pausedAt?.line;
  }

  /** The script's reply, once it has finished. */
  get reply(): Reply | undefined {
    return this.#debuggee.reply;
  }

  /** The current step: the number of lines executed so far, including the one about to execute. */
  get step(): number {
    return this.#debuggee.step;
  }

  /** How many commands the script has called. */
  get commandCount(): number {
    return this.#debuggee.callCount;
  }

  /** The script's writes so far, as replayable commands. */
  get effects(): readonly RecordedWrite[] {
    return this.#debuggee.effects;
  }

  /**
   * Steps or continues, forwards or backwards. Returns why the script paused early, or undefined if it reached its
   * destination.
   */
  move(move: StepKind, direction: Direction): StopReason | undefined {
    return this.navigator.move(move, direction);
  }

  /** Moves forward, or to a later step, in time slices. Stop iterating to leave the script paused where it is. */
  runForwardInSlices(goal: StepKind | number): Generator<undefined, StopReason | undefined> {
    return this.navigator.moveForwardInSlices(goal);
  }

  /** Goes backwards or forwards to a step, or to the end if the script finishes first. */
  goTo(step: number): void {
    if (step > this.step) this.#debuggee.resumeUntil((event) => event.step >= step);
    else this.#debuggee.rewindTo(Math.max(1, step));
  }

  /** The first line at or after `line` that contains code, or undefined if there is none. */
  nextCodeLine(line: number): number | undefined {
    return this.#debuggee.codeLines.find((each) => each >= line);
  }

  /** The call stack, innermost frame first. */
  get stackFrames(): readonly ShownFrame[] {
    return callStackOf(this.#debuggee.pausedAt?.call).map((call) => ({
      name: call.name?.name,
      line: call.line,
    }));
  }

  /** The variables visible in the stack frame at `level`: its locals, then its upvalues. */
  variablesOf(level = 0): readonly ShownVariable[] {
    const call = callStackOf(this.#debuggee.pausedAt?.call)[level];
    if (call === undefined) return [];
    return visibleVariables(call).map(({ name, value }) => this.#toShownVariable(name, value));
  }

  /** The first entries of a table, or undefined if the value isn't a table. */
  tableEntriesOf(value: LuaValue): readonly ShownVariable[] | undefined {
    if (!(value instanceof LuaTable)) return undefined;
    const entries: ShownVariable[] = [];
    for (
      let at = value.advanceCursor(0);
      at >= 0 && entries.length < MAX_SHOWN_TABLE_ENTRIES;
      at = value.advanceCursor(at)
    ) {
      const key = value.keyAt(at) as LuaValue;
      const name = typeof key === 'string' ? key : this.#formatValue(key);
      entries.push({ ...this.#toShownVariable(name, value.valueAt(at)), accessSuffix: indexSyntaxFor(key) });
    }
    return entries;
  }

  #toShownVariable(name: string, value: LuaValue): ShownVariable {
    return { name, value, text: this.#formatValue(value) };
  }

  #formatValue(value: LuaValue): string {
    return formatValue(this.#debuggee.vm, value, LUA_STYLE);
  }

  /** The commands that the script has called, starting at index `first`. */
  commandsFrom(first: number): readonly ShownCommand[] {
    return this.#debuggee.callsFrom(first).map(toShownCommand);
  }

  /**
   * Returns the first `count` commands that the script has called so far. Each entry's `effect` contains the writes
   * that the command propagated, or is empty if they are identical to the command.
   */
  commandsUpTo(
    count: number,
  ): readonly (ShownCommand & { readonly isWrite: boolean; readonly effect: string })[] {
    const calls = this.#debuggee.callsFrom(0).slice(0, count);
    return calls.map((call) => {
      const shown = toShownCommand(call);
      const effect = call.effects.map(({ argv }) => formatArguments(argv)).join('; ');
      return {
        ...shown,
        isWrite: effect !== '',
        effect: effect === formatArguments(call.argv) ? '' : effect,
      };
    });
  }

  /** The last command that wrote to `key`. */
  lastWriteTo(key: ByteString): ShownCommand | undefined {
    const call = this.#debuggee.callsFrom(0).findLast((each) => hasWritten(each, key, this.#isWrite));
    return call && toShownCommand(call);
  }

  /** Evaluates an expression in the stack frame at `level`. The expression must have no side effects. */
  inspect(text: string, level = 0): ShownResult {
    const syntaxError = findSyntaxError(text);
    if (syntaxError !== undefined) return { error: syntaxError };
    const expression = new Expression(text);
    const call = callStackOf(this.#debuggee.pausedAt?.call)[level];
    return this.#toShownResult(
      this.#debuggee.inspect((vm) => catchAsEvaluation(vm, () => expression.evaluate(vm, call))),
    );
  }

  /** Executes code at the current line. It may assign to the variables of the stack frame at `level`. */
  execute(text: string, level = 0): ShownResult {
    const expression = new Expression(text);
    this.isAltered = true;
    return this.#toShownResult(
      this.#debuggee.runAction((vm, call) =>
        catchAsEvaluation(vm, () => expression.execute(vm, callStackOf(call)[level])),
      ),
    );
  }

  /**
   * Validates an expression that will be evaluated later, at `line` (by default the current line). Returns why it can't
   * be evaluated there, or undefined if it looks valid.
   */
  validateExpression(expression: string, line = this.line ?? 0): string | undefined {
    const { functionProtos, vm } = this.#debuggee;
    const isKnown = (name: string): boolean =>
      vm.globals.get(name) !== undefined || mayBeInScope(functionProtos, line, name);
    return checkExpression(expression, isKnown);
  }

  /** Runs any command at the current line, and returns its formatted reply. */
  runCommand(argv: readonly ByteString[]): string {
    const { callCount, pausedAt } = this.#debuggee;
    // SELECT affects the rest of the script, so it must be replayed like a write.
    const isRecorded = this.#isWrite(argv) || (pausedAt !== undefined && argv[0]?.toLowerCase() === 'select');
    if (!isRecorded) return formatPlainReply(this.#debuggee.runReadOnlyCommand(argv), 2);
    if (pausedAt === undefined) return `(error) ${ALREADY_FINISHED}`;
    this.isAltered = true;
    this.#debuggee.runAction((vm) => callCommand(vm, argv));
    const [call] = this.#debuggee.callsFrom(callCount);
    return call === undefined ? '' : formatPlainReply(call.reply, 2);
  }

  #toShownResult(result: Evaluation | undefined): ShownResult {
    if (result === undefined) return { error: ALREADY_FINISHED };
    return 'error' in result
      ? { error: stripPosition(result.error) }
      : { text: this.#formatValue(result.value), value: result.value };
  }
}

/** A frame's variables without the shadowed ones. */
function visibleVariables(call: ActiveCall): readonly Variable[] {
  const variables = new Map<string, Variable>();
  for (const variable of call.locals) variables.set(variable.name, variable);
  for (const variable of call.upvalues)
    if (!variables.has(variable.name)) variables.set(variable.name, variable);
  return [...variables.values()];
}

const LUA_NAME_PATTERN = /^[a-z_]\w*$/i;

/** The Lua syntax for indexing a table with `key`, such as `.name` or `["a b"]`. */
function indexSyntaxFor(key: LuaValue): string | undefined {
  if (typeof key === 'boolean') return `[${key}]`;
  if (typeof key === 'number') return Number.isFinite(key) ? `[${key}]` : undefined;
  if (typeof key !== 'string') return undefined;
  if (LUA_NAME_PATTERN.test(key) && !TOKEN_BY_KEYWORD.has(key)) return `.${key}`;
  const escaped = (char: string): string => `\\${`${char.charCodeAt(0)}`.padStart(3, '0')}`;
  return `["${key.replace(/[^ -~]|["\\]/g, escaped)}"]`;
}

const UNQUOTED_ARGUMENT_PATTERN = /^[!-~]+$/;

function toShownCommand({ step, line, argv, reply, resp, db }: RecordedCall): ShownCommand {
  return {
    step,
    line,
    commandText: formatDatabase(db) + formatArguments(argv),
    reply: formatPlainReply(reply, resp),
  };
}

function formatArguments(argv: readonly ByteString[]): string {
  return argv
    .map((arg) => (UNQUOTED_ARGUMENT_PATTERN.test(arg) ? arg : formatDebugReply(bytes(arg), 2)))
    .join(' ');
}

/** Formats a reply without the RESP prefixes that redis-server's debugger shows. */
function formatPlainReply(reply: Reply, resp: 2 | 3): string {
  if (reply instanceof Status) return reply.text;
  if (reply instanceof ErrorReply) return `(error) ${reply.text}`;
  return reply === null ? '(nil)' : formatDebugReply(reply, resp);
}
