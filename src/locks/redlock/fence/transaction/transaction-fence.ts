/**
 * A fence for whole SQL transactions. `enter` stores a new *entry* for each of the lock's names, and every transaction first
 * locks those rows and checks that the entries are unchanged. So it only commits if no other holder has entered since.
 *
 * Safety rests on the database never generating an entry twice. Tokens and Redis only keep a stale holder from disturbing the
 * current one, which is why a mark from another token counter can safely be replaced.
 *
 * Most simplifications are unsafe: try one in test/locks/redlock/fence/transaction/model.ts first.
 */
import { createHash } from 'node:crypto';
import { runOutsideSchedule } from '../../../../base/debug/observer.ts';
import { checkFunction } from '../../../../base/input/option-value.ts';
import { warnOnce } from '../../../../base/input/warning.ts';
import { isCloudflareWorker } from '../../../../base/platform/runtime.ts';
import { findLockView, type LockView } from '../../hold/lock-view.ts';
import { Scopes } from '../../scheduling/scopes.ts';
import { isKnownLost } from '../diagnosis.ts';
import { assertFenced, StaleToken } from '../fence.ts';
import { createOuterTransactionError, MarkTable } from './mark-table.ts';
import { andThen, isThenable, type MaybeAsync } from './maybe-async.ts';
import { resolveFenceOptions, type TransactionFenceOptions } from './option.ts';
import { createTransactionError, type VerifiedSetup, verifySetup } from './setup-check.ts';

const HOLDER_ID_LENGTH = 32;

/** A {@link Lock} that isn't a permit or a read lock, or a lock of `tidelock/node-redlock`. Pass the lock itself, not a copy. */
export interface ExclusiveLock {
  /** The value that identifies the holder in Redis. */
  readonly value: string;
  /** The holder's fencing token. */
  readonly token?: number | undefined;
}

/** The result of {@link TransactionFence.enter}. It can run any number of transactions, until another holder enters. */
export interface FenceEntry<Tx, TxOptions = never> {
  /**
   * Runs `work` in a transaction, unless another holder has entered since you did. Send every write through `tx`.
   *
   * @param options Passed on to your `transaction` function.
   * @returns The result of `work`, once the transaction has committed.
   * @throws {@link StaleToken} if another holder has entered. `work` hasn't run, but your earlier transactions stay committed.
   * @throws RangeError if you call it inside another transaction of this fence for the same name.
   */
  transaction<T>(work: (tx: Tx) => T | PromiseLike<T>, options?: TxOptions): Promise<T>;
}

interface Holder extends LockView {
  readonly token: number;
}

/** A row that a holder has written. */
interface Mark {
  readonly resource: string;
  readonly name: string;
  readonly entry: string;
}

type Outcome<T> =
  | { readonly kind: 'running' }
  | { readonly kind: 'rejected'; readonly mark: Mark }
  | { readonly kind: 'done'; readonly result: T };

/** A call of `entry.transaction`. It holds the row locks of its resources. */
interface OpenTransaction<T> {
  readonly fence: object;
  readonly holder: Holder;
  outcome: Outcome<T>;
}

const openTransactions = new Scopes<OpenTransaction<unknown>>();

/** A fence for SQL transactions. Create one with {@link transactionFence}. */
export class TransactionFence<Tx, TxOptions = never> {
  readonly #table: MarkTable<Tx>;
  readonly #transaction: (work: (tx: Tx) => unknown, options?: TxOptions) => unknown;
  #setup: VerifiedSetup | undefined;
  #pendingSetup: Promise<VerifiedSetup> | undefined;

  /** @internal */
  constructor(options: TransactionFenceOptions<Tx, TxOptions>) {
    const { transaction, ...settings } = resolveFenceOptions(options);
    this.#table = new MarkTable(settings);
    // ORMs declare that `work` returns a promise, which it does whenever `query` does.
    this.#transaction = (work, txOptions) => transaction(work as (tx: Tx) => Promise<unknown>, txOptions);
  }

