/** Fails a test whose simulated faults affected nothing, because it would pass without any error handling. */

/** @throws Error with the code `TIDELOCK_MISSED_FAULT` if there are any descriptions */
export function throwIfMissed(descriptions: readonly string[]): void {
  if (descriptions.length > 0)
    throw Object.assign(new Error(descriptions.join('\n')), { code: 'TIDELOCK_MISSED_FAULT' });
}
