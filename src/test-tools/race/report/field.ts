/**
 * Finds the field in which two formatted values differ. The values resemble JSON, but may contain bare words and masks such
 * as `<time>`, so they are split rather than parsed.
 */

/** The names and indexes that lead to a field, such as `['items', '0', 'price']`. */
export type FieldPath = readonly string[];

/** An array up to this length is easier to read as a whole. */
const MAX_SHORT_ARRAY_LENGTH = 40;
const TOKEN_PATTERN = /"(?:[^"\\]|\\.)*"?|[^"]/gs;
const ENTRY_PATTERN = /^(?:"((?:[^"\\]|\\.)*)": ?|([^\s"'[{]\S*): )(.*)$/s;

/** Returns the paths of the innermost fields that differ. The path is empty if the values only differ as a whole. */
export function listDifferingFields(
  one: string | undefined,
  other: string | undefined,
): readonly FieldPath[] {
  if (one === other) return [];
  const [ones, others] = [splitFields(one), splitFields(other)];
  if (ones === undefined || others === undefined) return [[]];
  const paths = [...new Set([...ones.keys(), ...others.keys()])].flatMap((name) =>
    listDifferingFields(ones.get(name), others.get(name)).map((path) => [name, ...path]),
  );
  return paths.length > 0 ? paths : [[]];
}

export function readField(text: string | undefined, path: FieldPath): string | undefined {
  return path.reduce((value, name) => splitFields(value)?.get(name), text);
}

function splitFields(text = ''): ReadonlyMap<string, string> | undefined {
  const [, status, body = ''] = /^HTTP (\d+) ?(.*)/s.exec(text) ?? [];
  if (status !== undefined) return new Map(Object.entries({ status, body }));
  const [, bracket, inside = ''] = /^'?([[{])(.*)[\]}]'?$/s.exec(text) ?? [];
  if (bracket === undefined || (bracket === '[' && text.length <= MAX_SHORT_ARRAY_LENGTH)) return undefined;
  const items = splitAtCommas(inside);
  if (bracket === '[') return new Map(items.map((item, at) => [String(at), item]));
  const entries = items.map((item) => ENTRY_PATTERN.exec(item));
  if (entries.includes(null)) return undefined;
  return new Map(entries.map((entry) => [entry?.[1] ?? entry?.[2] ?? '', entry?.[3] ?? '']));
}

function splitAtCommas(text: string): readonly string[] {
  const items = [''];
  let depth = 0;
  for (const token of text.match(TOKEN_PATTERN) ?? []) {
    depth += Number(token === '[' || token === '{') - Number(token === ']' || token === '}');
    if (token === ',' && depth === 0) items.push('');
    else items[items.length - 1] += token;
  }
  return text === '' ? [] : items.map((item) => item.trim());
}
