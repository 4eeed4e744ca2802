/** Reads a redis.conf file and the files that it includes, in the same way as redis-server. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { type ByteString, fromText, toLower, toText } from '../../base/bytes.ts';
import { splitArguments } from '../../base/split-arguments.ts';
import { compileGlob } from '../../base/structs/glob.ts';
import { readText } from '../../script-tools/project/file/read-text.ts';

/** One line of the file: a setting, or a directive such as `include` or `user`. */
export interface Directive {
  /** The first word, in lower case. */
  readonly name: string;
  readonly args: readonly ByteString[];
  /** A trailing comment, starting at its `#`. tidelock accepts this, but redis-server would refuse to start. */
  readonly comment?: string;
  /** The location to show in messages, such as `redis.conf:12`. */
  readonly location: string;
}

/** Limits nested includes, so that circular ones don't recurse forever. */
const MAX_INCLUDE_DEPTH = 16;

/** The `location` of settings that come from the command line. */
export const COMMAND_LINE_LOCATION = 'command line';

/** @throws Error with the file and line, if the file can't be read or parsed */
export async function readConfigurationFile(path: string, depth = 0): Promise<readonly Directive[]> {
  if (depth > MAX_INCLUDE_DEPTH)
    throw new Error(
      `${path}: includes are nested more than ${MAX_INCLUDE_DEPTH} deep: check for a file that includes itself`,
    );
  const text = await readText(path, 'the configuration file');
  const lines = text.split(lineEndOf(text) === '\r' ? '\r' : '\n');
  const found = lines.flatMap((line, index) => parseDirective(line, `${path}:${index + 1}`) ?? []);
  return expandIncludes(found, path, depth);
}

/**
 * Replaces each `include` line with the lines of the files that it names.
 * @throws Error if an included file can't be read or parsed
 */
export async function expandIncludes(
  lines: readonly Directive[],
  path: string,
  depth = 0,
): Promise<readonly Directive[]> {
  const found: Directive[] = [];
  for (const line of lines) {
    const { name, args, location } = line;
    if (name === 'include' && args.length === 0)
      throw new Error(`${location}: include requires the path of a file`);
    if (name !== 'include') found.push(line);
    else
      for (const pattern of args)
        for (const file of resolveIncludePattern(toText(pattern), path))
          found.push(...(await readConfigurationFile(file, depth + 1)));
  }
  return found;
}

/**
 * Detects a text's line ending. Bare carriage returns, as in classic Mac files, must be recognised: otherwise a comment
 * on the first line would hide every setting, including the password.
 */
export function lineEndOf(text: string): '\n' | '\r\n' | '\r' {
  if (text.includes('\n')) return text.includes('\r\n') ? '\r\n' : '\n';
  return text.includes('\r') ? '\r' : '\n';
}

/** Parses one line. Returns undefined for a comment or a blank line. */
export function parseDirective(line: string, location: string): Directive | undefined {
  // Don't use `trim`: it also removes the byte A0, which is the last byte of many UTF-8 characters.
  const text = line.replace(/^[ \t\r]+|[ \t\r]+$/g, '');
  if (text === '' || text.startsWith('#')) return undefined;
  const [name, ...args] = splitArguments(text) ?? [];
  if (name === undefined)
    throw new Error(`${location}: a quote is not closed, or is not followed by a space`);
  const values = args.slice(0, countArgsBeforeComment(toLower(name), args));
  const comment = toText(args.slice(values.length).join(' ') as ByteString);
  return { name: toLower(name), args: values, location, ...(comment !== '' && { comment }) };
}

/**
 * Counts the words before a trailing comment. A `#` doesn't start a comment in a setting's first value or in the new
 * name of `rename-command`, and in ACL rules `#…` is a password hash.
 */
function countArgsBeforeComment(name: string, args: readonly ByteString[]): number {
  const first = name === 'rename-command' ? 2 : 1;
  const at = args.findIndex((arg, index) =>
    name === 'user' ? arg === '#' : index >= first && arg.startsWith('#'),
  );
  return at < 0 ? args.length : at;
}

/**
 * Resolves an `include` pattern: first in the working directory, as redis-server does, and then next to the including
 * file.
 */
function resolveIncludePattern(pattern: string, from: string): readonly string[] {
  const directory = dirname(pattern);
  const name = basename(pattern);
  const isPattern = /[*?[]/.test(name);
  for (const base of ['', dirname(from)]) {
    const home = isAbsolute(pattern) ? directory : join(base, directory);
    if (!isPattern && existsSync(join(home, name))) return [join(home, name)];
    if (!isPattern || !existsSync(home)) continue;
    const matches = compileGlob(fromText(name));
    return readdirSync(home)
      .filter((each) => matches(fromText(each)))
      .sort()
      .map((each) => join(home, each));
  }
  return isPattern ? [] : [pattern];
}
