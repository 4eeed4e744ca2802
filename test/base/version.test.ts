import { expect, it } from 'vitest';
import { packVersion, serverVersion } from '../../src/base/version.ts';

it('serverVersion gives Valkey 9.1.2 the Redis version 7.2.4, as Valkey itself does', () => {
  expect(serverVersion('valkey', '9.1.2')).toEqual({
    product: 'valkey',
    version: '9.1.2',
    redisVersion: '7.2.4',
  });
  expect(serverVersion('redis', '8.0.2').redisVersion).toBe('8.0.2');
});

it('encodes a version as one number, with a byte per component', () => {
  expect(packVersion('7.0.15')).toBe(0x07000f);
});
