/**
 * Matches each reply to its call. If a client or a proxy mixes up replies, the result of the application's INCR could
 * otherwise count as a grant. So the last argument of a call is a *tag*, which its reply repeats (part/tag.lua). Errors have
 * no tag, but never count as a grant.
 *
 * A tag is a number, so that the usual reply is still an integer (see answer.ts).
 */
import { textOf, toNumber } from '../../../client/normalise-reply.ts';

/** Exceeds every integer reply, which is the number of requests in a call. */
const TAG_STEP = 256;
/** Tags have 15 digits, unlike counters, timestamps and fencing tokens, and are exact in a double. */
const MIN_TAG = 2 ** 48;
const RANDOM_HEX_DIGITS = 10;

/** Generates increasing tags. They start at a random number, because several lock clients may share a connection or a proxy. */
export class ReplyTags {
  #last: number;

  /** @param clientId random hex digits */
  constructor(clientId: string) {
    this.#last = MIN_TAG + TAG_STEP * (Number.parseInt(clientId.slice(0, RANDOM_HEX_DIGITS), 16) || 0);
  }

  next(): number {
    return (this.#last += TAG_STEP);
  }
}

/** Returns a call's last argument if it looks like a tag. Only for tools that display calls. */
export function findTag(args: readonly string[]): number | undefined {
  const tag = Number(args.at(-1));
  return tag >= MIN_TAG && tag % TAG_STEP === 0 ? tag : undefined;
}

/** Returns a reply without its tag, or undefined if it doesn't have this tag. Some clients return integers as strings. */
export function removeTag(reply: unknown, tag: number): number | string | undefined {
  if (typeof reply === 'number') return reply >= tag && reply < tag + TAG_STEP ? reply - tag : undefined;
  const text = textOf(reply) ?? '';
  const spaceAt = text.indexOf(' ');
  if (spaceAt < 0) return removeTag(toNumber(reply), tag);
  return Number(text.slice(0, spaceAt)) === tag ? text.slice(spaceAt + 1) : undefined;
}
