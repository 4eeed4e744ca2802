/** A script as the server gets it, and where each of its characters stands in the user's files. */
import { toText } from '../../../base/bytes.ts';
import { asLua } from '../../../lint/syntax/hole.ts';
import { assemble } from '../../../project/embedded/assembled.ts';
import type { ProgramScript } from '../../../project/embedded/program-script.ts';
import type { FilePlace } from '../../../project/embedded/text.ts';
import { lineOf, originOf, type WholeScript } from '../../../script/include/whole-script.ts';
import type { Span } from './location.ts';

export interface Script {
  readonly text: string;
  /** Where the character at an offset stands. */
  placeOf(offset: number): FilePlace;
  /** The offset of a place; undefined if it is not in the script. */
  offsetAt(place: FilePlace): number | undefined;
}

/** A script of Lua files: one, and those that it includes. */
export function scriptOfFiles(whole: WholeScript): Script {
  const text = toText(whole.text);
  const starts = [0, ...[...text.matchAll(/\n/g)].map(({ index }) => index + 1)];
  return {
    text,
    placeOf: (offset) => {
      const line = starts.findLastIndex((start) => start <= offset);
      return { ...originOf(whole, line + 1), column: offset - (starts[line] as number) + 1 };
    },
    offsetAt: (place) => {
      const line = lineOf(whole, place);
      return line === undefined ? undefined : (starts[line - 1] as number) + place.column - 1;
    },
  };
}

/** A script in strings of a program. */
export function scriptInProgram({ pieces }: ProgramScript): Script {
  return assemble(pieces, asLua);
}

/** Where a part of a script stands. */
export function spanOf(
  script: Script,
  { start, end }: { readonly start: number; readonly end: number },
): Span {
  return { start: script.placeOf(start), end: end === start ? script.placeOf(start) : after(script, end) };
}

/** The place after a character, also where a string of the program ends with it. */
function after(script: Script, end: number): FilePlace {
  const last = script.placeOf(end - 1);
  return { ...last, column: last.column + 1 };
}
