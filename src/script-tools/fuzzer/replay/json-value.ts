/** Finds the values in a JSON text, so that one can be replaced while every other byte stays the same. */
import { type ByteString, bytes } from '../../../base/bytes.ts';

export interface JsonValue {
  readonly kind: 'string' | 'number' | 'array' | 'object' | 'literal';
  /** The property that holds the value, or its array. Empty at the top level. */
  readonly name: string;
  /** The value's position, such as `items[0].id`. Empty for the whole text. */
  readonly path: string;
  readonly text: string;
  readonly start: number;
}

interface OpenContainer extends Omit<JsonValue, 'text'> {
  /** The name of the property that is being read. */
  key: string | undefined;
  length: number;
}

const TOKEN_PATTERN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[[\]{}]|[^\s[\]{}:,"]+/g;
const MAX_JSON_BYTES = 1_000_000;
/** Later elements of an array, and more deeply nested values, resemble those before them. */
const MAX_ELEMENTS = 2;
const MAX_DEPTH = 8;

/** Returns the values of a JSON object, array or string, each after those that it contains. Other text has none. */
export function listJsonValues(json: string): readonly JsonValue[] {
  if (!isJson(json)) return [];
  const values: JsonValue[] = [];
  const open: OpenContainer[] = [];
  const add = (value: Omit<JsonValue, 'text'>, end: number): void => {
    const isSkipped =
      open.length > MAX_DEPTH || open.some(({ kind, length }) => kind === 'array' && length > MAX_ELEMENTS);
    const { kind, name, path, start } = value;
    if (!isSkipped) values.push({ kind, name, path, start, text: json.slice(start, end) });
  };
  for (const { 0: token, index: start } of json.matchAll(TOKEN_PATTERN)) {
    const parent = open.at(-1);
    if (token === ']' || token === '}') add(open.pop() as OpenContainer, start + 1);
    else if (parent?.kind === 'object' && parent.key === undefined) parent.key = token.slice(1, -1);
    else {
      const value = { kind: kindOf(token), start, ...takeNextPlace(parent) };
      if (token === '[' || token === '{') open.push({ ...value, key: undefined, length: 0 });
      else add(value, start + token.length);
    }
  }
  return values;
}

export function replaceJsonValue(json: string, { start, text }: JsonValue, replacement: string): ByteString {
  return bytes(json.slice(0, start) + replacement + json.slice(start + text.length));
}

/** Identifies JSON texts of the same kind, by the names of their properties. Undefined if the text isn't JSON. */
export function jsonShapeOf(json: string): string | undefined {
  const names = listJsonValues(json).map(({ name }) => name);
  return names.length === 0 ? undefined : [...new Set(names)].sort().join();
}

function isJson(text: string): boolean {
  if (!/^[[{"]/.test(text) || text.length > MAX_JSON_BYTES) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function kindOf(token: string): JsonValue['kind'] {
  if (token === '[' || token === '{') return token === '[' ? 'array' : 'object';
  if (token.startsWith('"')) return 'string';
  return /^[-\d]/.test(token) ? 'number' : 'literal';
}

function takeNextPlace(parent: OpenContainer | undefined): Pick<JsonValue, 'name' | 'path'> {
  if (parent === undefined) return { name: '', path: '' };
  const { key, name, path } = parent;
  parent.key = undefined;
  if (key === undefined) return { name, path: `${path}[${parent.length++}]` };
  return { name: key, path: path === '' ? key : `${path}.${key}` };
}
