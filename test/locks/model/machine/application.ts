/** The application in a client process: it makes calls on a real lock client, and reports what they return. */
import type { Acquisition, Hold, Operation, Report } from './protocol.ts';

/** A lock that the application has been given. */
export interface Handle {
  /** Returns the lock, unless its client says that it is no longer held. */
  view(): Hold | undefined;
  extend(): Promise<unknown>;
  release(): Promise<unknown>;
}

/** The clocks of a process. */
export interface Clock {
  trueMs(): number;
  /** Converts a duration on the process's clock to the true time at which it ends. */
  endOf(ms: number): number;
}

export const CANCELLED = new Error('cancelled');
export const DONE: Report = { kind: 'done' };
export const SKIPPED: Report = { kind: 'skipped' };

/** A lock that ends this close to its deadline has expired, rather than been lost. */
const ROUNDING_MS = 5;

export abstract class Application<Lock extends Handle = Handle> {
  readonly reports: Report[] = [];
  readonly pending: Operation['kind'][] = [];
  isClosed = false;
  protected held: Lock | undefined;
  readonly #clock: Clock;
  #seen: Hold | undefined;
  #cancelling: AbortController | undefined;
  #isWaiting = false;
  #endCallback: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the lock that the application relies on, and reports it if that has ended before its deadline. */
  observe(): Hold | undefined {
    const [before, hold] = [this.#seen, this.held?.view()];
    if (hold === undefined && before !== undefined && before.untilMs > this.#clock.trueMs() + ROUNDING_MS)
      this.reports.push({ kind: 'lost', hold: before });
    this.#seen = hold;
    return hold;
  }

  call(operation: Operation): void {
    // As in a `finally` block, a lock that has expired is still released before the next one is requested.
    if ('name' in operation || operation.kind === 'adopt') this.release().catch(() => {});
    if ('waitMs' in operation || operation.kind === 'adopt')
      this.#isWaiting = !('waitMs' in operation) || operation.waitMs > 0;
    this.pending.push(operation.kind);
    void this.#perform(operation)
      .catch((error: Error) => this.failureOf(error))
      .then((report) => {
        this.pending.splice(this.pending.indexOf(operation.kind), 1);
        this.reports.push(report);
      });
  }

  /** Ends a running callback. */
  stop(): void {
    this.#endCallback?.();
  }

  protected abstract acquire(terms: Acquisition, signal: AbortSignal): Promise<Lock>;

  protected abstract using(
    terms: Acquisition,
    signal: AbortSignal,
    work: (lock: Lock) => Promise<void>,
  ): Promise<unknown>;

  /** Makes the calls that not every library has. */
  protected abstract performOther(operation: Operation): Promise<Report>;

  protected abstract failureOf(error: Error): Report;

  protected take(kind: 'granted' | 'adopted', lock: Lock): Report {
    const hold = lock.view();
    this.held = lock;
    // The redlock API may resolve with a lock that has just expired.
    return hold === undefined ? { kind: 'failed', error: 'the lock has expired' } : { kind, hold };
  }

  /** Stops relying on the lock. */
  protected forget(): void {
    this.held = undefined;
    this.#seen = undefined;
  }

  protected async release(): Promise<void> {
    const { held } = this;
    this.forget();
    await held?.release();
  }

  protected newSignal(): AbortSignal {
    this.#cancelling = new AbortController();
    return this.#cancelling.signal;
  }

  async #perform(operation: Operation): Promise<Report> {
    const { held } = this;
    switch (operation.kind) {
      case 'acquire':
        return this.take('granted', await this.acquire(operation, this.newSignal()));
      case 'using':
        return this.#use(operation);
      case 'cancel':
        if (this.pending.includes('elect')) await this.release();
        else if (this.#isWaiting || operation.ifWaiting !== true) this.#cancelling?.abort(CANCELLED);
        return DONE;
      case 'release':
        await this.release();
        return DONE;
      case 'extend': {
        await held?.extend();
        const hold = held?.view();
        return hold === undefined ? DONE : { kind: 'extended', hold };
      }
      default:
        return this.performOther(operation);
    }
  }

  /** The call counts as ended once its callback runs. The callback returns at the next `release`. */
  #use(terms: Acquisition): Promise<Report> {
    return new Promise((resolve, reject) => {
      const work = (lock: Lock) =>
        new Promise<void>((finish) => {
          const release = async () => {
            const hold = lock.view();
            finish();
            await finished.catch(({ message }: Error) => {
              if (hold !== undefined) this.reports.push({ kind: 'threw', hold, error: message });
            });
          };
          this.#endCallback = finish;
          resolve(this.take('granted', { ...lock, release }));
        });
      const finished = this.using(terms, this.newSignal(), work);
      finished.catch(reject);
    });
  }
}
