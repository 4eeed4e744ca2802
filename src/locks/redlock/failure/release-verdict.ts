/** Describes each server's reply to a release, for the caller. */
import type { Failure } from '../message/answer.ts';
import { countReleased, type ReleaseReply } from '../message/release-reply.ts';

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

/** @param resourceCount how many resources the lock has */
export function toReleaseVerdict(
  instance: string,
  reply: ReleaseReply | Failure,
  resourceCount: number,
): ReleaseVerdict {
  if (reply.kind === 'down') return { instance, kind: 'down', cause: reply.cause };
  return { instance, kind: countReleased(reply) === resourceCount ? 'released' : 'gone' };
}
