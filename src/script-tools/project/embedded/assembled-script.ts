/** Joins the pieces of an embedded script, and maps between its offsets and positions in the user's files. */
import {
  type DynamicFragment,
  type FilePlace,
  type Fragment,
  filePositionToIndex,
  findLastAtOrBefore,
  indexToFileOffset,
} from './text.ts';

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

export function assembleScript(pieces: readonly Fragment[], fill: PlaceholderFiller): AssembledScript {
  const starts: number[] = [];
  let text = '';
  pieces.forEach((piece, i) => {
    starts.push(text.length);
    const next = pieces[i + 1];
    text +=
      piece.kind === 'known' ? piece.value : fill(piece, text, next?.kind === 'known' ? next.value : '');
  });
  const indexAt = (offset: number): number =>
    Math.max(
      0,
      findLastAtOrBefore(starts, offset, (start) => start),
    );
  const fragmentAt = (offset: number): Fragment => pieces[indexAt(offset)]!;
  const positionOf = (offset: number): FilePlace => {
    const piece = fragmentAt(offset);
    const at = offset - starts[indexAt(offset)]!;
    return piece.file.positionOf(piece.kind === 'known' ? indexToFileOffset(piece, at) : piece.offset);
  };
  const offsetAt = (place: FilePlace): number | undefined => {
    for (const [i, piece] of pieces.entries()) {
      const index = piece.kind === 'known' ? filePositionToIndex(piece, place) : undefined;
      if (index !== undefined) return starts[i]! + index;
    }
    return undefined;
  };
  return { text, fragmentAt, positionOf, offsetAt };
}
