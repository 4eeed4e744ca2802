/**
 * SortedNameList: consumer groups or consumers, sorted bytewise by name, as Redis lists them. A sorted array is enough,
 * because there are few of them and they rarely change.
 */
import type { ByteString } from '../../../../base/bytes.ts';

/** An item that can be stored in a SortedNameList. */
export interface Named {
  readonly name: ByteString;
}

export class SortedNameList<T extends Named> {
  readonly #items: T[] = [];

  get size(): number {
    return this.#items.length;
  }

  get(name: ByteString): T | undefined {
    const item = this.#items[this.#lowerBound(name)];
    return item?.name === name ? item : undefined;
  }

  /** Adds an item whose name is not in the list. */
  add(item: T): void {
    this.#items.splice(this.#lowerBound(item.name), 0, item);
  }

  /** Removes and returns the item with this name, or returns undefined if there is none. */
  remove(name: ByteString): T | undefined {
    const at = this.#lowerBound(name);
    return this.#items[at]?.name === name ? this.#items.splice(at, 1)[0] : undefined;
  }

  [Symbol.iterator](): IterableIterator<T> {
    return this.#items.values();
  }

  #lowerBound(name: ByteString): number {
    let low = 0;
    let high = this.#items.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#items[middle]!.name < name) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
