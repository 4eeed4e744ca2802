/** A loop without an end: the server answers nobody else meanwhile. */
import { error, type Report } from '../finding/rule.ts';
import type { Expression, Loop } from '../syntax/tree.ts';

export const ENDLESS_LOOP = error('an infinite loop, which blocks the server');

/** `cursor`: the comparison at which the loop should end, if it has always the same result. */
export function reportEndlessLoop(loop: Loop, cursor: Expression | undefined, report: Report): void {
  const advice = cursor && ": a string never equals a number, and a cursor is '0' at its end";
  report('endless-loop', (cursor ?? loop).at, `this loop never ends${advice ?? ''}`);
}
