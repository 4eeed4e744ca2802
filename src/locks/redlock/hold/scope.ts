/**
 * Tracks which lock callbacks the running code is inside of, across `await`. A reentrant call finds its lock that way,
 * and `close` and `resign` find the callbacks that they must not wait for.
 */
import { Scopes } from '../scheduling/scopes.ts';
import type { HeldLock } from './held-lock.ts';

/** All Redlock objects share one, so a callback's scope is found whichever of them asks. */
export const lockScopes = new Scopes<HeldLock>();
