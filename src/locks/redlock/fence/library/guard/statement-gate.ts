/**
 * Refuses the statements that are sent through `tx` after its callback has finished. If one branch of `Promise.all` throws, the
 * others keep running, and their next statement would follow the rollback and commit by itself.
 */
import { isThenable } from '../../../../../base/input/value-kind.ts';

export class StatementGate {
  readonly #running = new Set<Promise<unknown>>();
  #isOpen = true;

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Calls `send` unless the gate has closed. */
  admit<T>(send: () => T): T | Promise<never> {
    if (!this.#isOpen) return Promise.reject(createEndedError());
    const reply = send();
    // The caller gets a promise of its own, so that a rejection that it ignores is still reported as unhandled.
    return isThenable(reply) ? (this.#track(Promise.resolve(reply)) as T) : reply;
  }

  /** Closes the gate before the fence's last check. Resolves to `bypass` once no statement is running, unless it was closed already. */
  async stop<Tx>(bypass: Tx): Promise<Tx | undefined> {
    if (!this.#isOpen) return undefined;
    await this.#close();
    return bypass;
  }

  /**
   * Runs a transaction's callback, closes the gate, and waits for the statements that are still running. If one of them fails, so
   * does this call, because no check has followed it.
   */
  async closeAfter(work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
    } catch (error) {
      await this.#close();
      throw error;
    }
    for (const result of await this.#close()) if (result.status === 'rejected') throw result.reason;
  }

  #close(): Promise<PromiseSettledResult<unknown>[]> {
    this.#isOpen = false;
    return Promise.allSettled(this.#running);
  }

  #track(reply: Promise<unknown>): Promise<unknown> {
    this.#running.add(reply);
    return reply.finally(() => this.#running.delete(reply));
  }
}

export function createEndedError(): Error {
  return new Error(
    "this statement wasn't sent, because its fenced transaction has ended. Await every statement inside the callback of entry.transaction, and don't commit or roll back through tx",
  );
}
