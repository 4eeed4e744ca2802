/** An in-memory fence. */
import { resolveHost } from '../wiring/host.ts';
import { assertFenced, assertNoPermit, type Fenced, StaleToken } from './fence.ts';

/**
 * A fence for a resource inside this process, such as a cache, a file that only this process writes, or a fake in a
 * test. It remembers the largest fencing token for each resource until you call `forget`.
 *
 * @example
 * ```ts
 * const fence = new MemoryFence();
 *
 * await locks.using('stock', async (lock) => {
 *   fence.enter(lock); // throws StaleToken if a later holder has entered
 *   const stock = await readStock();
 *   fence.run(lock, () => shelf.set('stock', stock - 1));
 * });
 * ```
 */
export class MemoryFence {
  readonly #highestTokens = new Map<string, number>();
  readonly #host = resolveHost();

  /**
   * Presents the lock's fencing token, which shuts out all earlier holders. Call it before your first read. It applies
   * to all of the lock's resources, or to none if it throws.
   *
   * @throws {@link StaleToken} if a resource has already seen a larger token.
   */
  enter(fenced: Fenced): void {
    assertFenced(fenced);
    assertNoPermit(fenced);
    this.#host.onMemoryFence?.();
    const { resources, token } = fenced;
    for (const resource of resources) {
      const highest = this.#highestTokens.get(resource);
      if (highest !== undefined && highest > token) throw new StaleToken({ resource, token, highest });
    }
    for (const resource of resources) this.#highestTokens.set(resource, token);
  }

  /**
   * Runs `write` if no other holder has entered since you did. `write` must be synchronous, because another holder
   * could enter during an `await`.
   *
   * @returns The result of `write`.
   * @throws {@link StaleToken} if another holder has entered, or you never did.
   */
  run<T>(fenced: Fenced, write: () => T): T {
    assertFenced(fenced);
    const { resources, token } = fenced;
    for (const resource of resources) {
      const highest = this.#highestTokens.get(resource);
      if (highest !== token) throw new StaleToken({ resource, token, highest });
    }
    return write();
  }

  /** Returns the largest fencing token that a resource has seen, or `undefined` if it has seen none. */
  markOf(resource: string): number | undefined {
    return this.#highestTokens.get(resource);
  }

  /**
   * Forgets the token of a resource that no longer exists. Afterwards, a stale holder could enter that resource again.
   */
  forget(resource: string): void {
    this.#highestTokens.delete(resource);
  }
}
