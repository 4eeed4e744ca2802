/** Helps to stop waiting for work that may ignore an `AbortSignal`. */

/** Rejects with the signal's reason when it aborts. Pass the result to `Promise.race`, which also handles a late rejection. */
export function whenAborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) =>
    signal.addEventListener('abort', () => reject(signal.reason), { once: true }),
  );
}
