/** Joins the pieces of an embedded script, and maps between its offsets and positions in the user's files. */

import { type FilePlace, findLastAtOrBefore } from './source/file-position.ts';
import {
  type DynamicFragment,
  type Fragment,
  filePositionToIndex,
  indexToFileOffset,
} from './source/fragment.ts';

export interface AssembledScript {
  readonly text: string;
  /** Returns the piece that contains an offset. */
  fragmentAt(offset: number): Fragment;
  /**
   * Returns the file position of the character at an offset. For an unknown piece, that is the position of its
   * expression.
   */
  positionOf(offset: number): FilePlace;
  /** Returns the offset for a file position, or undefined if the position is outside the script. */
  offsetAt(place: FilePlace): number | undefined;
}

/** Returns the text to insert for an unknown piece, given the text before it and the next piece. */
export type PlaceholderFiller = (unknown: DynamicFragment, before: string, after: string) => string;

export function assembleScript(fragments: readonly Fragment[], fill: PlaceholderFiller): AssembledScript {
  const starts: number[] = [];
  let text = '';
  fragments.forEach((fragment, i) => {
    starts.push(text.length);
    const next = fragments[i + 1];
    text +=
      fragment.kind === 'known'
        ? fragment.value
        : fill(fragment, text, next?.kind === 'known' ? next.value : '');
  });
  const indexAt = (offset: number): number =>
    Math.max(
      0,
      findLastAtOrBefore(starts, offset, (start) => start),
    );
  const fragmentAt = (offset: number): Fragment => fragments[indexAt(offset)]!;
  const positionOf = (offset: number): FilePlace => {
    const fragment = fragmentAt(offset);
    const at = offset - starts[indexAt(offset)]!;
    return fragment.file.positionOf(
      fragment.kind === 'known' ? indexToFileOffset(fragment, at) : fragment.offset,
    );
  };
  const offsetAt = (place: FilePlace): number | undefined => {
    for (const [i, fragment] of fragments.entries()) {
      const index = fragment.kind === 'known' ? filePositionToIndex(fragment, place) : undefined;
      if (index !== undefined) return starts[i]! + index;
    }
    return undefined;
  };
  return { text, fragmentAt, positionOf, offsetAt };
}
