/** Finds the user's file and line in a call stack. */
import { existsSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { parseStackLine } from '../../../base/debug/stack-line.ts';
import { type Frame, parseFrames } from '../../simulation/stack-frame.ts';
import type { CallStack } from './actor.ts';

const NODE_MODULES_PREFIX_PATTERN = /^.*[\\/]node_modules[\\/]/;
/** Matches database drivers, Redis clients and mocking libraries, whose frames say nothing about the application. */
const DRIVER_PACKAGE_PATTERN =
  /^(ioredis\w*|iovalkey|redis\d*|@redis|@node-redis|@upstash|pg|pg-pool|postgres|@electric-sql|mysql2|mongodb|better-sqlite3|drizzle-orm|knex|kysely|typeorm|sequelize|mongoose|kareem|@prisma|\.prisma|tinyspy|@vitest|jest-mock)[\\/]/;
/** Matches the frames of tidelock that await the caller. Vitest leaves out the word `async`. */
const CALLER_BOUNDARY_PATTERN = /\bat async |\bexploreInSandbox\b/;

const MAX_EARLIER_STACKS = 500;

/** Maps a position in transformed code to its source, or returns undefined if it doesn't know the file. */
export type SourceMapper = (frame: Frame) => Frame | undefined;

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
      CALLER_BOUNDARY_PATTERN.test(line) &&
      parseFrames(line).length === 0 &&
      parseStackLine(line) !== undefined,
  );
  return parseFrames(lines.slice(0, end < 0 ? undefined : end).join('\n'));
}

function findEarlierUserFrame(stack: CallStack | undefined, depth = 0): Frame | undefined {
  if (stack === undefined || depth === MAX_EARLIER_STACKS) return undefined;
  return callerFrames(stack).find(isUserFrame) ?? findEarlierUserFrame(stack.previous, depth + 1);
}
