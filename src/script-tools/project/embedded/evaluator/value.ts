/** The result of evaluating an expression in a source file, and the string operations on such results. */
import type { TokenPosition } from '../source/declaration.ts';
import type { FilePlace, SourceFile } from '../source/file-position.ts';
import { type ConstantFragment, type Fragment, indexToFileOffset } from '../source/fragment.ts';
import type { SourceModule } from '../source/source-file.ts';
import type { Token } from '../source/token.ts';

/** `Object.freeze` protects an object's own properties, and `as const` the nested ones too. */
type Immutability = 'shallow' | 'deep';

export type Value =
  | {
      readonly kind: 'text';
      readonly fragments: readonly Fragment[];
      readonly isNumber?: true;
      /** Marks an empty string, which has no fragment to mark as a guess. */
      readonly isDoubtful?: true;
    }
  | {
      readonly kind: 'list';
      readonly items: readonly Value[];
      /** Whatever is computed from it is doubtful too. */
      readonly isDoubtful?: true;
      readonly immutability?: Immutability;
    }
  /** An object literal, or the exports of a module. */
  | {
      readonly kind: 'members';
      readonly getMember: (name: string) => Value;
      readonly immutability?: Immutability;
    }
  | {
      readonly kind: 'function';
      readonly parameters: readonly string[];
      readonly body: TokenPosition;
      readonly closureScope: Scope;
      readonly isDoubtful?: true;
    }
  | { readonly kind: 'unknown' };

/**
 * Controls which imports the evaluator follows to resolve a name. With `scripts`, it only opens the few imported files
 * that may contain a script. With `all`, it follows every import. `exact` is like `all`, but never guesses a value.
 */
export type ImportMode = 'scripts' | 'all' | 'exact';

/** A value, and the index of the token after it. */
export interface EvaluationResult {
  readonly value: Value;
  readonly nextIndex: number;
}

