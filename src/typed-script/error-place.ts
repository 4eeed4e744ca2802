/**
 * Errors of scripts name a line of what the server got, as `user_script:17`. Here they get the file and its line, which
 * is another one if the script consists of several files.
 */
import { isError } from '../base/error.ts';

/** Maps a run of lines in an assembled script back to the file they came from. */
export interface FilePart {
  /** The line of the assembled script where this part begins, starting at 1. */
  readonly from: number;
  /** The path of the file, as errors should show it. */
  readonly file: string;
  /** The line in `file` where this part begins, starting at 1. */
  readonly line: number;
}

const PLACE = /\buser_script:(\d+)/g;

/** The same error, because clients and their users recognise it by its class. */
export function withPlaces(error: unknown, parts: readonly FilePart[]): unknown {
  if (!isError(error)) return error;
  const { message, stack } = error;
  const placed = message.replace(PLACE, (_, line) => placeOf(Number(line), parts));
  if (placed === message) return error;
  try {
    error.message = placed;
    if (stack !== undefined) error.stack = stack.replace(message, () => placed);
  } catch {
    // A frozen error stays as it is.
  }
  return error;
}

function placeOf(line: number, parts: readonly FilePart[]): string {
  const part = parts.findLast(({ from }) => from <= line) ?? parts[0];
  return part === undefined ? `user_script:${line}` : `${part.file}:${part.line + line - part.from}`;
}
