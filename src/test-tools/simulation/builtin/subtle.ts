/**
 * `crypto.subtle` for a simulated process. The real one uses the thread pool and so isn't deterministic. Only digests
 * and HMACs are supported, because lock libraries use them to generate holder IDs; other functions throw.
 */
import { createHash, createHmac, webcrypto } from 'node:crypto';
import type { World } from '../../../base/world.ts';
import { createThrowingStub } from './not-simulated.ts';

type Algorithm = string | { readonly name: string; readonly hash?: Algorithm };
type Bytes = ArrayBuffer | ArrayBufferView;

class HmacKey {
  readonly type = 'secret';
  readonly extractable: boolean;
  readonly algorithm: { readonly name: 'HMAC'; readonly hash: { readonly name: string } };
  readonly usages: readonly string[];
  readonly #secret: Buffer;

  constructor(
    secret: Buffer,
    { hash, extractable, usages }: { hash: string; extractable: boolean; usages: readonly string[] },
  ) {
    this.#secret = secret;
    this.extractable = extractable;
    this.usages = usages;
    this.algorithm = { name: 'HMAC', hash: { name: hash } };
  }

  sign(data: Bytes): Buffer {
    return createHmac(toNodeHashName(this.algorithm.hash), this.#secret).update(toBuffer(data)).digest();
  }
}

/** Creates `crypto.subtle`. Its promises settle in a later turn of the simulated process. */
export function createVirtualSubtle(world: World): object {
  const later = <Result>(work: () => Result): Promise<Result> =>
    new Promise((resolve, reject) =>
      world.defer(() => {
        try {
          resolve(work());
        } catch (error) {
          reject(error);
        }
      }),
    );
  const own = {
    digest: (algorithm: Algorithm, data: Bytes) =>
      later(() => toArrayBuffer(createHash(toNodeHashName(algorithm)).update(toBuffer(data)).digest())),
    importKey: (
      format: string,
      data: Bytes,
      algorithm: Algorithm,
      extractable: boolean,
      usages: readonly string[],
    ) =>
      later(() => {
        if (format !== 'raw' || nameOf(algorithm) !== 'HMAC' || typeof algorithm === 'string')
          return createThrowingStub(`crypto.subtle.importKey for ${format} keys of ${nameOf(algorithm)}`)();
        return new HmacKey(Buffer.from(toBuffer(data)), {
          hash: nameOf(algorithm.hash ?? ''),
          extractable,
          usages,
        });
      }),
    sign: (_: Algorithm, key: HmacKey, data: Bytes) => later(() => toArrayBuffer(key.sign(data))),
    verify: (_: Algorithm, key: HmacKey, signature: Bytes, data: Bytes) =>
      later(() => key.sign(data).equals(toBuffer(signature))),
  };
  const names = Object.getOwnPropertyNames(Object.getPrototypeOf(webcrypto.subtle)).filter(
    (name) => name !== 'constructor',
  );
  return {
    ...Object.fromEntries(names.map((name) => [name, createThrowingStub(`crypto.subtle.${name}`)])),
    ...own,
  };
}

function nameOf(algorithm: Algorithm): string {
  return (typeof algorithm === 'string' ? algorithm : algorithm.name).toUpperCase();
}

/** Converts a Web Crypto algorithm name, such as `SHA-256`, to the name that `node:crypto` uses, such as `sha256`. */
function toNodeHashName(algorithm: Algorithm): string {
  return nameOf(algorithm).replace('-', '').toLowerCase();
}

function toBuffer(data: Bytes): Buffer {
  return ArrayBuffer.isView(data)
    ? Buffer.from(data.buffer, data.byteOffset, data.byteLength)
    : Buffer.from(data);
}

function toArrayBuffer(buffer: Buffer): ArrayBuffer {
  return new Uint8Array(buffer).buffer;
}
