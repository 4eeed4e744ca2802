import { deflateRawSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import {
  decodeLink,
  encodeLink,
  type LinkState,
} from '../../../../../src/script-tools/playground/page/shared/link.ts';

const SERVERS = ['', 'valkey-9.1'];
const SAVED: LinkState = {
  script: "return 'ä€😀'",
  functionName: '',
  keys: 'a "b c"',
  args: '',
  data: 'SET a 1\n'.repeat(1000),
  server: 'valkey-9.1',
  nowMs: 1e12,
  step: 1,
  example: 'stock',
  typed: 'GET a',
  file: 'lua/a.lua',
};

describe('a playground share link', () => {
  it('encodes the whole state in at most about 400 characters', async () => {
    const link = await encodeLink(SAVED);
    expect(link).toMatch(/^#1\.[\w-]{100,400}$/);
    expect(await decodeLink(link, SERVERS)).toEqual({ state: SAVED });
  });

  it('that tidelock 0.16 wrote still opens', async () => {
    const link =
      '#1.TY4xDsIwDEWvEnnpUgodYUdMsJSxi0kNqtomUeIUKsRtuAkXw2bCg_X97G_7CcnGPjDsIBLn6EzxeRdQwjU7y713J5xImkIGWpIoNC1cjG0VYbwpqkV2yCiy2Z8NGgWJ4kxR0IyjWFfbSqnz96NY6s1fyCxTEFgCPXAKox5M7O0gBl4CdVIfdLH-1f_aY8Y1VpLh9QU';
    expect(await decodeLink(link, SERVERS)).toEqual({
      state: { ...SAVED, script: "return 'ä'", args: '1', data: 'SET a 1' },
    });
  });

  it('that tidelock 0.17 wrote with data still opens', async () => {
    const link =
      '#2.q1YqTi7KLChRslLKyU9OzFFIVLBVKEpNySzWA_JyNNTdXUPUdRS8XSODow1jNWPykOWCXX1cnUHSBkAJiPYkgtpLSovyFFBNQVKiA3SAnp5CElCpko5SWmlecklmfp5fYm4q0IVAkezUymIgKxvITCxKL4YIpiSWJEJYxalFZalFEHZefrkvUIGhuaWlqbGhsYWJmYUJRG1xKtC_1VCzoquV8iDGgwwtSKzMyU9MAfJiSg2AAEwa5-ekxORBBA7Ptzs06fCuwwtBXMO0wx2HZwC1lZTkgOwyqI1FOBrkOJiu2EOzY2IcwOy0-kOLDs9Sqq0FAA';
    expect(await decodeLink(link, SERVERS)).toEqual({
      state: expect.objectContaining({
        keys: 'k',
        dataset: expect.objectContaining({
          keys: [{ name: 'k', payload: expect.stringContaining('old'), ttlMs: 0 }],
        }),
      }),
    });
  });

  it('can contain data, and says so if the sender left it out', async () => {
    const dataset = { keys: [{ name: 'a', payload: '\0\xff', ttlMs: 5 }], functions: '' };
    const link = await encodeLink({ ...SAVED, dataset });
    expect(link).toMatch(/^#2\./);
    expect(await decodeLink(link, SERVERS)).toEqual({ state: { ...SAVED, dataset } });
    const { problem } = await decodeLink(await encodeLink({ ...SAVED, omittedKeyCount: 1 }), SERVERS);
    expect(problem).toMatch(/doesn't contain the data/);
  });

  it('is neither written nor opened beyond 20 MB, and the message names that limit', async () => {
    const state = { ...SAVED, script: 'x'.repeat(20_000_000) };
    await expect(encodeLink(state)).rejects.toThrow('the limit is 20 MB');
    const link = `#1.${deflateRawSync(JSON.stringify(state), { level: 1 }).toString('base64url')}`;
    expect(await decodeLink(link, SERVERS)).toEqual({
      problem: expect.stringContaining('the limit is 20 MB'),
    });
  });

  it('from a newer version restores the supported fields and shows a warning', async () => {
    const newer = { ...SAVED, server: 'redis-12.0', clients: [1], step: 'last' } as never;
    const link = (await encodeLink(newer)).replace('#1.', '#4.');
    expect(await decodeLink(link, SERVERS)).toEqual({
      state: { ...SAVED, server: '', step: undefined },
      problem: expect.stringMatching(/newer version/),
    });
  });

  it.each([
    ['truncated', async () => (await encodeLink(SAVED)).slice(0, -20), /broken/],
    ['an unrelated URL fragment', async () => '#top', /broken/],
    [
      'in a database that does not exist',
      async () => encodeLink({ ...SAVED, context: { db: 16 } }),
      /broken/,
    ],
    ['missing its script', async () => encodeLink({ keys: 'a' } as never), /broken/],
    ['in an unknown encoding', async () => '#7.AAAA', /newer version/],
  ])('returns an error message instead of a state when it is %s', async (_title, link, problem) => {
    expect(await decodeLink(await link(), SERVERS)).toEqual({ problem: expect.stringMatching(problem) });
  });
});
