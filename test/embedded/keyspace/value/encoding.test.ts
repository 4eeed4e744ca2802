import { expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { behaviourOf, DEFAULT_BEHAVIOUR } from '../../../../src/embedded/compat/compat.ts';
import { Config } from '../../../../src/embedded/core/parameter/config.ts';
import { encodingOf } from '../../../../src/embedded/keyspace/value/encoding.ts';
import { ListValue } from '../../../../src/embedded/keyspace/value/list.ts';

const NEWER = behaviourOf('redis-8.0');
const KEY = { key: bytes('k'), hasTtl: false };

function encoding(elements: readonly string[], size = -2, compat = NEWER): string {
  const config = Object.assign(new Config(), { 'list-max-listpack-size': size });
  return encodingOf(ListValue.from(elements.map(bytes)), { config, compat }, KEY);
}

it('the encoding of a short list depends on the emulated version', () => {
  expect(encoding(['a'], -2, DEFAULT_BEHAVIOUR)).toBe('quicklist');
  expect(encoding(['a'])).toBe('listpack');
});

it('the encoding of a list depends on list-max-listpack-size', () => {
  const element = 'x'.repeat(100);
  expect(encoding(Array(80).fill(element))).toBe('quicklist');
  expect(encoding(Array(79).fill(element))).toBe('listpack');
  expect(encoding(Array(80).fill(element), -3)).toBe('listpack');
  expect(encoding(['1', '2', '3'], 3)).toBe('listpack');
  expect(encoding(['1', '2', '3'], 2)).toBe('quicklist');
});

it.each([
  ['redis-8.0', 1, false, 44],
  ['valkey-8.1', 1, false, 40],
  ['valkey-8.1', 20, true, 13],
  ['valkey-9.1', 1, false, 112],
  ['valkey-9.1', 32, true, 71],
] as const)(
  'when emulating %s, a string under a %i-byte key (has a TTL: %s) is encoded as embstr up to %i bytes',
  (...row) => {
    const [server, keyLength, hasTtl, max] = row;
    const place = { key: bytes('k'.repeat(keyLength)), hasTtl };
    const terms = { config: new Config(), compat: behaviourOf(server) };
    const encodings = [max, max + 1].map((length) => encodingOf(bytes('x'.repeat(length)), terms, place));
    expect(encodings).toEqual(['embstr', 'raw']);
  },
);
