/** A script as it is sent to Redis, with a mapping between its offsets and positions in the user's files. */
import { toText } from '../../../../base/bytes.ts';
import {
  type ExpandedScript,
  lineOf,
  originOf,
} from '../../../../embedded/scripting/include/expanded-script.ts';
import { placeholderCode } from '../../../lint/syntax/placeholder.ts';
import { assembleScript } from '../../../project/embedded/assembled-script.ts';
import type { EmbeddedScript } from '../../../project/embedded/embedded-script.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import type { Fragment } from '../../../project/embedded/source/fragment.ts';
import type { Span } from './location.ts';

export interface Script {
  readonly text: string;
  /** The strings that it is assembled from. Undefined for a Lua file. */
  readonly fragments?: readonly Fragment[];
  /** Returns the file position of the character at an offset. */
  positionOf(offset: number): FilePlace;
  /** Returns the offset of a file position, or undefined if the position is outside the script. */
  offsetAt(place: FilePlace): number | undefined;
}

/** Builds the script for a Lua file with its includes expanded. */
export function fromLuaFiles(script: ExpandedScript): Script {
  const text = toText(script.text);
  const starts = [0, ...[...text.matchAll(/\n/g)].map(({ index }) => index + 1)];
  return {
    text,
    positionOf: (offset) => {
      const line = starts.findLastIndex((start) => start <= offset);
      return { ...originOf(script, line + 1), column: offset - starts[line]! + 1 };
    },
    offsetAt: (place) => {
      const line = lineOf(script, place);
      return line === undefined ? undefined : starts[line - 1]! + place.column - 1;
    },
  };
}

/** Builds the script that is embedded in the strings of a source file. */
export function fromEmbeddedScript({ fragments }: EmbeddedScript): Script {
  return { ...assembleScript(fragments, placeholderCode), fragments };
}

/** Maps a range in a script to a range in the user's file. */
export function spanOf(
  script: Script,
  { start, end }: { readonly start: number; readonly end: number },
): Span {
  return {
    start: script.positionOf(start),
    end: end === start ? script.positionOf(start) : positionAfter(script, end),
  };
}

/**
 * Returns the file position right after the character at `end - 1`. We can't simply map the offset `end`, because it
 * may belong to the next string literal that the script is assembled from.
 */
function positionAfter(script: Script, end: number): FilePlace {
  const last = script.positionOf(end - 1);
  return { ...last, column: last.column + 1 };
}
