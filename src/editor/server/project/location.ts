/** Places and files in the words of the protocol: lines and columns from 0, and URIs. */
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Location, Position, Range } from 'vscode-languageserver/node';
import type { FilePlace } from '../../../project/embedded/text.ts';

/** The path of a file with `/`; for what is no file, such as a text without a name, the URI itself. */
export function pathOf(uri: string): string {
  if (!uri.startsWith('file:')) return uri;
  try {
    return fileURLToPath(uri).replaceAll('\\', '/');
  } catch {
    return uri; // On another machine.
  }
}

export function uriOf(path: string): string {
  return /^[a-z][\w+-]+:/i.test(path) ? path : pathToFileURL(path).href;
}

export function positionOf({ line, column }: Pick<FilePlace, 'line' | 'column'>): Position {
  return { line: line - 1, character: column - 1 };
}

export function placeOf(file: string, { line, character }: Position): FilePlace {
  return { file, line: line + 1, column: character + 1 };
}

/** What stands between two places of one file. */
export interface Span {
  readonly start: FilePlace;
  readonly end: FilePlace;
}

export function rangeOf({ start, end }: Span): Range {
  return { start: positionOf(start), end: positionOf(end) };
}

export function locationOf(span: Span, uri: string): Location {
  return { uri, range: rangeOf(span) };
}
