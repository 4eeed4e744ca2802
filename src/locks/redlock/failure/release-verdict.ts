/** Parses the replies of release.lua. */
import { isError } from '../../../base/error.ts';
import { textOf } from '../../../client/normalise-reply.ts';
import { findField, findNumber, hasKeyword } from '../message/answer.ts';

/** One server's reply to a release, with the server's name in `instance`. */
export type ReleaseVerdict = { readonly instance: string } & (
  | { readonly kind: 'released' }
  /** The server no longer had the lock, usually because it had expired. */
  | { readonly kind: 'gone' }
  | { readonly kind: 'down'; readonly cause: Error }
  /** The server was never asked for the lock, because the others already formed a quorum. */
  | { readonly kind: 'not-asked' }
  /** No reply had arrived when `release()` resolved. The request is still in flight. */
  | { readonly kind: 'unanswered' }
);

/** Returns how many resources an instance released, or undefined if the release failed. */
export function countReleased(answer: unknown): number | undefined {
  if (typeof answer === 'number') return answer;
  return Array.isArray(answer) && answer[0] === 'released' ? Number(answer[1]) : undefined;
}

/**
 * Converts an instance's reply into a ReleaseVerdict.
 * @param resources how many resources the lock has
 */
export function parseReleaseVerdict(instance: string, answer: unknown, resources: number): ReleaseVerdict {
  const released = countReleased(answer);
  if (released !== undefined) return { instance, kind: released === resources ? 'released' : 'gone' };
  if (isError(answer)) return { instance, kind: 'down', cause: answer };
  const text = Array.isArray(answer) ? textOf(answer[1]) : undefined;
  return { instance, kind: 'down', cause: new Error(text ?? 'unexpected answer') };
}

/** Returns how many subscribers received the published release. */
export function countSubscribers(answer: unknown): number {
  return hasKeyword(answer, 'released') ? Number(findField(answer, 'subscribers') ?? 0) : 0;
}

/** The state of a server that no longer had the lock that it was asked to release. */
export interface MissingLock {
  /** The token of the present holder, or 0. */
  readonly holderToken: number;
  /** The resource's own fencing counter, or 0 if it has none. */
  readonly counter: number;
  /** `open` if the server grants locks, `empty` if it has no record, or else `paused`. */
  readonly server: string;
}

export function parseMissingLock(answer: unknown): MissingLock | undefined {
  if (!hasKeyword(answer, 'released')) return undefined;
  const server = findField(answer, 'server');
  if (server === undefined) return undefined;
  return {
    holderToken: findNumber(answer, 'holder_token'),
    counter: findNumber(answer, 'counter'),
    server,
  };
}
