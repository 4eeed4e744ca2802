import { expect, it } from 'vitest';
import { SqlFence } from '../../../../src/redlock.ts';

const LOCK = { token: 1 };

/** Uses a name in each place that takes one. */
const usesOf = (name: string, run: (sql: string) => number) => [
  async () => new SqlFence(run, { column: name }).enter(LOCK, { table: 't', key: { id: 1 } }),
  () => new SqlFence(run).enter(LOCK, { table: name, key: { id: 1 } }),
  () => new SqlFence(run).enter(LOCK, { table: 't', key: { [name]: 1 } }),
  () => new SqlFence(run).update(LOCK, { table: 't', key: { id: 1 } }, { [name]: 1 }),
];

it.each(['"Invoice"', '`order`', '[Order Details]', 'billing."line-item"', '"a.b"."größe"', '"2024"'])(
  'SqlFence writes the name %s as it is given',
  async (name) => {
    const statements: string[] = [];
    for (const use of usesOf(name, (sql) => statements.push(sql))) await use();
    expect(statements).toEqual(Array(4).fill(expect.stringContaining(name)));
  },
);

const QUOTES = ['""', '``', '[]'];
const UNSAFE = [
  '"',
  '""',
  "'",
  '`',
  '[',
  ']',
  '\\',
  '?',
  '$1',
  '@p1',
  ':a',
  ';',
  '--',
  '/*',
  '#',
  '=',
  '(',
  '\n',
  '\0',
];

it.each([
  ...QUOTES.flatMap(([open, close]) => UNSAFE.map((text) => `${open}a${text}b${close}`)),
  ...QUOTES,
  ...['"a', 'a"', '"a`', '"a" b', '"a""b"', 'a"b"', '"a".', '."a"', '"a"\n', '"a" OR "b"', 'a b'],
])('SqlFence rejects the name %j before it runs anything', async (name) => {
  const statements: string[] = [];
  for (const use of usesOf(name, (sql) => statements.push(sql)))
    await expect(use()).rejects.toThrow('is not a valid table or column name');
  expect(statements).toEqual([]);
});
