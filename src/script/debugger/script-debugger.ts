/**
 * ScriptDebugger: a script or a function that is debugged, as people want to see it: lines, variables and commands as text,
 * and ways to go forward and back.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { ErrorReply, type Reply, Status } from '../../base/reply.ts';
import { RESERVED } from '../../vm/code/token.ts';
import { LuaTable, type LuaValue } from '../../vm/index.ts';
import type { ActiveCall, Variable } from '../../vm/trace/active-call.ts';
import { Debuggee } from './debuggee.ts';
import { attempt, callCommand, type Evaluation, withoutPlace } from './evaluate.ts';
import { Expression } from './expression.ts';
import { mayExist, mistakeIn, syntaxMistake } from './expression-check.ts';
import { type Direction, type Move, Navigator, type StopReason } from './navigator.ts';
import type { Program } from './program.ts';
import type { DebugData, RecordedCall, Write } from './replay.ts';
import { replyText } from './reply-text.ts';
import { callsOf } from './stack.ts';
import { LUA_STYLE, valueText } from './value-text.ts';
import type { Writes } from './watch.ts';

/** How long something that was typed may run, ms. */
const TYPED_LIMIT_MS = 5000;

const OVER = 'the script is over: go back first';

export interface ShownVariable {
  readonly name: string;
  readonly text: string;
  /** For `contentsOf`. */
  readonly value: LuaValue;
  /** What follows the table in an expression for an entry of it, as `.name`; undefined if its key cannot be written. */
  readonly access?: string | undefined;
}

/** A running function, and the line where it is. */
export interface ShownFunction {
  /** Undefined for the script itself, and for a function that redis-server or a library function has called. */
  readonly name: string | undefined;
  readonly line: number;
}

/** A command of the script. */
export interface ShownCommand {
  readonly step: number;
  readonly line: number;
  readonly words: string;
  readonly reply: string;
}

/** The outcome of something that was typed. */
export type ShownResult = { readonly text: string; readonly value: LuaValue } | { readonly error: string };

/** So many entries of a table are shown. */
const MOST_ENTRIES = 1000;

export class ScriptDebugger {
  readonly #debuggee: Debuggee;
  readonly #writes: Writes;
  readonly navigator: Navigator;

  /** @param print gets the texts of redis.debug */
  constructor(program: Program, data: DebugData, writes: Writes, print: (text: string) => void) {
    const printAll = (values: readonly LuaValue[]): void =>
      print(`redis.debug: ${values.map((value) => this.#text(value)).join(', ')}`);
    this.#debuggee = new Debuggee(
      program,
      data,
      {
        called: () => {},
        replied: () => {},
        failed: () => {},
        printed: (values) => printAll(values),
        reachedBreakpoint: () => {},
      },
      TYPED_LIMIT_MS,
    );
    this.#writes = writes;
    this.navigator = new Navigator(this.#debuggee, writes, () => data.host.monotonicMs());
  }

  /** The line that comes next; undefined when the script is over. */
  get line(): number | undefined {
    return this.#debuggee.stop?.line;
  }

  /** The reply, when the script is over. */
  get reply(): Reply | undefined {
    return this.#debuggee.reply;
  }

  /** How many lines have begun since the start, the coming one included. */
  get step(): number {
    return this.#debuggee.step;
  }

  /** How many commands the script has called. */
  get commandCount(): number {
    return this.#debuggee.callCount;
  }

  /** Its writes so far, as commands that repeat them. */
  get effects(): readonly Write[] {
    return this.#debuggee.effects;
  }

  /** Moves, and returns why the script has stopped on the way, if it has. */
  move(move: Move, direction: Direction): StopReason | undefined {
    return this.navigator.move(move, direction);
  }

  /** The same forward, or to a later step, in slices: between them the script waits, and may be left there. */
  forward(goal: Move | number): Generator<undefined, StopReason | undefined> {
    return this.navigator.forward(goal);
  }

  /** Goes to a step: back, or forward as far as the script goes. */
  goTo(step: number): void {
    if (step > this.step) this.#debuggee.goOn((event) => event.step >= step);
    else this.#debuggee.goTo(Math.max(1, step));
  }

  /** The first line from this one on that has code; undefined if there is none. */
  codeLineFrom(line: number): number | undefined {
    return this.#debuggee.codeLines.find((each) => each >= line);
  }

