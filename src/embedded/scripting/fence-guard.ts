/** Locates a fence's guard in compiled code, so that coverage and profiles only count the user's instructions. */
import { hasGuard } from '../../base/fence/fenced-script.ts';
import type { Proto } from '../../vm/code/proto.ts';

/** Returns the first instruction that the user wrote. The guard is one block, which ends with its first variable's scope. */
export function firstUserPcOf({ lineDefined, chunk, locals }: Proto): number {
  return lineDefined === 0 && hasGuard(chunk.text) ? (locals[0]?.end ?? 0) : 0;
}
