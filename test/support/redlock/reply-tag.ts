/** For tests that send, fake or inspect calls of the lock scripts, whose last argument is a tag that the reply repeats. */
import type { Script } from '../../../src/client/transport/script.ts';
import { removeTag } from '../../../src/locks/redlock/message/reply-tag.ts';

export const TAG = 500_000_000_000_000;

/** The scripts of redlock 5, and of tidelock before 0.11, have no tag. */
export function takesTag({ source }: Pick<Script, 'source'>): boolean {
  return /local function (take_tag|tagged)\(/.test(source);
}

/** Specifies how a script tags its reply to a call with these arguments. */
export function tagReply(args: readonly string[], reply: unknown): number | string {
  return typeof reply === 'number' ? Number(args.at(-1)) + reply : `${args.at(-1)} ${reply}`;
}

/** @throws Error if the reply lacks the tag */
export function untag(reply: unknown, tag: number | string = TAG): number | string {
  const untagged = removeTag(reply, Number(tag));
  if (untagged === undefined) throw new Error(`the reply lacks its tag: ${reply}`);
  return untagged;
}
