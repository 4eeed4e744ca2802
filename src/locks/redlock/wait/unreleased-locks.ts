/**
 * Remembers the locks that this process has won in a queue and hasn't released, so that a late hand-over message isn't
 * mistaken for a grant that nobody wants. That includes locks that it no longer holds, because someone may still rely on
 * one: its adopter, work that has outlasted `close`, or a process that has rebuilt and extended it.
 */
import { sequenceNumberOf } from '../message/lock-value.ts';

const DEFAULT_CAPACITY = 1_024;

export class UnreleasedLocks {
  readonly #capacity: number;
  /** Each lock's key, by the sequence number of its value. A second permit for the same value must still be passed on. */
  readonly #keys = new Map<number, string>();
  #highestEvictedNumber = 0;

  constructor(capacity = DEFAULT_CAPACITY) {
    this.#capacity = capacity;
  }

  add(key: string, value: string): void {
    this.#keys.set(sequenceNumberOf(value), key);
    if (this.#keys.size <= this.#capacity) return;
    const [oldest = 0] = this.#keys.keys();
    this.#keys.delete(oldest);
    this.#highestEvictedNumber = Math.max(this.#highestEvictedNumber, oldest);
  }

  delete(value: string): void {
    this.#keys.delete(sequenceNumberOf(value));
  }

  /** Also true for any value that is old enough to have been evicted. At worst, its grant then stays until its TTL. */
  mayContain(key: string, value: string): boolean {
    const number = sequenceNumberOf(value);
    return number <= this.#highestEvictedNumber || this.#keys.get(number) === key;
  }
}
