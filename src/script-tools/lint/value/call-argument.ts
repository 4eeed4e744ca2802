/** The arguments of a `redis.call`. Some are constants, and for the others only an inferred value is known. */

import { type ByteString, bytes } from '../../../base/bytes.ts';
import { formatG } from '../../../base/number/number.ts';
import { createReplaceFix, type Fix } from '../diagnostic/fix.ts';
import type { Expression } from '../syntax/tree.ts';
import { SOURCE, type Value } from './value.ts';

export interface CallArgument {
  /** The argument's value, if it is a constant. */
  readonly text: ByteString | undefined;
  readonly value: Value;
  readonly at: number;
  /** The argument's expression. Undefined for the extra values of an expression with multiple results. */
  readonly expression: Expression | undefined;
}

export interface CallArguments {
  readonly args: readonly CallArgument[];
  /** An unknown number of further arguments may follow. */
  readonly mayHaveMore: boolean;
  /** The offset of a trailing `unpack` whose array may be unexpectedly empty. */
  readonly maybeEmptyUnpackAt?: number | undefined;
}

export function toCallArgument(value: Value, at: number, expression?: Expression): CallArgument {
  return { text: textOf(value), value, at, expression };
}

/** Describes where a key that is not in KEYS comes from, for a message. */
export function describeKey(key: Pick<CallArgument, 'text' | 'value'>): string {
  return `${describeSource(key)} instead of passed in KEYS`;
}

function describeSource({ text, value }: Pick<CallArgument, 'text' | 'value'>): string {
  if (text !== undefined) return `the key '${text}' is hard-coded`;
  if ((value.sourceBits & SOURCE.keys) !== 0) return 'this key is derived from another key';
  if ((value.sourceBits & SOURCE.args) !== 0) return 'this key is built from ARGV';
  return (value.sourceBits & SOURCE.reply) !== 0
    ? 'this key is read from stored data'
    : 'this key is built by the script';
}

/** Converts a constant to a string, as `redis.call` does. */
function textOf({ constant }: Value): ByteString | undefined {
  if (constant === undefined) return undefined;
  return typeof constant === 'string' ? bytes(constant) : formatG(constant, 17);
}

/** The fix that replaces a misspelt word, if it is written as a string literal. */
export function spellingFix(
  { expression, text = bytes('') }: CallArgument,
  meant: string | undefined,
): Fix | undefined {
  if (meant === undefined || expression?.kind !== 'string') return undefined;
  const isPlain = expression.end - expression.at === text.length + 2;
  return isPlain
    ? createReplaceFix(`Replace with ${meant}`, { start: expression.at + 1, end: expression.end - 1 }, meant)
    : undefined;
}
