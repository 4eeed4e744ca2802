/** The files in which a script is linted: a Lua file, its original source file, or a generated source file. */

import type { EmbeddedScript } from '../../../../src/script-tools/project/embedded/embedded-script.ts';
import { indexToFileOffset } from '../../../../src/script-tools/project/embedded/source/fragment.ts';
import type { Edit, Span } from './parsed-script.ts';

export interface Host {
  readonly form: string;
  readonly path: string;
  readonly source: string;
  /** For each character of the script, its span in the source and the index of the string literal that contains it. */
  readonly characters: readonly (Span & { readonly piece: number })[];
  /** Escapes a character for that string literal. Returns undefined if the escape is unknown. */
  readonly spell: (character: string, piece: number) => string | undefined;
}

const inTemplate = (c: string): string => (/[\\`$]/.test(c) ? `\\${c}` : c === '\r' ? '\\r' : c);
const inQuotes =
  (lineBreak: string) =>
  (c: string): string =>
    c === '\n' ? lineBreak : JSON.stringify(c).slice(1, -1);

type Form = readonly [form: string, before: string, spell: (character: string) => string, after: string];

export const LUA_FILE: Form = ['Lua file', '', (c) => c, ''];
/** No variable name hints at Lua, so the linter must recognise the script by its content. */
export const STRINGS: readonly Form[] = [
  ['constant', 'export const TAKE = "', inQuotes('\\n'), '";\n'],
  ['template', 'export const TAKE = `', inTemplate, '`;\n'],
  ['+', 'export const TAKE =\n  "', inQuotes('\\n" +\n  "'), '";\n'],
  ['join', 'export const TAKE = [\n  "', inQuotes('",\n  "'), '",\n].join("\\n");\n'],
  ['defineCommand', "client.defineCommand('take', { lua: `", inTemplate, '` });\n'],
  ['defineScript', 'export const take = defineScript({ SCRIPT: `', inTemplate, '` });\n'],
];

export function generateHost(text: string, [form, before, spell, after]: Form): Host {
  let source = before;
  const characters = text
    .split('')
    .map((c) => ({ start: source.length, end: (source += spell(c)).length, piece: 0 }));
  return {
    form,
    path: after === '' ? 'planted.lua' : 'planted.ts',
    source: source + after,
    characters,
    spell,
  };
}

/**
 * Returns a script's original source file, if that contains all of its fragments. Quotes and similar characters are
 * escaped as elsewhere in the same literal.
 */
export function originalHost({ file: path, fragments }: EmbeddedScript): Host | undefined {
  const known = fragments.filter((piece) => piece.kind === 'known').filter(({ file }) => file.path === path);
  const source = known[0]?.file.source;
  if (source === undefined || known.length < fragments.length) return undefined;
  const characters = known.flatMap((each, piece) =>
    each.value
      .split('')
      .map((_, i) => ({ start: indexToFileOffset(each, i), end: indexToFileOffset(each, i + 1), piece })),
  );
  const spell = (c: string, piece: number): string | undefined => {
    const each = known[piece];
    // In C#, a fragment ends with the first quote of a doubled pair.
    const i = each?.value.slice(0, -1).indexOf(c) ?? -1;
    if (!/['"`\\\r\n{}$#]/.test(c)) return c;
    return each === undefined || i < 0
      ? undefined
      : source.slice(indexToFileOffset(each, i), indexToFileOffset(each, i + 1));
  };
  return { form: 'own program', path, source, characters, spell };
}

/** Maps edits to the source file. Returns undefined if one spans several literals or can't be escaped. */
export function editsIn(
  { characters, spell, source }: Host,
  edits: readonly Edit[],
): readonly Edit[] | undefined {
  const moved = edits.flatMap(({ start, end, text }) => {
    const [first, last] = [characters[start], characters[end - 1]];
    if (first === undefined || first.piece !== last?.piece || source.startsWith('""', last.start)) return [];
    const written = text.split('').map((c) => spell(c, first.piece));
    return written.includes(undefined) ? [] : [{ start: first.start, end: last.end, text: written.join('') }];
  });
  return moved.length === edits.length ? moved : undefined;
}

/** Maps a span to the source file, where a script's fragments may appear in any order. */
export function spanIn({ characters }: Host, { start, end }: Span): Span {
  const all = characters.slice(start, end);
  return all.reduce<Span>(
    (a, b) => ({ start: Math.min(a.start, b.start), end: Math.max(a.end, b.end) }),
    all[0] as Span,
  );
}
