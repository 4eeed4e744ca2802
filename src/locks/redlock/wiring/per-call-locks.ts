/**
 * Gives each call of a Redlock its own QuorumLocks, for Cloudflare Workers. There, timers, promises and AbortControllers
 * belong to the request that created them and stop with it, so calls must not share any. Nor may they be created while
 * the Worker starts. Calls then compete through Redis, as those of different processes do.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { InternalInstance } from '../../../client/internal-instance.ts';
import { type Quorum, quorumOf } from '../core/quorum.ts';
import type { RedlockOptions } from '../option.ts';
import type { CloseTerms } from '../shutdown/shutdown.ts';
import type { LockCounters } from '../telemetry/event-reporter.ts';
import { QuorumLocks } from './quorum-locks.ts';

/**
 * Calls are only remembered for `counters` and `close`. One whose request has ended may seem to run, or to hold its lock,
 * forever, so the oldest are forgotten regardless.
 */
const MAX_REMEMBERED_CALLS = 256;

export class PerCallLocks {
  readonly #instances: readonly InternalInstance[];
  readonly #options: RedlockOptions;
  /** A call inside a callback belongs to the same request, and may have to re-enter the callback's lock. */
  readonly #enclosing = new AsyncLocalStorage<QuorumLocks>();
  /** A finished call is remembered while it holds a lock. */
  readonly #calls = new Map<QuorumLocks, 'running' | 'finished'>();
  readonly #forgottenTotals = {
    rounds: 0,
    grants: 0,
    refusals: 0,
    extensions: 0,
    losses: 0,
    releases: 0,
    held: 0,
    waiting: 0,
    pausedMs: 0,
  };
  /** Set once `close` has been called. */
  #closeOptions: CloseTerms | undefined;

  constructor(instances: readonly InternalInstance[], options: RedlockOptions) {
    this.#instances = instances;
    this.#options = options;
  }

  get quorum(): Quorum {
    return quorumOf(this.#instances.length, this.#options.tolerate, this.#options.quorum);
  }

  get instances(): readonly string[] {
    return this.#instances.map(({ name }) => name);
  }

  get counters(): LockCounters {
    const totals = { ...this.#forgottenTotals };
    for (const { counters } of this.#calls.keys()) addTo(totals, counters);
    return totals;
  }

  run<T>(call: (locks: QuorumLocks) => T): T {
    const enclosing = this.#enclosing.getStore();
    if (enclosing !== undefined) return call(enclosing);
    this.#forgetFinishedCalls();
    const locks = new QuorumLocks(this.#instances, this.#options);
    if (this.#closeOptions !== undefined) void locks.close(this.#closeOptions);
    const result = this.#enclosing.run(locks, call, locks);
    this.#calls.set(locks, 'running');
    // An election isn't a promise, and runs until it is closed.
    if (!(result instanceof Promise)) return result;
    return result.finally(() => this.#calls.has(locks) && this.#calls.set(locks, 'finished')) as T;
  }

  async close(options: CloseTerms): Promise<void> {
    this.#closeOptions ??= options;
    this.#forgetFinishedCalls();
    await Promise.all([...this.#calls.keys()].map((locks) => locks.close(options)));
  }

  #forgetFinishedCalls(): void {
    for (const [locks, state] of this.#calls) {
      const { counters } = locks;
      if ((state === 'running' || counters.held > 0) && this.#calls.size < MAX_REMEMBERED_CALLS) continue;
      this.#calls.delete(locks);
      addTo(this.#forgottenTotals, { ...counters, held: 0, waiting: 0 });
    }
  }
}

function addTo(totals: Record<keyof LockCounters, number>, counters: LockCounters): void {
  for (const name of Object.keys(totals) as (keyof LockCounters)[]) totals[name] += counters[name];
}
