/** Generates small programs that read and write the same keys, for property-based tests of the race explorer. */
import * as fc from 'fast-check';
import type { Redis } from 'ioredis';

/** A request's arguments. Several requests in a transaction are separated by `;`. */
export type Request = readonly string[];
export type Program = () => Generator<Request, unknown, unknown>;

export const KEYS = ['x', 'y', 'list'];

/**
 * Generates one step of a program. A transaction after WATCH may be aborted. The last two kinds depend on what the
 * previous step read.
 */
const step = fc.constantFrom<(seen: unknown) => Request>(
  () => ['GET', 'x'],
  () => ['SET', 'x', '7'],
  () => ['INCR', 'x'],
  () => ['SET', 'y', '1', 'NX'],
  () => ['DEL', 'y'],
  () => ['RPUSH', 'list', 'a'],
  () => ['LPOP', 'list'],
  () => ['INCR', 'x', ';', 'RPUSH', 'list', 't'],
  () => ['DEL', 'x', ';', 'SET', 'y', '3'],
  () => ['WATCH', 'x'],
  () => ['EVAL', "return redis.call('GET', 'y') and redis.call('INCR', 'x')", '0'],
  (seen) => ['SET', 'x', String((Number(seen) || 0) + 1)],
  (seen) => (seen === null ? ['SET', 'y', '2'] : ['RPUSH', 'list', 'b']),
);

export const program = fc.array(step, { minLength: 1, maxLength: 3 }).map(
  (steps): Program =>
    function* () {
      let seen: unknown;
      for (const each of steps) seen = yield each(seen);
      return seen;
    },
);

/** Splits a step into its requests. */
export function requestsOf(request: Request): readonly Request[] {
  const at = request.indexOf(';');
  return at < 0 ? [request] : [request.slice(0, at), ...requestsOf(request.slice(at + 1))];
}

/** Turns a program into a caller that uses a Redis client. */
export const asCaller = (start: Program) => async (redis: Redis) => {
  const own = start();
  let at = own.next();
  while (at.done !== true) at = own.next(await send(redis, requestsOf(at.value)));
  return at.value;
};

/** Returns the last reply. */
async function send(redis: Redis, requests: readonly Request[]): Promise<unknown> {
  if (requests.length === 1) return redis.call(...(requests[0] as [string]));
  const replies = await redis.multi(requests.map((args) => ['call', ...args])).exec();
  return replies?.at(-1)?.[1] ?? null;
}
