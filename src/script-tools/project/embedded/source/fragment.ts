/**
 * Represents a string that an application assembles as a list of fragments, each either constant or only known at run
 * time. A constant fragment tracks the file position of each character.
 */
import type { FilePlace, SourceFile } from './file-position.ts';

export interface ConstantFragment {
  readonly kind: 'known';
  readonly value: string;
  readonly file: SourceFile;
  /** The file offset of the first character. */
  readonly start: number;
  /**
   * The file offset of every character, followed by the offset at which the piece ends. This array is only set if
   * escapes or CRLF make the offsets non-contiguous.
   */
  readonly characterOffsets?: readonly number[];
  /** Set if this piece is one of several alternatives, as in `${isFast ? 'a' : 'b'}`, so the actual text may differ. */
  readonly isGuess?: boolean;
  /** Set if the application removes the whitespace at the start of this piece. */
  readonly isTrimmed?: boolean;
}

/** A piece whose value is only known at run time. */
export interface DynamicFragment {
  readonly kind: 'unknown';
  /** The source code of the expression. */
  readonly expression: string;
  readonly file: SourceFile;
  readonly offset: number;
}

export type Fragment = ConstantFragment | DynamicFragment;

/**
 * Converts an index in a piece's value to a file offset. An index past the last character gives the offset at which the
 * piece ends.
 */
export function indexToFileOffset(
  { start, characterOffsets, value }: ConstantFragment,
  index: number,
): number {
  const at = Math.min(index, value.length);
  return characterOffsets?.[at] ?? start + at;
}

/**
 * Converts a file position to an index in a piece's value, or returns undefined if the position is outside the piece.
 * The position at which the piece ends gives the value's length.
 */
export function filePositionToIndex(
  { file, start, characterOffsets, value }: ConstantFragment,
  place: FilePlace,
): number | undefined {
  const offset = file.path === place.file ? file.offsetOf(place) : -1;
  const end = characterOffsets?.at(-1) ?? start + value.length;
  if (offset < start || offset > end) return undefined;
  return characterOffsets === undefined
    ? offset - start
    : characterOffsets.findIndex((each) => each >= offset);
}
