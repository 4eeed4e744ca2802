/**
 * Parses the reply notation used in the command table, such as `string?`, `OK` or `string? | string[] with count`.
 *
 * - The basic types are `integer`, `double` and `string`. `decimal` is a number that is sent as a string even in RESP3.
 *   `OK` and `status(none|list)` are status replies, and `map` maps strings to strings.
 * - `[string double]` is a tuple, and `string|double` is a union.
 * - Suffixes: `?` means nullable, `[]` an array, `[n]` an array with one element per argument, and `[*]` an array that
 *   can be as large as the stored value.
 * - `with GET NX` marks the reply to requests that include one of these options or optional arguments.
 * - `other` is a reply whose shape isn't specified. Every reply that can be nil must have a `?`, if only as `other?`,
 *   because the linter relies on it.
 */
export type ReplyShape =
  | { readonly kind: 'integer' | 'double' | 'string' | 'decimal' | 'map' | 'other' }
  | { readonly kind: 'status'; readonly statuses: readonly string[] }
  | { readonly kind: 'tuple' | 'choice'; readonly shapes: readonly ReplyShape[] }
  | { readonly kind: 'optional'; readonly shape: ReplyShape }
  | { readonly kind: 'list'; readonly element: ReplyShape; readonly length: ListLengthKind };

/** Whether an array's length is set by the request (`given`), grows with the data (`unbounded`), or neither (`any`). */
export type ListLengthKind = 'given' | 'unbounded' | 'any';

/** One of the possible reply shapes of a command. */
export interface ReplyCase {
  readonly shape: ReplyShape;
  /** The options that select this reply. Empty for the default reply, which is listed first. */
  readonly triggerOptions: readonly string[];
}

const SIMPLE_KINDS = ['integer', 'double', 'string', 'decimal', 'map', 'other'] as const;
const LIST_LENGTH_BY_SUFFIX: Readonly<Record<string, ListLengthKind>> = {
  '[]': 'any',
  '[n]': 'given',
  '[*]': 'unbounded',
};

export function parseReplyNotation(text: string): readonly ReplyCase[] {
  return text.split(' | ').map((each) => {
    const [form = '', options] = each.split(' with ');
    return { shape: parseReplyShape(form), triggerOptions: options?.split(' ') ?? [] };
  });
}

function parseReplyShape(text: string): ReplyShape {
  const kind = SIMPLE_KINDS.find((known) => known === text);
  if (kind !== undefined) return { kind };
  if (text.endsWith('?')) return { kind: 'optional', shape: parseReplyShape(text.slice(0, -1)) };
  const list = /^(.+)(\[[n*]?\])$/.exec(text);
  if (list !== null)
    return {
      kind: 'list',
      element: parseReplyShape(list[1]!),
      length: LIST_LENGTH_BY_SUFFIX[list[2]!]!,
    };
  if (text.startsWith('['))
    return { kind: 'tuple', shapes: text.slice(1, -1).split(' ').map(parseReplyShape) };
  const status = text === 'OK' ? text : /^status\((.+)\)$/.exec(text)?.[1];
  if (status !== undefined) return { kind: 'status', statuses: status.split('|') };
  if (text.includes('|')) return { kind: 'choice', shapes: text.split('|').map(parseReplyShape) };
  throw new Error(`unknown reply type: ${text}`);
}
