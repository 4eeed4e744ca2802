/** Extracts parameter names from comments: `-- KEYS[1]  the bucket (a hash …)` gives the name `bucket`. */

/** A phrase with more words than this is a description, not a name. */
const MAX_WORDS = 3;
const FILLERS = /^(?:the|an?|is|are)$/i;

/**
 * Returns the name that the comments give to a key or argument, with `_` between its words. `comments` is the text of
 * all comments in the script.
 */
export function nameInComments(
  comments: string,
  list: 'KEYS' | 'ARGV',
  position: number,
): string | undefined {
  // `KEYS[n]` or `ARGV[n]` must start a line or follow another description, as in `KEYS[1] the bucket, KEYS[2] the
  // queue`.
  const begin = '(?:^[-\\s*[=]*(?:(?:@\\w+|\\w+:|Input)[ \\t]+)?|[,;][ \\t]*(?:and[ \\t]+)?)';
  const type = '(?:(?:\\([^()\\n]*\\)|\\{[^{}\\n]*\\})[ \\t:=-]*)?';
  const element = `${begin}${list}\\[${position}\\][ \\t:=-]*${type}`;
  const found = new RegExp(`${element}([^(,.;:\\r\\n]*)`, 'im').exec(comments);
  const [text = ''] = found?.[1]?.split(/ [-–—] /) ?? [];
  const words = text.match(/[\p{L}_][\p{L}\p{N}_]*/gu)?.filter((word) => !FILLERS.test(word)) ?? [];
  const isName = words.length > 0 && words.length <= MAX_WORDS && !/\b(?:KEYS|ARGV)\b/.test(text);
  return isName ? words.join('_') : undefined;
}
