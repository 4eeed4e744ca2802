/** Combinators for the request grammar: literals, sequences, optional parts, repetition and choice. */
import * as fc from 'fast-check';
import type { ReplyOrdering } from '../../support/commands/canonical.ts';

export type Arguments = fc.Arbitrary<readonly string[]>;

/** The weight, how the reply is ordered, and the arguments. */
export type Rule = readonly [weight: number, order: ReplyOrdering | 'any', words: Arguments];

export const lit = (...args: string[]): Arguments => fc.constant(args);
export const seq = (...parts: readonly (string | fc.Arbitrary<string> | Arguments)[]): Arguments =>
  fc.tuple(...parts.map(asArguments)).map((lists) => lists.flat());
export const opt = (part: string | fc.Arbitrary<string> | Arguments): Arguments =>
  fc.oneof({ weight: 2, arbitrary: lit() }, { weight: 1, arbitrary: asArguments(part) });
export const some = (part: fc.Arbitrary<string> | Arguments, min = 1, max = 4): Arguments =>
  fc.array(asArguments(part), { minLength: min, maxLength: max }).map((lists) => lists.flat());
export const pick = (...parts: readonly (string | fc.Arbitrary<string> | Arguments)[]): Arguments =>
  fc.oneof(...parts.map(asArguments));

function asArguments(part: string | fc.Arbitrary<string> | Arguments): Arguments {
  if (typeof part === 'string') return lit(part);
  return (part as fc.Arbitrary<string | readonly string[]>).map((value) =>
    typeof value === 'string' ? [value] : value,
  );
}
