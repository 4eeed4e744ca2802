/** What to write instead of a name that scripts do not have. */
import { nearestName } from '../../base/option-name.ts';

/** What to use instead of functions that other Luas have. */
const INSTEAD: Readonly<Record<string, string>> = {
  'table.unpack': 'use unpack',
  'table.pack': 'use { ... }',
  'string.gfind': 'use string.gmatch',
  'math.pow': 'use ^',
  'cjson.parse': 'use cjson.decode',
  'cjson.stringify': 'use cjson.encode',
  'math.mod': 'use %',
  os: "use redis.call('TIME')",
  print: 'use redis.log(redis.LOG_NOTICE, ...)',
  io: 'use redis.log(redis.LOG_NOTICE, ...)',
  require: 'a script is one text',
  dofile: 'a script is one text',
  loadfile: 'a script is one text',
  utf8: 'it came with Lua 5.3',
  bit32: 'use bit',
  null: 'use nil',
  undefined: 'use nil',
};

/** A text about this name, with what was meant if that can be told. */
export function withAdvice(text: string, name: string, known: readonly string[]): string {
  const advice = adviceOn(name, known);
  return advice === undefined ? text : `${text}: ${advice}`;
}

function adviceOn(name: string, known: readonly string[]): string | undefined {
  if (Object.hasOwn(INSTEAD, name)) return INSTEAD[name];
  // `_NAME` and the like are no functions.
  const nearest = nearestName(
    name,
    known.filter((each) => !/(^|\.)_/.test(each)),
  );
  return nearest === undefined ? undefined : `did you mean ${nearest}?`;
}
