/** Building blocks for the mutations that inject mistakes into a script. */
import type { RuleName } from '../../../../src/script-tools/lint/diagnostic/rule.ts';
import type { Call, Expression } from '../../../../src/script-tools/lint/syntax/tree.ts';
import type { Edit, ParsedScript, Part, Span } from './parsed-script.ts';

export interface Change {
  readonly edits: readonly Edit[];
  /** The spans in which a diagnostic counts as a detection, relative to the original script. */
  readonly places: readonly Span[];
}

export interface MistakeKind {
  /** The name used on the command line. */
  readonly name: string;
  readonly title: string;
  /** One of these rules must detect the mistake. Opt-in rules are reported as a separate figure. */
  readonly rules: readonly RuleName[];
  /** Returns every change that injects this mistake into a script. */
  readonly changes: (s: ParsedScript) => readonly (Change | false | undefined)[];
}

export type Replacement = readonly [part: Part, text: string];

/**
 * The diagnostic is expected in the replaced spans, unless `places` is given. A replacement nested inside another is
 * dropped.
 */
export function change(
  s: ParsedScript,
  replaced: readonly Replacement[],
  places?: readonly Part[],
): Change | false {
  const all = replaced.map(([part, text]) => ({ start: s.span(part).start, end: s.span(part).end, text }));
  const edits = all.filter(
    (edit, i) => !all.some((other, j) => isIn(edit, other) && (j < i || !isIn(other, edit))),
  );
  const spans = places?.map((part) => s.span(part)) ?? edits;
  // A use that is removed together with its check is not a mistake.
  const left = spans.filter(
    (span) => !edits.some((edit) => edit.text === '' && edit !== span && isIn(span, edit)),
  );
  return edits.length > 0 && left.length > 0 && { edits, places: left };
}

export const isIn = (inner: Span, outer: Span): boolean =>
  outer.start <= inner.start && inner.end <= outer.end;

/** Replaces `tonumber(x)` with `x`. */
export const unwrapped = (s: ParsedScript, call: Call): Replacement => [call, s.of(call.args[0])];

/** Replaces the arguments of a Redis call. */
export function replaceArguments(
  s: ParsedScript,
  { args }: Call,
  argv: readonly (string | undefined)[],
): Replacement {
  return [{ start: s.span(args[0]!).start, end: s.span(args.at(-1) as Expression).end }, argv.join(', ')];
}

/** Returns the operator that has this expression as an operand. */
export function operatorAt(s: ParsedScript, e: Expression): string {
  const around = s.uses.parentOf(e);
  return around !== undefined && 'operator' in around ? around.operator : '';
}

/**
 * Replaces a condition with a constant outcome. An `if` that can then never run is removed entirely, as if the author
 * had forgotten it.
 */
export function assumeOutcome(s: ParsedScript, test: Expression, outcome: boolean): Replacement {
  const around = s.uses.parentOf(test);
  if (around?.kind === 'unary' && around.operator === 'not') return assumeOutcome(s, around, !outcome);
  const statement = around?.kind === undefined ? s.uses.parentOf(around) : undefined;
  const isAlone = statement?.kind === 'if' && statement.clauses.length === 1 && !statement.elseBlock;
  return isAlone && !outcome ? [s.spanAt(statement.at), ''] : [test, String(outcome)];
}

/** Removes the check that a value exists, if this use of the value is such a check. */
export function removeExistenceCheck(s: ParsedScript, e: Expression): readonly Replacement[] {
  const around = s.uses.parentOf(e);
  if (around === undefined) return [];
  if ('condition' in around || operatorAt(s, e) === 'not') return [assumeOutcome(s, e, true)];
  if (around.kind !== 'binary' || around.left !== e) return operatorAt(s, e) === 'and' ? [[e, 'true']] : [];
  if (around.operator === 'and') return [[e, 'true']];
  // Remove only the default, because the left operand may have a default of its own.
  if (around.operator === 'or') return [[{ start: s.span(e).end, end: s.span(around).end }, '']];
  return /^(?:nil|false)$/.test(around.right.kind)
    ? [assumeOutcome(s, around, around.operator === '~=')]
    : [];
}

/** Introduces a typo: two letters swapped, one omitted, or one doubled. `at` selects which. */
export function misspelt(arg: string, at: number): string {
  const i = arg.length > 2 ? 1 + (at % (arg.length - 2)) : 0;
  const [a = '', b = ''] = arg.slice(i);
  return arg.slice(0, i) + [a === b ? a : b + a, b, a + a + b][at % 3] + arg.slice(i + 2);
}

export const isStatement = (s: ParsedScript, call: Call): boolean => 'call' in (s.uses.parentOf(call) ?? {});

/** Returns the index of an option among a call's arguments, or -1. */
export const indexOfOption = (args: readonly string[], option: RegExp): number =>
  args.findIndex((arg, i) => i > 1 && /^['"]/.test(arg) && option.test(arg.slice(1, -1).toUpperCase()));
