/** `redis.register_function`, which is called with a name and a callback, or with a table of named arguments. */

import type { ByteString } from '../../../base/bytes.ts';
import { untilNul } from '../../../base/error-reply.ts';
import { type LuaFunction, LuaTable, type LuaValue, NONE } from '../../../vm/index.ts';
import { findScriptFlag, SCRIPT_FLAGS, type ScriptFlag } from '../flag.ts';
import { toLuaString } from '../redis-library.ts';
import { redisApiError } from '../script-error.ts';
import type { LibraryFunction } from './library.ts';
import { BAD_NAME_MESSAGE, isValidName } from './library-shebang.ts';

/** The functions that the library being loaded has registered so far, by name. */
export type RegisteredFunctions = Map<ByteString, RegisteredFunction>;
type RegisteredFunction = Omit<LibraryFunction, 'keepsState'>;

const REGISTER_OUTSIDE_LOAD_MESSAGE = 'redis.register_function can only be called on FUNCTION LOAD command';
const WRONG_ARGUMENT_COUNT = 'wrong number of arguments to redis.register_function';
const UNKNOWN_FLAG = 'unknown flag given';
const NOT_A_TABLE =
  'calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).';

/**
 * Creates `redis.register_function`.
 * @param loading returns the map to add functions to, or undefined when no library is loading
 */
export function makeRegisterFunction(
  loading: () => RegisteredFunctions | undefined,
  acceptsKeyLocking?: () => boolean,
): (...args: LuaValue[]) => typeof NONE {
  return (...args) => {
    const registration = loading();
    if (registration === undefined) throw registrationError(REGISTER_OUTSIDE_LOAD_MESSAGE);
    if (args.length < 1 || args.length > 2) throw registrationError(WRONG_ARGUMENT_COUNT);
    const fn = args.length === 1 ? readNamedArguments(args[0]) : readPositionalArguments(args[0], args[1]);
    if (fn.flags.has('allow-key-locking') && acceptsKeyLocking?.() !== true)
      throw registrationError(UNKNOWN_FLAG);
    if (!isValidName(fn.name)) throw registrationError(BAD_NAME_MESSAGE);
    if (registration.has(fn.name)) throw registrationError('Function already exists in the library');
    registration.set(fn.name, fn);
    return NONE;
  };
}

function registrationError(text: string): ReturnType<typeof redisApiError> {
  return redisApiError(`ERR ${text}`);
}

function readPositionalArguments(first: LuaValue, second: LuaValue): RegisteredFunction {
  const name = toLuaString(first);
  if (name === undefined)
    throw registrationError('first argument to redis.register_function must be a string');
  if (typeof second !== 'function')
    throw registrationError('second argument to redis.register_function must be a function');
  return { name, description: undefined, flags: new Set(), body: second };
}

/** The named arguments read so far. */
interface NamedArguments {
  name?: ByteString;
  description?: ByteString;
  flags?: ReadonlySet<ScriptFlag>;
  body?: LuaFunction;
}

/** A parser for each named argument. Each throws a LuaError if the value has the wrong type. */
const NAMED_ARGUMENT_PARSERS: Readonly<Record<string, (into: NamedArguments, value: LuaValue) => void>> = {
  function_name: (into, value) => {
    into.name = requireArgument('function_name', toLuaString(value), 'string');
  },
  description: (into, value) => {
    into.description = requireArgument('description', toLuaString(value), 'string');
  },
  callback: (into, value) => {
    into.body = requireArgument('callback', typeof value === 'function' ? value : undefined, 'function');
  },
  flags: (into, value) => {
    into.flags = readFlags(value);
  },
};

function requireArgument<T>(name: string, value: T | undefined, kind: string): T {
  if (value === undefined)
    throw registrationError(`${name} argument given to redis.register_function must be a ${kind}`);
  return value;
}

function readNamedArguments(table: LuaValue): RegisteredFunction {
  if (!(table instanceof LuaTable)) throw registrationError(NOT_A_TABLE);
  const named: NamedArguments = {};
  for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) {
    const key = toLuaString(table.keyAt(at) as LuaValue);
    if (key === undefined)
      throw registrationError('named argument key given to redis.register_function is not a string');
    const word = untilNul(key).toLowerCase();
    const read = Object.hasOwn(NAMED_ARGUMENT_PARSERS, word) ? NAMED_ARGUMENT_PARSERS[word] : undefined;
    if (read === undefined) throw registrationError('unknown argument given to redis.register_function');
    read(named, table.valueAt(at));
  }
  const { name, description, flags = new Set(), body } = named;
  if (name === undefined)
    throw registrationError('redis.register_function must get a function name argument');
  if (body === undefined) throw registrationError('redis.register_function must get a callback argument');
  return { name, description, flags, body };
}

function readFlags(table: LuaValue): ReadonlySet<ScriptFlag> {
  if (!(table instanceof LuaTable))
    throw registrationError(
      'flags argument to redis.register_function must be a table representing function flags',
    );
  const flags = new Set<ScriptFlag>();
  for (let i = 1; ; i++) {
    const value = table.getNumber(i);
    if (value === undefined) return new Set(SCRIPT_FLAGS.filter((flag) => flags.has(flag)));
    const flag = findScriptFlag(untilNul(toLuaString(value) ?? '').toLowerCase(), true);
    if (flag === undefined) throw registrationError(UNKNOWN_FLAG);
    flags.add(flag);
  }
}
