/**
 * Splits a script's result into one answer for each request. An answer is a line: a keyword followed by named fields
 * (`held left_ms=500 counter=1795706613003`). A keyword with a single number, such as `released 1`, doesn't name it. The
 * script's module turns that answer into a typed reply.
 *
 * A flat string costs the server half as much time as nested arrays, for which it allocates 16 KiB blocks.
 */

/** The words of one line. */
export type Answer = readonly string[];

export interface ScriptReply {
  readonly kind: string;
}

/** Returns undefined for an answer that the script never gives. */
export type AnswerParser<Reply> = (answer: Answer) => Reply | undefined;

/** The reply to a request that has failed: the server is unreachable, has returned an error, or has answered nonsense. */
export interface Failure {
  readonly kind: 'down';
  readonly cause: Error;
}

/**
 * The answer to each request of a call whose result is just the number of its requests. Only acquire.lua and unlock.lua use
 * this shorthand, which saves the buffer that clients allocate for each string.
 */
export const AS_REQUESTED: Answer = ['as requested'];

const MAX_QUOTED_LENGTH = 80;

/** Returns the reply to each request of a call. If the call has failed, or has too many or too few answers, all of them fail. */
export function parseReplies<Reply>(
  batch: readonly { readonly request: { readonly parse: AnswerParser<Reply> } }[],
  result: number | string | Error,
): readonly (Reply | Failure)[] {
  if (result === batch.length) return batch.map(({ request }) => parseReply(request.parse, AS_REQUESTED));
  const lines = typeof result === 'string' ? result.split('\n') : [];
  if (lines.length === batch.length)
    return batch.map(({ request }, i) => parseReply(request.parse, lines[i]!.split(' ')));
  const cause = typeof result === 'object' ? result : unexpectedReplyError([result]);
  return batch.map(() => ({ kind: 'down', cause }));
}

function parseReply<Reply>(parse: AnswerParser<Reply>, answer: Answer): Reply | Failure {
  // A key contains something that is not a lock, and the rest of the line is Redis's error.
  if (answer[0] === 'broken') return { kind: 'down', cause: new Error(answer.slice(1).join(' ')) };
  return parse(answer) ?? { kind: 'down', cause: unexpectedReplyError(answer) };
}

/** Returns a parser for answers that mean no more than their keyword. */
export function parseKeywords<Kind extends string>(...kinds: readonly Kind[]): AnswerParser<{ kind: Kind }> {
  return ([keyword]) => kinds.map((kind) => ({ kind })).find(({ kind }) => kind === keyword);
}

/** Returns the value of an answer's field `name=value`, if it has that field. */
export function findField(answer: Answer, name: string): string | undefined {
  for (let i = 1; i < answer.length; i++) {
    const word = answer[i]!;
    if (word[name.length] === '=' && word.startsWith(name)) return word.slice(name.length + 1);
  }
  return undefined;
}

/** Returns NaN if the answer lacks the field. */
export function findNumber(answer: Answer, name: string): number {
  return Number(findField(answer, name) || Number.NaN);
}

/** Returns the error for a result that none of the scripts gives. */
export function unexpectedReplyError(result: unknown): Error {
  return new Error(
    `unexpected answer: ${String(JSON.stringify(result)).slice(0, MAX_QUOTED_LENGTH)}. The client must run tidelock's Lua scripts. If it is a fake ` +
      'or a mock, replace it with a client from tidelock/ioredis, which needs no server',
  );
}
