/**
 * A doubly linked list, for collections that every lock joins and leaves. A Set is several times slower at that: it
 * creates a hash for each new object, and reallocates its table whenever it becomes empty.
 */

/**
 * A value's position in a list. It is a class, because V8 allocates an object literal in the old generation for good if
 * most of its first instances survive, as they do in a burst of calls. Removed links would then keep their values alive.
 */
export class Link<Value> {
  readonly value: Value;
  previous: Link<Value> | undefined;
  next: Link<Value> | undefined;

  constructor(value: Value, previous: Link<Value> | undefined) {
    this.value = value;
    this.previous = previous;
  }
}

export class LinkedList<Value> {
  size = 0;
  #first: Link<Value> | undefined;
  #last: Link<Value> | undefined;

  /** The value that was added first. */
  get first(): Value | undefined {
    return this.#first?.value;
  }

  /** The value that was added last. */
  get last(): Value | undefined {
    return this.#last?.value;
  }

  /** Appends a value, and returns the link with which to remove it. */
  add(value: Value): Link<Value> {
    const previous = this.#last;
    const link = new Link(value, previous);
    if (previous !== undefined) previous.next = link;
    else this.#first = link;
    this.#last = link;
    this.size++;
    return link;
  }

  /** Removes a value. Each link must only be removed once. */
  remove(link: Link<Value>): void {
    const { previous, next } = link;
    if (previous !== undefined) previous.next = next;
    else this.#first = next;
    if (next !== undefined) next.previous = previous;
    else this.#last = previous;
    link.previous = link.next = undefined;
    this.size--;
  }

  /** Returns the values, in the order in which they were added. */
  toArray(): Value[] {
    const values: Value[] = [];
    for (let link = this.#last; link !== undefined; link = link.previous) values.push(link.value);
    return values.reverse();
  }
}
