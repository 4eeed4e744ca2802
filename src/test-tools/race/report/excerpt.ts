/** Shortens long values without cutting off the part in which they differ from each other. */

const MAX_EXCERPT_LENGTH = 140;
const EXCERPT_HEAD_LENGTH = 50;
/** The number of characters that an excerpt shows before the first character at which the values differ. */
const LEADING_CONTEXT_LENGTH = 25;

/** Keeps the start of `text`, and the place where it first differs from the most similar of `others`. */
export function excerpt(text: string, others: readonly string[]): string {
  if (text.length <= MAX_EXCERPT_LENGTH) return text;
  const differsAt = Math.max(
    0,
    ...others.filter((other) => other !== text).map((other) => commonPrefixLength(text, other)),
  );
  if (differsAt < MAX_EXCERPT_LENGTH - LEADING_CONTEXT_LENGTH) return `${text.slice(0, MAX_EXCERPT_LENGTH)}…`;
  const from = differsAt - LEADING_CONTEXT_LENGTH;
  const to = from + MAX_EXCERPT_LENGTH - EXCERPT_HEAD_LENGTH;
  return `${text.slice(0, EXCERPT_HEAD_LENGTH)}…${text.slice(from, to)}${to < text.length ? '…' : ''}`;
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
