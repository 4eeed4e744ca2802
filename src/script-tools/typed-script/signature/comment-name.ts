/** Extracts parameter names from comments: `-- KEYS[1]  the bucket (a hash …)` gives the name `bucket`. */

/** A longer phrase is a description, and only its beginning becomes the name. */
const MAX_NAME_WORDS = 4;
/** Words that begin the explanatory part of a description. */
const CONNECTIVE_WORD_PATTERN =
  /^(?:that|which|whose|to|for|if|when|of|in|on|at|by|with|from|as|or|and|after|before|used|must)$/i;
const FILLER_WORD_PATTERN = /^(?:the|an?|is|are)$/i;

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
  const begin = '(?:^[- \\t*[=]*(?:(?:@\\w+|\\w+:|Input)[ \\t]+)?|[,;][ \\t]*(?:and[ \\t]+)?)';
  const type = '(?:(?:\\([^()\\n]*\\)|\\{[^{}\\n]*\\})[ \\t:=-]*)?';
  const element = `${begin}${list === 'ARGV' ? '(?:ARGV|args)' : list}\\[${position}\\][ \\t:=-]*${type}`;
  const found = new RegExp(`${element}([^(,.;:\\r\\n]*)`, 'im').exec(comments);
  const [text = ''] = found?.[1]?.split(/ [-–—] /) ?? [];
  const words =
    text.match(/[\p{L}_][\p{L}\p{N}_]*/gu)?.filter((word) => !FILLER_WORD_PATTERN.test(word)) ?? [];
  if (words.length === 0 || /\b(?:KEYS|ARGV)\b/.test(text)) return undefined;
  return (words.length <= MAX_NAME_WORDS ? words : shortenDescription(words)).join('_');
}

/** Shortens `number of tokens to take from the bucket` to `number of tokens`, and `time to wait for a job` to `time`. */
function shortenDescription(words: readonly string[]): readonly string[] {
  const end = words.findIndex(
    (word, i) => i > 0 && CONNECTIVE_WORD_PATTERN.test(word) && !(i === 1 && word === 'of'),
  );
  return words.slice(0, end < 0 ? MAX_NAME_WORDS : Math.min(end, MAX_NAME_WORDS));
}
