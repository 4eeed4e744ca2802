/**
 * Cancels calls when the caller's signal aborts or the Redlock is closed. Each signal gets only one listener, however
 * many calls use it, because Node warns of a leak above ten listeners.
 */
import { LinkedList } from '../../../base/structs/linked-list.ts';

/** The cancellation state of one call: whether it has been cancelled, and why. */
export interface Cancellation {
  readonly isCancelled: boolean;
  /** @throws the signal's abort reason, or an Error if the Redlock has been closed */
  throwIfCancelled(): void;
  /** Calls back once when the call is cancelled; returns a function that removes the callback. */
  onCancel(callback: () => void): () => void;
}

export class Cancellations {
  readonly #callbacks = new Callbacks();
  readonly #bySignal = new WeakMap<AbortSignal, Callbacks>();
  readonly #withoutSignal: Cancellation = new CallCancellation(this, undefined);
  #isClosed = false;

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether any call is sleeping, or is in a round that it can cancel. */
  get hasWaitingCalls(): boolean {
    return this.#callbacks.size > 0;
  }

  get closedError(): Error {
    return new Error('the locks are closed');
  }

  /** @throws Error if the Redlock has been closed */
  throwIfClosed(): void {
    if (this.#isClosed) throw this.closedError;
  }

  forSignal(signal: AbortSignal | undefined): Cancellation {
    return signal === undefined ? this.#withoutSignal : new CallCancellation(this, signal);
  }

  /** Cancels all calls. */
  close(): void {
    this.#isClosed = true;
    this.interrupt();
  }

  /** Ends the current round or sleep of every call, without cancelling the call. */
  interrupt(): void {
    this.#callbacks.callAll();
  }

  /** Calls back once on `close` or when the signal aborts. Returns a function that removes the callback. */
  listen(signal: AbortSignal | undefined, callback: () => void): () => void {
    const remove = this.#callbacks.add(callback);
    const forget = signal === undefined ? undefined : this.#listen(signal, callback);
    return () => {
      remove();
      forget?.();
    };
  }

  #listen(signal: AbortSignal, callback: () => void): () => void {
    let callbacks = this.#bySignal.get(signal);
    if (callbacks === undefined) {
      const listening = new Callbacks();
      signal.addEventListener('abort', () => listening.callAll(), { once: true });
      this.#bySignal.set(signal, listening);
      callbacks = listening;
    }
    return callbacks.add(callback);
  }
}

/** Implemented as a class, because a getter in an object literal makes V8 access all of its fields slowly. */
class CallCancellation implements Cancellation {
  readonly #cancellations: Cancellations;
  readonly #signal: AbortSignal | undefined;

  constructor(cancellations: Cancellations, signal: AbortSignal | undefined) {
    this.#cancellations = cancellations;
    this.#signal = signal;
  }

  get isCancelled(): boolean {
    return this.#cancellations.isClosed || this.#signal?.aborted === true;
  }

  throwIfCancelled(): void {
    this.#signal?.throwIfAborted();
    this.#cancellations.throwIfClosed();
  }

  onCancel(callback: () => void): () => void {
    return this.#cancellations.listen(this.#signal, callback);
  }
}

/** Not a Set, whose discarded tables would keep finished calls alive (see `LocalQueue`). */
class Callbacks {
  #list = new LinkedList<() => void>();

  get size(): number {
    return this.#list.size;
  }

  /** Returns a function that removes the callback, and that may be called more than once. */
  add(callback: () => void): () => void {
    let list: LinkedList<() => void> | undefined = this.#list;
    const link = list.add(callback);
    return () => {
      list?.remove(link);
      list = undefined;
    };
  }

  /** Calls and forgets the present callbacks. */
  callAll(): void {
    const callbacks = this.#list.toArray();
    this.#list = new LinkedList();
    for (const callback of callbacks) callback();
  }
}
