/** The options of the calls that give a lock a new TTL. */

/** Options for {@link Lock.extend} and {@link Lock.transfer}. */
export interface ExtendOptions {
  /**
   * The new TTL, counted from now, in milliseconds. A lock is never shortened: if it has more time left, it keeps that.
   * @defaultValue The lock's current TTL
   */
  readonly ttlMs?: number;
  /**
   * The minimum time, in milliseconds, that must be left of the new TTL when Redis confirms the extension. If less is
   * left, the extension fails.
   * @defaultValue The `minValidityMs` passed to `new Redlock`, or `0`
   */
  readonly minValidityMs?: number;
  /** Aborting this signal stops waiting for the extension. You keep the lock. */
  readonly signal?: AbortSignal;
}
