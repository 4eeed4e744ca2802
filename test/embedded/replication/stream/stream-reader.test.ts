import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { StreamReader } from '../../../../src/embedded/replication/stream/stream-reader.ts';
import { CommandStream, type StreamCommand } from '../../../../src/embedded/wire/command-stream.ts';

const command: fc.Arbitrary<StreamCommand> = fc
  .record({
    db: fc.nat(2),
    argv: fc.array(
      fc.string({ maxLength: 40, unit: fc.nat(255).map((code) => String.fromCharCode(code)) }).map(bytes),
      {
        minLength: 1,
        maxLength: 4,
      },
    ),
  })
  .filter(({ argv }) => !/^(multi|exec|select)$/i.test(argv[0] as string));

it('parses the same commands and transactions however the stream is chunked', async () => {
  const units = fc.array(fc.array(command, { minLength: 1, maxLength: 3 }), { maxLength: 8 });
  await fc.assert(
    fc.property(units, fc.array(fc.integer({ min: 1, max: 50 }), { minLength: 1 }), (written, lengths) => {
      const stream = new CommandStream('replicas');
      for (const unit of written) stream.addCommands(unit);
      const whole = Buffer.from(stream.writer.view());
      const reader = new StreamReader();
      const read: unknown[] = [];
      const passed: Buffer[] = [];
      for (let at = 0, piece = 0; at < whole.length; piece++) {
        const length = lengths[piece % lengths.length]!;
        for (const { group, bytes: raw } of reader.read(Buffer.from(whole.subarray(at, at + length)), 0)) {
          read.push(group);
          passed.push(raw);
        }
        at += length;
      }
      expect(read).toEqual(written);
      expect(Buffer.concat(passed).equals(whole)).toBe(true);
    }),
  );
});
