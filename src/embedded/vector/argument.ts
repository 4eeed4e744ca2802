/** Helpers that the vector set commands share: command table fields, errors, argument parsing and replies. */
import { type ByteString, bytes, toBuffer } from '../../base/bytes.ts';
import { wrongArity } from '../../base/error-reply.ts';
import { parseDouble, parseInt64 } from '../../base/number/number.ts';
import { formatShortest } from '../../base/number/shortest-double.ts';
import { Double, ErrorReply } from '../../base/reply.ts';
import { isKeyword } from '../core/command/argument.ts';
import type { CommandSpec } from '../core/command/command.ts';

const NAN = bytes('nan');

/**
 * The command table fields that all vector set commands share. The arity is -1 because Redis implements these commands
 * in a module, where each command checks its own argument count.
 */
export const baseSpec = {
  since: '8.0.0',
  group: 'vector-set',
  arity: -1,
} as const satisfies Partial<CommandSpec>;

export const INVALID_VECTOR = new ErrorReply('ERR invalid vector specification');
export const INVALID_EF = new ErrorReply('ERR invalid EF');

/** @throws ErrorReply "wrong number of arguments", with the command's name in upper case as Redis's module has it */
export function checkArity(argv: readonly ByteString[], min: number, max = min): void {
  if (argv.length < min || argv.length > max) throw wrongArity(argv[0]!.toUpperCase());
}

/** Parses an integer from 1 to `max`. @throws ErrorReply `error` for anything else */
export function positiveIntegerArg(
  text: ByteString,
  error: ErrorReply,
  max = Number.MAX_SAFE_INTEGER,
): number {
  const value = parseInt64(text);
  if (typeof value !== 'number' || value < 1 || value > max) throw error;
  return value;
}

export interface ParsedVector {
  readonly vector: Float32Array;
  /** The index of the first argument after the vector. */
  readonly nextIndex: number;
}

/**
 * Parses the vector at argument index `at`: either `FP32 blob` or `VALUES count value ...`. @throws ErrorReply if it is
 * invalid
 */
export function vectorArg(argv: readonly ByteString[], at: number): ParsedVector {
  const content = argv[at + 1];
  if (content === undefined) throw INVALID_VECTOR;
  if (isKeyword(argv[at], 'FP32')) {
    if (content.length === 0 || content.length % 4 !== 0) throw INVALID_VECTOR;
    return { vector: new Float32Array(Uint8Array.from(toBuffer(content)).buffer), nextIndex: at + 2 };
  }
  if (!isKeyword(argv[at], 'VALUES')) throw INVALID_VECTOR;
  const first = at + 2;
  const count = positiveIntegerArg(content, INVALID_VECTOR, argv.length - first);
  const vector = new Float32Array(count);
  for (let i = 0; i < count; i++) {
    const value = parseDouble(argv[first + i]!);
    if (value === undefined) throw INVALID_VECTOR;
    vector[i] = value;
  }
  return { vector, nextIndex: first + count };
}

/** Builds a double reply. NaN is always `nan` here, although other Redis commands can print `-nan`. */
export function doubleReply(value: number): Double {
  return new Double(value, Number.isNaN(value) ? NAN : formatShortest(value));
}

/** Converts a cosine distance to a similarity score: 1 for the same direction, 0 for the opposite direction. */
export function scoreReply(distance: number): Double {
  return doubleReply(Number.isFinite(distance) ? 1 - distance / 2 : Number.NaN);
}
