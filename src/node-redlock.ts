/**
 * A drop-in replacement for the `redlock` package, versions 5 and 4, and for `@sesamecare-oss/redlock`. It has their API
 * and uses their keys, and runs on tidelock's locks.
 */

export { Redlock, Redlock as default, type Scripts } from './locks/node-redlock/drop-in.ts';
export {
  type ClientExecutionResult,
  ExecutionError,
  type ExecutionResult,
  type ExecutionStats,
  LockError,
  ResourceLockedError,
} from './locks/node-redlock/error.ts';
export type { LockOwner } from './locks/node-redlock/lock.ts';
export { Lock, Lock4 } from './locks/node-redlock/lock.ts';
export type { CallbackClient } from './locks/node-redlock/plain-quorum.ts';
export type { RedlockAbortSignal, RedlockUsingContext } from './locks/node-redlock/renewal.ts';
export type { FullSettings, Settings } from './locks/node-redlock/settings.ts';
