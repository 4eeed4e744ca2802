/** Lazy: a lazily created part of an engine, for parts that are slow to load and often unused. */
export class Lazy<Part> {
  /** Creates the part. Undefined if this engine doesn't support it. */
  factory: (() => Part) | undefined;
  #instance: Part | undefined;

  /** Returns the part, creating it on first use. */
  get(): Part | undefined {
    return (this.#instance ??= this.factory?.());
  }

  /** Uses the given part instead of creating one. After `set(undefined)`, the next `get` creates a new one. */
  set(part: Part | undefined): void {
    this.#instance = part;
  }

  /** The part if it has been created, otherwise undefined. */
  get ifCreated(): Part | undefined {
    return this.#instance;
  }
}
