/** Distinguishes Redis scripts from Lua for other hosts, such as nginx or Neovim. */
import { readDraftTokens } from '../../lint/editor/token.ts';
import { blankCommentsAndStrings } from '../../lint/syntax/code-only.ts';
import { parseIncompleteChunk } from '../../lint/syntax/parser.ts';

/**
 * Matches signs of a Redis script: a `redis.*` call, KEYS, ARGV or a `#!lua` line. A Lua file without any is not one.
 */
const REDIS_SCRIPT_PATTERN =
  /\b(?:redis|server)\s*\.\s*\w+\s*\(|\b(?:KEYS|ARGV)\s*\[|\b(?:KEYS|ARGV)\b(?=\s*[),])|^#!lua\b/;
/**
 * Matches `redis.call` and `redis.pcall` (or `server.…`), whether the function is called directly or assigned to a
 * variable.
 */
export const REDIS_CALL_PATTERN = /\b(?:redis|server)\s*\.\s*p?call\b/;
const REQUIRE_PATTERN = /\brequire\s*(?:\(\s*)?['"[]/;
/** Matches a `require` of a library that Redis has built in. */
const BUILTIN_REQUIRE_PATTERN =
  /^local\s+\w+\s*=\s*require\s*(?:\(\s*)?['"](?:cjson|cmsgpack|struct|bit)['"]/gm;
/** Matches a module that is loaded into a local variable, and captures the last segment of its name. */
const LOCAL_REQUIRE_PATTERN =
  /^[ \t]*local\s+\w+\s*=\s*require\s*(?:\(\s*)?['"](?:[^'"\n]*?[./])??([\w-]+)(?:\.lua)?['"]/gm;
/** Matches code that provides the globals of a script itself, as a test with a mock does. */
const GLOBAL_DEFINITION_PATTERN = /\b(?:redis|server|KEYS|ARGV)(?:\.\w+|\[\w+\])?\s*=(?!=)/;
/**
 * Matches the APIs of nginx and Kong. Lua for these servers often has a Redis client called `redis`, and so looks like
 * a script.
 */
const WEB_SERVER_API_PATTERN = /\b(ngx|kong)\s*\.\s*\w/;
/** The globals of other Lua hosts. A Redis script may also use these names for its own variables. */
const OTHER_HOST_GLOBALS = /\b(?:vim|love|box)(?=\s*\.\s*\w)/g;
/** Matches notes files that contain `redis-cli` or `EVAL` command lines. */
const REDIS_CLI_LINE_PATTERN = /^[ \t]*(redis-cli|eval)\s+["'\w-]/im;
/**
 * Matches definition files for lua-language-server, such as those that `tidelock definitions` writes. They are never
 * run.
 */
export const META_FILE_PATTERN = /^---\s*@meta\b/;

export function isRedisScript(text: string): boolean {
  return (
    REDIS_SCRIPT_PATTERN.test(text) &&
    !META_FILE_PATTERN.test(text) &&
    findOtherHostMarker(text) === undefined
  );
}

/**
 * Returns a word that shows that the code is written for another Lua host, such as `ngx` or `require`, or undefined if
 * there is none. Comments and strings are ignored.
 */
export function findOtherHostMarker(text: string): string | undefined {
  if (
    ![REQUIRE_PATTERN, WEB_SERVER_API_PATTERN, OTHER_HOST_GLOBALS, REDIS_CLI_LINE_PATTERN].some(
      (pattern) => text.search(pattern) >= 0,
    )
  )
    return undefined;
  const code = blankCommentsAndStrings(text);
  if (!REDIS_CLI_LINE_PATTERN.test(code) && isOnlyForRedis(code, text)) return undefined;
  const word =
    WEB_SERVER_API_PATTERN.exec(code)?.[1] ??
    REDIS_CLI_LINE_PATTERN.exec(code)?.[1] ??
    (REQUIRE_PATTERN.test(code) ? 'require' : undefined);
  const hosts = code.match(OTHER_HOST_GLOBALS) ?? [];
  if (word !== undefined || hosts.length === 0) return word;
  const { occurrences } = parseIncompleteChunk(readDraftTokens(text));
  return hosts.find((host) => !occurrences.some(({ variable }) => variable.name === host));
}

/**
 * Whether code runs commands on KEYS or ARGV without setting up any of them, or loading anything that could. Only Redis
 * can run such code, so a name such as `ngx` in it is a mistake.
 */
function isOnlyForRedis(code: string, text: string): boolean {
  if (
    !REDIS_CALL_PATTERN.test(code) ||
    !/\b(?:KEYS|ARGV)\s*\[/.test(code) ||
    GLOBAL_DEFINITION_PATTERN.test(code)
  )
    return false;
  return !REQUIRE_PATTERN.test(blankCommentsAndStrings(text.replace(BUILTIN_REQUIRE_PATTERN, '')));
}

/** Returns the modules that the code requires, if it would be a Redis script without them, and otherwise undefined. */
export function findRequiredModules(text: string): readonly string[] | undefined {
  const code = blankCommentsAndStrings(text);
  if (!REDIS_CALL_PATTERN.test(code) || GLOBAL_DEFINITION_PATTERN.test(code)) return undefined;
  if (findOtherHostMarker(text.replace(BUILTIN_REQUIRE_PATTERN, '')) === undefined) return [];
  const rest = text.replace(LOCAL_REQUIRE_PATTERN, '');
  if (!isOnlyForRedis(blankCommentsAndStrings(rest), rest)) return undefined;
  return [...text.matchAll(LOCAL_REQUIRE_PATTERN)].map(({ 1: name = '' }) => name);
}
