/** Quick fixes: the edits that remove a diagnostic, for rules that know the right change. */
import type { Span } from '../syntax/tree.ts';

/** Replaces the text from `start` up to `end`. Rules use offsets; results have lines and columns. */
export interface Edit<Position = number> {
  readonly start: Position;
  readonly end: Position;
  readonly text: string;
}

/** A change that removes a diagnostic. Its edits are in source order and do not overlap. */
export interface Fix<Position = number> {
  readonly title: string;
  readonly edits: readonly Edit<Position>[];
}

export function replace(title: string, { start, end }: Span, text: string): Fix {
  return { title, edits: [{ start, end, text }] };
}

export function insert(title: string, at: number, text: string): Fix {
  return replace(title, { start: at, end: at }, text);
}

export function wrap(title: string, { start, end }: Span, [before, after]: readonly [string, string]): Fix {
  const edits = [
    { start, end: start, text: before },
    { start: end, end, text: after },
  ];
  return { title, edits: edits.filter(({ text }) => text !== '') };
}

/** Converts the positions of a fix. */
export function mapFix<From, To>({ title, edits }: Fix<From>, convert: (position: From) => To): Fix<To> {
  const mapEdit = ({ start, end, text }: Edit<From>): Edit<To> => ({
    start: convert(start),
    end: convert(end),
    text,
  });
  return { title, edits: edits.map(mapEdit) };
}
