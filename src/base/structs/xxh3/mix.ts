/** The constants and 64-bit mixing functions of XXH3. */

export const PRIME32_1 = 0x9e3779b1n;
export const PRIME32_2 = 0x85ebca77n;
export const PRIME32_3 = 0xc2b2ae3dn;
export const PRIME64_1 = 0x9e3779b185ebca87n;
export const PRIME64_2 = 0xc2b2ae3d27d4eb4fn;
export const PRIME64_3 = 0x165667b19e3779f9n;
export const PRIME64_4 = 0x85ebca77c2b2ae63n;
export const PRIME64_5 = 0x27d4eb2f165667c5n;
const PRIME_MX1 = 0x165667919e3779f9n;
export const PRIME_MX2 = 0x9fb21c651e98df25n;

/** The default secret from the XXH3 specification. Despite the name, it is public. */
const SECRET_BYTES = Buffer.from(
  [
    'b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f',
    'cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c',
    '3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8',
    'a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364',
    'eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e',
    '2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e',
  ].join(''),
  'hex',
);
export const SECRET = new DataView(SECRET_BYTES.buffer, SECRET_BYTES.byteOffset, SECRET_BYTES.length);

/** Truncates a value to 64 bits. */
export function uint64(value: bigint): bigint {
  return BigInt.asUintN(64, value);
}

/** Multiplies two 64-bit values and XORs the two halves of the 128-bit product. */
export function foldedProduct(a: bigint, b: bigint): bigint {
  const product = a * b;
  return uint64(product) ^ (product >> 64n);
}

/** The final mixing step, which makes every input bit affect every output bit. */
export function avalanche(hash: bigint): bigint {
  let value = uint64(hash);
  value = uint64((value ^ (value >> 37n)) * PRIME_MX1);
  return value ^ (value >> 32n);
}

/** Reads a little-endian 64-bit word. */
export const readUint64 = (view: DataView, at: number): bigint => view.getBigUint64(at, true);

export const rotateLeft = (value: bigint, bits: bigint): bigint =>
  uint64((value << bits) | (value >> (64n - bits)));

export function swapBytes(value: bigint): bigint {
  const bytes = new DataView(new ArrayBuffer(8));
  bytes.setBigUint64(0, value, true);
  return bytes.getBigUint64(0);
}
