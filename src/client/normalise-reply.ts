/** Normalises script replies. Each client library returns strings and numbers in its own types. */

/**
 * Converts a reply to a number. Clients return integers as numbers, strings, bytes or, for large RESP3 integers,
 * bigints.
 */
export function toNumber(value: unknown): number {
  if (typeof value === 'number' || typeof value === 'bigint') return Number(value);
  return Number(textOf(value) || Number.NaN);
}

export function textOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  return value instanceof Uint8Array ? Buffer.from(value).toString('latin1') : undefined;
}
