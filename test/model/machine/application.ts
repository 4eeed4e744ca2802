/** The application in a client process: it makes calls on the real lock client, and reports what they return. */
import { forceRelease } from '../../../src/redlock/job/inspect.ts';
import { runOnce } from '../../../src/redlock/job/run-once.ts';
import type { Lock } from '../../../src/redlock/lock.ts';
import type { QuorumLocks } from '../../../src/redlock/quorum-locks.ts';
import { LockLost, LockUnavailable } from '../../../src/redlock/round/error.ts';
import type { Hold, Operation, Report } from './protocol.ts';

const CANCELLED = new Error('cancelled');

export class Application {
  readonly reports: Report[] = [];
  readonly pending: Operation['kind'][] = [];
  readonly #locks: QuorumLocks;
  /** Converts a duration on the process's clock to the true time at which it ends. */
  readonly #endOf: (ms: number) => number;
  #held: { readonly lock: Lock; readonly release: () => unknown } | undefined;
  #cancelling: AbortController | undefined;

  constructor(locks: QuorumLocks, endOf: (ms: number) => number) {
    this.#locks = locks;
    this.#endOf = endOf;
  }

  get hold(): Hold | undefined {
    return this.#held?.lock.isHeld === true ? this.#holdOf(this.#held.lock) : undefined;
  }

  call(operation: Operation): void {
    // As in a `finally` block, a lock that has expired is still released before the next one is requested.
    if ('name' in operation || operation.kind === 'adopt') void this.#perform({ kind: 'release' });
    this.pending.push(operation.kind);
    void this.#perform(operation)
      .catch(failureOf)
      .then((report) => {
        this.pending.splice(this.pending.indexOf(operation.kind), 1);
        this.reports.push(report);
      });
  }

  async #perform(operation: Operation): Promise<Report> {
    const locks = this.#locks;
    const held = this.#held;
    switch (operation.kind) {
      case 'acquire':
      case 'using':
        return this.#acquire(operation);
      case 'adopt':
        return this.#take(
          'adopted',
          await locks.adopt(operation.ticket, { ttlMs: operation.ttlMs, signal: this.#newSignal() }),
        );
      case 'cancel':
        this.#cancelling?.abort(CANCELLED);
        return DONE;
      case 'release':
        this.#held = undefined;
        await held?.release();
        return DONE;
      case 'extend':
        await held?.lock.extend();
        return held === undefined ? DONE : { kind: 'extended', hold: this.#holdOf(held.lock) };
      case 'transfer': {
        if (held === undefined) return DONE;
        const { ttlMs } = operation;
        return { kind: 'transferred', ticket: await held.lock.transfer({ ttlMs }), ttlMs };
      }
      case 'runOnce': {
        const run = (lock: Lock) => void this.reports.push({ kind: 'ran', hold: this.#holdOf(lock) });
        const { ran } = await runOnce(locks, operation.name, { periodMs: operation.periodMs }, run);
        return ran ? DONE : SKIPPED;
      }
      case 'forceRelease': {
        const { name, token } = operation;
        return (await forceRelease(locks, name, { token })) ? { kind: 'revoked', token } : SKIPPED;
      }
    }
  }

  async #acquire({ kind, name, ...terms }: Extract<Operation, { waitMs: number }>): Promise<Report> {
    const [names, options] = [name.split(' '), { ...terms, signal: this.#newSignal() }];
    if (kind === 'acquire') return this.#take('granted', await this.#locks.acquire(names, options));
    // The call counts as ended once its callback runs. The callback returns at the next `release`.
    return new Promise((resolve, reject) => {
      const work = (lock: Lock) =>
        new Promise((finish) => resolve(this.#take('granted', lock, () => finish(0))));
      this.#locks.using(names, options, work).catch(reject);
    });
  }

  #take(kind: 'granted' | 'adopted', lock: Lock, release: () => unknown = () => lock.release()): Report {
    const hold = this.#holdOf(lock);
    this.#held = { lock, release };
    lock.held.onEnd(() => {
      if (lock.held.loss?.reason === 'lost') this.reports.push({ kind: 'lost', hold });
    });
    return { kind, hold };
  }

  #holdOf({ resources, value, token, remainingMs, held }: Lock): Hold {
    const isShared = held.claim.mode === 'shared';
    const { ttlMs } = held.won.lease;
    return { names: resources, value, token, isShared, ttlMs, untilMs: this.#endOf(remainingMs) };
  }

  #newSignal(): AbortSignal {
    this.#cancelling = new AbortController();
    return this.#cancelling.signal;
  }
}

const DONE: Report = { kind: 'done' };
const SKIPPED: Report = { kind: 'skipped' };

function failureOf(error: unknown): Report {
  if (error instanceof LockUnavailable && error.isContention) return SKIPPED;
  const isDocumented = error instanceof LockUnavailable || error instanceof LockLost || error === CANCELLED;
  return { kind: isDocumented ? 'failed' : 'crashed', error: (error as Error).message };
}
