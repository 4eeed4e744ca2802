/** Keeps track of what a Redlock is doing, so that `close` can wait for it. */
import { type Link, LinkedList } from '../../../base/structs/linked-list.ts';
import { abandonedCallbacks } from '../hold/abandoned-callbacks.ts';
import type { HeldLock } from '../hold/held-lock.ts';

/** A call of `using` that has its lock, and hasn't released it yet. */
interface RunningCallback {
  readonly held: HeldLock;
  readonly sequenceNumber: number;
  /** The callback's own promise, which can outlast the call. */
  result: Promise<unknown> | undefined;
}

export class RunningWork {
  /** How many calls are waiting for a lock. */
  acquisitionCount = 0;
  readonly #locks = new LinkedList<HeldLock>();
  readonly #callbacks = new LinkedList<RunningCallback>();
  /** The callbacks that have called `close`, and so may be waiting for the others. */
  readonly #closingCallbacks = new Set<RunningCallback>();
  readonly #conditions: { readonly isMet: () => boolean; readonly resolve: () => void }[] = [];

  get lockCount(): number {
    return this.#locks.size;
  }

  get callbackCount(): number {
    return this.#callbacks.size;
  }

  listLocks(): HeldLock[] {
    return this.#locks.toArray();
  }

  addAcquisition(): void {
    this.acquisitionCount++;
  }

  removeAcquisition(): void {
    this.acquisitionCount--;
    this.#checkConditions();
  }

  addLock(held: HeldLock): void {
    held.ownerLink = this.#locks.add(held);
  }

  removeLock(held: HeldLock): void {
    if (held.ownerLink !== undefined) this.#locks.remove(held.ownerLink);
    this.#checkConditions();
  }

  addCallback(held: HeldLock): Link<RunningCallback> {
    return this.#callbacks.add({
      held,
      sequenceNumber: abandonedCallbacks.nextSequenceNumber(),
      result: undefined,
    });
  }

  /** Records that `close` has stopped waiting for the running callbacks. */
  abandonCallbacks(): void {
    for (const { held, sequenceNumber, result } of this.#callbacks.toArray())
      if (result !== undefined) abandonedCallbacks.add(sequenceNumber, held.value, result);
  }

  removeCallback(link: Link<RunningCallback>): void {
    this.#closingCallbacks.delete(link.value);
    this.#callbacks.remove(link);
    this.#checkConditions();
  }

  /** Records that the callbacks under these locks have called `close`. Returns whether there are any. */
  markAsClosing(locks: readonly HeldLock[]): boolean {
    const callbacks = this.#callbacks.toArray().filter(({ held }) => locks.includes(held));
    for (const callback of callbacks) this.#closingCallbacks.add(callback);
    return callbacks.length > 0;
  }

  areAllCallbacksClosing(): boolean {
    return this.#closingCallbacks.size === this.#callbacks.size;
  }

  /** Whether a lock is held outside a callback, as one from `acquire` is. */
  hasLockWithoutCallback(): boolean {
    if (this.#locks.size > this.#callbacks.size) return true;
    const withCallback = new Set(this.#callbacks.toArray().map(({ held }) => held));
    return this.listLocks().some((held) => !withCallback.has(held));
  }

  /** Resolves when the condition is met. All conditions are checked now, and whenever some work finishes. */
  until(isMet: () => boolean): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#conditions.push({ isMet, resolve });
    this.#checkConditions();
    return promise;
  }

  #checkConditions(): void {
    for (const { isMet, resolve } of this.#conditions) if (isMet()) resolve();
  }
}
