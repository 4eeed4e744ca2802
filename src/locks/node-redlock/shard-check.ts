/**
 * Verifies that the `redlock` package would see the drop-in's locks. A proxy such as twemproxy sends a script to the shard
 * of its first key, without looking at the others. That key is the lock for `redlock`, but the record for tidelock, so
 * behind several shards both could hold the same name.
 *
 * No server reveals that it is behind such a proxy. So a new lock is looked up again, with its name as the first key. After
 * a few names, random keys show that every key leads to the same server, and the check stops.
 */

import { createUnavailable } from '../redlock/error.ts';
import type { HeldLock } from '../redlock/hold/held-lock.ts';
import { lockKeyOnlyExtendRequest } from '../redlock/script/touch.ts';
import type { QuorumContext } from '../redlock/voting/quorum-context.ts';
import { RoundRunner } from '../redlock/voting/round-runner.ts';
import { ExecutionError } from './error.ts';

/** Up to this many names are verified one by one, so that a short-lived process sends few commands. */
const MAX_VERIFIED_NAMES = 8;
/** With two equal shards, all of them lead to the record's shard once in four billion times. */
const PROBE_KEY_COUNT = 32;
const SHARDED_PROXY_MESSAGE =
  "This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see " +
  "each other's locks. If no process uses that package, set allowShardingProxy: true.";

export class ShardCheck {
  readonly #context: QuorumContext;
  readonly #verifiedNames = new Set<string>();
  /** While `probing`, one caller tries the random keys. If that fails, the check returns to `verifying-names`. */
  #phase: 'verifying-names' | 'probing' | 'passed' = 'verifying-names';

  constructor(context: QuorumContext) {
    this.#context = context;
  }

  /** A server with hash slots only runs a script if all its keys are on one node. */
  isNeeded(name: string): boolean {
    if (this.#phase === 'passed' || this.#verifiedNames.has(name)) return false;
    return !this.#context.batchers.every(({ isSharded }) => isSharded);
  }

  /**
   * Verifies a lock that has just been acquired, and releases it if that fails.
   * @throws ExecutionError behind a sharding proxy, or LockUnavailable if too few servers confirm the lock in time
   */
  async verify(name: string, held: HeldLock): Promise<void> {
    const { settings, quorum } = this.#context;
    const { grant, resources } = held;
    const isProbe = this.#phase === 'verifying-names' && this.#verifiedNames.size === MAX_VERIFIED_NAMES;
    if (isProbe) this.#phase = 'probing';
    const random = Array.from(
      { length: isProbe ? PROBE_KEY_COUNT : 0 },
      () => settings.prefix + settings.world.randomName(8),
    );
    // Extending a lock to its remaining time only reads it.
    const request = lockKeyOnlyExtendRequest(grant.claim, Math.max(1, held.holder.deadline.keyTtlMs));
    const rounds = await Promise.all(
      [name, ...random].map((firstKey) =>
        RoundRunner.runConfirmation(this.#context, { ...request, firstKey }),
      ),
    );
    const verdicts = rounds.find(({ isWon }) => !isWon)?.verdicts;
    if (isProbe) this.#phase = verdicts === undefined ? 'passed' : 'verifying-names';
    else if (verdicts === undefined && this.#verifiedNames.size < MAX_VERIFIED_NAMES)
      this.#verifiedNames.add(name);
    const grants = grant.verdicts;
    if (!held.checkHeld()) {
      await held.release();
      throw createUnavailable(quorum, { resources, reason: 'too-late', verdicts: grants });
    }
    if (verdicts === undefined) return;
    const isElsewhere = verdicts.some(
      ({ kind }, index) => kind === 'lost' && grants[index]?.kind === 'granted',
    );
    const { wasHeld } = await held.release();
    if (wasHeld && isElsewhere) throw new ExecutionError(SHARDED_PROXY_MESSAGE, []);
    throw createUnavailable(quorum, { resources, verdicts });
  }
}
