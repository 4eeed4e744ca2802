import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseServerUrl } from '../../../src/cli/data/server-url.ts';

describe('parseServerUrl', () => {
  it.each([
    ['REDIS://db.example', { address: { host: 'db.example', port: 6379 } }],
    ['redis://db:7000/3', { address: { host: 'db', port: 7000 }, db: '3' }],
    ['redis://[::1]:7000', { address: { host: '::1', port: 7000 }, displayAddress: '[::1]:7000' }],
    ['redis://db?timeout=5', { address: { host: 'db', port: 6379 } }],
    ['rediss://db', { isTls: true }],
    ['redis://secret@db', { password: 'secret', displayAddress: 'db:6379' }],
    ['redis://:secret@db', { password: 'secret' }],
    ['redis://me:secret@db', { user: 'me', password: 'secret' }],
    ['redis://me:s%40cret@db', { user: 'me', password: 's@cret' }],
    ['redis://:a#b/c?d@e%@db:1/2', { password: 'a#b/c?d@e%', address: { host: 'db', port: 1 }, db: '2' }],
    ['unix:///run/redis.sock', { address: { path: '/run/redis.sock' }, displayAddress: '/run/redis.sock' }],
    ['unix://:secret@/run/redis.sock', { address: { path: '/run/redis.sock' }, password: 'secret' }],
  ])('parses %s', (text, parts) => {
    expect(parseServerUrl(text)).toMatchObject(parts);
  });

  it.each([
    'http://:secret@db',
    'redis//:secret@db',
    'secret',
    'redis://:secret@db:port',
    'redis://me:secret@db:70000',
    'redis://db:x?password=secret',
  ])('rejects the invalid URL %s without printing its password', (text) => {
    const refused = (): unknown => parseServerUrl(text);
    expect(refused).toThrow(/is not a server URL: expected redis:\/\/\[\[user:\]password@\]host/);
    expect(refused).not.toThrow(/secret/);
  });

  it('decodes any percent-encoded user name and password', async () => {
    const credential = fc.string({ minLength: 1 });
    await fc.assert(
      fc.property(credential, credential, (user, password) => {
        const [first, second] = [user, password].map(encodeURIComponent);
        expect(parseServerUrl(`redis://${first}:${second}@db/2`)).toMatchObject({ user, password, db: '2' });
      }),
    );
  });

  it('never includes the password in its error, whatever text surrounds it', async () => {
    await fc.assert(
      fc.property(fc.string(), fc.string(), (before, after) => {
        try {
          parseServerUrl(`${before}:hunter22@${after}`);
        } catch (error) {
          expect(String(error)).toMatch(/is not a server URL/);
          expect(String(error)).not.toContain('hunter22');
        }
      }),
    );
  });
});
