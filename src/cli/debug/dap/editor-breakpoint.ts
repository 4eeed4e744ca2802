/** Breakpoints as an editor shows them: where they are drawn, or why they do not work yet. */
import { originOf, type WholeScript } from '../../../script/include/whole-script.ts';
import { type Breakpoint, earlyMistake, LATER, type Placed } from '../target/breakpoints.ts';
import { fileNamed } from '../target/code-line.ts';

export interface EditorBreakpoint extends Breakpoint {
  readonly id: number;
}

/** One whose script a program has still to call. */
export function pendingBreakpoint(wanted: EditorBreakpoint): object {
  return { id: wanted.id, line: wanted.line, verified: false, message: earlyMistake(wanted) ?? LATER };
}

/** One that has moved into a piece is drawn in the line that takes the piece in. */
export function placedBreakpoint(
  { id, file, line }: EditorBreakpoint,
  placed: Placed,
  whole: WholeScript,
): object {
  if ('mistake' in placed) return { id, verified: false, message: placed.mistake };
  const origin = originOf(whole, placed.line);
  const isBelow = origin.file === fileNamed(whole, file) && origin.line >= line;
  return { id, verified: true, line: isBelow ? origin.line : line };
}
