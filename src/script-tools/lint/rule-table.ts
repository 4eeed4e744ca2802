/** Collects the descriptions of all rules, in the order in which the manual lists them. */
import type { Rule, RuleName } from './diagnostic/rule.ts';
import { ALWAYS_TRUE } from './rule/always-true.ts';
import { BYTE_ORDER_MARK } from './rule/byte-order-mark.ts';
import { COMMAND_ARGUMENTS } from './rule/command-arguments.ts';
import { DEBUGGING } from './rule/debugging.ts';
import { DIFFERS_ON_TARGET } from './rule/differs-on-target.ts';
import { EMPTY_LIST } from './rule/empty-list.ts';
import { EMPTY_OBJECT } from './rule/empty-object.ts';
import { EMPTY_RANGE } from './rule/empty-range.ts';
import { ENDLESS_LOOP } from './rule/endless-loop.ts';
import { FIRST_LINE } from './rule/first-line.ts';
import { FLAT_LIST } from './rule/flat-list.ts';
import { FLAT_LIST_LOOP } from './rule/flat-list-loop.ts';
import { FRACTION_ARGUMENT } from './rule/fraction-argument.ts';
import { GLOBAL_WRITE } from './rule/global-write.ts';
import { ID_AS_NUMBER } from './rule/id-as-number.ts';
import { JSON_NULL } from './rule/json-null.ts';
import { JSON_ROUND_TRIP } from './rule/json-round-trip.ts';
import { LIBRARY } from './rule/library.ts';
import { LOST_DIGITS } from './rule/lost-digits.ts';
import { LOST_ERROR } from './rule/lost-error.ts';
import { LOST_EXPIRY } from './rule/lost-expiry.ts';
import { LOST_IN_REPLY } from './rule/lost-in-reply.ts';
import { MISSING_ARGUMENT } from './rule/missing-argument.ts';
import { MISSING_FIELD, MISSING_KEY } from './rule/missing-key.ts';
import { NEVER_EQUAL } from './rule/never-equal.ts';
import { NO_EXPIRY } from './rule/no-expiry.ts';
import { NOT_CHECKED } from './rule/not-checked.ts';
import { NOT_IN_SCRIPT } from './rule/not-in-script.ts';
import { ONE_REPLY } from './rule/one-reply.ts';
import { PERSISTENT_KEY } from './rule/persistent-key.ts';
import { POSITION_ZERO } from './rule/position-zero.ts';
import { REFUSED_BY_TARGET } from './rule/refused-by-target.ts';
import { REFUSED_KEY } from './rule/refused-key.ts';
import { SLOW_COMMAND } from './rule/slow-command.ts';
import { STRING_ORDER } from './rule/string-order.ts';
import { SYNTAX } from './rule/syntax.ts';
import { TIMESTAMP_MEMBER } from './rule/timestamp-member.ts';
import { TOO_NEW } from './rule/too-new.ts';
import { TYPE_ERROR } from './rule/type-error.ts';
import { UNDECLARED_KEY } from './rule/undeclared-key.ts';
import { UNESCAPED_PATTERN } from './rule/unescaped-pattern.ts';
import { UNFAMILIAR_COMMAND, UNKNOWN_COMMAND } from './rule/unknown-command.ts';
import { UNKNOWN_ESCAPE } from './rule/unknown-escape.ts';
import { UNKNOWN_FUNCTION } from './rule/unknown-function.ts';
import { UNKNOWN_GLOBAL } from './rule/unknown-global.ts';
import { UNPACK_LIMIT } from './rule/unpack-limit.ts';
import { UNPADDED_TIME } from './rule/unpadded-time.ts';
import { UNREACHABLE } from './rule/unreachable.ts';
import { UNUSED_LOCAL } from './rule/unused-local.ts';
import { UNUSED_POSITION } from './rule/unused-position.ts';
import { UNUSED_RESULT } from './rule/unused-result.ts';
import { VALUE_IN_KEYS } from './rule/value-in-keys.ts';
import { WHOLE_COLLECTION } from './rule/whole-collection.ts';
import { WRITE_IN_READONLY } from './rule/write-in-readonly.ts';

