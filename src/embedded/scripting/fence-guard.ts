/** Locates a fence's guard in compiled code, so that coverage and profiles only count the user's instructions. */
import { hasGuard, hasTail } from '../../base/fence/fenced-script.ts';
import type { Proto } from '../../vm/code/proto.ts';

/** Returns the first instruction that the user wrote. A guard without a tail ends with its first variable's scope. */
export function firstUserPcOf({ lineDefined, chunk, locals, code }: Proto): number {
  if (lineDefined !== 0 || !hasGuard(chunk.text)) return 0;
  return hasTail(chunk.text) ? code.length : (locals[0]?.end ?? 0);
}

/** Whether this is the function in which a fence has wrapped the user's script. */
export function isFencedBody({ indexInChunk, chunk }: Proto): boolean {
  return indexInChunk === 1 && hasTail(chunk.text);
}
