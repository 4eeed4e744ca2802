/**
 * Expands `--- @include "name"` directives. Projects such as BullMQ and Bull keep shared Lua functions in separate
 * files, and insert them this way before sending a script.
 */
import { dirname, join, normalize } from 'node:path';
import { type ByteString, bytes } from '../../../base/bytes.ts';
import type { ExpandedScript, LineOrigin } from './expanded-script.ts';

const INCLUDE_PATTERN = /^--+[ \t]*@include[ \t]+(["'])(.+?)\1[; \t\r]*$/;
/** A bare CR also ends a line in Lua, so it must not hide a directive. The CR of CRLF or LFCR stays in the text. */
const LINE_END = /\n|(?<!\n)\r(?!\r?\n)/;

/** Each level takes stack space. */
const MAX_INCLUDE_DEPTH = 100;

/**
 * Reads a script and, recursively, the files that it includes.
 * @throws Error if the script itself can't be read
 */
export async function readExpanded(
  file: string,
  read: (file: string) => Promise<ByteString>,
): Promise<ExpandedScript> {
  const steps = expand(file);
  let step = steps.next();
  while (step.done !== true)
    step = await read(step.value).then(
      (text) => steps.next(text),
      (error: unknown) => steps.throw(error),
    );
  return step.value;
}

/** Like `readExpanded`, for tools that can't wait, such as ESLint rules and Jest transformers. */
export function readExpandedSync(file: string, read: (file: string) => ByteString): ExpandedScript {
  const steps = expand(file);
  let step = steps.next();
  while (step.done !== true) {
    let text: ByteString;
    try {
      text = read(step.value);
    } catch (error) {
      step = steps.throw(error);
      continue;
    }
    step = steps.next(text);
  }
  return step.value;
}

/** Yields each path to read, and is resumed with that file's text. */
type FileReadGenerator<Result> = Generator<string, Result, ByteString>;

function* expand(file: string): FileReadGenerator<ExpandedScript> {
  const lines: string[] = [];
  const origins: LineOrigin[] = [];
  const includedFiles = new Set<string>();
  const includeErrors: string[] = [];
  const known = new Set([toForwardSlashes(normalize(file))]);
  function* add(path: string, text: string, depth: number): FileReadGenerator<void> {
    for (const [i, line] of text.split(LINE_END).entries()) {
      lines.push(line);
      origins.push({ file: path, line: i + 1 });
      const part = parseIncludeLine(path, line);
      if (part === undefined || known.has(part)) continue;
      known.add(part);
      try {
        if (depth === MAX_INCLUDE_DEPTH)
          throw new Error(`includes are nested more than ${MAX_INCLUDE_DEPTH} deep`);
        const added = yield part;
        includedFiles.add(part);
        yield* add(part, added.replace(/\r?\n$/, ''), depth + 1);
      } catch (error) {
        includeErrors.push(`${(error as Error).message} (included from ${path}:${i + 1})`);
      }
    }
  }
  yield* add(file, yield file, 0);
  return { text: bytes(lines.join('\n')), origins, includedFiles, includeErrors };
}

/** Returns the path that a line of `file` includes, or undefined if the line isn't an `@include` directive. */
export function parseIncludeLine(file: string, line: string): string | undefined {
  const name = INCLUDE_PATTERN.exec(line)?.[2];
  return name === undefined ? undefined : resolveInclude(file, name);
}

/** The files that a source includes directly. */
export function listIncludedFiles(file: string, text: string): readonly string[] {
  return text.includes('@include')
    ? text.split(LINE_END).flatMap((line) => parseIncludeLine(file, line) ?? [])
    : [];
}

/** Resolves an included name relative to the including file. The `.lua` extension is optional. */
function resolveInclude(file: string, name: string): string {
  const path = toForwardSlashes(normalize(join(dirname(file), name)));
  return path.endsWith('.lua') ? path : `${path}.lua`;
}

function toForwardSlashes(path: string): string {
  return path.replaceAll('\\', '/');
}
