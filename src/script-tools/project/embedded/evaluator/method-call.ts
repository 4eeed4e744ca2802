/** Evaluates the methods of strings and arrays, such as `trim`, `replace` and `join`. */
import { type TokenPosition, textOf } from '../source/declaration.ts';
import type { Fragment } from '../source/fragment.ts';
import { languageOf } from '../source/host-language.ts';
import type { Token } from '../source/token.ts';
import { findItemEnd, indexAfterClosingBracket } from '../source/token-range.ts';
import {
  applyTrim,
  concatenate,
  type EvaluationResult,
  markIfTrimmed,
  replacePlaceholder,
  type Scope,
  toConstantString,
  toFragments,
  UNKNOWN,
  type Value,
} from './value.ts';

/** String methods that are assumed not to change the meaning of a script. */
export const IGNORED_STRING_METHODS =
  /^(?:trim(?:Start|End|Left|Right|Indent)?|toString|valueOf|normalize|dedent|lstrip|strip(?:Indent|_heredoc)?|freeze|squish|chomp|replace(?:All)?)$/;
/** Recognises regular expression literals that are equivalent to a fixed string, such as `/name/g`. */
const FIXED_STRING_REGEX_PATTERN = /^\s*\/((?:[\w%@<>{}:#-]|\\\W)+)\/(g?)\s*$/;

/** Evaluates a call whose method name is at `position`. Returns undefined for a method that isn't understood. */
export function evaluateMethodCall(
  value: Value,
  { tokens, index: at }: TokenPosition,
  scope: Scope,
): EvaluationResult | undefined {
  const name = textOf(tokens[at]) ?? '';
  const nextIndex = indexAfterClosingBracket(tokens, at + 1);
  if (value.kind === 'text' && /^replace(?:All)?$/.test(name))
    return { value: evaluateReplace(value.fragments, { tokens, index: at }, scope), nextIndex };
  if (value.kind === 'text' && value.isNumber && name === 'toString')
    return { value: nextIndex === at + 3 ? concatenate([value.fragments]) : UNKNOWN, nextIndex };
  if (value.kind === 'text' && IGNORED_STRING_METHODS.test(name))
    return { value: applyStringMethod(value, name, scope), nextIndex };
  if (value.kind === 'list' && name === 'filter' && textOf(tokens[at + 2]) === 'Boolean')
    return { value: { kind: 'list', items: value.items.filter((item) => !isFalsy(item)) }, nextIndex };
  if (value.kind === 'list' && name === 'join')
    return { value: evaluateJoin(value.items, tokens, at + 1, scope), nextIndex };
  if (value.kind === 'text' && name === 'concat') {
    const others = scope.evaluator.evaluateArray(tokens, at + 1, scope).value;
    if (others.kind !== 'list') return { value: UNKNOWN, nextIndex };
    return {
      value: evaluateJoin([value, ...others.items], tokens, undefined, scope),
      nextIndex,
    };
  }
  return undefined;
}

/**
 * Evaluates a call such as `replace('__TTL__', ttl)`, which fills in a placeholder. A `replace` with any other kind
 * of pattern usually strips whitespace or comments, so the original text is its likely result.
 */
function evaluateReplace(
  fragments: readonly Fragment[],
  { tokens, index }: TokenPosition,
  scope: Scope,
): Value {
  const { path, source } = scope.sourceModule.file;
  const end = indexAfterClosingBracket(tokens, index + 1) - 1;
  const comma = findItemEnd(tokens, index + 2, end);
  // Regular expression literals aren't tokens, so read the pattern from the source.
  const [, word, flags] =
    FIXED_STRING_REGEX_PATTERN.exec(source.slice(tokens[index + 1]?.end, tokens[comma]?.start)) ?? [];
  const search =
    word?.replaceAll('\\', '') ??
    toConstantString(scope.evaluator.evaluateExpression(tokens, index + 2, scope).value) ??
    '';
  const before: Value = { kind: 'text', fragments };
  if (!/\w/.test(search)) return scope.evaluator.doubt(before);
  const last = findItemEnd(tokens, comma + 1, end);
  const { value, nextIndex } = scope.evaluator.evaluateExpression(tokens, comma + 1, scope);
  const by = toFragments(nextIndex === last ? value : UNKNOWN, [tokens[comma + 1], tokens[last - 1]], scope);
  const replacesAll =
    flags === 'g' || textOf(tokens[index]) === 'replaceAll' || languageOf(path) !== undefined;
  const result = replacePlaceholder(fragments, { search, replacement: by, replacesAll });
  const text = toConstantString(before);
  const replacement = toConstantString(value);
  if (toConstantString(result) === undefined) return result;
  // Compare our result with JavaScript's own `replace`. They differ if the replacement contains `$&`, or if the
  // placeholder spans two concatenated strings.
  const real =
    replacement === undefined ? text : text?.[replacesAll ? 'replaceAll' : 'replace'](search, replacement);
  return real === toConstantString(result) && !/\\\w/.test(word ?? '')
    ? result
    : scope.evaluator.doubt(result);
}

function evaluateJoin(
  items: readonly Value[],
  tokens: readonly Token[],
  open: number | undefined,
  scope: Scope,
): Value {
  const separator =
    open === undefined ? undefined : scope.evaluator.evaluateExpression(tokens, open + 1, scope).value;
  const between = separator?.kind === 'text' ? separator.fragments : [];
  const range = [tokens[open ?? 0], tokens[open ?? 0]] as const;
  const joined = concatenate(
    items.flatMap((item, i) => [i === 0 ? [] : between, toFragments(item, range, scope)]),
  );
  return separator === undefined || separator.kind === 'text' ? joined : scope.evaluator.doubt(joined);
}

function applyStringMethod(text: Value, method: string, { evaluator }: Scope): Value {
  if (method === 'toString' || method === 'valueOf') return text;
  if (!/^trim(?:Start|End|Left|Right)?$/.test(method)) return evaluator.doubt(markIfTrimmed(text, method));
  // Matching ignores whitespace.
  return evaluator.isExact ? applyTrim(text, method) : markIfTrimmed(text, method);
}

function isFalsy(value: Value): boolean {
  return toConstantString(value) === (value.kind === 'text' && value.isNumber ? '0' : '');
}
