/** Puts the pieces of a text together, and says where in the user's files each character of it stands. */
import { type FilePlace, indexIn, lastUpTo, offsetIn, type Piece, type Unknown } from './text.ts';

export interface Assembled {
  readonly text: string;
  /** The piece that has this offset of the text. */
  pieceAt(offset: number): Piece;
  /** Where the character at this offset stands, or the expression that gives it. */
  placeOf(offset: number): FilePlace;
  /** The offset in the text of a place in a file; undefined if it is not a part of the text. */
  offsetAt(place: FilePlace): number | undefined;
}

/** What a program puts into a text at an unknown place; it gets the text before it and the next piece. */
export type Fill = (unknown: Unknown, before: string, after: string) => string;

export function assemble(pieces: readonly Piece[], fill: Fill): Assembled {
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
      lastUpTo(starts, offset, (start) => start),
    );
  const pieceAt = (offset: number): Piece => pieces[indexAt(offset)] as Piece;
  const placeOf = (offset: number): FilePlace => {
    const piece = pieceAt(offset);
    const at = offset - (starts[indexAt(offset)] as number);
    return piece.file.placeOf(piece.kind === 'known' ? offsetIn(piece, at) : piece.offset);
  };
  const offsetAt = (place: FilePlace): number | undefined => {
    for (const [i, piece] of pieces.entries()) {
      const index = piece.kind === 'known' ? indexIn(piece, place) : undefined;
      if (index !== undefined) return (starts[i] as number) + index;
    }
    return undefined;
  };
  return { text, pieceAt, placeOf, offsetAt };
}