  /**
   * Shuts out all earlier holders of the lock. Call it before your first read, outside any transaction. If an earlier holder's
   * transaction is still open, it waits for that to end.
   *
   * @throws {@link StaleToken} if you no longer hold the lock.
   * @throws {@link LockUnavailable} if the table has a larger token, and Redis can't be asked whether you still hold the lock.
   * @throws TypeError for a permit or a read lock, and if `query` or `transaction` doesn't work as required.
   * @throws RangeError inside a MySQL transaction, or inside a transaction of this fence for the same name.
   */
  async enter(lock: ExclusiveLock): Promise<FenceEntry<Tx, TxOptions>> {
    const holder = toHolder(lock);
    this.#assertNotNested(holder);
    await this.#table.assertNoTransaction();
    this.#setup ??= await runOutsideSchedule(() => this.#verifySetup());

    const marks: Mark[] = [];
    for (const resource of holder.resources) marks.push(await this.#writeMark(holder, resource));
    // A later holder's mark may have been pruned.
    if (!holder.isHeld())
      throw createStaleToken(holder, holder.resources.join(', '), 'you no longer hold the lock');
    return { transaction: (work, options) => this.#runFenced({ holder, marks }, work, options) };
  }

  /** Concurrent calls share one check. Otherwise, on a shared SQLite connection, one's rollback would erase another's mark. */
  #verifySetup(): Promise<VerifiedSetup> {
    // Workers can't share a promise between requests.
    if (isCloudflareWorker()) return verifySetup(this.#table, this.#transaction);
    this.#pendingSetup ??= verifySetup(this.#table, this.#transaction).finally(() => {
      this.#pendingSetup = undefined;
    });
    return this.#pendingSetup;
  }

  /** A holder that enters again finds its own entry and keeps it, so that a reentrant call doesn't shut out its caller. */
  async #writeMark(holder: Holder, resource: string): Promise<Mark> {
    const { token, value } = holder;
    const name = sha256(resource);
    const holderId = sha256(`${token} ${value}`).slice(0, HOLDER_ID_LENGTH);
    const found = await this.#table.write({ name, token, holderId });
    if (found?.startsWith(holderId)) return { resource, name, entry: found };

    // If the lock is still held now, the mark that was there before can't be a later holder's.
    if (isKnownLost(holder) || !(await holder.confirm())) throw createStaleToken(holder, resource);
    const entry = await this.#table.write({ name, token, holderId, replaces: found });
    if (!entry?.startsWith(holderId)) throw createStaleToken(holder, resource);
    if (found !== undefined) warnOfForeignToken(this.#table.name, resource);
    return { resource, name, entry };
  }

  async #runFenced<T>(
    { holder, marks }: { readonly holder: Holder; readonly marks: readonly Mark[] },
    work: (tx: Tx) => MaybeAsync<T>,
    options: TxOptions | undefined,
  ): Promise<T> {
    checkFunction("a transaction's callback", work);
    this.#assertNotNested(holder);
    const open: OpenTransaction<T> = { fence: this, holder, outcome: { kind: 'running' } };
    const checkAndWork = (tx: Tx) => {
      // The user's function may retry a transaction.
      open.outcome = { kind: 'running' };
      return andThen(this.#findReplacedMark(marks, tx), (mark) => {
        if (mark !== undefined) {
          open.outcome = { kind: 'rejected', mark };
          throw createStaleToken(holder, mark.resource);
        }
        return andThen(this.#setup?.isSynchronous ? callSynchronously(work, tx) : work(tx), (result) => {
          open.outcome = { kind: 'done', result };
        });
      });
    };
    try {
      await openTransactions.run(open, () => this.#transaction(checkAndWork, options));
    } catch (error) {
      if (open.outcome.kind !== 'rejected') throw error;
    }
    if (open.outcome.kind === 'rejected') throw await this.#explainRejection(holder, open.outcome.mark);
    if (open.outcome.kind === 'running') throw createTransactionError();
    return open.outcome.result;
  }

  /** Locks the rows in the order of their resources, so that two transactions can't deadlock on them. */
  #findReplacedMark(marks: readonly Mark[], tx: Tx): MaybeAsync<Mark | undefined> {
    const check = (mark: Mark) =>
      andThen(this.#table.lock(mark.name, mark.entry, tx), (isStored) => (isStored ? undefined : mark));
    let replaced: MaybeAsync<Mark | undefined>;
    for (const mark of marks)
      replaced = andThen<Mark | undefined, Mark | undefined>(replaced, (found) => found ?? check(mark));
    return replaced;
  }

  /** A replaced entry never returns. So if `query` still sees it, an outer transaction hid it, and starting over can't help. */
  async #explainRejection(holder: Holder, { resource, name, entry }: Mark): Promise<Error> {
    if (isKnownLost(holder)) return createStaleToken(holder, resource);
    const stored = await this.#table.read(name);
    if (stored === entry) return createOuterTransactionError();
    const detail = stored === undefined ? `its row in ${this.#table.name} has been deleted` : undefined;
    return createStaleToken(holder, resource, detail);
  }

  #assertNotNested({ resources }: Holder): void {
    for (const { fence, holder, outcome } of openTransactions.enclosing()) {
      const shared = holder.resources.find((resource) => resources.includes(resource));
      if (fence === this && outcome.kind === 'running' && shared !== undefined)
        throw new RangeError(
          `this call is inside a fenced transaction for ${shared}, and would wait for it forever: use that transaction's tx instead`,
        );
    }
  }
}