/**
 * All lint rules by name, each with its default severity and a one-line summary.
 *
 * @example
 * ```ts
 * for (const [name, { severity, summary }] of Object.entries(RULES)) console.log(`${name} (${severity}): ${summary}`);
 * ```
 */
export const RULES: Readonly<Record<RuleName, Rule>> = {
  syntax: SYNTAX,
  'first-line': FIRST_LINE,
  library: LIBRARY,
  'unknown-global': UNKNOWN_GLOBAL,
  'global-write': GLOBAL_WRITE,
  'unknown-function': UNKNOWN_FUNCTION,
  'type-error': TYPE_ERROR,
  'unknown-command': UNKNOWN_COMMAND,
  'not-in-script': NOT_IN_SCRIPT,
  'command-arguments': COMMAND_ARGUMENTS,
  'too-new': TOO_NEW,
  'refused-by-target': REFUSED_BY_TARGET,
  'refused-key': REFUSED_KEY,
  'write-in-readonly': WRITE_IN_READONLY,
  'endless-loop': ENDLESS_LOOP,
  'not-checked': NOT_CHECKED,
  'byte-order-mark': BYTE_ORDER_MARK,
  'differs-on-target': DIFFERS_ON_TARGET,
  'undeclared-key': UNDECLARED_KEY,
  'value-in-keys': VALUE_IN_KEYS,
  'missing-argument': MISSING_ARGUMENT,
  'unused-position': UNUSED_POSITION,
  'never-equal': NEVER_EQUAL,
  'string-order': STRING_ORDER,
  'always-true': ALWAYS_TRUE,
  'lost-in-reply': LOST_IN_REPLY,
  'fraction-argument': FRACTION_ARGUMENT,
  'lost-digits': LOST_DIGITS,
  'position-zero': POSITION_ZERO,
  'flat-list': FLAT_LIST,
  'flat-list-loop': FLAT_LIST_LOOP,
  'unpack-limit': UNPACK_LIMIT,
  'empty-list': EMPTY_LIST,
  'empty-range': EMPTY_RANGE,
  'unused-result': UNUSED_RESULT,
  'missing-key': MISSING_KEY,
  'missing-field': MISSING_FIELD,
  'one-reply': ONE_REPLY,
  'id-as-number': ID_AS_NUMBER,
  'json-null': JSON_NULL,
  'json-round-trip': JSON_ROUND_TRIP,
  'empty-object': EMPTY_OBJECT,
  'lost-error': LOST_ERROR,
  'lost-expiry': LOST_EXPIRY,
  'no-expiry': NO_EXPIRY,
  'persistent-key': PERSISTENT_KEY,
  'timestamp-member': TIMESTAMP_MEMBER,
  'unpadded-time': UNPADDED_TIME,
  'unknown-escape': UNKNOWN_ESCAPE,
  'unescaped-pattern': UNESCAPED_PATTERN,
  'slow-command': SLOW_COMMAND,
  'unfamiliar-command': UNFAMILIAR_COMMAND,
  'whole-collection': WHOLE_COLLECTION,
  'unused-local': UNUSED_LOCAL,
  unreachable: UNREACHABLE,
  debugging: DEBUGGING,
};

/** @internal */
export const SEVERITIES: readonly string[] = ['error', 'warning', 'off'];

/**
 * The rules of `tidelock fuzz` that the linter doesn't have. The same comments and settings silence them.
 * @internal
 */
export const FUZZ_RULES: Readonly<
  Record<string, { readonly summary: string; readonly severities: readonly string[] }>
> = {
  'runtime-error': { summary: 'a Lua error or a rejected command', severities: ['off'] },
  'bad-number': {
    summary: 'a number that is stored or returned as nan, inf or in exponent form, or has lost digits',
    severities: ['off'],
  },
  'slow-at-scale': {
    summary: "work that grows faster than the data, or although the reply and the writes don't",
    severities: SEVERITIES,
  },
};
