/**
 * WholeScript: the text that a server gets, and the place in a file of each of its lines. The server's messages have the lines of
 * the text; people want those of their files.
 */
import type { ByteString } from '../../base/bytes.ts';

/** Where a line of the whole text comes from. */
export interface Origin {
  readonly file: string;
  readonly line: number;
}

export interface WholeScript {
  readonly text: ByteString;
  /** For each line of the text. */
  readonly origins: readonly Origin[];
  /** The files that were added. */
  readonly included: ReadonlySet<string>;
  /** Why others could not be added: a line for each. */
  readonly missing: readonly string[];
}

/** Where a line of the whole text comes from; after its end, the last one. */
export function originOf({ origins }: WholeScript, line: number): Origin {
  return (origins[line - 1] ?? origins.at(-1)) as Origin;
}

/** The line of the whole text that stands at a place in a file; undefined if none does. */
export function lineOf({ origins }: WholeScript, { file, line }: Origin): number | undefined {
  const index = origins.findIndex((origin) => origin.file === file && origin.line === line);
  return index < 0 ? undefined : index + 1;
}

/** Whether the text is a file, so that both have the same lines. */
function isFile({ included, origins }: WholeScript): boolean {
  return included.size === 0 && origins[0]?.line === 1;
}

/** A line as people see it: with its file, if it is not the same line there. */
export function shownLine(script: WholeScript, line: number): string {
  const origin = originOf(script, line);
  return isFile(script) ? `line ${line}` : `${origin.file}:${origin.line}`;
}

const MENTIONED = /\buser_(?:script|function):(\d+)/g;

/** The lines of files that a message of the server is about, if they are others there. */
export function mentionedLines(message: string, script: WholeScript): readonly string[] {
  if (isFile(script)) return [];
  const lines = new Map([...message.matchAll(MENTIONED)].map(([name, line]) => [name, Number(line)]));
  return [...lines].map(([name, line]) => `${name} is ${shownLine(script, line)}`);
}
