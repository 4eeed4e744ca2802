/** Parses stack traces, so that reports can point at the user's code. */
import { fileURLToPath } from 'node:url';
import { parseStackLine } from '../../base/debug/stack-line.ts';

/** The directory with tidelock's own code. A CommonJS bundle has no `import.meta.url`. */
const TIDELOCK_DIRECTORY = /^.*[\\/](?:src(?=[\\/]test-tools[\\/]simulation[\\/])|dist)[\\/]/.exec(
  toPath(import.meta.url ?? ''),
)?.[0];

/**
 * Ends the script name of each file that a simulated process runs. The test runner may have its own transform of the
 * same file, and neither may be mapped with the other's source map.
 */
export const LOADED_COPY_SUFFIX = '?load';

export interface Frame {
  readonly isLoadedCopy?: boolean;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** The frames of a stack, innermost first, without those of Node and tidelock. */
export function parseFrames(stack: string): readonly Frame[] {
  return stack.split('\n').flatMap((text) => {
    const frame = parseStackLine(text);
    if (frame === undefined) return [];
    const { location, query, line, column } = frame;
    const file = toPath(location);
    return TIDELOCK_DIRECTORY !== undefined && file.startsWith(TIDELOCK_DIRECTORY)
      ? []
      : [{ file, line, column, isLoadedCopy: query === LOADED_COPY_SUFFIX }];
  });
}

function toPath(location: string): string {
  return location.startsWith('file:') ? fileURLToPath(location) : location;
}
