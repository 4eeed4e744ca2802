/** An event that happens once. It only creates a promise if somebody waits for it, which is rare on the hot paths that use it. */
export class Latch {
  #isOpen = false;
  #opened: Promise<void> | undefined;
  #resolve: (() => void) | undefined;

  get whenOpen(): Promise<void> {
    this.#opened ??= new Promise((resolve) => {
      if (this.#isOpen) resolve();
      else this.#resolve = resolve;
    });
    return this.#opened;
  }

  open(): void {
    this.#isOpen = true;
    this.#resolve?.();
  }
}
