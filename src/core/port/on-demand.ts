/** OnDemand: a part of an engine that is made when it is first needed, because it takes long to load and many never need it. */
export class OnDemand<Part> {
  /** Makes it; undefined in an engine that cannot have it. */
  make: (() => Part) | undefined;
  #part: Part | undefined;

  /** The part, which is made now if there is none yet. */
  get(): Part | undefined {
    return (this.#part ??= this.make?.());
  }

  /** Takes this part in place of the one that it would make. */
  set(part: Part): void {
    this.#part = part;
  }

  /** The part; undefined as long as nobody has needed it. */
  get used(): Part | undefined {
    return this.#part;
  }
}
