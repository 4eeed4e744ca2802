/**
 * Line decorations in the editor: the line that will run next, and the profiler's estimates. Any edit removes them.
 */
import { StateEffect, StateField } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView } from '@codemirror/view';
import type { ProfileResult } from '../../protocol.ts';

/** Shows each line's estimate beside it, and its share of the total as a bar behind it. */
export const setLineTimes = StateEffect.define<ProfileResult['lines']>();
const lineTimesField = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(marks, { effects, docChanged, state }) {
    for (const effect of effects) {
      if (!effect.is(setLineTimes)) continue;
      const shown = effect.value.filter(({ line }) => line <= state.doc.lines);
      return Decoration.set(
        shown.map(({ line, share, label }) => {
          const percent = `${Math.round(100 * share)}%`;
          const attributes = { 'data-time': label, style: `--share: ${percent}` };
          return Decoration.line({ class: 'cm-time', attributes }).range(state.doc.line(line).from);
        }),
        true,
      );
    }
    return docChanged ? Decoration.none : marks;
  },
  provide: (field) => EditorView.decorations.from(field),
});

/** Highlights the line that will run next. */
export const setNextLine = StateEffect.define<number | undefined>();
const nextLineField = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(marks, { effects, docChanged, state }) {
    for (const effect of effects) {
      if (!effect.is(setNextLine)) continue;
      const { value } = effect;
      if (value === undefined || value > state.doc.lines) return Decoration.none;
      return Decoration.set(Decoration.line({ class: 'cm-next' }).range(state.doc.line(value).from));
    }
    return docChanged ? Decoration.none : marks;
  },
  provide: (field) => EditorView.decorations.from(field),
});

export const LINE_MARKS = [lineTimesField, nextLineField];
