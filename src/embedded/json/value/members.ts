/**
 * Members: the members of a JSON object, in the order in which they were added. As in Redis, deleting a member moves
 * the last member into its place. Names and values share one array, which takes a third of the memory of a Map. Only an
 * object with many members also has an index.
 */
import type { ByteString } from '../../../base/bytes.ts';

/** Up to this many members, a linear search is as fast as an index. */
const MAX_UNINDEXED_MEMBERS = 16;

export class Members<Value> {
  /** Names and values, alternating. */
  #items: (ByteString | Value)[] = [];
  /** The position of each name in `#items`. */
  #index: Map<ByteString, number> | undefined;

  get size(): number {
    return this.#items.length >> 1;
  }

  get(name: ByteString): Value | undefined {
    const at = this.#find(name);
    return at < 0 ? undefined : (this.#items[at + 1] as Value);
  }

  has(name: ByteString): boolean {
    return this.#find(name) >= 0;
  }

  set(name: ByteString, value: Value): void {
    const items = this.#items;
    const at = this.#find(name);
    if (at >= 0) {
      items[at + 1] = value;
      return;
    }
    this.#index?.set(name, items.length);
    items.push(name, value);
    if (this.#index === undefined && this.size > MAX_UNINDEXED_MEMBERS)
      this.#index = new Map(this.keys().map((each, index) => [each, 2 * index]));
  }

  delete(name: ByteString): void {
    const at = this.#find(name);
    if (at < 0) return;
    const [lastName, lastValue] = this.#items.splice(-2) as [ByteString, Value];
    this.#index?.delete(name);
    if (at === this.#items.length) return;
    this.#items[at] = lastName;
    this.#items[at + 1] = lastValue;
    this.#index?.set(lastName, at);
  }

  keys(): ByteString[] {
    return this.#items.filter((_, at) => at % 2 === 0) as ByteString[];
  }

  forEach(visit: (value: Value, name: ByteString) => void): void {
    const items = this.#items;
    for (let at = 0; at < items.length; at += 2) visit(items[at + 1] as Value, items[at] as ByteString);
  }

  *[Symbol.iterator](): IterableIterator<readonly [name: ByteString, value: Value]> {
    const items = this.#items;
    for (let at = 0; at < items.length; at += 2) yield [items[at] as ByteString, items[at + 1] as Value];
  }

  /** Returns a copy with converted values. */
  map(convert: (value: Value) => Value): Members<Value> {
    const copy = new Members<Value>();
    copy.#items = this.#items.map((item, at) => (at % 2 === 0 ? item : convert(item as Value)));
    copy.#index = this.#index && new Map(this.#index);
    return copy;
  }

  /** Frees the spare capacity that adding members has left. Call this once an object is complete. */
  compact(): this {
    this.#items = this.#items.slice();
    return this;
  }

  #find(name: ByteString): number {
    if (this.#index !== undefined) return this.#index.get(name) ?? -1;
    const items = this.#items;
    for (let at = 0; at < items.length; at += 2) if (items[at] === name) return at;
    return -1;
  }
}
