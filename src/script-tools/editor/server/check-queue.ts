/**
 * A queue of files to lint. A file is queued once however often it changes, and the editor's requests are served
 * between checks.
 */
export class CheckQueue {
  readonly #check: (path: string) => Promise<void>;
  readonly #onError: (error: unknown) => void;
  readonly #queuedPaths = new Set<string>();
  #isRunning = false;

  constructor(check: (path: string) => Promise<void>, onError: (error: unknown) => void) {
    this.#check = check;
    this.#onError = onError;
  }

  add(path: string): void {
    this.#queuedPaths.add(path);
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    // Iterating a Set also visits the entries that are added during the loop.
    for (const path of this.#queuedPaths) {
      await new Promise((resolve) => setImmediate(resolve));
      this.#queuedPaths.delete(path);
      await this.#check(path).catch(this.#onError);
    }
    this.#isRunning = false;
  }
}
