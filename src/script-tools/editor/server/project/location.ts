/** Converts between our paths and 1-based positions, and the protocol's URIs and 0-based positions. */
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Location, Position, Range } from 'vscode-languageserver/node';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';

/**
 * Converts a file URI to a path with forward slashes. Other URIs, such as that of an untitled document, are returned
 * unchanged.
 */
export function pathOf(uri: string): string {
  if (!uri.startsWith('file:')) return uri;
  try {
    // VS Code writes drive letters in lower case, and most other programs in upper case.
    return fileURLToPath(uri)
      .replaceAll('\\', '/')
      .replace(/^[a-z]:/, (drive) => drive.toUpperCase());
  } catch {
    return uri; // The URI names a file on another machine.
  }
}

export function uriOf(path: string): string {
  return /^[a-z][\w+-]+:/i.test(path) ? path : pathToFileURL(path).href;
}

export function toLspPosition({ line, column }: Pick<FilePlace, 'line' | 'column'>): Position {
  return { line: line - 1, character: column - 1 };
}

export function fromLspPosition(file: string, { line, character }: Position): FilePlace {
  return { file, line: line + 1, column: character + 1 };
}

/** A range within one file. */
export interface Span {
  readonly start: FilePlace;
  readonly end: FilePlace;
}

export function rangeOf({ start, end }: Span): Range {
  return { start: toLspPosition(start), end: toLspPosition(end) };
}

export function locationOf(span: Span, uri: string): Location {
  return { uri, range: rangeOf(span) };
}
