/** SHA-1, used to identify scripts and to compare data. */

import { type ByteString, bytes } from './bytes.ts';
import { crypto } from './platform/node.ts';

/** Returns the digest as a string, because allocating a Buffer for it takes longer than hashing a short input. */
export function sha1(content: Buffer, encoding: 'hex' | 'binary'): ByteString {
  return bytes(crypto.hash('sha1', content, encoding));
}
