import { expect, it } from 'vitest';
import { describeValue } from '../../../src/base/input/option-value.ts';

it.each<[unknown, string]>([
  ['true', "the string 'true'"],
  ['cache:6379', "the string 'cache:6379'"],
  ['redis://:secret', 'a URL'],
  ['admin:secret@cache', 'a URL'],
  [{ password: 'secret' }, 'an object'],
  [Object.create(null), 'an object'],
  [['secret'], 'an array'],
  [new Date(0), 'a Date'],
  [new Error('secret'), 'an Error'],
  [() => 'secret', 'a function'],
  [10n, '10n'],
  [Number.NaN, 'NaN'],
  [null, 'null'],
])('describeValue describes %o as %s', (value, description) => {
  expect(describeValue(value)).toBe(description);
});
