/** Finds numbers that may have a fractional part where a command requires an integer. */

import { bytes } from '../../../base/bytes.ts';
import type { Command } from '../../../embedded/core/command/command.ts';
import { parseSyntax } from '../../../embedded/core/command/syntax.ts';
import { createWrapFix } from '../diagnostic/fix.ts';
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { displayName } from '../diagnostic/usage.ts';
import { spanOf } from '../syntax/tree.ts';
import type { CallArgument } from '../value/call-argument.ts';
import { findMismatch, type MatchOptions } from '../value/syntax-match.ts';

export const FRACTION_ARGUMENT = warningRule(
  'a division where a command requires an integer: `redis.call("EXPIRE", key, ms / 1000)`',
);

/** Sample value for an argument that may have a fractional part. */
const SAMPLE_FRACTION = bytes('0.5');

/**
 * Reports an argument that may have a fractional part where the command requires an integer. `args` excludes the
 * command name, and must already match the command's syntax in all other respects.
 */
export function checkFractionArgument(
  command: Command,
  args: readonly CallArgument[],
  matching: MatchOptions,
  report: Report,
): void {
  if (args.every(({ value }) => value.fractionLikelihood === undefined)) return;
  const samples = args.map(({ text, value }) => text ?? (value.fractionLikelihood && SAMPLE_FRACTION));
  const mismatch = findMismatch(parseSyntax(command), samples, matching);
  const isWhole = mismatch?.expected.type === 'integer' || mismatch?.expected.type === 'positive';
  const arg = isWhole ? args[mismatch.index] : undefined;
  if (arg === undefined) return;
  const advice = 'round it with math.floor(...) or math.ceil(...)';
  report(
    'fraction-argument',
    arg.at,
    `${displayName(command.fullName)} requires an integer, but this value may have a fractional part; ${advice}`,
    {
      fix:
        arg.expression &&
        createWrapFix('Round down with math.floor', spanOf(arg.expression), ['math.floor(', ')']),
    },
  );
}
