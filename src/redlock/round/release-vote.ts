/** Reads the answers of release-v2.lua, as vote.ts does for votes. */
import { isError } from '../../base/error.ts';
import { textOf } from '../../client/reply-word.ts';

/** What one instance answered to a release. */
export type ReleaseVerdict = { readonly instance: string } & (
  | { readonly kind: 'released' }
  /** The lock was no longer there: it had expired. */
  | { readonly kind: 'gone' }
  | { readonly kind: 'down'; readonly cause: Error }
  /** The instance was never asked for the lock, because a quorum of others was enough. */
  | { readonly kind: 'not-asked' }
  /** There was no answer when the release was decided; the request is still on its way. */
  | { readonly kind: 'unanswered' }
);

/** How many resources were still held, from one answer of release-v2.lua; undefined if it has failed. */
export function releasedIn(answer: unknown): number | undefined {
  if (typeof answer === 'number') return answer;
  return Array.isArray(answer) && answer[0] === 'released' ? Number(answer[1]) : undefined;
}

/**
 * Reads such an answer.
 * @param resources how many resources the lock has
 */
export function readRelease(instance: string, answer: unknown, resources: number): ReleaseVerdict {
  const released = releasedIn(answer);
  if (released !== undefined) return { instance, kind: released === resources ? 'released' : 'gone' };
  if (isError(answer)) return { instance, kind: 'down', cause: answer };
  const text = Array.isArray(answer) ? textOf(answer[1]) : undefined;
  return { instance, kind: 'down', cause: new Error(text ?? 'unexpected answer') };
}

/** How many clients received the published release, from the same answer. */
export function listenersOf(answer: unknown): number {
  return Array.isArray(answer) && answer[0] === 'released' ? Number(answer[2] ?? 0) : 0;
}
