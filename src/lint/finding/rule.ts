/**
 * The rules: what a finding can be about, and how bad it is. An error is what fails when the line runs; a warning is what
 * runs, but probably not as meant. Each has a file with its name in `src/lint/rule`, except what is found on the way: `type-error` in
 * `src/lint/analysis`, `refused-by-target`, `refused-key` and `differs-on-target` in `portable/portability.ts`, `unfamiliar-command` with
 * `unknown-command`, and `syntax`, `first-line`, `library` and `byte-order-mark` in `lint.ts`.
 */

export type Severity = 'error' | 'warning';

/** A row of the table of rules. */
export interface Rule {
  readonly severity: Severity;
  /** What is found, in one line. */
  readonly summary: string;
  /** It is only used if it is asked for: not every project wants it. */
  readonly isOptional?: true;
}

const error = (summary: string): Rule => ({ severity: 'error', summary });
const warning = (summary: string): Rule => ({ severity: 'warning', summary });
const optional = (summary: string): Rule => ({ ...warning(summary), isOptional: true });

/** All rules by name. */
export const RULES = {
  syntax: error('the text does not compile'),
  'first-line': error('a flag or a name in the first line (`#!lua ...`) that the server refuses'),
  library: error('a library that `FUNCTION LOAD` refuses'),
  'unknown-global': error('a global variable that scripts do not have, such as `os.time` or `print`'),
  'global-write': error('an assignment to a global variable, or to a table that scripts cannot change'),
  'unknown-function': error('a function that a library does not have, such as `table.unpack`'),
  'type-error': error('an operation with a value of the wrong type, such as `redis.call("GET", key) > 10`'),
  'unknown-command': error('a command or subcommand that does not exist'),
  'not-in-script': error('a command that scripts may not call, such as `BLPOP`'),
  'command-arguments': error('arguments that the command refuses: too few, an unknown option, no number'),
  'too-new': error('a command or an option that `--target` does not have yet'),
  'refused-by-target': error('a command or function that a service of `--target` refuses'),
  'refused-key': error('a key that does not come from KEYS, where a service of `--target` refuses it'),
  'write-in-readonly': error('a command that writes, in a script or function with the flag `no-writes`'),
  'endless-loop': error('a loop without an end: the server answers nobody else meanwhile'),
  'byte-order-mark': warning(
    'a file with a byte-order mark or in UTF-16: sent as it is, it does not compile',
  ),
  'differs-on-target': warning('what a service of `--target` does otherwise, such as SCAN on a cluster'),
  'undeclared-key': warning('a key that does not come from KEYS: it may be on another node of a cluster'),
  'unused-position': warning('an element of KEYS or ARGV that is not used, although later ones are'),
  'never-equal': warning(
    'a comparison whose result is always the same, such as `redis.call("GET", key) == nil`',
  ),
  'string-order': warning('`<` or `>` between two strings, which compares letters: `"9" > "10"`'),
  'always-true': warning('a condition that is always true, such as `if redis.call("EXISTS", key) then`'),
  'lost-in-reply': warning(
    'a part of the result that the reply does not have: fractions, fields, what follows a nil',
  ),
  'fraction-argument': warning(
    'a quotient where a command takes only an integer: `redis.call("EXPIRE", key, ms / 1000)`',
  ),
  'lost-digits': warning('a long number as text: `..` and `tostring` keep 14 digits'),
  'position-zero': warning('an element 0 of KEYS, ARGV or a reply: they begin with 1'),
  'flat-list': warning('a field of a reply that is a flat list, such as that of HGETALL'),
  'unpack-limit': warning('`unpack` of a reply of any length: it fails with 8000 elements'),
  'empty-list': warning(
    '`unpack` of a list that may be empty: the command then has too few arguments, and fails',
  ),
  'empty-range': warning('a range the wrong way round, such as `ZREVRANGEBYSCORE key -inf +inf`'),
  'unused-result': warning('a result that nothing uses, such as `redis.error_reply(...)` without `return`'),
  'missing-key': warning(
    'a reply that is false if the key does not exist, where that fails: `redis.call("GET", key) + 1`',
  ),
  'one-reply': warning(
    'a second variable for one reply: `local a, b = redis.call("HMGET", ...)`, where `b` is nil',
  ),
  'id-as-number': warning('an id that becomes a number and text again: it keeps 15 digits'),
  'json-null': warning(
    'a value of JSON that is only compared with nil, such as `job.parent == nil`: a null is `cjson.null`',
  ),
  'empty-object': warning('a list that may be empty in `cjson.encode`: it becomes `{}`, not `[]`'),
  'lost-error': warning('an error of `pcall` or `redis.pcall` that nobody looks at'),
  'lost-expiry': warning('SET of a key whose time to live the script has set or read: it removes that'),
  'no-expiry': warning(
    'a limit or a lock without an end, such as INCR without EXPIRE; SETNX with EXPIRE after it; SET without an end for a key that gets one elsewhere',
  ),
  'persistent-key': optional(
    'a key that may be left without a time to live, such as by `INCR` or `HSET` without `EXPIRE`',
  ),
  'slow-command': warning('a command that keeps all clients waiting: KEYS'),
  'unfamiliar-command': warning('a command that may be of a newer server or a module'),
  'whole-collection': optional('a reply of unknown length, such as `SMEMBERS` or `LRANGE key 0 -1`'),
  'unused-local': warning('a local variable or function that is never used'),
  unreachable: warning('code that never runs'),
  debugging: warning('a call that is only for the debugger, such as `redis.breakpoint()`'),
} as const satisfies Readonly<Record<string, Rule>>;

/** The name of a rule. */
export type RuleName = keyof typeof RULES;

/** Notes a finding: its rule, where it is, and what to say. Of several with one cause, the first is shown. */
export type Report = (rule: RuleName, at: number, message: string, cause?: string) => void;
