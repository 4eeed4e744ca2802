/** Describes a script's reply, for the terminal and for editors. */
import { FENCE_TAG_PREFIX } from '../../../base/fence/fenced-script.ts';
import { formatReceivedReply } from '../../../embedded/wire/format-reply.ts';
import type { ScriptDebugger } from '../../../script-tools/debugger/script-debugger.ts';

/** Leaves out the tag and the array in which a fence wraps the reply. */
export function describeScriptReply({ reply = null, context: { resp = 2 } }: ScriptDebugger): string {
  const [tag, wrapped] = Array.isArray(reply) ? reply : [];
  const isFenced = typeof tag === 'string' && tag.startsWith(FENCE_TAG_PREFIX) && Array.isArray(wrapped);
  const own = isFenced ? (wrapped[0] ?? null) : reply;
  return `The script returned: ${formatReceivedReply(own, resp)}`;
}
