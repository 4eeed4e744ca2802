/** Formats a large integer argument, such as a fencing token. Above 2^31, `String` takes V8's slow path for doubles. */

const HALF = 1e8;

export function formatInteger(value: number): string {
  if (value < HALF || !Number.isSafeInteger(value)) return String(value);
  const high = Math.floor(value / HALF);
  const low = String((value - high * HALF) | 0);
  return String(high | 0) + (low.length < 8 ? low.padStart(8, '0') : low);
}
