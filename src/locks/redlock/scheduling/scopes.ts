/** Tracks which callbacks the running code is inside of, across `await`. Each callback's scope carries a value. */
import { AsyncLocalStorage } from 'node:async_hooks';

/** One running callback, and the callbacks around it. */
interface Scope<Value> {
  readonly value: Value;
  readonly outer: Scope<Value> | undefined;
  /** The work that keeps the scope open. Timers and sockets that a callback creates inherit its scope, and can outlive it. */
  workCount: number;
}

export class Scopes<Value> {
  readonly #storage = new AsyncLocalStorage<Scope<Value>>();

  /** Runs a callback in a new scope. */
  async run<T>(value: Value, callback: () => Promise<T> | T): Promise<T> {
    // Skip closed scopes, or a job that schedules its own next run would build an endless chain.
    let outer = this.#storage.getStore();
    while (outer?.workCount === 0) outer = outer.outer;
    const scope: Scope<Value> = { value, outer, workCount: 1 };
    try {
      return await this.#storage.run(scope, callback);
    } finally {
      scope.workCount--;
    }
  }

  /** Keeps the caller's innermost scope open until `work` has settled, even if its callback returns before that. */
  keepOpenFor(work: Promise<unknown>): void {
    const scope = this.#storage.getStore();
    if (scope === undefined || scope.workCount === 0) return;
    scope.workCount++;
    const finish = () => scope.workCount--;
    work.then(finish, finish);
  }

  /** Returns the values of the scopes that the caller is inside of, innermost first. */
  enclosing(): readonly Value[] {
    const values: Value[] = [];
    for (let scope = this.#storage.getStore(); scope !== undefined; scope = scope.outer)
      if (scope.workCount > 0) values.push(scope.value);
    return values;
  }
}
