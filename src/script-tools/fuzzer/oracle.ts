/** Decides whether a run shows a bug. It only reports outcomes that are wrong whatever the script is meant to do. */
import { type ByteString, bytes, toText } from '../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import { fitsArity } from '../../embedded/core/command/command.ts';
import { LuaTable, type LuaValue } from '../../vm/index.ts';
import { elementsIn } from '../profiler/command-work.ts';
import type { ReplayableCall } from '../recorder/call-recorder.ts';
import { errorKindOf, errorTextOf } from '../recorder/error-kind.ts';
import type { FuzzRule, FuzzScale } from './finding.ts';
import { writtenKeys } from './replay/baseline.ts';
import {
  type ExecutedCommand,
  isCommandArgument,
  type Run,
  type RunOutcome,
  type ScratchEngine,
} from './replay/scratch-engine.ts';
import { formatCommand, quote } from './replay/text.ts';

/** The cause of a `runtime-error`. */
export type ErrorCause = 'argument-count' | 'argument-type' | 'command-error' | 'unpack-limit' | 'lua-error';

export interface Fault {
  readonly rule: FuzzRule;
  readonly cause?: ErrorCause;
  /** Tells a `runtime-error` from the other ways in which its line can fail. */
  readonly errorKind?: string;
  /** The line in the script that the server received. */
  readonly line: number;
  readonly message: string;
  /** Whether the message names the command that went wrong. */
  readonly namesCommand?: boolean;
  readonly scale?: FuzzScale;
}

/** Identifies a fault among those of one script. An endless loop is stopped at any of its lines. */
export const faultIdOf = (fault: Fault): string =>
  `${faultKindOf(fault)} ${fault.rule === 'endless-loop' ? '' : fault.line}`;

/** Identifies a fault among those of one line. */
export const faultKindOf = ({ rule, errorKind = '' }: Fault): string => `${rule} ${errorKind}`;

/** Lua's error for an array of 8,000 or more elements. */
const UNPACK_LIMIT_ERROR = 'too many results to unpack';

const MAX_CHECKED_KEYS = 200;

export interface Expectations {
  /** Whether every recorded call has left a key with a TTL. */
  readonly mustExpire: (key: ByteString) => boolean;
  /** Whether integers above 2^53 may be rounded, as they are in every script if an argument is huge. */
  readonly mayRoundIntegers: boolean;
}

/** Checks a run that has just ended on `scratch`. */
export function findFaults(
  call: ReplayableCall,
  run: Run,
  { scratch, mustExpire, mayRoundIntegers }: Expectations & { readonly scratch: ScratchEngine },
): readonly Fault[] {
  const { outcome, line } = run;
  if (outcome.kind === 'refused') return [];
  if (outcome.kind === 'stopped') return [{ rule: 'endless-loop', line, message: "the script doesn't end" }];
  if (outcome.kind === 'failed')
    return [
      {
        rule: 'runtime-error',
        line,
        errorKind: errorKindOf(outcome.error),
        ...describeRuntimeError(run, outcome),
      },
    ];
  const faults: Fault[] = [];
  for (const [key, line] of [...writtenKeys(run)].slice(0, MAX_CHECKED_KEYS))
    if (scratch.send('PTTL', key) === -1 && mustExpire(key)) {
      const name = run.commands.findLast(({ isWrite, keys }) => isWrite && keys.includes(key))?.name;
      const message = `${quote(key)} is left without a TTL after ${name?.toUpperCase()}`;
      faults.push({ rule: 'lost-expiry', line, message, namesCommand: true });
    }
  const numbers = new BadNumberFinder(call, run, mayRoundIntegers);
  for (const step of run.commands) {
    const number = step.isWrite ? numbers.findIn(storedArguments(step)) : undefined;
    if (number !== undefined)
      faults.push({
        rule: 'bad-number',
        line: step.line,
        message: `${formatCommand(step.argv.slice(0, 2).map(quote))} stores ${number}`,
        namesCommand: true,
      });
  }
  if (outcome.kind === 'returned' && !(run.reply instanceof ErrorReply))
    faults.push(...findReplyFaults(outcome.value, numbers).map((fault) => ({ ...fault, line })));
  return faults;
}

function describeRuntimeError(
  { commands }: Run,
  { error, invalidCommand }: Extract<RunOutcome, { readonly error: unknown }>,
): Pick<Fault, 'cause' | 'message' | 'namesCommand'> {
  if (invalidCommand !== undefined) {
    const words = invalidCommand.map(describeLuaValue);
    const at = invalidCommand.findIndex((each) => !isCommandArgument(each));
    const problem = `${at === 0 ? "the command's name" : `argument ${at}`} is ${words[at]}`;
    return {
      cause: 'argument-type',
      message: `${formatCommand(words)}: ${problem}, but arguments must be strings or integers`,
      namesCommand: true,
    };
  }
  const text = errorTextOf(error);
  const message = toText(bytes(text)).replace(/^user_\w+:\d+: /, '');
  const last = commands.at(-1);
  if (!(last?.reply instanceof ErrorReply) || last.reply.text !== text)
    return {
      cause: message === UNPACK_LIMIT_ERROR ? 'unpack-limit' : 'lua-error',
      message: message.replace(/^ERR /, ''),
    };
  const hasWrongArity = last.command !== undefined && !fitsArity(last.command.arity, last.argv.length);
  return {
    cause: hasWrongArity ? 'argument-count' : 'command-error',
    message: `${formatCommand(last.argv.map(quote))}: ${message}`,
    namesCommand: true,
  };
}

