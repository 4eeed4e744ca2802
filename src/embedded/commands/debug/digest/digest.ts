/** The digest algorithm of Redis's DEBUG DIGEST. Two servers with the same data produce the same digest. */

import { type ByteString, bytes } from '../../../../base/bytes.ts';
import { sha1 } from '../../../../base/sha1.ts';

const DIGEST_BYTES = 20;

/** An incremental digest. The result of `addOrdered` depends on the order of the calls, but that of `addUnordered` does not. */
export class Digest {
  readonly #state = Buffer.alloc(DIGEST_BYTES);

  /** Adds content in an order-dependent way (mixDigest in Redis). */
  addOrdered(content: string): void {
    this.addUnordered(content);
    this.#state.write(sha1(this.#state, 'binary'), 'latin1');
  }

  /** Adds content in an order-independent way (xorDigest in Redis). */
  addUnordered(content: string): void {
    this.addBytes(Buffer.from(content, 'latin1'));
  }

  /** Adds the result of another digest. */
  addDigest(other: Digest): void {
    this.addBytes(other.#state);
  }

  addBytes(content: Buffer): void {
    const hash = sha1(content, 'binary');
    for (let i = 0; i < DIGEST_BYTES; i++) this.#state[i] = this.#state[i]! ^ hash.charCodeAt(i);
  }

  hex(): ByteString {
    return bytes(this.#state.toString('hex'));
  }
}
