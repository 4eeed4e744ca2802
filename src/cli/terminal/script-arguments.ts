/** Parses the arguments that follow a script, in the format of redis-cli --eval: keys, a comma, then arguments. */
import { type ByteString, bytes, fromText } from '../../base/bytes.ts';

export interface ScriptArguments {
  readonly keys: readonly ByteString[];
  readonly args: readonly ByteString[];
}

/**
 * Splits the arguments at the comma.
 * @throws Error if the only comma is attached to a key, as in `key1, arg1`
 */
export function splitKeysAndArguments(operands: readonly string[], decode = fromText): ScriptArguments {
  const comma = operands.indexOf(',');
  const attached = comma < 0 ? operands.find((arg) => /.,$/.test(arg)) : undefined;
  if (attached !== undefined)
    throw new Error(
      `the comma in "${attached}" could be part of the key, or separate the keys from the arguments. To separate them, put a space before it. Otherwise, add another comma after the last key.`,
    );
  const keys = comma < 0 ? operands : operands.slice(0, comma);
  const args = comma < 0 ? [] : operands.slice(comma + 1);
  return { keys: keys.map((key) => decode(key)), args: args.map((arg) => decode(arg)) };
}

/** Replaces each `%xx` with its byte. */
export function percentDecode(text: string): ByteString {
  return bytes(
    fromText(text).replace(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16))),
  );
}
