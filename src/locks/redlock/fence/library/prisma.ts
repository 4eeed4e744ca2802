/** The fence for Prisma. */
import { RealWorld } from '../../../../base/world.ts';
import { Scopes } from '../../scheduling/scopes.ts';
import { resolveHost } from '../../wiring/host.ts';
import { TransactionFence } from '../transaction/transaction-fence.ts';
import { type OrmFenceOptions, parseOrmOptions } from './option.ts';
import { adaptPrisma8 } from './prisma-8.ts';
import {
  type PrismaClient,
  type PrismaConfig,
  PrismaTransaction,
  type Queryable,
} from './prisma-transaction.ts';
import { type ArgumentOf, checkShape, hasMethods, type TxOf, type WithMethods } from './shape.ts';

/**
 * Creates a fence for interactive transactions of Prisma 7, or of Prisma 8 on PostgreSQL. `tx` and the options of `entry.transaction`,
 * such as `timeout`, are those of `prisma.$transaction`, or of `db.transaction` in version 8.
 *
 * @throws TypeError if `prisma` is a transaction, if its pg pool has a `query_timeout`, or if an option is invalid.
 * @example
 * ```ts
 * const fence = prismaFence(prisma, { dialect: 'postgres' });
 * await fence.using(locks, 'wallet:7', (entry) => entry.transaction((tx) => tx.charge.create({ data: { wallet: 7, price: 5 } })));
 * ```
 */
export function prismaFence<Client extends WithMethods<'$queryRawUnsafe' | '$transaction' | '$connect'>>(
  prisma: Client,
  options: OrmFenceOptions,
): TransactionFence<TxOf<Client['$transaction']>, ArgumentOf<Client['$transaction'], 1>>;
export function prismaFence<Client extends WithMethods<'query' | 'transaction' | 'runtime'>>(
  db: Client,
  options: OrmFenceOptions & { readonly dialect: 'postgres' },
): TransactionFence<TxOf<Client['transaction']>, ArgumentOf<Client['transaction'], 1>>;
export function prismaFence(prisma: unknown, options: OrmFenceOptions): unknown {
  const settings = parseOrmOptions('prismaFence', options);
  if (!hasMethods<PrismaClient>(prisma, ['$queryRawUnsafe']))
    return new TransactionFence(adaptPrisma8(prisma, settings));
  const client = checkShape<PrismaClient>(
    prisma,
    ['$queryRawUnsafe', '$transaction', '$extends', '$connect'],
    'prismaFence needs a PrismaClient, not a transaction',
  );
  assertNoQueryTimeout(client);
  const context = {
    client,
    checks: new Scopes<true>(),
    dialect: settings.dialect,
    world: new RealWorld(),
    host: resolveHost(),
  };
  return new TransactionFence<Queryable, PrismaConfig>({
    ...settings,
    sharesConnection: settings.dialect === 'sqlite',
    // An extension can replace `$transaction`.
    endsWithCommit: () =>
      client._extensions !== undefined && !client._extensions.getAllClientExtensions()?.$transaction,
    query: (sql, tx = client) => tx.$queryRawUnsafe(sql),
    transaction: (work, config) => new PrismaTransaction(context).run(work, config),
  });
}

/** pg's `query_timeout` also drops the `ROLLBACK`. Prisma then reuses the connection, and the adapter can't reach it. */
function assertNoQueryTimeout(client: PrismaClient): void {
  const { query_timeout, connectionString = '' } = client._engineConfig?.adapter?.config ?? {};
  const parameters = new URLSearchParams(connectionString.split('?')[1]);
  if (Number(parameters.get('query_timeout') ?? query_timeout) > 0)
    throw new TypeError(
      "prismaFence can't be used with pg's query_timeout, because the connection's next user would commit a transaction that has " +
        'timed out. Set statement_timeout instead',
    );
}
