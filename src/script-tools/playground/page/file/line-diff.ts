/** Compares two versions of a script, line by line. */
import { diffArrays } from 'diff';
import type { Edits } from '../../protocol.ts';

/** Myers's algorithm takes up to the number of lines times this. Texts that differ more count as replaced. */
const MAX_EDITS = 1000;

export interface DiffPart {
  /** One or more whole lines. */
  readonly text: string;
  /** The only version that contains them, or undefined if both do. */
  readonly side: 'old' | 'new' | undefined;
}

export function diffLines(oldText: string, newText: string): readonly DiffPart[] {
  const parts = diffArrays(oldText.split(/^/m), newText.split(/^/m), { maxEditLength: MAX_EDITS }) ?? [
    { value: [oldText], removed: true, added: false },
    { value: [newText], removed: false, added: true },
  ];
  return parts.map(({ value, added, removed }) => ({
    text: value.join(''),
    side: removed ? 'old' : added ? 'new' : undefined,
  }));
}

/** Returns the edits that turn one text into the other. */
export function listEdits(oldText: string, newText: string): Edits {
  let offset = 0;
  return diffLines(oldText, newText).flatMap(({ text, side }) => {
    const start = offset;
    if (side !== 'new') offset += text.length;
    return side === undefined ? [] : { start, end: offset, text: side === 'new' ? text : '' };
  });
}
