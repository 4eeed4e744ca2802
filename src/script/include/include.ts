/**
 * Puts the parts of a script together: many keep functions in files of their own, which a line `--- @include "name"` adds
 * before the script is sent (BullMQ, Bull). The server gets the whole text, and its messages have the lines of that.
 */
import { dirname, join, normalize } from 'node:path';
import { type ByteString, bytes } from '../../base/bytes.ts';

const INCLUDE = /^--+[ \t]*@include[ \t]+(["'])(.+?)\1[; \t\r]*$/;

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

/** Reads a script and what it includes. @throws Error if the script itself cannot be read */
export async function readWhole(
  file: string,
  read: (file: string) => Promise<ByteString>,
): Promise<WholeScript> {
  const lines: string[] = [];
  const origins: Origin[] = [];
  const included = new Set<string>();
  const missing: string[] = [];
  const known = new Set([withSlashes(normalize(file))]);
  const add = async (path: string, text: string): Promise<void> => {
    for (const [i, line] of text.split('\n').entries()) {
      lines.push(line);
      origins.push({ file: path, line: i + 1 });
      const part = includedBy(path, line);
      if (part === undefined || known.has(part)) continue;
      known.add(part);
      try {
        const added = await read(part);
        included.add(part);
        await add(part, added.replace(/\r?\n$/, ''));
      } catch (error) {
        missing.push(`${(error as Error).message} (${path}:${i + 1} includes it)`);
      }
    }
  };
  await add(file, await read(file));
  return { text: bytes(lines.join('\n')), origins, included, missing };
}

/** The file that a line of another one includes. */
export function includedBy(file: string, line: string): string | undefined {
  const name = INCLUDE.exec(line)?.[2];
  return name === undefined ? undefined : partFile(file, name);
}

/** The files that a text includes itself. */
export function includedFiles(file: string, text: string): readonly string[] {
  return text.includes('@include') ? text.split('\n').flatMap((line) => includedBy(file, line) ?? []) : [];
}

/** Names are relative to the file that has them, with or without `.lua`. */
function partFile(file: string, name: string): string {
  const path = withSlashes(normalize(join(dirname(file), name)));
  return path.endsWith('.lua') ? path : `${path}.lua`;
}

function withSlashes(path: string): string {
  return path.replaceAll('\\', '/');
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
