/** Finds the generated IDs in an outcome: the labels of random IDs and new rows, and the numbers that may be serial IDs. */
import { mapOutcomeValues, type Outcome } from './outcome.ts';

/**
 * Matches a label, the name of a JSON or hash field, a positive integer, or a brace. The random IDs of `setup` have no caller's
 * letter, and don't match: they must keep their labels, because the rows that they identify may not be in the outcome.
 */
const TOKEN_PATTERN =
  /<(?:random [a-z]|new )[^<>]*>|"(\w+)\\*":|^(\w+): |(?<![\w.<])[1-9]\d*(?![\w>]|\.\d)|[{}]/g;
const ID_NAME_PATTERN = /(\b|_)(ids?|IDS?)$|[a-z]I[dD]s?$/;
const PATH_PREFIX_PATTERN = /(?<![a-z])[a-z]+[/:]$/i;
const MAX_PREFIX_LENGTH = 30;
const VARIABLE_PATTERN = /<[^<>]*>|\d+/g;

/** The position of a number that is a caller's whole result. */
export const WHOLE_RESULT = 'result';

export interface IdToken {
  readonly text: string;
  /** For a number: its field, path or key. All numbers in one position are IDs of the same table, or none is. */
  readonly position?: string;
}

/** A row, a key or one of its members, a write or a result. Its shape is its text without the tokens. */
export interface TokenItem {
  readonly shape: string;
  readonly tokens: readonly IdToken[];
}

type Part = readonly [text: string, location: string];
type Replace = (token: IdToken) => string;

/** @param findGroup returns the same number for callers that may swap their results */
export function listTokenItems(
  outcome: Outcome,
  findGroup: (caller: number) => number,
): readonly TokenItem[] {
  const toItem = (kind: string, ...parts: readonly Part[]): TokenItem => {
    const tokens: IdToken[] = [];
    const texts = parts.map((part) => replaceInPart(outcome, part, (token) => `\0${tokens.push(token)}`));
    return { shape: `${kind} ${texts}`, tokens };
  };
  return [
    ...outcome.rowChanges.map(({ table, countDelta, values }) =>
      toItem(
        `${table} ${countDelta}`,
        ...Object.entries(values).map(([column, text]): Part => [text, `${table}.${column}`]),
      ),
    ),
    ...[...outcome.data].flatMap(([name, { members, text = '' }]) =>
      (members ?? [text]).map((each) => toItem('key', [name, 'key'], [each, name])),
    ),
    ...outcome.writes.map(({ text }) => toItem('write', [text, 'write'])),
    ...outcome.results.flatMap((text, caller) =>
      text ? toItem(`${findGroup(caller)}`, [text, 'result']) : [],
    ),
    ...outcome.resultDetails.flatMap((details, caller) =>
      Object.entries(details).map(([name, text]) => toItem(`${findGroup(caller)} ${name}`, [text, name])),
    ),
  ].filter(({ tokens }) => tokens.length > 0);
}

export function replaceIdTokens(outcome: Outcome, replace: Replace): Outcome {
  return mapOutcomeValues(outcome, (text, location) => replaceInPart(outcome, [text, location], replace));
}

function replaceInPart({ serialIds }: Outcome, part: Part, replace: Replace): string {
  const [text, location] = part;
  const hasNumbers = serialIds.labelsByTable.size > 0 && !serialIds.normalisedColumns.has(location);
  const path = [location.replace(VARIABLE_PATTERN, '*')];
  return text.replace(TOKEN_PATTERN, (all, jsonField?: string, hashField?: string, at = 0) => {
    if (all.startsWith('<')) return replace({ text: all });
    if (all === '{') path.push('');
    else if (all === '}') path.length = Math.max(1, path.length - 1);
    else if (jsonField ?? hashField)
      path.splice(Math.max(1, path.length - 1), 1, jsonField ?? hashField ?? '');
    else if (hasNumbers) {
      const position = findPosition(part, path, at);
      if (position !== undefined) return replace({ text: all, position });
    }
    return all;
  });
}

/** A serial ID looks like an amount or a count, so a number can only be one in a key, a path, a field named like an ID, or as a whole result. */
function findPosition([text, location]: Part, path: readonly string[], at: number): string | undefined {
  if (location === 'key') {
    const before = text.slice(0, at);
    // The name begins with the number of its database.
    return at === 0 ? undefined : `key ${before.replace(VARIABLE_PATTERN, '*')}`;
  }
  if (location === 'result' && /^"?\d+"?$/.test(text)) return WHOLE_RESULT;
  const prefix = PATH_PREFIX_PATTERN.exec(text.slice(Math.max(0, at - MAX_PREFIX_LENGTH), at))?.[0];
  if (prefix !== undefined) return `${path} ${prefix}`;
  return text[at - 1] !== '-' && ID_NAME_PATTERN.test(path.at(-1) ?? '') ? `${path}` : undefined;
}
