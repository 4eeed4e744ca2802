/** Finds the user's file and line in a call stack. */
import { existsSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CallStack } from './actor.ts';

const STACK_FRAME_PATTERN =
  /^\s*at (?:async )?(?:.*? \()?((?:file:\/\/|[A-Za-z]:)?[\\/].*?)(\?[^:]*)?:(\d+):(\d+)\)?$/;
const NODE_MODULES_PREFIX_PATTERN = /^.*[\\/]node_modules[\\/]/;
/** Matches database drivers, Redis clients and mocking libraries, whose frames say nothing about the application. */
const DRIVER_PACKAGE_PATTERN =
  /^(ioredis\w*|iovalkey|redis\d*|@redis|@node-redis|@upstash|pg|pg-pool|postgres|@electric-sql|mysql2|mongodb|better-sqlite3|drizzle-orm|knex|kysely|typeorm|sequelize|mongoose|kareem|@prisma|\.prisma|tinyspy|@vitest|jest-mock)[\\/]/;
/** The directory with tidelock's own code. */
const TIDELOCK_DIRECTORY = /^.*[\\/](?:src(?=[\\/]test-tools[\\/]race[\\/])|dist)[\\/]/.exec(
  toPath(import.meta.url),
)?.[0];

/** Matches the frames of tidelock that await the caller. Vitest leaves out the word `async`. */
const CALLER_BOUNDARY_PATTERN = /\bat async |\bexploreInSandbox\b/;

const MAX_EARLIER_STACKS = 500;

/**
 * Ends the script name of each file that `load` runs. The test runner may have its own transform of the same file, and
 * neither may be mapped with the other's source map.
 */
export const LOADED_COPY_SUFFIX = '?load';

export interface Frame {
  readonly isLoadedCopy?: boolean;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** Maps a position in transformed code to its source, or returns undefined if it doesn't know the file. */
export type SourceMapper = (frame: Frame) => Frame | undefined;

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

export function isUserFrame({ file }: Frame): boolean {
  // A package's source map may point outside the package, to a file that it doesn't ship.
  return !NODE_MODULES_PREFIX_PATTERN.test(file) && existsSync(file);
}

export interface CallSite {
  /** The innermost line of the user's code, such as `src/seats.ts:12`. */
  readonly userLocation: string | undefined;
  /** The file and line in a third-party package, if that package issued the operation on the user's behalf. */
  readonly libraryLocation: string | undefined;
  /** Whether the user's code wasn't on the stack. `userLocation` is then the user's line that ran most recently. */
  readonly isUserLocationApproximate: boolean;
}

export function findCallSite(stack: CallStack | undefined, mapper: SourceMapper): CallSite {
  const frames = callerFrames(stack);
  const at = frames.findIndex(isUserFrame);
  const frame = frames[at] ?? findEarlierUserFrame(stack?.previous);
  const user = frame && (mapper(frame) ?? frame);
  const library = frames
    .slice(0, at < 0 ? undefined : at)
    .filter(({ file }) => NODE_MODULES_PREFIX_PATTERN.test(file))
    .map(({ file, line }) => `${file.replace(NODE_MODULES_PREFIX_PATTERN, '')}:${line}`)
    .find((place) => !DRIVER_PACKAGE_PATTERN.test(place));
  const place = user && `${relative(process.cwd(), user.file)}:${user.line}`;
  return {
    userLocation: place?.replaceAll(sep, '/'),
    libraryLocation: library?.replaceAll(sep, '/'),
    isUserLocationApproximate: at < 0,
  };
}

/**
 * Returns the stack frames that belong to the caller. V8 appends the async functions that are awaiting it, so the stack
 * is cut at `explore`: the rest belongs to the test.
 */
function callerFrames(stack: CallStack | undefined): readonly Frame[] {
  const lines = stack?.error.stack?.split('\n') ?? [];
  const end = lines.findIndex(
    (line) =>
      CALLER_BOUNDARY_PATTERN.test(line) && parseFrames(line).length === 0 && STACK_FRAME_PATTERN.test(line),
  );
  return parseFrames(lines.slice(0, end < 0 ? undefined : end).join('\n'));
}

function findEarlierUserFrame(stack: CallStack | undefined, depth = 0): Frame | undefined {
  if (stack === undefined || depth === MAX_EARLIER_STACKS) return undefined;
  return callerFrames(stack).find(isUserFrame) ?? findEarlierUserFrame(stack.previous, depth + 1);
}
