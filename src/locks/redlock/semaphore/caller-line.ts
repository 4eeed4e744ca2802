/**
 * The callers in one process that wait for a semaphore, in the order of their calls. Only the oldest ones ask Redis: as many
 * as there are permits, because the process can't get more at once. While callers can't join the queue there, as in an outage
 * or without pub/sub, only the first one asks, and each grant doubles that number again.
 */

import { type Link, LinkedList } from '../instance/linked-list.ts';
import type { Caller } from '../wait/caller.ts';
import type { WakeFlag } from '../wait/sleep.ts';

export interface LineMember {
  readonly caller: Caller;
  readonly wakeFlag: WakeFlag;
  /** Whether the member is waiting in the queue in Redis. */
  readonly isQueued: boolean;
  /** Called when the member has become the oldest one. */
  onFirst(): void;
}

export class CallerLine {
  readonly #permits: number;
  /** The oldest members, one for each permit. */
  readonly #front: LineMember[] = [];
  readonly #rest = new LinkedList<LineMember>();
  readonly #links = new Map<LineMember, Link<LineMember>>();
  /** How many members may ask. */
  #window: number;

  constructor(permits: number) {
    this.#permits = permits;
    this.#window = permits;
  }

  get first(): LineMember | undefined {
    return this.#front[0];
  }

  get length(): number {
    return this.#front.length + this.#rest.size;
  }

  /** Whether the members have to take turns, because they can't wait in Redis. */
  get isThrottled(): boolean {
    return this.#window < this.#permits;
  }

  add(member: LineMember): void {
    if (this.#front.length < this.#permits) this.#front.push(member);
    else this.#links.set(member, this.#rest.add(member));
  }

  remove(member: LineMember, isServed: boolean): void {
    if (this.#removeFromRest(member)) return;
    const index = this.#front.indexOf(member);
    const next = this.#rest.first;
    this.#front.splice(index, 1);
    if (next !== undefined && this.#removeFromRest(next)) this.#front.push(next);
    if (index === 0) this.first?.onFirst();
    if (index < this.#window) this.#front[this.#window - 1]?.wakeFlag.set();
    if (this.#front.length === 0) this.setWindow(this.#permits);
    else if (isServed) this.setWindow(2 * this.#window);
  }

  mayAsk(member: LineMember): boolean {
    return !this.#links.has(member) && (!this.isThrottled || this.#front.indexOf(member) < this.#window);
  }

  setWindow(count: number): void {
    for (const member of this.#front.slice(this.#window, count)) member.wakeFlag.set();
    this.#window = Math.min(count, this.#permits);
  }

  /** Makes the oldest members ask again. */
  wake(count = this.#window): void {
    for (const member of this.#front.slice(0, count)) member.wakeFlag.set();
  }

  #removeFromRest(member: LineMember): boolean {
    const link = this.#links.get(member);
    if (link !== undefined) this.#rest.remove(link);
    return this.#links.delete(member);
  }
}
