/** The mutex that a caller holds while it gathers several permits (call/several-permits.ts). */
import type { Caller } from '../../wait/caller.ts';
import { mutexQueueOf } from '../../wait/queue-entry.ts';
import { ExclusiveKind } from '../exclusive.ts';

export class GateKind extends ExclusiveKind {
  constructor(caller: Caller) {
    super(caller, { queue: caller.context.settings.waitForDisk ? undefined : mutexQueueOf(caller) });
    // A mutex with the semaphore's name is another lock.
    this.localQueueNames = [`the gate of ${caller.resources[0]}`];
  }
}
