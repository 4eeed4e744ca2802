/** Recognises the two elements of a TIME reply in a syntax tree. */
import { requestIn, textOf, traceValue } from './request.ts';
import type { Expression } from './tree.ts';

export const isTimeReply = (e: Expression): boolean => requestIn(traceValue(e))?.name === 'time';

export function timePartOf(e: Expression | undefined): 'seconds' | 'microseconds' | undefined {
  const source = e && traceValue(e);
  if (source?.kind !== 'index' || !isTimeReply(source.object)) return undefined;
  const position = textOf(source.key);
  return position === '1' ? 'seconds' : position === '2' ? 'microseconds' : undefined;
}
