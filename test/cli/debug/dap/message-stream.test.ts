import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { encodeMessage, MessageReader } from '../../../../src/cli/debug/dap/message-stream.ts';

it('parses the same messages however the input is split into chunks', async () => {
  const message = fc.record({
    seq: fc.nat(),
    type: fc.constant('request'),
    command: fc.string({ unit: 'grapheme' }),
  });
  await fc.assert(
    fc.property(fc.array(message, { maxLength: 5 }), fc.integer({ min: 1, max: 40 }), (messages, size) => {
      const input = Buffer.from(messages.map(encodeMessage).join(''));
      const reader = new MessageReader();
      const found: object[] = [];
      for (let at = 0; at < input.length; at += size)
        found.push(...reader.read(input.subarray(at, at + size)));
      expect(found).toEqual(messages);
    }),
  );
});

it('throws for input without a Content-Length header', () => {
  expect(() => new MessageReader().read(Buffer.from('GET / HTTP/1.1\r\nHost: x\r\n\r\n'))).toThrow(
    /missing or invalid Content-Length/,
  );
});
