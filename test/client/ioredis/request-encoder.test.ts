import assert from 'node:assert';
import * as fc from 'fast-check';
import { Command } from 'ioredis';
import { it } from 'vitest';
import { RequestEncoder } from '../../../src/client/ioredis/request-encoder.ts';

it('encodes each of a series of similar requests as ioredis does', async () => {
  const argument = fc.constantFrom('', 'a', 'a', 'a', 'bc', 'é', 'x'.repeat(300));
  const request = fc
    .constantFrom(1, 4, 4, 25)
    .chain((length) => fc.array(argument, { minLength: length, maxLength: length }));
  const property = fc.property(fc.array(request, { minLength: 8 }), (requests) => {
    const encoder = new RequestEncoder();
    for (const args of requests)
      assert.equal(encoder.encode(args), new Command('evalsha', args).toWritable({}));
  });
  await fc.assert(property, { seed: 1 });
});
