/** SHA-1, by which scripts are named and data are compared. */
import { crypto } from '../platform/node.ts';
import { type ByteString, bytes } from './bytes.ts';

/** The digest is text in any case: a Buffer for it takes longer to make than the digest of a short content. */
export function sha1(content: Buffer, encoding: 'hex' | 'binary'): ByteString {
  // `hash` came with Node 20.12, and takes half the time.
  return bytes(
    crypto.hash
      ? crypto.hash('sha1', content, encoding)
      : crypto.createHash('sha1').update(content).digest(encoding),
  );
}
