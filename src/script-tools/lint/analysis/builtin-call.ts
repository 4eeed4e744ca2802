/** Checks calls of the sandbox's built-in functions, and infers their results. */

import { toNumber } from '../../../vm/index.ts';
import type { Report } from '../diagnostic/rule.ts';
import { reportNoCommand } from '../rule/command-arguments.ts';
import { checkDebugging } from '../rule/debugging.ts';
import { checkLostDigits } from '../rule/lost-digits.ts';
import { reportFirstArgumentType, reportMissingLogLevel } from '../rule/type-error.ts';
import { checkUnpackLimit } from '../rule/unpack-limit.ts';
import { FIRST_ARGUMENT_TYPES } from '../sandbox/argument-type.ts';
import type { Call } from '../syntax/tree.ts';
import { type LocatedArguments, loopValuesOf } from '../value/builtin.ts';
import { toCallArgument } from '../value/call-argument.ts';
import type { AnalysisSettings, Frame } from '../value/frame.ts';
import { withPcallError } from '../value/reply.ts';
import { findRejectedTypes, TYPE, UNKNOWN, type Value, withFacts } from '../value/value.ts';
import { checkRequest } from './redis-call.ts';

interface CallContext {
  readonly settings: AnalysisSettings;
  readonly frame: Frame;
}

type BuiltinCheck = (args: LocatedArguments, call: Call, context: CallContext) => Value | undefined;

const CHECK_BY_BUILTIN: Readonly<Record<string, BuiltinCheck>> = {
  'redis.call': (args, call, context) => checkCommandCall(args, call, context, false),
  'redis.pcall': (args, call, context) => withPcallError(checkCommandCall(args, call, context, true)),
  unpack: checkUnpack,
  tostring: ({ values: [value] }, { at }, { settings: { report } }) => {
    if (value !== undefined) checkLostDigits(value, at, report);
    return undefined;
  },
  'redis.log': checkLog,
  pairs: (args) => inferIterator('pairs', args),
  ipairs: (args) => inferIterator('ipairs', args),
};

/**
 * Reports problems with a call. Returns the inferred result, or undefined if the function's usual result (`inferResult`)
 * applies.
 */
export function checkBuiltinCall(
  name: string,
  args: LocatedArguments,
  call: Call,
  context: CallContext,
): Value | undefined {
  const { report, portability } = context.settings;
  checkFirstArgument(name, args, report);
  portability?.onBuiltinCall(name, call.at, args.values);
  checkDebugging(name, call.at, report);
  return Object.hasOwn(CHECK_BY_BUILTIN, name) ? CHECK_BY_BUILTIN[name]?.(args, call, context) : undefined;
}

/** Reports a first argument of the wrong type, with the message that Lua would raise. */
function checkFirstArgument(name: string, { values, offsets }: LocatedArguments, report: Report): void {
  const needed = FIRST_ARGUMENT_TYPES.get(name);
  const [value] = values;
  const [at] = offsets;
  if (needed === undefined || value === undefined || at === undefined) return;
  const wrong = rejectedParameterTypes(value, needed);
  if (wrong !== 0) reportFirstArgumentType(name, { needed, types: wrong, at }, report);
}

/** Returns the types that a parameter rejects. Lua coerces numbers to strings, and numeric strings to numbers. */
function rejectedParameterTypes(value: Value, needed: 'string' | 'number' | 'table'): number {
  if (needed === 'table') return findRejectedTypes(value, TYPE.table);
  const isWord = typeof value.constant === 'string' && toNumber(value.constant) === undefined;
  return needed === 'number' && isWord ? TYPE.string : findRejectedTypes(value, TYPE.string | TYPE.number);
}

function checkCommandCall(
  { values, offsets, mayHaveMore, maybeEmptyUnpackAt }: LocatedArguments,
  { at, args }: Call,
  { settings, frame }: CallContext,
  isCaught: boolean,
): Value {
  const { report, target, portability, validRequests, callsSetresp } = settings;
  for (const arg of args) settings.helperCalls?.recordStringOrNumberUse(arg);
  if (values.length === 0) {
    if (!mayHaveMore) reportNoCommand(at, report);
    return UNKNOWN;
  }
  const argv = values.map((value, i) => toCallArgument(value, offsets[i] ?? at, args[i]));
  const onWrite = (name: string): void => {
    frame.firstWriteCommand ??= name;
  };
  const reply = checkRequest({ args: argv, mayHaveMore, maybeEmptyUnpackAt }, at, {
    report,
    target,
    portability,
    validRequests,
    isCaught,
    isReadonly: frame.isReadonly,
    onWrite,
  });
  return callsSetresp ? UNKNOWN : reply;
}

/** Checks a call of `unpack`, which returns an unknown number of values. */
function checkUnpack({ values }: LocatedArguments, call: Call, { settings }: CallContext): Value {
  checkUnpackLimit(values, call, settings.report);
  const [list] = values;
  const sourceBits = list?.table === undefined ? UNKNOWN.sourceBits : list.sourceBits;
  return withFacts(UNKNOWN, { sourceBits, extraResults: 'unknown' });
}

function inferIterator(name: string, { values: [value] }: LocatedArguments): Value {
  return withFacts(UNKNOWN, {
    extraResults: 'unknown',
    loopValues: loopValuesOf(name, value),
    unboundedCommand: value?.unboundedCommand,
  });
}

/** Checks that `redis.log` gets a level and then a message. */
function checkLog(
  { values, mayHaveMore }: LocatedArguments,
  call: Call,
  { settings }: CallContext,
): undefined {
  const isWrong =
    (values.length < 2 && !mayHaveMore) ||
    (typeof values[0]?.constant === 'string' && toNumber(values[0].constant) === undefined);
  if (isWrong) reportMissingLogLevel(call, settings.report);
}
