/** Tests numbers that are used as conditions, as they would be in JavaScript. */
import { expect, it } from 'vitest';
import { lintScript } from '../../../../src/lint.ts';

const HEAD = "local list, n = redis.call('LRANGE', KEYS[1], 0, 9), tonumber(ARGV[1])\n";
const lint = (body: string) => lintScript(HEAD + body).filter(({ rule }) => rule === 'always-true');

it.each([
  ['if #list then end', '> 0'],
  ['if not #list then end', '> 0'],
  ['if list and #list then end', '> 0'],
  ['while #list do end', '> 0'],
  ['repeat until (#list)', '> 0'],
  ["return #ARGV[1] and 'some' or 'none'", '> 0'],
  ['local count = #list if count then end', '> 0'],
  ['local count = #list if count then for i = 1, n do end end', '> 0'],
  ['if string.len(ARGV[1]) then end', '> 0'],
  ['if #list then return list[1] .. n end', '> 0'],
  ['if #list then for i = 1, #list do end else return 0 end', '> 0'],
  ["if #list then local id = redis.call('GET', list[1]) if id then return id end end", '> 0'],
  ['if #list then if n then return 1 end end', '> 0'],
  ['if n % 2 then end', '~= 0'],
  ['if not (n % 2) then end', '~= 0'],
  ['if n - 1 then end', '~= 0'],
  ['if bit.band(n, 4) then end', '~= 0'],
  ['local band = bit.band local flag = band(n, 4) if flag then end', '~= 0'],
])('reports %j, and suggests %s', (body, comparison) => {
  expect(lint(body)).toMatchObject([{ message: expect.stringMatching(new RegExp(`as in ${comparison}$`)) }]);
});

it.each([
  'if #list > 0 and n % 2 == 0 and bit.band(n, 4) ~= 0 then end',
  'if #list and #list > 0 then end',
  'if #list and list[1] then end',
  'if not (#list) or #list == 0 then end',
  'local count = #list if count and count > 0 then end',
  'local count = #list if n then count = nil end if count then end',
  'local count = #list if count then if count > 0 then return 1 end end',
  "local count = #list if count then for i = 1, count do redis.call('DEL', list[i]) end end",
  'local ttl = n * 1000 if ttl then end',
  'if #list then local score = tonumber(list[2]) if score ~= nil then return score end end',
  "if #list then for _, id in ipairs(list) do redis.call('DEL', id) end end",
  "if redis.call('EXISTS', KEYS[2]) == 1 then local head = redis.call('LRANGE', KEYS[2], 0, 0) if #(head) then return head[1] end end",
  'return n and #list or 0',
  'return #list or 0',
  'if (n and #list or 0) > 1 then end',
  'local bit = { band = function() end } if bit.band(n, 4) then end',
])('accepts %j', (body) => expect(lint(body)).toEqual([]));
