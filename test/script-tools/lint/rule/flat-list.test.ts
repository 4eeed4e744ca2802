/** Arrays used where a field or a command argument is expected, in cases where type inference knows little. */
import { expect, it } from 'vitest';
import { lintScript } from '../../../../src/lint.ts';

const diagnosticsFor = (source: string): readonly string[] =>
  lintScript(source).map(({ line, column, rule }) => `${line}:${column} ${rule}`);

const pages =
  "for _, page in ipairs(cjson.decode(ARGV[1])) do\nredis.call('SADD', KEYS[1], unpack(page, 1, 5))\n";

it.each([
  [
    'a named field read from a redis.pcall array reply',
    "local job = redis.pcall('HMGET', KEYS[1], 'state')\nreturn job.state",
    '2:8 flat-list',
    "local job = redis.pcall('HMGET', KEYS[1], 'state')\nreturn job.err or job[1]",
  ],
  [
    'an array passed as an argument, fixed by converting it to a string',
    `${pages}redis.call('SREM', KEYS[2], page) end`,
    '3:29 type-error',
    "local page = cjson.decode(ARGV[1])\nif type(page) == 'table' then page = table.concat(page) end\nredis.call('SREM', KEYS[1], page)",
  ],
  [
    'an array passed as an argument, fixed by returning early for tables',
    `${pages}redis.call('SREM', KEYS[2], page) end`,
    '3:29 type-error',
    "local page = cjson.decode(ARGV[1])\nif type(page) == 'table' then return table.concat(page) end\nredis.call('SREM', KEYS[1], page)",
  ],
])(
  'reports an array that is used as a record or as one argument, but not the fixed script: %s',
  (_title, wrong, diagnostic, right) => {
    expect(diagnosticsFor(wrong)).toEqual([diagnostic]);
    expect(diagnosticsFor(right)).toEqual([]);
  },
);
