import { afterAll } from 'vitest';

/**
 * Removes any hook that this test file puts on `fetch`. Files share their worker, so the hook would intercept a later
 * file's requests if its server happened to get the same port.
 */
export function restoreFetchAfterFile(): void {
  const original = globalThis.fetch;
  afterAll(() => {
    globalThis.fetch = original;
  });
}
