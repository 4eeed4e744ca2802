/** Suggests replacements for names that don't exist in Redis scripts. */

import { nearestName } from '../../../base/input/name-suggestion.ts';
import { createReplaceFix } from '../diagnostic/fix.ts';
import type { DiagnosticDetails } from '../diagnostic/rule.ts';
import type { Span } from '../syntax/tree.ts';

/** Names from other Lua versions and languages that have a direct equivalent. */
const REPLACEMENT_BY_NAME: Readonly<Record<string, string>> = {
  'table.unpack': 'unpack',
  'string.gfind': 'string.gmatch',
  'cjson.parse': 'cjson.decode',
  'cjson.stringify': 'cjson.encode',
  bit32: 'bit',
  null: 'nil',
  undefined: 'nil',
};

const EMPTY_ARRAY_ADVICE = "it reads as nil, so write '[]' into the JSON yourself";

/** Advice for names without a direct equivalent. */
const ADVICE_BY_NAME: Readonly<Record<string, string>> = {
  'table.pack': 'use { ... } instead',
  'cjson.empty_array': EMPTY_ARRAY_ADVICE,
  'cjson.empty_array_mt': EMPTY_ARRAY_ADVICE,
  'cjson.array_mt': EMPTY_ARRAY_ADVICE,
  'math.maxinteger': 'use 2^53, or math.huge',
  'math.mininteger': 'use -2^53, or -math.huge',
  'math.pow': 'use the ^ operator',
  'math.mod': 'use the % operator',
  os: "use redis.call('TIME') to get the time",
  print: 'use redis.log(redis.LOG_NOTICE, ...)',
  io: 'use redis.log(redis.LOG_NOTICE, ...)',
  require: 'scripts cannot load other files, so inline the code or use @include',
  dofile: 'scripts cannot load other files, so inline the code or use @include',
  loadfile: 'scripts cannot load other files, so inline the code or use @include',
  utf8: 'it was added in Lua 5.3, and Redis runs Lua 5.1',
};

export interface Advice {
  /** The text to append to the diagnostic's message. It is empty if there is no advice. */
  readonly messageSuffix: string;
  readonly details: DiagnosticDetails;
}

/**
 * Builds the advice for an unknown name. `span` is the name's range in the source, or undefined if a quick fix can't
 * simply replace it.
 */
export function adviceForUnknownName(name: string, known: readonly string[], span: Span | undefined): Advice {
  const isKnownMissingFeature =
    Object.hasOwn(REPLACEMENT_BY_NAME, name) || Object.hasOwn(ADVICE_BY_NAME, name);
  const advise = (text: string, meant?: string): Advice => ({
    messageSuffix: `; ${text}`,
    details: {
      name,
      isKnownMissingFeature,
      fix: span && meant ? createReplaceFix(`Replace with ${meant}`, span, meant) : undefined,
    },
  });
  if (Object.hasOwn(REPLACEMENT_BY_NAME, name))
    return advise(`use ${REPLACEMENT_BY_NAME[name]} instead`, REPLACEMENT_BY_NAME[name]);
  if (Object.hasOwn(ADVICE_BY_NAME, name)) return advise(ADVICE_BY_NAME[name]!);
  // Don't suggest internal names such as `_NAME`.
  const nearest = nearestName(
    name,
    known.filter((each) => !/(^|\.)_/.test(each)),
  );
  return nearest === undefined
    ? { messageSuffix: '', details: { name } }
    : advise(`did you mean ${nearest}?`, nearest);
}
