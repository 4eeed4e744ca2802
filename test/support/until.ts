/** Waits for something that another process does, by polling a condition until it is true or time runs out. */

const POLL_INTERVAL_MS = 10;

/**
 * @throws if `holds` hasn't returned true within `limitMs` (default 30,000). `what` describes the condition in the
 * error.
 */
export async function until(
  what: string,
  holds: () => boolean | Promise<boolean>,
  limitMs = 30_000,
): Promise<void> {
  for (const startMs = performance.now(); !(await holds());) {
    if (performance.now() - startMs > limitMs) throw new Error(`waited ${limitMs} ms for: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
  }
}
