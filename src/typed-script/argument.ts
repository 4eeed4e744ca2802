/** Validates the arguments of a script call, and splits them into KEYS and ARGV. */
import type { Word } from '../engine/plain-reply.ts';

export interface Words {
  readonly keys: readonly (string | Buffer)[];
  readonly args: readonly (string | Buffer)[];
}

/** The parts of a script's definition that describe its parameters. */
interface Expected {
  readonly name: string;
  readonly keys: number | 'list';
  readonly requiredArgs?: number;
}

/** @throws TypeError if a definition's `keys` is invalid */
export function checkKeyCount({ name, keys }: Expected): void {
  if (keys !== 'list' && !(Number.isInteger(keys) && keys >= 0))
    throw new TypeError(`${name}: keys must be a non-negative integer or 'list', not ${String(keys)}`);
}

/** @throws TypeError that names the invalid key or argument */
export function splitWords(
  { name, keys, requiredArgs = Number.POSITIVE_INFINITY }: Expected,
  all: readonly unknown[],
): Words {
  const required = (keys === 'list' ? 1 : keys) + requiredArgs;
  const given = all.slice(0, Math.max(required, all.findLastIndex((word) => word !== undefined) + 1));
  const [first, ...rest] = given;
  if (keys === 'list') {
    if (!Array.isArray(first)) throw new TypeError(`${name}: expected an array of keys after the client`);
    return {
      keys: first.map((key, i) => wordOf(key, `${name}: key ${i + 1}`)),
      args: rest.map((arg, i) => wordOf(arg, `${name}: argument ${i + 1}`)),
    };
  }
  if (given.length < keys)
    throw new TypeError(
      `${name}: expected ${keys} ${keys === 1 ? 'key' : 'keys'} after the client, but got ${given.length}`,
    );
  const words = given.map((word, i) =>
    wordOf(word, i < keys ? `${name}: key ${i + 1}` : `${name}: argument ${i + 1 - keys}`),
  );
  return { keys: words.slice(0, keys), args: words.slice(keys) };
}

/** Validates one key or argument. Numbers are converted to strings here, because node-redis rejects them. */
function wordOf(word: unknown, what: string): string | Buffer {
  if (typeof word === 'string') return word;
  if (typeof word === 'bigint' || (typeof word === 'number' && !Number.isNaN(word))) return String(word);
  if (word instanceof Uint8Array) return Buffer.from(word.buffer, word.byteOffset, word.byteLength);
  const advice = typeof word === 'boolean' ? '; pass 1 or 0, because every string is truthy in Lua' : '';
  throw new TypeError(`${what} must be a string, a number or a Buffer, but is ${shown(word)}${advice}`);
}

function shown(word: unknown): string {
  if (Array.isArray(word)) return 'an array';
  return typeof word === 'object' && word !== null ? 'an object' : String(word as Word);
}
