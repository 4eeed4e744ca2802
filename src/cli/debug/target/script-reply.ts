/** Describes a script's reply, for the terminal and for editors. */
import { FENCE_TAG_PREFIX } from '../../../base/fence/fenced-script.ts';
import type { Reply } from '../../../base/reply.ts';
import { formatReply } from '../../../embedded/wire/format-reply.ts';

/** Leaves out the tag and the array in which a fence wraps the reply. */
export function describeScriptReply(reply: Reply): string {
  const [tag, wrapped] = Array.isArray(reply) ? reply : [];
  const isFenced = typeof tag === 'string' && tag.startsWith(FENCE_TAG_PREFIX) && Array.isArray(wrapped);
  const own = isFenced ? (wrapped[0] ?? null) : reply;
  return `The script returned: ${formatReply(own, { raw: false }).trimEnd()}`;
}
