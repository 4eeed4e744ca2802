/** Compares the linter's signatures of the sandbox's functions with their real behaviour. */
import { expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { FIRST_ARGUMENT_TYPES } from '../../../src/script-tools/lint/sandbox/argument-type.ts';
import { INFERRER_BY_BUILTIN, inferResult } from '../../../src/script-tools/lint/value/builtin.ts';
import { ofType, TYPE, type Value } from '../../../src/script-tools/lint/value/value.ts';

/** Sample arguments for the functions that don't take numbers. */
const SAMPLES: Readonly<Record<string, string>> = {
  'cjson.decode': "'1'",
  'cjson.encode': '1',
  'cmsgpack.unpack': "'\\1'",
  'redis.error_reply': "'ERR'",
  'redis.sha1hex': "''",
  'redis.status_reply': "'OK'",
  'struct.unpack': "'b', '\\1'",
  tonumber: '5',
  'redis.acl_check_cmd': "'PING'",
  rawequal: '1, 2',
  'string.find': "'a', 'a'",
  'string.gmatch': "'a', 'a'",
  'string.gsub': "'a', 'b', 'c'",
  'string.match': "'a', 'a'",
  'string.rep': "'a', 2",
  'struct.pack': "'b', 1",
  'struct.size': "'b'",
  'table.insert': '{}, 1',
};

it("the linter's return types for Lua library functions match what they really return", () => {
  const engine = new Engine();
  const wrong: string[] = [];
  for (const name of new Set([...INFERRER_BY_BUILTIN.keys(), ...FIRST_ARGUMENT_TYPES.keys()])) {
    const sample = SAMPLES[name] ?? (FIRST_ARGUMENT_TYPES.get(name) === 'table' ? '{}' : '5, 1');
    const type = engine.eval(`return type((${name}(${sample})))`, []) as string;
    const value: Value = inferResult(name, { values: [ofType(TYPE.number)], mayHaveMore: false });
    const bits = type === 'boolean' ? TYPE.true | TYPE.false : TYPE[type as 'string'];
    if ((value.types & bits) === 0) wrong.push(`${name} returned a ${type}`);
  }
  expect(wrong).toEqual([]);
});

it.each([...FIRST_ARGUMENT_TYPES])(
  'the Lua function %s throws unless its first argument is a %s, as the linter assumes',
  (name, type) => {
    const engine = new Engine();
    const other = type === 'table' ? '5' : '{}';
    expect(() => engine.eval(`return ${name}(${other})`, [])).toThrow(`(${type} expected, got`);
  },
);
