/** Parses stack traces, so that reports can point at the user's code. */
import { fileURLToPath } from 'node:url';

export const STACK_FRAME_PATTERN =
  /^\s*at (?:async )?(?:.*? \()?((?:file:\/\/|[A-Za-z]:)?[\\/].*?)(\?[^:]*)?:(\d+):(\d+)\)?$/;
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
    const [, path, query, line, column] = STACK_FRAME_PATTERN.exec(text) ?? [];
    if (path === undefined) return [];
    const file = toPath(path);
    return TIDELOCK_DIRECTORY !== undefined && file.startsWith(TIDELOCK_DIRECTORY)
      ? []
      : [{ file, line: Number(line), column: Number(column), isLoadedCopy: query === LOADED_COPY_SUFFIX }];
  });
}

function toPath(location: string): string {
  return location.startsWith('file:') ? fileURLToPath(location) : location;
}
