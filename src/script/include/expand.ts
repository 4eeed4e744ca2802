/**
 * Expands `--- @include "name"` directives. Projects such as BullMQ and Bull keep shared Lua functions in separate
 * files, and insert them this way before sending a script.
 */
import { dirname, join, normalize } from 'node:path';
import { type ByteString, bytes } from '../../base/bytes.ts';
import type { Origin, WholeScript } from './whole-script.ts';

const INCLUDE = /^--+[ \t]*@include[ \t]+(["'])(.+?)\1[; \t\r]*$/;

/**
 * Reads a script and, recursively, the files that it includes.
 * @throws Error if the script itself can't be read
 */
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
        missing.push(`${(error as Error).message} (included from ${path}:${i + 1})`);
      }
    }
  };
  await add(file, await read(file));
  return { text: bytes(lines.join('\n')), origins, included, missing };
}

/** Returns the path that a line of `file` includes, or undefined if the line isn't an `@include` directive. */
export function includedBy(file: string, line: string): string | undefined {
  const name = INCLUDE.exec(line)?.[2];
  return name === undefined ? undefined : partFile(file, name);
}

/** The files that a source includes directly. */
export function includedFiles(file: string, text: string): readonly string[] {
  return text.includes('@include') ? text.split('\n').flatMap((line) => includedBy(file, line) ?? []) : [];
}

/** Resolves an included name relative to the including file. The `.lua` extension is optional. */
function partFile(file: string, name: string): string {
  const path = withSlashes(normalize(join(dirname(file), name)));
  return path.endsWith('.lua') ? path : `${path}.lua`;
}

function withSlashes(path: string): string {
  return path.replaceAll('\\', '/');
}
