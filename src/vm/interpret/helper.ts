/**
 * Picks the functions of a library that skip the interpreter. A closure that starts out interpreted must keep its
 * identity, so it forwards to its compiled form for as long as it lives. That doubles the cost of a short call.
 */
import { argA, argBx, OP, opOf, type Proto } from '../code/proto.ts';

const MAX_HELPER_INSTRUCTIONS = 100;

/** Lists the nested functions that are small or call themselves, and their own helpers in turn. */
export function listHelpers({ code, children }: Proto): readonly Proto[] {
  const helpers: Proto[] = [];
  code.forEach((instruction) => {
    if (opOf(instruction) !== OP.CLOSURE) return;
    const child = children[argBx(instruction)]!;
    const isRecursive = child.upvalues.some(({ inStack, index }) => inStack && index === argA(instruction));
    if (isRecursive || child.code.length <= MAX_HELPER_INSTRUCTIONS)
      helpers.push(child, ...listHelpers(child));
  });
  return helpers;
}
