/** Shortens long values without cutting off the part in which they differ from each other. */

const MAX_EXCERPT_LENGTH = 140;

/** Keeps the start of `text`, and the place where it first differs from the most similar of `others`. */
export function excerpt(text: string, others: readonly string[], maxLength = MAX_EXCERPT_LENGTH): string {
  if (text.length <= maxLength) return text;
  const [headLength, contextLength] = [Math.floor(maxLength / 2.8), Math.floor(maxLength / 5.6)];
  const differsAt = Math.max(
    0,
    ...others.filter((other) => other !== text).map((other) => commonPrefixLength(text, other)),
  );
  if (differsAt < maxLength - contextLength) return `${text.slice(0, maxLength)}…`;
  const from = differsAt - contextLength;
  const to = from + maxLength - headLength;
  return `${text.slice(0, headLength)}…${text.slice(from, to)}${to < text.length ? '…' : ''}`;
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
