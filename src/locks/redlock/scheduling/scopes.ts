/** Tracks which callbacks the running code is inside of, across `await`. Each callback's scope carries a value. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { isCloudflareWorker } from '../../../base/platform/runtime.ts';

/** One running callback, and the callbacks around it. */
interface Scope<Value> {
  readonly value: Value;
  readonly outer: Scope<Value> | undefined;
  /** Timers and sockets that a callback creates inherit its scope, and can outlive it. */
  isOpen: boolean;
}

export class Scopes<Value> {
  readonly #storage = new AsyncLocalStorage<Scope<Value>>();
  #openCount = 0;

  /** Runs a callback in a new scope. */
  async run<T>(value: Value, callback: () => Promise<T> | T): Promise<T> {
    // Skip closed scopes, or a job that schedules its own next run would build an endless chain.
    let outer = this.#storage.getStore();
    while (outer?.isOpen === false) outer = outer.outer;
    const scope: Scope<Value> = { value, outer, isOpen: true };
    this.#openCount++;
    try {
      return await this.#storage.run(scope, callback);
    } finally {
      scope.isOpen = false;
      // Before Node 24, an enabled AsyncLocalStorage slows down every promise in the process. Workers can't disable it.
      if (--this.#openCount === 0 && !isCloudflareWorker()) this.#storage.disable();
    }
  }

  /** Returns the values of the scopes that the caller is inside of, innermost first. */
  enclosing(): readonly Value[] {
    const values: Value[] = [];
    for (let scope = this.#storage.getStore(); scope !== undefined; scope = scope.outer)
      if (scope.isOpen) values.push(scope.value);
    return values;
  }
}
