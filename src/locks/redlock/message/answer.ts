/**
 * Parses script replies. A reply has one line per request: either the granted token, or a keyword followed by named
 * fields (`held left_ms=500 counter=1795706613003`). A keyword with a single number, such as `released 1`, doesn't name it.
 *
 * A flat string costs the server half as much time as nested arrays, for which it allocates 16 KiB blocks. In the
 * common case, where every request gets exactly the result that it expected (see `Request.expectedAnswer`), the reply is just
 * the number of requests. That saves the buffer that clients allocate for each string reply.
 */
import { textOf } from '../../../client/normalise-reply.ts';

/** The answer to one request: a number, or a keyword followed by its fields. */
export type ScriptAnswer = number | readonly string[];

/** The error message after this keyword is a single field, even if it contains spaces. */
const ERROR_REPLY_PREFIX = 'broken ';
const INTEGER_PATTERN = /^\d+$/;

/**
 * Splits a reply into one answer per request. Returns undefined if the reply is malformed. Integers may arrive as
 * strings or bigints, depending on the client.
 * @param expected the expected answer to each request, which applies if the reply is just the number of requests
 */
export function parseAnswers(
  reply: unknown,
  expected: readonly number[],
): readonly ScriptAnswer[] | undefined {
  const text = typeof reply === 'number' || typeof reply === 'bigint' ? String(reply) : textOf(reply);
  if (text === String(expected.length)) return expected;
  const lines = text?.split('\n');
  return lines?.length === expected.length ? lines.map(parseAnswer) : undefined;
}

/** Whether an answer begins with this keyword. */
export function hasKeyword(answer: unknown, keyword: string): answer is readonly string[] {
  return Array.isArray(answer) && answer[0] === keyword;
}

/** Returns the value of an answer's field `name=value`, if it has that field. */
export function findField(answer: readonly unknown[], name: string): string | undefined {
  for (let i = 1; i < answer.length; i++) {
    const word = answer[i];
    if (typeof word === 'string' && word[name.length] === '=' && word.startsWith(name))
      return word.slice(name.length + 1);
  }
  return undefined;
}

/** Returns NaN if the answer lacks the field. */
export function findNumber(answer: readonly unknown[], name: string): number {
  return Number(findField(answer, name) || Number.NaN);
}

function parseAnswer(line: string): ScriptAnswer {
  if (INTEGER_PATTERN.test(line)) return Number(line);
  return line.startsWith(ERROR_REPLY_PREFIX)
    ? [ERROR_REPLY_PREFIX.trimEnd(), line.slice(ERROR_REPLY_PREFIX.length)]
    : line.split(' ');
}
