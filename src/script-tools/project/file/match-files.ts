/** Finds the Lua files that a script contains unchanged, whether it is one file or was joined from several. */
import type { LineOrigin } from '../../../embedded/scripting/include/expanded-script.ts';
import {
  type IndexedLines,
  indexLines,
  type LineMap,
} from '../../../embedded/scripting/include/locate-source.ts';

/** A file that contains lines of a script that the server received. */
export interface MatchedFile {
  readonly path: string;
  readonly lineMap: LineMap;
}

/** Replaces a line that a file has claimed, so that no other file matches it. */
const CLAIMED = '\0';

/**
 * Assigns the lines of a script to files, the longest file first. So a file that merely repeats some lines of a longer
 * one doesn't match, unless the script contains those lines twice. Copies of one file all match.
 */
export function matchFiles(
  files: ReadonlyMap<string, IndexedLines>,
  script: IndexedLines,
  locate: (file: IndexedLines, script: IndexedLines) => LineMap | undefined,
): readonly MatchedFile[] {
  const candidates = [...files].flatMap(([path, file]) => {
    const lineMap = locate(file, script);
    return lineMap === undefined ? [] : [{ path, file, lineMap, id: [...lineMap.keys()].join() }];
  });
  const claimed = new Set<number>();
  const accepted = new Map<string, LineMap>();
  const acceptedIds = new Set<string>();
  for (const { path, file, lineMap, id } of candidates.toSorted((a, b) => b.lineMap.size - a.lineMap.size)) {
    const isRepeat = !acceptedIds.has(id) && [...lineMap.keys()].every((line) => claimed.has(line));
    const rest = () =>
      indexLines(script.lines.map((line, i) => (claimed.has(i + 1) ? CLAIMED : line)).join('\n'));
    const own = isRepeat ? locate(file, rest()) : lineMap;
    if (own === undefined) continue;
    accepted.set(path, own);
    if (!isRepeat) acceptedIds.add(id);
    for (const line of own.keys()) claimed.add(line);
  }
  return candidates.flatMap(({ path }) => {
    const lineMap = accepted.get(path);
    return lineMap === undefined ? [] : [{ path, lineMap }];
  });
}

/**
 * Returns a file and line for every line of a script, as a debugger needs. Blank lines and comments may have no mapping,
 * so their position is calculated from the nearest mapped line before them, or else from the first mapped line.
 * @param fallbackName the file to name if there are no `files`
 */
export function fillLineOrigins(
  files: readonly MatchedFile[],
  lineCount: number,
  fallbackName: string,
): readonly LineOrigin[] {
  const places = new Map<number, LineOrigin>();
  for (const { path: file, lineMap } of files)
    for (const [own, line] of lineMap) if (!places.has(own)) places.set(own, { file, line });
  if (places.size === 0) places.set(1, { file: fallbackName, line: 1 });
  let near = Math.min(...places.keys());
  return Array.from({ length: lineCount }, (_, i) => {
    if (places.has(i + 1)) near = i + 1;
    const { file, line } = places.get(near) as LineOrigin;
    return { file, line: Math.max(1, line + i + 1 - near) };
  });
}
