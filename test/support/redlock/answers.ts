/** Reads the replies of the lock scripts as words, for tests that compare them with a specification. */
import { AS_REQUESTED, parseReplies } from '../../../src/locks/redlock/message/answer.ts';

/** Returns the words of each answer. A grant begins with `granted`, and `usual` is the meaning of the shorthand. */
export function wordsOf(
  reply: unknown,
  usual: readonly (readonly string[])[],
): readonly (readonly string[])[] {
  const result = typeof reply === 'number' ? reply : String(reply);
  const batch = usual.map((words) => ({
    request: { parse: (answer: readonly string[]) => (answer === AS_REQUESTED ? words : answer) },
  }));
  return parseReplies(batch, result).map((each) => {
    if ('cause' in each) return ['broken', each.cause.message];
    return /^\d+$/.test(each[0] ?? '') ? ['granted', ...each] : each;
  });
}
