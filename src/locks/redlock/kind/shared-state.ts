/**
 * Lets concurrent callers in this process share their knowledge of a read lock or a semaphore. Callers that wait share it with
 * their CallerGroup. Callers that don't wait have no place in the LocalQueue, so they share it by the lock's name.
 */
import type { Caller } from '../wait/caller.ts';
import { CallerGroup } from '../wait/caller-group.ts';

export interface Share<State> {
  readonly state: State;
  /** Undefined for callers that don't wait. */
  readonly group: CallerGroup | undefined;
  /** Each caller calls this once, when it has finished. Returns whether it was the last. */
  leave(): boolean;
}

interface CountedShare<State> extends Share<State> {
  callerCount: number;
}

/** The states that are in use for one kind of lock. */
export class SharedStates<State> {
  readonly #sharesByGroupOrName = new Map<object | string, CountedShare<State>>();
  readonly #createState: (firstCaller: Caller) => State;

  constructor(createState: (firstCaller: Caller) => State) {
    this.#createState = createState;
  }

  /**
   * Returns the share of the caller's concurrent calls, or a new one. The caller must join its group in the same tick.
   * @param names the lock's names in the LocalQueue
   */
  enter(caller: Caller, names: readonly string[]): Share<State> {
    const share =
      caller.options.waitMs > 0 ? this.#shareInGroup(caller, names) : this.#shareByName(caller, names);
    share.callerCount++;
    return share;
  }

  #shareInGroup(caller: Caller, names: readonly string[]): CountedShare<State> {
    const { localQueue } = caller.services;
    const open = localQueue.findOpenGroup(names);
    const share = open && this.#sharesByGroupOrName.get(open);
    if (share !== undefined) return share;
    const group = new CallerGroup(localQueue, names);
    return this.#add(group, caller, group);
  }

  #shareByName(caller: Caller, names: readonly string[]): CountedShare<State> {
    const name = JSON.stringify(names);
    return this.#sharesByGroupOrName.get(name) ?? this.#add(name, caller, undefined);
  }

  #add(key: object | string, caller: Caller, group: CallerGroup | undefined): CountedShare<State> {
    const share: CountedShare<State> = {
      state: this.#createState(caller),
      group,
      callerCount: 0,
      leave: () => --share.callerCount === 0 && this.#sharesByGroupOrName.delete(key),
    };
    this.#sharesByGroupOrName.set(key, share);
    return share;
  }
}
