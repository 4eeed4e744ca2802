/** The words after a script on the command line, in the form of redis-cli --eval: keys, a comma, arguments. */
import { type ByteString, fromText } from '../../base/bytes.ts';

export interface ScriptWords {
  readonly keys: readonly ByteString[];
  readonly args: readonly ByteString[];
}

/** Words before the comma are keys, words after it are arguments. Warns of a comma that is part of a word. */
export function splitWords(words: readonly string[]): ScriptWords {
  const comma = words.indexOf(',');
  const attached = comma < 0 ? words.find((word) => /.,$/.test(word)) : undefined;
  if (attached !== undefined)
    console.error(
      `Warning: "${attached}" is taken for a key. The comma after the keys stands alone: ${attached.slice(0, -1)} ,`,
    );
  const keys = comma < 0 ? words : words.slice(0, comma);
  const args = comma < 0 ? [] : words.slice(comma + 1);
  return { keys: keys.map(fromText), args: args.map(fromText) };
}
