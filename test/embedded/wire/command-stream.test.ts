import { expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../src/base/bytes.ts';
import { CommandStream, type Destination } from '../../../src/embedded/wire/command-stream.ts';

const set = (db: number, only?: Destination) => ({
  db,
  only,
  argv: [bytes('SET'), bytes('k')] as ByteString[],
});

/** Returns the command names that were written to the stream. */
function namesIn(stream: CommandStream): string {
  const args =
    Buffer.from(stream.writer.view())
      .toString()
      .match(/MULTI|EXEC|SELECT\r\n\$1\r\n\d|SET/g) ?? [];
  return args.map((arg) => arg.replace(/\r\n\$1\r\n/, ' ')).join(', ');
}

it('the replication stream sends SELECT before MULTI, and later SELECTs inside the transaction', () => {
  const stream = new CommandStream('replicas');
  stream.addCommands([set(5, 'aof'), set(3), set(4)]);
  stream.addCommands([set(4)]);
  expect(namesIn(stream)).toBe('SELECT 3, MULTI, SET, SELECT 4, SET, EXEC, SET');
});

it('the AOF stream writes MULTI before SELECT', () => {
  const stream = new CommandStream('aof');
  stream.addCommands([set(3), set(3)]);
  expect(namesIn(stream)).toBe('MULTI, SELECT 3, SET, SET, EXEC');
});
