/**
 * Cancels calls when the caller's signal aborts or the Redlock is closed. Each signal gets only one listener, however
 * many calls use it, because Node warns of a leak above ten listeners.
 */
import { LinkedList } from '../../../base/structs/linked-list.ts';

/** Creates the error for a call that is refused because the Redlock has been closed. */
type ClosedErrorFactory = (resources: readonly string[]) => Error;

export class Cancellations {
  readonly #callbacks = new Callbacks();
  readonly #closeCallbacks = new Callbacks();
  readonly #bySignal = new WeakMap<AbortSignal, Callbacks>();
  readonly #withoutSignal: Cancellation = new Cancellation(this, undefined, []);
  #isClosed = false;
  #createClosedError: ClosedErrorFactory = () => new Error('the locks are closed');

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether any call is sleeping, or is in a round that it can cancel. */
  get hasWaitingCalls(): boolean {
    return this.#callbacks.size > 0;
  }

  createClosedError(resources: readonly string[]): Error {
    return this.#createClosedError(resources);
  }

  /** @throws Error if the Redlock has been closed */
  throwIfClosed(resources: readonly string[] = []): void {
    if (this.#isClosed) throw this.#createClosedError(resources);
  }

  /** @param resources the call's resources, for its error */
  forSignal(signal: AbortSignal | undefined, resources?: readonly string[]): Cancellation {
    if (signal === undefined && resources === undefined) return this.#withoutSignal;
    return new Cancellation(this, signal, resources ?? []);
  }

  /** Cancels all calls. */
  close(createError = this.#createClosedError): void {
    this.#isClosed = true;
    this.#createClosedError = createError;
    this.#closeCallbacks.callAll();
    this.interrupt();
  }

  /** Calls back at once when the Redlock is closed. Returns a function that removes the callback. */
  onClose(callback: () => void): () => void {
    return this.#closeCallbacks.add(callback);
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
    const known = this.#bySignal.get(signal);
    if (known !== undefined) return known.add(callback);
    const callbacks = new Callbacks();
    signal.addEventListener('abort', () => callbacks.callAll(), { once: true });
    this.#bySignal.set(signal, callbacks);
    return callbacks.add(callback);
  }
}

/** The cancellation state of one call. It is a class, because a getter in an object literal makes V8 access all of its fields slowly. */
export class Cancellation {
  readonly #cancellations: Cancellations;
  readonly #signal: AbortSignal | undefined;
  readonly #resources: readonly string[];

  constructor(cancellations: Cancellations, signal: AbortSignal | undefined, resources: readonly string[]) {
    this.#cancellations = cancellations;
    this.#signal = signal;
    this.#resources = resources;
  }

  get isCancelled(): boolean {
    return this.#cancellations.isClosed || this.#signal?.aborted === true;
  }

  /** @throws the signal's abort reason, or an Error if the Redlock has been closed */
  throwIfCancelled(): void {
    this.#signal?.throwIfAborted();
    this.#cancellations.throwIfClosed(this.#resources);
  }

  /** Calls back once, when the call is cancelled or `interrupt` wakes it. Returns a function that removes the callback. */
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
