/**
 * What a command replies, read from its row: `string?`, `OK`, `string? | string[] with count`.
 *
 * - `integer`, `double` and `string` are what they say, `decimal` is a number that RESP3 has as a string, too. `OK` and
 *   `status(none|list)` are statuses, and `map` has strings under strings.
 * - `[string double]` is a list of just these, and `string|double` is one of them.
 * - Behind any of them, `?` means: or nothing. `[]` makes a list, `[n]` one with an element for each argument, and `[*]`
 *   one of all that a value has.
 * - `with GET NX` follows the reply to requests that have one of these options, or the argument that is not always there.
 *   `other` is one of which nothing is told.
 */
export type ReplyForm =
  | { readonly kind: 'integer' | 'double' | 'string' | 'decimal' | 'map' | 'other' }
  | { readonly kind: 'status'; readonly words: readonly string[] }
  | { readonly kind: 'tuple' | 'choice'; readonly forms: readonly ReplyForm[] }
  | { readonly kind: 'optional'; readonly form: ReplyForm }
  | { readonly kind: 'list'; readonly element: ReplyForm; readonly length: ListLength };

/** Given by the request, growing with the data, or neither. */
export type ListLength = 'given' | 'unbounded' | 'any';

/** One of the replies of a command. */
export interface ReplyCase {
  readonly form: ReplyForm;
  /** What requests have that get it; none for the usual one, which comes first. */
  readonly options: readonly string[];
}

const SIMPLE = ['integer', 'double', 'string', 'decimal', 'map', 'other'] as const;
const LENGTHS: Readonly<Record<string, ListLength>> = { '[]': 'any', '[n]': 'given', '[*]': 'unbounded' };

export function readReply(text: string): readonly ReplyCase[] {
  return text.split(' | ').map((each) => {
    const [form = '', options] = each.split(' with ');
    return { form: readForm(form), options: options?.split(' ') ?? [] };
  });
}

function readForm(text: string): ReplyForm {
  const kind = SIMPLE.find((known) => known === text);
  if (kind !== undefined) return { kind };
  if (text.endsWith('?')) return { kind: 'optional', form: readForm(text.slice(0, -1)) };
  const list = /^(.+)(\[[n*]?\])$/.exec(text);
  if (list !== null)
    return {
      kind: 'list',
      element: readForm(list[1] as string),
      length: LENGTHS[list[2] as string] as ListLength,
    };
  if (text.startsWith('[')) return { kind: 'tuple', forms: text.slice(1, -1).split(' ').map(readForm) };
  const status = text === 'OK' ? text : /^status\((.+)\)$/.exec(text)?.[1];
  if (status !== undefined) return { kind: 'status', words: status.split('|') };
  if (text.includes('|')) return { kind: 'choice', forms: text.split('|').map(readForm) };
  throw new Error(`the form of a reply is unknown: ${text}`);
}
