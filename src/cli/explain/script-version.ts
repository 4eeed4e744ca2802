/** Recognises a saved script as another version of one of the project's scripts, by the lines that they share. */
import type { ByteString } from '../../base/bytes.ts';

/** Two scripts count as versions of one if they share this much of the longer one's distinct lines. */
const MIN_SHARED_LINE_SHARE = 0.75;

const distinctLinesOf = (source: ByteString): ReadonlySet<string> =>
  new Set(source.split('\n').map((line) => line.trim()));

/** Returns a function that lists the current scripts of which a script may be a version. */
export function createVersionFinder(
  current: readonly ByteString[],
): (saved: ByteString) => readonly ByteString[] {
  const indexed = current.map((source) => ({ source, lines: distinctLinesOf(source) }));
  return (saved) => {
    const own = [...distinctLinesOf(saved)];
    const isVersion = (lines: ReadonlySet<string>): boolean => {
      const needed = MIN_SHARED_LINE_SHARE * Math.max(own.length, lines.size);
      return (
        Math.min(own.length, lines.size) >= needed && own.filter((line) => lines.has(line)).length >= needed
      );
    };
    return indexed.filter(({ lines }) => isVersion(lines)).map(({ source }) => source);
  };
}
