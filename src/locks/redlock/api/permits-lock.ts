/** The lock of a call with `count`: several ordinary permits behind one handle. It is only held while all of them are. */
import type { Duration } from '../../../base/input/duration.ts';
import type { ExtendOptions } from '../hold/extension.ts';
import { createLossController } from '../hold/lock-loss.ts';
import type { Release } from '../hold/release.ts';
import { Lock } from './lock.ts';

export class PermitsLock extends Lock {
  readonly permits: readonly Lock[];
  #signal: AbortSignal | undefined;
  #release: Promise<Release> | undefined;

  constructor(permits: readonly Lock[]) {
    super(permits[0]!.held);
    this.permits = permits;
  }

  override get slots(): readonly number[] {
    return this.permits.flatMap(({ slots }) => slots);
  }

  override get signal(): AbortSignal {
    const signals = this.permits.map(({ signal }) => signal);
    // Reading a permit's signal checks its deadline.
    const findAborted = () => signals.find(({ aborted }) => aborted);
    if (this.#signal !== undefined) return this.#signal;
    const controller = createLossController(undefined, findAborted);
    for (const signal of signals) signal.addEventListener('abort', () => controller.abort(signal.reason));
    const aborted = findAborted();
    if (aborted !== undefined) controller.abort(aborted.reason);
    return (this.#signal = controller.signal);
  }

  override get remainingMs(): number {
    return Math.min(...this.permits.map(({ remainingMs }) => remainingMs));
  }

  override ensureValid(): void {
    for (const permit of this.permits) permit.ensureValid();
  }

  override async extend(options: ExtendOptions | Duration = {}): Promise<number> {
    await Promise.all(this.permits.map((permit) => permit.extend(options)));
    return this.remainingMs;
  }

  override release(): Promise<Release> {
    const releases = this.permits.map((permit) => permit.release());
    return (this.#release ??= Promise.all(releases).then(
      (all) => all.find(({ wasHeld }) => !wasHeld) ?? all[0]!,
    ));
  }

  override async transfer(): Promise<string> {
    throw new RangeError("a lock with several permits (count) can't be transferred");
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await awaitAll(this.permits.map((permit) => permit[Symbol.asyncDispose]()));
  }
}

/** Like `Promise.all`, but only rejects once all have settled. */
export async function awaitAll<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  const [all] = await Promise.allSettled([Promise.all(promises), ...promises]);
  if (all.status === 'rejected') throw all.reason;
  return all.value;
}
