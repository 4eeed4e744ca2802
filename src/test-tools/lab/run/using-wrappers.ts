/** Presents periodic jobs and leader elections as calls of `using`, so that the checks for locks apply to them too. */
import type { AcquireRequest, LockLibrary } from '../adapter/adapter.ts';
import type { Machine } from '../world/machine.ts';

export type UsingFunction = NonNullable<LockLibrary['using']>;

/** A lock that has been transferred. */
export interface TransferTicket {
  readonly transferToken: string;
  /** The name of that lock in the history, such as `c1/3`. */
  readonly lockName: string;
  readonly request: Pick<AcquireRequest, 'resource' | 'resources'>;
}

/** A call that has ended without an error, but also without a lock. */
export class NotGrantedError extends Error {}

export function wrapRunOnceAsUsing(runOnce: NonNullable<LockLibrary['runOnce']>): UsingFunction {
  return async (request, callback) => {
    let hasRun = false;
    await runOnce(request, (scope) => {
      hasRun = true;
      return callback(scope);
    });
    if (!hasRun) throw new NotGrantedError('the job was skipped');
  };
}

/** Campaigns for up to `waitMs`, and resigns after one term. */
export function wrapElectAsUsing(elect: NonNullable<LockLibrary['elect']>, machine: Machine): UsingFunction {
  return async (request, callback) => {
    let isCampaigning = true;
    let resign: () => Promise<unknown> = async () => {};
    try {
      await new Promise<void>((resolve, reject) => {
        const timer = machine.setTimer(() => {
          isCampaigning = false;
          reject(new NotGrantedError('it was not elected in time'));
        }, request.waitMs);
        resign = elect(request, async (scope) => {
          if (!isCampaigning) return;
          isCampaigning = false;
          timer.cancel();
          await callback(scope).then(resolve, reject);
        });
      });
    } finally {
      await resign();
    }
  };
}
