/**
 * Parses the arguments of `engine.eval`, which has two forms: arrays of keys and arguments, or the number of keys
 * followed by the keys and arguments, as in other clients. Anything else is rejected, because a string in place of an
 * array would be split into characters.
 */
import type { CommandArgument } from '../../base/plain/plain-reply.ts';
import type { ScriptOptions } from './script-options.ts';

/** The arguments after the script: `keys, args, options`, or `numkeys, key …, arg …`. */
export type EvalArguments = readonly (
  | CommandArgument
  | readonly CommandArgument[]
  | ScriptOptions
  | undefined
)[];

const NO_ARGUMENTS: readonly CommandArgument[] = [];

/**
 * Builds the argument array of an EVAL or EVALSHA command. It is allocated at its exact length, because spreading is
 * slower and `push` would reserve room for 17 elements.
 * @throws TypeError if the arguments are invalid, with a message that shows both valid call forms
 */
export function buildEvalArgv(
  name: 'EVAL' | 'EVALSHA',
  script: string | Uint8Array,
  tail: EvalArguments,
): CommandArgument[] {
  const [keys = NO_ARGUMENTS, args = NO_ARGUMENTS] = tail;
  if (typeof keys === 'number') return [name, script, ...(tail as readonly CommandArgument[])];
  if (!isList(keys) || !isList(args) || tail.length > 3) throw invalidArgumentsError(name);
  const argv = new Array<CommandArgument>(3 + keys.length + args.length);
  argv[0] = name;
  argv[1] = script;
  argv[2] = `${keys.length}`;
  for (let i = 0; i < keys.length; i++) argv[3 + i] = keys[i]!;
  for (let i = 0; i < args.length; i++) argv[3 + keys.length + i] = args[i]!;
  return argv;
}

/** Returns the options, which only the array form accepts. */
export function optionsOf(tail: EvalArguments): ScriptOptions | undefined {
  return typeof tail[0] === 'number' ? undefined : (tail[2] as ScriptOptions | undefined);
}

function isList(value: EvalArguments[number]): value is readonly CommandArgument[] {
  return Array.isArray(value);
}

function invalidArgumentsError(name: 'EVAL' | 'EVALSHA'): TypeError {
  const [method, first] = name === 'EVAL' ? ['eval', 'script'] : ['evalsha', 'sha1'];
  return new TypeError(
    `pass keys and arguments as arrays, ${method}(${first}, ['key'], ['argument']), or after the number of keys, ${method}(${first}, 1, 'key', 'argument')`,
  );
}
