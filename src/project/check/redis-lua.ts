/** Tells Redis scripts from Lua for other programs, such as nginx or Neovim. */
import { readDraftTokens } from '../../lint/editor/token.ts';
import { codeOnly } from '../../lint/syntax/code-only.ts';
import { parseDraft } from '../../lint/syntax/parser.ts';

/** A Lua file without any of these is not a Redis script. */
const OF_REDIS =
  /\b(?:redis|server)\s*\.\s*\w+\s*\(|\b(?:KEYS|ARGV)\s*\[|\b(?:KEYS|ARGV)\b(?=\s*[),])|^#!lua\b/;
/** A command call, also through an alias. */
export const CALLS_COMMANDS = /\b(?:redis|server)\s*\.\s*p?call\b/;
const REQUIRE = /\brequire\s*\(?\s*['"[]/;
/** Servers whose Lua often uses a client called `redis`. */
const SERVER = /\b(ngx|kong)\s*\.\s*\w/;
/** The globals of other programs. A script may use these words for its own variables. */
const HOST = /\b(?:vim|love|box)(?=\s*\.\s*\w)/g;
/** Notes with lines for `redis-cli`. */
const NOTES = /^[ \t]*(redis-cli|eval)\s+["'\w-]/im;
/** Definitions for lua-language-server, such as those of `tidelock definitions`, never run. */
export const DEFINITIONS = /^---\s*@meta\b/;

export function isOfRedis(text: string): boolean {
  return OF_REDIS.test(text) && !DEFINITIONS.test(text) && findOtherHost(text) === undefined;
}

/** The word in the code, outside comments and strings, that shows it to be Lua for another program. */
export function findOtherHost(text: string): string | undefined {
  if (![REQUIRE, SERVER, HOST, NOTES].some((pattern) => text.search(pattern) >= 0)) return undefined;
  const code = codeOnly(text);
  const word =
    SERVER.exec(code)?.[1] ?? NOTES.exec(code)?.[1] ?? (REQUIRE.test(code) ? 'require' : undefined);
  const hosts = code.match(HOST) ?? [];
  if (word !== undefined || hosts.length === 0) return word;
  const { names } = parseDraft(readDraftTokens(text));
  return hosts.find((host) => !names.some(({ variable }) => variable.name === host));
}

/**
 * The server that a file is certainly for. Git hooks name every changed Lua file, so this also applies to named files. A script
 * that merely uses `ngx` by mistake does not count.
 */
export function findOtherServer(text: string): string | undefined {
  if (!SERVER.test(text)) return undefined;
  const code = codeOnly(text);
  return OF_REDIS.test(code) && !REQUIRE.test(code) ? undefined : SERVER.exec(code)?.[1];
}
