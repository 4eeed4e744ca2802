/**
 * A script with its includes expanded, as the server receives it, plus a map from each line to its source file. The
 * server's errors refer to lines of the expanded script, but users need the lines of their own files.
 */
import type { ByteString } from '../../../base/bytes.ts';

/** The file and line that a line of the expanded script comes from. */
export interface LineOrigin {
  readonly file: string;
  readonly line: number;
}

export interface ExpandedScript {
  readonly text: ByteString;
  /** One entry for each line of `text`. */
  readonly origins: readonly LineOrigin[];
  /** The files that were included. */
  readonly includedFiles: ReadonlySet<string>;
  /** One error message for each file that couldn't be included. */
  readonly includeErrors: readonly string[];
}

/** Returns the origin of a line of the expanded script. Lines past the end map to the last line. */
export function originOf({ origins }: ExpandedScript, line: number): LineOrigin {
  return (origins[line - 1] ?? origins.at(-1)) as LineOrigin;
}

/** The inverse of `originOf`. Returns undefined if that line of the file isn't part of the script. */
export function lineOf({ origins }: ExpandedScript, { file, line }: LineOrigin): number | undefined {
  const index = origins.findIndex((origin) => origin.file === file && origin.line === line);
  return index < 0 ? undefined : index + 1;
}

/** Whether the script is exactly one file, so that their line numbers are the same. */
function isSingleFile({ includedFiles, origins }: ExpandedScript): boolean {
  return includedFiles.size === 0 && origins[0]?.line === 1;
}

/** Formats a line number for users: `line 3`, or `file:line` if the script's line numbers differ from the file's. */
export function formatLineReference(script: ExpandedScript, line: number): string {
  const origin = originOf(script, line);
  return isSingleFile(script) ? `line ${line}` : `${origin.file}:${origin.line}`;
}

const LINE_REFERENCE_PATTERN = /\buser_(?:script|function):(\d+)/g;

/**
 * Translates each `user_script:N` in a server error to a file and line. Returns an empty array if the script is a
 * single file, whose line numbers need no translation.
 */
export function mapErrorLines(message: string, script: ExpandedScript): readonly string[] {
  if (isSingleFile(script)) return [];
  const lines = new Map(
    [...message.matchAll(LINE_REFERENCE_PATTERN)].map(([name, line]) => [name, Number(line)]),
  );
  return [...lines].map(([name, line]) => `${name} is ${formatLineReference(script, line)}`);
}
