/**
 * Redis reports script errors at positions such as `user_script:17`. This module replaces them with the user's file and
 * line. The line number changes too if the script was assembled from several files.
 */
import { isError } from '../../base/error.ts';
import { redactAuthArguments } from '../../base/input/credentials.ts';

/** Maps a run of lines in an assembled script back to the file they came from. */
export interface FilePart {
  /** The line of the assembled script where this part begins, starting at 1. */
  readonly from: number;
  /** The path of the file, as errors should show it. */
  readonly file: string;
  /** The line in `file` where this part begins, starting at 1. */
  readonly line: number;
}

const SCRIPT_POSITION_PATTERN = /\buser_(?:script|function):(\d+)/g;

/**
 * Rewrites the positions in an error. It modifies the error in place, because clients and their users recognise errors
 * by their class.
 */
export function withSourcePositions(error: unknown, parts: readonly FilePart[]): unknown {
  if (!isError(error)) return error;
  const { message, stack } = redactAuthArguments(error);
  const placed = message.replace(SCRIPT_POSITION_PATTERN, (_, line) => formatPosition(Number(line), parts));
  if (placed === message) return error;
  try {
    error.message = placed;
    if (stack !== undefined) error.stack = stack.replace(message, () => placed);
  } catch {
    // A frozen error can't be changed, so return it as it is.
  }
  return error;
}

function formatPosition(scriptLine: number, parts: readonly FilePart[]): string {
  const { file, line } = locateLine(scriptLine, parts);
  return `${file}:${line}`;
}

/** Returns the file and line from which a line of the assembled script came. */
export function locateLine(
  line: number,
  parts: readonly FilePart[],
): { readonly file: string; readonly line: number } {
  const part = parts.findLast(({ from }) => from <= line) ?? parts[0];
  return part === undefined
    ? { file: 'user_script', line }
    : { file: part.file, line: part.line + line - part.from };
}
