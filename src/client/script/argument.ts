/** Validates the arguments of a script call, and splits them into KEYS and ARGV. */
import type { CommandArgument } from '../../base/plain/plain-reply.ts';

export interface KeysAndArguments {
  readonly keys: readonly (string | Buffer)[];
  readonly args: readonly (string | Buffer)[];
}

/** The key of a typed script's `ApplyScript` method. A fence from any copy of this package can call it. */
export const APPLY_SCRIPT_KEY = Symbol.for('tidelock.apply-script');

/** Checks a call's parameters, passes them to `send`, and puts the script's file names into any error. */
export type ApplyScript = (
  parameters: readonly unknown[],
  send: (operands: KeysAndArguments) => Promise<unknown>,
) => Promise<unknown>;

/** The parts of a script's definition that describe its parameters. */
interface ParameterSpec {
  readonly name: string;
  readonly keys: number | 'list';
  readonly requiredArgs?: number | undefined;
  readonly argNames?: readonly string[] | undefined;
}

/** @throws TypeError if a definition's `keys` is invalid */
export function checkKeyCount({ name, keys }: ParameterSpec): void {
  if (keys !== 'list' && !(Number.isInteger(keys) && keys >= 0))
    throw new TypeError(`${name}: keys must be a non-negative integer or 'list', not ${String(keys)}`);
}

/** @throws TypeError that names the missing or invalid key or argument */
export function splitKeysAndArguments(expected: ParameterSpec, all: readonly unknown[]): KeysAndArguments {
  const { name, keys, requiredArgs, argNames = [] } = expected;
  const firstArg = keys === 'list' ? 1 : keys;
  const givenKeys = keys === 'list' ? all[0] : all.slice(0, keys);
  if (!Array.isArray(givenKeys)) throw new TypeError(`${name}: expected an array of keys after the client`);
  if (all.length < firstArg)
    throw new TypeError(
      `${name}: expected ${keys} ${keys === 1 ? 'key' : 'keys'} after the client, but got ${all.length}`,
    );
  const describeArg = (i: number): string =>
    `${name}: argument ${i + 1}${i < argNames.length ? ` (${argNames[i]})` : ''}`;
  const args = all.slice(firstArg);
  if (requiredArgs !== undefined) {
    if (args.length < requiredArgs) throw new TypeError(`${describeArg(args.length)} is missing`);
    while (args.length > requiredArgs && args.at(-1) === undefined) args.pop();
  }
  return {
    keys: givenKeys.map((key, i) => toArgument(key, () => `${name}: key ${i + 1}`)),
    args: args.map((arg, i) => toArgument(arg, () => describeArg(i))),
  };
}

/** Validates one key or argument. Numbers are converted to strings here, because node-redis rejects them. */
export function toArgument(value: unknown, describe: () => string): string | Buffer {
  if (typeof value === 'string') return value;
  if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isNaN(value))) return String(value);
  if (isBytes(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  const advice = typeof value === 'boolean' ? '; pass 1 or 0, because every string is truthy in Lua' : '';
  throw new TypeError(
    `${describe()} must be a string, a number or a Buffer, but is ${describeValue(value)}${advice}`,
  );
}

/** Unlike `instanceof`, this also accepts an array from another realm, such as a `node:vm` context. */
function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array';
}

function describeValue(value: unknown): string {
  if (Array.isArray(value)) return 'an array';
  return typeof value === 'object' && value !== null ? 'an object' : String(value as CommandArgument);
}
