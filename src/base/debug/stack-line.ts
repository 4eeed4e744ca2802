/** Parses one line of a V8 stack trace. */

const FRAME_PATTERN = /^\s*at (?:async )?(.*):(\d+):(\d+)\)?$/;
const PATH_AFTER_NAME_PATTERN = /(?<= \()(?:file:\/\/|[A-Za-z]:)?[\\/].*/;
const BARE_PATH_PATTERN = /^(?:file:\/\/|[A-Za-z]:)?[\\/].*/;

export interface StackLine {
  /** An absolute path or a `file:` URL, without its query. */
  readonly location: string;
  /** The query with its `?`, or an empty string. */
  readonly query: string;
  readonly line: number;
  readonly column: number;
}

/** Returns undefined if the line is not a frame in a file, such as the error's message or a frame of Node. */
export function parseStackLine(text: string): StackLine | undefined {
  const [, place = '', line, column] = FRAME_PATTERN.exec(text) ?? [];
  const [url] = PATH_AFTER_NAME_PATTERN.exec(place) ?? BARE_PATH_PATTERN.exec(place) ?? [];
  if (url === undefined) return undefined;
  const queryAt = url.indexOf('?', url.lastIndexOf(':'));
  const location = queryAt < 0 ? url : url.slice(0, queryAt);
  return { location, query: url.slice(location.length), line: Number(line), column: Number(column) };
}
