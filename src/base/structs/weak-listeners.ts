/** Listeners that don't keep their owners alive, because a client or an engine often outlives the objects that use it. */
export class WeakListeners {
  readonly #listeners = new Set<WeakRef<() => unknown>>();
  readonly #finalizationRegistry = new FinalizationRegistry<WeakRef<() => unknown>>((ref) =>
    this.#listeners.delete(ref),
  );

  add(listener: () => unknown): void {
    const ref = new WeakRef(listener);
    this.#listeners.add(ref);
    this.#finalizationRegistry.register(listener, ref);
  }

  callAll(): void {
    for (const ref of [...this.#listeners]) ref.deref()?.();
  }
}
