import { expect, it } from 'vitest';
import { behaviourOf, DEFAULT_BEHAVIOUR } from '../../../../src/embedded/compat/compat.ts';
import { configDefaultsForVersion } from '../../../../src/embedded/core/parameter/version-default.ts';
import { Engine } from '../../../../src/index.ts';

it('parameter defaults match the emulated server version', () => {
  expect(configDefaultsForVersion(DEFAULT_BEHAVIOUR)).toEqual({});
  expect(configDefaultsForVersion(behaviourOf('redis-8.0'))).toEqual({ 'set-max-listpack-entries': 128 });
  expect(configDefaultsForVersion(behaviourOf('valkey-8.1'))).toMatchObject({ 'lazyfree-lazy-expire': true });
});

it('parameters of newer servers are available only when such a server is emulated', () => {
  const config = { 'set-max-listpack-entries': 1 };
  const engine = new Engine({ compat: 'redis-8.0', config });
  engine.call('SADD', 'one', 'a');
  engine.call('SADD', 'two', 'a', 'b');
  expect(['one', 'two'].map((key) => engine.call('OBJECT', 'ENCODING', key))).toEqual([
    'listpack',
    'hashtable',
  ]);
  expect(() => new Engine({ config })).toThrow("config has no setting 'set-max-listpack-entries'");
});

it('user settings override the version defaults', () => {
  const config = { 'lazyfree-lazy-expire': 'no' };
  const engine = new Engine({ compat: 'valkey-9.1', config });
  expect(engine.call('CONFIG', 'GET', 'lazyfree-lazy-expire')).toEqual(config);
  expect(engine.fork().call('CONFIG', 'GET', 'lazyfree-lazy-expire')).toEqual(config);
  expect(engine.call('CONFIG', 'GET', 'lazyfree-lazy-user-del')).toEqual({ 'lazyfree-lazy-user-del': 'yes' });
});
