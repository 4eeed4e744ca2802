/** Replaces passwords in requests with `(redacted)`, for MONITOR and the slow log. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import type { Command } from '../command/command.ts';

const REDACTED = bytes('(redacted)');

/** Returns the request with its passwords redacted, or the same array if it contains none. */
export function withoutSecrets({ secretsIn }: Command, argv: readonly ByteString[]): readonly ByteString[] {
  const positions = secretsIn?.(argv) ?? [];
  if (positions.length === 0) return argv;
  return argv.map((arg, i) => (positions.includes(i) ? REDACTED : arg));
}

/** Returns the positions of all arguments from `first` to the end. */
export function argPositionsFrom(first: number, argv: readonly ByteString[]): readonly number[] {
  return argv.flatMap((_, i) => (i >= first ? [i] : []));
}

/** Returns the positions of the `count` arguments after `option`, which is searched for starting at `first`. */
export function argPositionsAfterOption(
  option: string,
  count: number,
  argv: readonly ByteString[],
  first = 1,
): readonly number[] {
  const at = argv.findIndex((arg, i) => i >= first && arg.toUpperCase() === option);
  return at < 0 ? [] : argPositionsFrom(at + 1, argv).slice(0, count);
}
