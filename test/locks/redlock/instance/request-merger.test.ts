import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { RequestMerger } from '../../../../src/locks/redlock/instance/request-merger.ts';
import { buildCallArguments } from '../../../../src/locks/redlock/message/head.ts';
import type { Request } from '../../../../src/locks/redlock/message/request.ts';
import { ACQUIRE, parseGrant } from '../../../../src/locks/redlock/script/acquire.ts';
import { RELEASE } from '../../../../src/locks/redlock/script/release.ts';
import { SEED } from '../../../support/seed.ts';

const HEAD = { keysFor: (record: string) => [record], args: ['head'] };
const part = (name: string, script: Request['script'] = ACQUIRE) => ({
  request: { script, keys: [name], args: [`to ${name}`], parse: parseGrant },
});

describe('the keys and arguments of a batched script call', () => {
  it("list the server's lock metadata key, the common arguments, and then each request", () => {
    const argv = buildCallArguments(new RequestMerger().merge([part('a'), part('b')]), HEAD, 'record', 7);
    expect(argv).toEqual({
      head: HEAD,
      tag: 7,
      keys: ['record', 'a', 'b'],
      args: ['head', 'to a', 'to b', '7'],
    });
    expect(buildCallArguments(part('a').request, { keysFor: () => [], args: [] }, 'record', 7).keys).toEqual([
      'a',
    ]);
    const { keys } = buildCallArguments(
      part('a').request,
      { keysFor: (record) => [record, `${record}:memory`], args: [] },
      'record',
      7,
    );
    expect(keys).toEqual(['record', 'record:memory', 'a']);
  });

  it('are built only once for instances that get the same requests', () => {
    const joiner = new RequestMerger();
    const [a, b, c] = [part('a'), part('b'), part('c', RELEASE)];
    const first = joiner.merge([a, b]);
    const secondHalf = joiner.merge([b, b]);
    joiner.merge([c, c]);
    expect(joiner.merge([{ request: a.request }, b])).toBe(first);
    expect(joiner.merge([b, b])).toBe(secondHalf);
    for (const others of [[a], [b, a], [a, b, b]]) expect(joiner.merge(others)).not.toBe(first);
  });
});

it('a batch that resembles earlier ones contains its own requests', async () => {
  const batch = fc.array(fc.constantFrom(part('a'), part('b')), { minLength: 2, maxLength: 3 });
  const property = fc.property(fc.array(batch, { minLength: 2 }), (history) => {
    const merger = new RequestMerger();
    for (const parts of history)
      expect(merger.merge(parts).keys).toEqual(parts.flatMap(({ request }) => request.keys));
  });
  await fc.assert(property, { seed: Number(SEED) });
});
