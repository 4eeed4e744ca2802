/** The fence for PGlite. */
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { EndGuard, hasHarmlessTag } from './guard/end-guard.ts';
import { StatementGate } from './guard/statement-gate.ts';
import { assertNoTransactionOptions, type DriverFenceOptions, parseDriverOptions } from './option.ts';
import { checkShape, type TxOf, type WithMethods, type Work } from './shape.ts';

interface Queryable {
  query(sql: string): unknown;
}

interface Pglite extends Queryable {
  transaction(work: Work<Queryable>): Promise<unknown>;
}

/**
 * Creates a fence for transactions of PGlite, the in-process PostgreSQL. `tx` is PGlite's `Transaction`.
 *
 * @throws TypeError if `db` is a transaction, or an option is invalid.
 * @example
 * ```ts
 * const fence = pgliteFence(db);
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx.query('DELETE FROM holds WHERE wallet = $1', [7])));
 * ```
 */
export function pgliteFence<Db extends WithMethods<'query' | 'transaction'>>(
  db: Db,
  options?: DriverFenceOptions,
): TransactionFence<TxOf<Db['transaction']>>;
export function pgliteFence(db: unknown, options?: DriverFenceOptions): unknown {
  const pglite = checkShape<Pglite>(
    db,
    ['query', 'transaction'],
    'pgliteFence needs a PGlite, not a transaction',
  );
  return new TransactionFence<Queryable>({
    ...parseDriverOptions('pgliteFence', options),
    dialect: 'postgres',
    query: (sql, tx = pglite) => tx.query(sql),
    transaction(work, txOptions) {
      assertNoTransactionOptions('pgliteFence', txOptions);
      return pglite.transaction((tx) => runGated(tx, work));
    },
  });
}

function runGated(tx: Queryable, work: Work<Queryable>): Promise<unknown> {
  const gate = new StatementGate();
  const guard = new EndGuard();
  const bypass = { query: tx.query.bind(tx) };
  for (const name of ['query', 'sql', 'exec', 'rollback']) {
    const send = Reflect.get(tx, name);
    Reflect.set(tx, name, (...args: unknown[]) =>
      gate.admit(() => guard.send(() => send.apply(tx, args), hasHarmlessTag)),
    );
  }
  return guard.wrap(work, (isOpen) => isOpen(bypass.query))(tx, () => gate.stop(bypass));
}