/**
 * Creates a fence for SQL transactions, with any driver or ORM. A fenced transaction can write anything, and only commits if no
 * other holder of your lock has entered the fence since you did. It needs one table, `tidelock_fences`.
 *
 * @throws TypeError if an option is missing or invalid.
 * @example
 * ```ts
 * const fence = transactionFence<Prisma.TransactionClient>({
 *   dialect: 'postgres',
 *   query: (sql, tx = prisma) => tx.$queryRawUnsafe(sql),
 *   transaction: (work) => prisma.$transaction(work),
 * });
 *
 * await locks.using('wallet:7', async (lock) => {
 *   const entry = await fence.enter(lock); // before the first read
 *   const price = await readAndCallOtherServices();
 *   await entry.transaction((tx) => writeAnything(tx, price)); // or StaleToken, and nothing is written
 * });
 * ```
 */
export function transactionFence<Tx, TxOptions = never>(
  options: TransactionFenceOptions<Tx, TxOptions>,
): TransactionFence<Tx, TxOptions> {
  return new TransactionFence(options);
}

function toHolder(lock: ExclusiveLock): Holder {
  assertFenced(lock);
  const view = findLockView(lock);
  if (view === undefined || view.resources.length === 0)
    throw new TypeError(
      'a transaction fence needs the lock itself, from tidelock 0.12 or later, and not a copy of its fields',
    );
  if (view.kind !== 'exclusive')
    throw new TypeError(
      `a transaction fence needs an exclusive lock, but got ${view.kind === 'permit' ? 'a permit' : 'a read lock'} for ` +
        `${view.resources.join(', ')}, whose holders would shut each other out. Take an exclusive lock for the data that you write`,
    );
  return { ...view, token: lock.token };
}

/** A synchronous driver would commit at the first `await`, and the writes after it would be unfenced. */
function callSynchronously<Tx, T>(work: (tx: Tx) => MaybeAsync<T>, tx: Tx): T {
  const message =
    "your driver's transactions are synchronous, so the callback must not be async or return a promise";
  if (Object.prototype.toString.call(work) === '[object AsyncFunction]') throw new TypeError(message);
  const result = work(tx);
  if (isThenable(result)) throw new TypeError(message);
  return result;
}

function createStaleToken(
  { token }: Holder,
  resource: string,
  detail = 'another holder has entered since',
): StaleToken {
  return new StaleToken({ resource, token, highest: undefined, reason: 'stale', detail });
}

function warnOfForeignToken(table: string, resource: string): void {
  warnOnce(
    'TIDELOCK_FENCE',
    `The fence has replaced a token in ${table} that came from another Redis or lock prefix. That is expected after you copy ` +
      "a database or move your locks. If both are still in use, their locks don't exclude each other, and transactions will often " +
      'fail with StaleToken: give all processes the same Redis and prefix.',
    `The first such lock was ${resource}.`,
  );
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
