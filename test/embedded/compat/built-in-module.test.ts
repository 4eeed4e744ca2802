import { expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { MapReply } from '../../../src/base/reply.ts';
import { builtInModules } from '../../../src/embedded/compat/built-in-module.ts';
import { behaviourOf, DEFAULT_BEHAVIOUR } from '../../../src/embedded/compat/compat.ts';

it('builtInModules lists no module when emulating Redis 7.0, and vectorset when emulating Redis 8.0', () => {
  expect(builtInModules(DEFAULT_BEHAVIOUR)).toEqual([]);
  const fields = ['name', 'vectorset', 'ver', 1, 'path', '', 'args', []];
  const expected = new MapReply(fields.map((each) => (typeof each === 'string' ? bytes(each) : each)));
  expect(builtInModules(behaviourOf('redis-8.0'))).toEqual([expected]);
});
