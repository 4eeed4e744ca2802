/** The server's configuration file: its lines, and those of the files that it includes, as redis-server reads them. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type ByteString, fromText, toLower, toText } from '../../base/bytes.ts';
import { splitQuotedWords } from '../../base/quoted-words.ts';
import { readText } from '../../project/file/read-text.ts';
import { compileGlob } from '../../structs/glob.ts';

/** One line: a setting, or one of the few words that are none. */
export interface Directive {
  /** In lower case. */
  readonly name: string;
  readonly words: readonly ByteString[];
  /** What stands behind the values, from its `#` on. redis-server refuses that, and starts only without it. */
  readonly comment?: string;
  /** For messages: `redis.conf:12`. */
  readonly place: string;
}

/** Files that include one another would go on for ever. */
const MAX_DEPTH = 16;

/** Lines of the command line have this place. */
export const COMMAND_LINE = 'command line';

/** @throws Error with file and line for what cannot be read */
export async function readConfigurationFile(path: string, depth = 0): Promise<readonly Directive[]> {
  if (depth > MAX_DEPTH) throw new Error(`${path}: files include one another more than ${MAX_DEPTH} deep`);
  const text = await readText(path, 'the configuration file');
  const lines = text.split(lineEndOf(text) === '\r' ? '\r' : '\n');
  const found = lines.flatMap((line, index) => parseDirective(line, `${path}:${index + 1}`) ?? []);
  return withIncluded(found, path, depth);
}

/** Puts the lines of files in the place of the `include` that names them. @throws Error as `readConfigurationFile` */
export async function withIncluded(
  lines: readonly Directive[],
  path: string,
  depth = 0,
): Promise<readonly Directive[]> {
  const found: Directive[] = [];
  for (const line of lines) {
    const { name, words, place } = line;
    if (name === 'include' && words.length === 0)
      throw new Error(`${place}: include takes the path of a file`);
    if (name !== 'include') found.push(line);
    else
      for (const pattern of words)
        for (const file of filesOf(toText(pattern), path))
          found.push(...(await readConfigurationFile(file, depth + 1)));
  }
  return found;
}

/**
 * What ends most lines of a text. Where only carriage returns do, as in old files of a Mac, a comment in the first line
 * would otherwise hide all settings, a password too.
 */
export function lineEndOf(text: string): '\n' | '\r\n' | '\r' {
  if (text.includes('\n')) return text.includes('\r\n') ? '\r\n' : '\n';
  return text.includes('\r') ? '\r' : '\n';
}

/** Undefined for a comment or an empty line. */
export function parseDirective(line: string, place: string): Directive | undefined {
  // Not `trim`, which also removes the byte A0, the end of many letters in UTF-8.
  const text = line.replace(/^[ \t\r]+|[ \t\r]+$/g, '');
  if (text === '' || text.startsWith('#')) return undefined;
  const [name, ...words] = splitQuotedWords(text) ?? [];
  if (name === undefined) throw new Error(`${place}: a quote is not closed, or is not followed by a space`);
  const values = words.slice(0, countValues(toLower(name), words));
  const comment = toText(words.slice(values.length).join(' ') as ByteString);
  return { name: toLower(name), words: values, place, ...(comment !== '' && { comment }) };
}

/** A value may begin with `#`, a new name of a command too, and in the rules of a user it begins a hash. */
function countValues(name: string, words: readonly ByteString[]): number {
  const first = name === 'rename-command' ? 2 : 1;
  const at = words.findIndex((word, index) =>
    name === 'user' ? word === '#' : index >= first && word.startsWith('#'),
  );
  return at < 0 ? words.length : at;
}

/** Files are looked for in the working directory, as redis-server does, and then beside the file that includes them. */
function filesOf(pattern: string, from: string): readonly string[] {
  const folder = dirname(pattern);
  const name = basename(pattern);
  const isPattern = /[*?[]/.test(name);
  for (const base of ['', dirname(from)]) {
    const home = pattern.startsWith('/') ? folder : join(base, folder);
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
