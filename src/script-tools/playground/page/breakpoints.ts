/**
 * The editor's breakpoints. Each is anchored to the first character of its line's code, which CodeMirror maps through
 * edits, and is drawn in the gutter.
 */
import { invertedEffects } from '@codemirror/commands';
import type { EditorState, Line, Transaction } from '@codemirror/state';
import { RangeSet, StateEffect, StateField } from '@codemirror/state';
import { GutterMarker, gutterLineClass } from '@codemirror/view';

const MARKER = new (class extends GutterMarker {
  override elementClass = 'cm-breakpoint';
})();

/** Sets the breakpoints by their line numbers. */
export const setBreakpoints = StateEffect.define<readonly number[]>();
/** Lets Undo bring back the anchor of a deleted line. */
const restoreAnchor = StateEffect.define<number>({ map: (anchor, changes) => changes.mapPos(anchor, 1) });

const ANCHORS: StateField<readonly number[]> = StateField.define<readonly number[]>({
  create: () => [],
  update(anchors, transaction) {
    const { effects, newDoc } = transaction;
    const lines = effects.find((effect) => effect.is(setBreakpoints))?.value as readonly number[] | undefined;
    if (lines !== undefined)
      return lines
        .filter((line) => line >= 1 && line <= newDoc.lines)
        .map((line) => anchorOf(newDoc.line(line)));
    if (!transaction.docChanged) return anchors;
    const restored = effects.flatMap((effect) => (effect.is(restoreAnchor) ? effect.value : []));
    return [...anchors.flatMap((anchor) => moveAnchor(anchor, transaction) ?? []), ...restored];
  },
});

export const BREAKPOINTS = [
  ANCHORS,
  gutterLineClass.compute([ANCHORS], (state) =>
    RangeSet.of(listBreakpoints(state).map((line) => MARKER.range(state.doc.line(line).from))),
  ),
  invertedEffects.of((transaction) =>
    (transaction.docChanged ? transaction.startState.field(ANCHORS) : [])
      .filter((anchor) => moveAnchor(anchor, transaction) === undefined)
      .map((anchor) => restoreAnchor.of(anchor)),
  ),
];

/** Returns the sorted numbers of the lines with a breakpoint. */
export function listBreakpoints(state: EditorState): readonly number[] {
  const lines = state.field(ANCHORS).map((anchor) => state.doc.lineAt(anchor).number);
  return [...new Set(lines)].sort((a, b) => a - b);
}

const anchorOf = ({ from, text }: Line): number => from + text.search(/\S|$/);

/** Returns undefined if the anchor's line was deleted. */
function moveAnchor(
  anchor: number,
  { changes, startState: { doc }, newDoc }: Transaction,
): number | undefined {
  const old = doc.lineAt(anchor);
  const mapped = changes.mapPos(anchor, 1);
  // An anchor at the end of a line would move to the next one at Enter.
  let moved: number | undefined =
    mapped === newDoc.lineAt(mapped).to ? anchorOf(newDoc.lineAt(mapped)) : mapped;
  const inserted: Line[] = [];
  let rank: number | undefined;
  const isSameCode = ({ text }: Line): boolean => text.trim() === old.text.trim();
  changes.iterChangedRanges((from, to, newFrom, newTo) => {
    const lines = newTo > newFrom ? listLines(newDoc, newFrom, newTo - 1) : [];
    for (const line of lines) inserted.push(line);
    if (from > anchor || to < old.to || (from >= old.from && to === old.to && lines.length < 2)) return;
    const linesBefore = listLines(doc, from, anchor).slice(0, -1);
    rank = linesBefore.filter(isSameCode).length;
    const replacement = lines[linesBefore.length];
    moved = replacement && anchorOf(replacement);
  });
  // Pasting over a line, or moving a neighbour past it, deletes it and inserts it again.
  const copy = rank === undefined ? undefined : inserted.filter(isSameCode)[rank];
  return copy === undefined ? moved : anchorOf(copy);
}

function listLines(doc: EditorState['doc'], from: number, to: number): readonly Line[] {
  const first = doc.lineAt(from).number;
  return Array.from({ length: doc.lineAt(to).number - first + 1 }, (_, index) => doc.line(first + index));
}
