/** The editor's breakpoints: a sorted list of line numbers, which move with their lines and are drawn in the gutter. */
import { RangeSet, StateEffect, StateField, type Transaction } from '@codemirror/state';
import { GutterMarker, gutterLineClass } from '@codemirror/view';

const MARKER = new (class extends GutterMarker {
  override elementClass = 'cm-breakpoint';
})();

export const setBreakpoints = StateEffect.define<readonly number[]>();

export const BREAKPOINTS: StateField<readonly number[]> = StateField.define<readonly number[]>({
  create: () => [],
  update(lines, transaction) {
    const { effects, docChanged, newDoc } = transaction;
    const given = effects.find((effect) => effect.is(setBreakpoints))?.value as typeof lines | undefined;
    if (given === undefined && !docChanged) return lines;
    const moved = given ?? lines.flatMap((line) => moveLine(line, transaction) ?? []);
    return [...new Set(moved)].filter((line) => line >= 1 && line <= newDoc.lines).sort((a, b) => a - b);
  },
  provide: (field) =>
    gutterLineClass.compute([field], (state) =>
      RangeSet.of(state.field(field).map((line) => MARKER.range(state.doc.line(line).from))),
    ),
});

/** Returns a line's number after an edit, or undefined if it was deleted. A line that was replaced keeps its place. */
function moveLine(number: number, { changes, startState: { doc }, newDoc }: Transaction): number | undefined {
  const { from, to, length } = doc.line(number);
  let moved: number | undefined = newDoc.lineAt(changes.mapPos(from, 1)).number;
  changes.iterChangedRanges((oldFrom, oldTo, newFrom, newTo) => {
    if (oldFrom > from || oldTo < to || oldTo - oldFrom <= length) return;
    const kept = newDoc.lineAt(newFrom).number + number - doc.lineAt(oldFrom).number;
    moved = newTo > newFrom && kept <= newDoc.lineAt(newTo - 1).number ? kept : undefined;
  });
  return moved;
}
