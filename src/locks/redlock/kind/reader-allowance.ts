/**
 * Limits how many of a process's readers ask for one read lock at once. They all ask together until the first refusal. If they
 * went on like that, a busy writer would refuse all of them again and again.
 */

/** After a refusal, each grant lets this many more readers ask. */
const READERS_PER_GRANT = 16;

export class ReaderAllowance {
  /** How many more readers may ask without waiting for their turn. */
  #count = Number.POSITIVE_INFINITY;

  trySpend(): boolean {
    if (this.#count === 0) return false;
    this.#count--;
    return true;
  }

  recordRefusal(): void {
    this.#count = 0;
  }

  recordGrant(): void {
    this.#count += READERS_PER_GRANT;
  }
}
