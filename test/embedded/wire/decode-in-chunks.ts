/** Runs a decoder over a stream that arrives in chunks. Each chunk overwrites the previous one in a shared buffer. */
import type { ByteString } from '../../../src/base/bytes.ts';
import { RequestDecoder } from '../../../src/embedded/wire/decoder.ts';
import { NameTable } from '../../../src/embedded/wire/name-table.ts';
import { ProtocolError } from '../../../src/embedded/wire/protocol-error.ts';
import type { Decoded } from './request-model.ts';

export const NAMES = new NameTable<string>(
  new Map(['get', 'set', 'ping', 'echo', 'mget', 'lpush'].map((name) => [name, `the ${name}`])),
);

const LOOKS_AHEAD_EVERY = 3;

/**
 * Decodes all requests in the chunks. `mayStop` decides after each request whether the reader pauses until the next
 * chunk.
 */
export function decodeInPieces(pieces: readonly string[], mayStop: () => boolean = () => false): Decoded {
  const decoder = new RequestDecoder(NAMES);
  const shared = Buffer.alloc(Math.max(0, ...pieces.map((piece) => piece.length)));
  const requests: ByteString[][] = [];
  for (const piece of [...pieces, '']) {
    shared.latin1Write(piece, 0, piece.length);
    decoder.feed(shared, 0, piece.length);
    const violation = drain(decoder, requests, piece === '' ? () => false : mayStop);
    if (violation !== undefined) return { requests, violation };
    decoder.copyUnreadInput();
    shared.fill('!');
  }
  return { requests, violation: undefined };
}

function drain(
  decoder: RequestDecoder<string>,
  into: ByteString[][],
  mayStop: () => boolean,
): string | undefined {
  try {
    while (decoder.next()) {
      const name = decoder.argv[0]!;
      if (decoder.command !== NAMES.find(name)) throw new Error(`${name} resolved to ${decoder.command}`);
      into.push(decoder.argv);
      // Looking ahead must not affect the result.
      if (into.length % LOOKS_AHEAD_EVERY === 0) decoder.lookAhead();
      if (mayStop()) return undefined;
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    if (decoder.pendingBytes !== 0) throw new Error('a decoder that has failed must not retain any input');
    return error.message.replace('Protocol error: ', '');
  }
}
