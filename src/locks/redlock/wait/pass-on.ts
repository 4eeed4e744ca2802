/** Gives up a grant or a reservation that no caller will use. */

import type { RequestBatcher } from '../instance/request-batcher.ts';
import type { Claim } from '../message/request.ts';
import { releaseRequest } from '../script/release.ts';

/** Releases the claim on one instance, which hands it to its next waiter. */
export function passOn(batcher: RequestBatcher | undefined, claim: Claim, ttlMs: number): void {
  batcher?.send(releaseRequest(claim, 'waiters', ttlMs), () => {});
}