function describeLuaValue(value: LuaValue): string {
  if (isCommandArgument(value)) return quote(String(value));
  if (value === undefined || typeof value === 'boolean') return String(value ?? 'nil');
  return value instanceof LuaTable
    ? '(a table)'
    : typeof value === 'function'
      ? '(a function)'
      : '(userdata)';
}

/** Returns the arguments that a write command stores as text. Scores, ranges and increments may have any form. */
function storedArguments({ name, argv }: ExecutedCommand): readonly ByteString[] {
  if (name === 'zadd') return argv.slice(2).filter((_, i, all) => (all.length - i) % 2 === 1);
  return /^(?:z|h?incrbyfloat|geo)/.test(name) ? [] : argv.slice(1);
}

/** Matches `nan`, `inf`, a large number in exponent form, and an integer that may have been rounded. */
const SUSPICIOUS_NUMBER_PATTERN = /(?<![\w.])(?:nan|inf|\d(?:\.\d+)?e\+\d\d+|\d{16,19})(?![\w.])/g;

/** Finds the numbers that the script itself has spoiled. One that it was given, or that it spells out, is intended. */
class BadNumberFinder {
  readonly #readInputs: () => string;
  readonly #mayRoundIntegers: boolean;
  #inputs: string | undefined;

  constructor({ source, keys, args }: ReplayableCall, { commands }: Run, mayRoundIntegers: boolean) {
    this.#mayRoundIntegers = mayRoundIntegers;
    this.#readInputs = () =>
      [source.match(/(['"]).*?\1/g), keys, args, commands.flatMap(({ reply }) => stringsIn(reply))]
        .flat()
        .join('\n');
  }

  /** Describes the first bad number in some strings. */
  findIn(args: readonly string[]): string | undefined {
    for (const arg of args)
      for (const [number] of arg.matchAll(SUSPICIOUS_NUMBER_PATTERN)) {
        this.#inputs ??= this.#readInputs();
        if (this.#inputs.includes(number)) continue;
        if (!/^\d+$/.test(number)) return number === arg ? number : `${number} in ${quote(arg)}`;
        const exact = this.#inputs.match(/\d{16,19}/g)?.find((each) => Number(each) === Number(number));
        if (exact !== undefined && !this.#mayRoundIntegers) return `${number} instead of ${exact}`;
      }
    return undefined;
  }
}

export function stringsIn(reply: Reply): readonly string[] {
  if (typeof reply === 'string' || typeof reply === 'bigint') return [String(reply)];
  if (typeof reply === 'object' && reply !== null && 'kind' in reply && reply.kind === 'double')
    return [
      String(reply.value).replace('Infinity', 'inf'),
      reply.value.toPrecision(17).replace(/\.?0{1,16}e/, 'e'),
    ];
  return elementsIn(reply)?.flatMap(stringsIn) ?? [];
}

function findReplyFaults(returned: LuaValue, numbers: BadNumberFinder): readonly Omit<Fault, 'line'>[] {
  const faults: Omit<Fault, 'line'>[] = [];
  // Iterating a Set also visits the entries that are added during the loop, and a table that contains itself only once.
  const values = new Set([returned]);
  for (const value of values) {
    const number = describeBadNumber(value, numbers);
    if (number !== undefined) faults.push({ rule: 'bad-number', message: `the reply contains ${number}` });
    if (!(value instanceof LuaTable)) continue;
    let length = 0;
    while (value.getNumber(length + 1) !== undefined) values.add(value.getNumber(++length));
    if (hasElementsAfter(value, length))
      faults.push({
        rule: 'lost-in-reply',
        message: `element ${length + 1} of the reply is nil, so Redis drops the rest`,
      });
  }
  return faults;
}

function describeBadNumber(value: LuaValue, numbers: BadNumberFinder): string | undefined {
  if (typeof value === 'string') return numbers.findIn([value]);
  if (typeof value !== 'number' || Number.isSafeInteger(Math.trunc(value))) return undefined;
  if (Math.abs(value) < 2 ** 63) return numbers.findIn([BigInt(value).toString()]);
  const text = String(value).replace('Infinity', 'inf').replace('NaN', 'nan');
  return `${text}, which Redis returns as -9223372036854775808`;
}

function hasElementsAfter(table: LuaTable, length: number): boolean {
  for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) {
    const key = table.keyAt(at);
    if (typeof key === 'number' && key > length) return true;
  }
  return false;
}