  /** The running functions, the innermost first. */
  get functions(): readonly ShownFunction[] {
    return callsOf(this.#debuggee.stop?.call).map((call) => ({ name: call.name?.name, line: call.line }));
  }

  /** The variables that a running function sees: its own, then those of the functions around it. */
  variablesOf(level = 0): readonly ShownVariable[] {
    const call = callsOf(this.#debuggee.stop?.call)[level];
    if (call === undefined) return [];
    return visible(call).map(({ name, value }) => this.#shownVariable(name, value));
  }

  /** The first entries of a table; undefined for any other value. */
  contentsOf(value: LuaValue): readonly ShownVariable[] | undefined {
    if (!(value instanceof LuaTable)) return undefined;
    const entries: ShownVariable[] = [];
    for (let at = value.advance(0); at >= 0 && entries.length < MOST_ENTRIES; at = value.advance(at)) {
      const key = value.keyAt(at) as LuaValue;
      const name = typeof key === 'string' ? key : this.#text(key);
      entries.push({ ...this.#shownVariable(name, value.valueAt(at)), access: accessBy(key) });
    }
    return entries;
  }

  #shownVariable(name: string, value: LuaValue): ShownVariable {
    return { name, value, text: this.#text(value) };
  }

  #text(value: LuaValue): string {
    return valueText(this.#debuggee.vm, value, LUA_STYLE);
  }

  /** The commands of the script from a certain one on. */
  commandsFrom(first: number): readonly ShownCommand[] {
    return this.#debuggee.callsFrom(first).map(shownCommand);
  }

  /** The first commands, up to the current line. `effect`: what they have changed, where they do not say it themselves. */
  commandsUpTo(
    count: number,
  ): readonly (ShownCommand & { readonly isWrite: boolean; readonly effect: string })[] {
    const calls = this.#debuggee.callsFrom(0).slice(0, count);
    return calls.map((call) => {
      const shown = shownCommand(call);
      const effect = call.effects.map(({ argv }) => wordsText(argv)).join('; ');
      return { ...shown, isWrite: effect !== '', effect: effect === shown.words ? '' : effect };
    });
  }

  /** The last command that has written a key. */
  lastWriteTo(key: ByteString): ShownCommand | undefined {
    const call = this.#debuggee.callsFrom(0).findLast(({ argv }) => this.#writes(argv, key));
    return call && shownCommand(call);
  }

  /** The value of an expression, as a running function sees it. It must change nothing. */
  look(text: string, level = 0): ShownResult {
    const mistake = syntaxMistake(text);
    if (mistake !== undefined) return { error: mistake };
    const expression = new Expression(text);
    const call = callsOf(this.#debuggee.stop?.call)[level];
    return this.#shown(this.#debuggee.look((vm) => attempt(vm, () => expression.evaluate(vm, call))));
  }

  /** Runs code at this place of the script. It can change the variables that a running function sees. */
  execute(text: string, level = 0): ShownResult {
    const expression = new Expression(text);
    return this.#shown(
      this.#debuggee.act((vm, call) => attempt(vm, () => expression.execute(vm, callsOf(call)[level]))),
    );
  }

  /**
   * Why an expression has no value when a line begins, or where the script waits; undefined if it may have one. It is for
   * expressions that are evaluated later.
   */
  mistakeIn(expression: string, line = this.line ?? 0): string | undefined {
    const { functions, vm } = this.#debuggee;
    const isKnown = (name: string): boolean =>
      vm.globals.get(name) !== undefined || mayExist(functions, line, name);
    return mistakeIn(expression, isKnown);
  }

  /** The reply of a command that changes nothing, at this place of the script. */
  read(argv: readonly ByteString[]): Reply {
    return this.#debuggee.lookAtData(argv);
  }

  /** Runs a command at this place of the script. */
  command(argv: readonly ByteString[]): string {
    if (!this.#writes(argv)) return plainText(this.#debuggee.lookAtData(argv), 2);
    const { callCount, stop } = this.#debuggee;
    if (stop === undefined) return `(error) ${OVER}`;
    this.#debuggee.act((vm) => callCommand(vm, argv));
    const [call] = this.#debuggee.callsFrom(callCount);
    return call === undefined ? '' : plainText(call.reply, 2);
  }

  #shown(result: Evaluation | undefined): ShownResult {
    if (result === undefined) return { error: OVER };
    return 'error' in result
      ? { error: withoutPlace(result.error) }
      : { text: this.#text(result.value), value: result.value };
  }
}

/** Each name once: an inner variable hides an outer one. */
function visible(call: ActiveCall): readonly Variable[] {
  const variables = new Map<string, Variable>();
  for (const variable of call.locals) variables.set(variable.name, variable);
  for (const variable of call.upvalues)
    if (!variables.has(variable.name)) variables.set(variable.name, variable);
  return [...variables.values()];
}

const LUA_NAME = /^[a-z_]\w*$/i;

/** How an expression names the entry of a table by its key. */
function accessBy(key: LuaValue): string | undefined {
  if (typeof key === 'boolean') return `[${key}]`;
  if (typeof key === 'number') return Number.isFinite(key) ? `[${key}]` : undefined;
  if (typeof key !== 'string') return undefined;
  if (LUA_NAME.test(key) && !RESERVED.has(key)) return `.${key}`;
  const escaped = (char: string): string => `\\${`${char.charCodeAt(0)}`.padStart(3, '0')}`;
  return `["${key.replace(/[^ -~]|["\\]/g, escaped)}"]`;
}

const PLAIN_WORD = /^[!-~]+$/;

function shownCommand({ step, line, argv, reply, resp }: RecordedCall): ShownCommand {
  return { step, line, words: wordsText(argv), reply: plainText(reply, resp) };
}

function wordsText(argv: readonly ByteString[]): string {
  return argv.map((word) => (PLAIN_WORD.test(word) ? word : replyText(bytes(word), 2))).join(' ');
}

/** Without the signs of the protocol that redis-server's debugger shows. */
function plainText(reply: Reply, resp: 2 | 3): string {
  if (reply instanceof Status) return reply.text;
  if (reply instanceof ErrorReply) return `(error) ${reply.text}`;
  return reply === null ? '(nil)' : replyText(reply, resp);
}
