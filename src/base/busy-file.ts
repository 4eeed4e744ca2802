/**
 * Retries file operations that fail on Windows while another program has the file open. Virus scanners and search
 * indexers briefly open every new file, and libuv leaves the retries to its callers (libuv/libuv#2098).
 */

import { realSetTimeout, sleepSync } from './event-loop.ts';
import { process } from './platform/node.ts';

/** ENOTEMPTY is included because a deleted file can stay in its directory until the last program has closed it. */
const BUSY_CODES = ['EPERM', 'EBUSY', 'EACCES', 'ENOTEMPTY'];
/** The delay doubles from 1 ms up to this, so all retries take two seconds. */
const MAX_RETRY_DELAY_MS = 1_024;

/** Whether an error may only mean that the file is open elsewhere. Always false on other systems than Windows. */
export function isBusy(error: unknown): boolean {
  return process.platform === 'win32' && BUSY_CODES.includes((error as NodeJS.ErrnoException).code ?? '');
}

/** Blocks the thread between attempts. */
export function retryWhileBusy<Result>(operation: () => Result): Result {
  for (let delayMs = 1; ; delayMs *= 2) {
    try {
      return operation();
    } catch (error) {
      if (!isBusy(error) || delayMs > MAX_RETRY_DELAY_MS) throw error;
    }
    sleepSync(delayMs);
  }
}

export async function retryWhileBusyAsync<Result>(operation: () => Promise<Result>): Promise<Result> {
  for (let delayMs = 1; ; delayMs *= 2) {
    try {
      return await operation();
    } catch (error) {
      if (!isBusy(error) || delayMs > MAX_RETRY_DELAY_MS) throw error;
    }
    await new Promise((resolve) => realSetTimeout(resolve, delayMs));
  }
}