/** The operations that the parts of the evaluator share. */
export interface Evaluator {
  readonly isExact: boolean;
  evaluateExpression(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult;
  /** Evaluates the items between the bracket at `start` and its counterpart. */
  evaluateArray(tokens: readonly Token[], start: number, scope: Scope): EvaluationResult;
  doubt(value: Value, escapePlace?: FilePlace): Value;
  readonly names: {
    resolveName(name: string, offset: number, scope: Scope): Value;
    importFile(name: string | undefined, from: SourceModule): Value;
  };
}

export interface Scope {
  readonly evaluator: Evaluator;
  readonly sourceModule: SourceModule;
  /** The arguments of the function being evaluated, by parameter name. */
  readonly argumentsByName: ReadonlyMap<string, Value>;
  /** The number of variable references that were followed to reach this expression. */
  readonly referenceDepth: number;
}

/** The maximum depth of names that refer to other names. Anything deeper is unknown, as is a circular definition. */
export const MAX_REFERENCE_DEPTH = 30;
export const UNKNOWN: Value = { kind: 'unknown' };
/** A string with more pieces than this is treated as unknown. */
const MAX_FRAGMENTS = 2000;

export function concatenate(parts: readonly (readonly Fragment[])[]): Value {
  const fragments = parts
    .flat()
    .filter((fragment) => fragment.kind === 'unknown' || fragment.value !== '' || fragment.isGuess);
  return fragments.length > MAX_FRAGMENTS ? UNKNOWN : { kind: 'text', fragments };
}

/** Converts a value to string pieces. An unknown value becomes one piece that holds its source expression. */
export function toFragments(
  value: Value,
  [first, last]: readonly [Token | undefined, Token | undefined],
  scope: Scope,
): readonly Fragment[] {
  const { sourceModule } = scope;
  const offset = first?.start ?? 0;
  if (value.kind === 'text')
    return value.isDoubtful
      ? [{ kind: 'known', value: '', file: sourceModule.file, start: offset, isGuess: true }]
      : value.fragments;
  return [
    {
      kind: 'unknown',
      expression: sourceModule.file.source.slice(offset, last?.end ?? offset),
      file: sourceModule.file,
      offset,
    },
  ];
}

/** Appends a line break to a string. */
export function withLineBreak(fragments: readonly Fragment[]): readonly Fragment[] {
  return withSuffix(fragments, '\n');
}

export function withSuffix(fragments: readonly Fragment[], end: string): readonly Fragment[] {
  const last = fragments.at(-1);
  return last?.kind === 'known'
    ? [...fragments.slice(0, -1), { ...last, value: `${last.value}${end}` }]
    : fragments;
}

interface Replacement {
  readonly search: string;
  readonly replacement: readonly Fragment[];
  /** Replace every occurrence, not just the first. */
  readonly replacesAll: boolean;
}

/** Replaces a placeholder in a string with other pieces. */
export function replacePlaceholder(
  fragments: readonly Fragment[],
  { search, replacement, replacesAll }: Replacement,
): Value {
  const parts: (readonly Fragment[])[] = [];
  let isWanted = true;
  for (const fragment of fragments) {
    if (fragment.kind === 'unknown') {
      parts.push([fragment]);
      continue;
    }
    let from = 0;
    for (
      let at = fragment.value.indexOf(search);
      isWanted && at >= 0;
      at = fragment.value.indexOf(search, from)
    ) {
      parts.push([sliceFragment(fragment, from, at)], replacement);
      from = at + search.length;
      isWanted = replacesAll;
    }
    parts.push([sliceFragment(fragment, from, fragment.value.length)]);
  }
  return concatenate(parts);
}

function sliceFragment(fragment: ConstantFragment, from: number, to: number): ConstantFragment {
  const characterOffsets = fragment.characterOffsets?.slice(from, to + 1);
  return {
    ...fragment,
    value: fragment.value.slice(from, to),
    start: indexToFileOffset(fragment, from),
    ...(characterOffsets && { characterOffsets }),
  };
}

/** Applies `trim`, `trimStart` or `trimEnd`. The result is unknown unless the whole string is known. */
export function applyTrim(value: Value, method: string): Value {
  const text = toConstantString(value);
  if (text === undefined || value.kind !== 'text') return UNKNOWN;
  let from = /End|Right/.test(method) ? 0 : text.length - text.trimStart().length;
  let to = /Start|Left/.test(method) ? text.length : text.trimEnd().length;
  const parts = (value.fragments as readonly ConstantFragment[]).map((fragment) => {
    const part = sliceFragment(fragment, Math.max(0, from), Math.max(0, to));
    from -= fragment.value.length;
    to -= fragment.value.length;
    return part;
  });
  return concatenate([parts]);
}

/** Matches the methods, functions and template tags that remove a string's leading line break. */
const TRIMS_START_PATTERN = /^(?:trim(?:Start|Left|Indent|Space)?|l?strip|stripIndents?|dedent|outdent)$/i;

/**
 * Marks a string if `operation` trims its start. The text is unchanged, so that the string and its trimmed form are still
 * recognised as one script.
 */
export function markIfTrimmed(value: Value, operation: string): Value {
  if (value.kind !== 'text' || !TRIMS_START_PATTERN.test(operation)) return value;
  const [first, ...others] = value.fragments;
  return first?.kind === 'known'
    ? { ...value, fragments: [{ ...first, isTrimmed: true }, ...others] }
    : value;
}

export const isTrimmed = (fragment: Fragment): boolean =>
  fragment.kind === 'known' && fragment.isTrimmed === true;

/** Applies the trimming where it changes a script's meaning: Redis only accepts `#!lua` at the very start. */
export function trimBeforeShebang(fragments: readonly Fragment[]): readonly Fragment[] {
  const [first, ...others] = fragments.slice(fragments.findIndex((each) => !isBlank([each])));
  if (first?.kind !== 'known' || !isTrimmed(fragments[0]!) || !first.value.trimStart().startsWith('#!'))
    return fragments;
  return [sliceFragment(first, first.value.indexOf('#!'), first.value.length), ...others];
}

function isBlank(fragments: readonly Fragment[]): boolean {
  return fragments.every((fragment) => fragment.kind === 'known' && fragment.value.trim() === '');
}

/** Picks one of two alternatives: the first non-blank string, with its pieces marked as `isGuess`. */
export function pickAlternative(a: Value, b: Value): Value {
  const texts = [a, b].flatMap((value) => (value.kind === 'text' ? [value.fragments] : []));
  const taken = texts.find((fragments) => !isBlank(fragments)) ?? texts[0];
  if (taken === undefined) return UNKNOWN;
  const isNumber = [a, b].some(
    (value) => value.kind === 'text' && value.isNumber && value.fragments === taken,
  );
  return { kind: 'text', fragments: taken.map(markAsGuess), ...(isNumber && { isNumber }) };
}

export function markAsGuess(fragment: Fragment): Fragment {
  return fragment.kind === 'known' ? { ...fragment, isGuess: true } : fragment;
}

/** Returns the string if all its pieces are known, and otherwise undefined. */
export function toConstantString(value: Value): string | undefined {
  if (value.kind !== 'text') return undefined;
  const known = value.fragments.flatMap((fragment) => (fragment.kind === 'known' ? [fragment.value] : []));
  return known.length === value.fragments.length ? known.join('') : undefined;
}

export function fileContentsAsValue(file: SourceFile): Value {
  return { kind: 'text', fragments: [{ kind: 'known', value: file.source, file, start: 0 }] };
}
