/**
 * The adapter for Prisma 8, which shares no code with version 7. It refuses late statements by itself, closes a connection whose
 * rollback has failed, and reports a `COMMIT` that has rolled back.
 */
import type { Adapter, Work } from '../transaction/option.ts';
import type { OrmFenceOptions } from './option.ts';
import { checkShape } from './shape.ts';

interface Queryable {
  query(plan: unknown): unknown;
}

interface Client extends Queryable {
  readonly raw: { sql(strings: readonly string[]): { affectedCount(): { build(): unknown } } };
  transaction(work: Work<Queryable>, options: unknown): Promise<unknown>;
  runtime(): unknown;
}

export function adaptPrisma8(prisma: unknown, settings: OrmFenceOptions): Adapter<Queryable, unknown> {
  const message = 'prismaFence needs a client of Prisma 7 or 8, not a transaction';
  const db = checkShape<Client>(prisma, ['query', 'transaction', 'runtime'], message);
  if (settings.dialect !== 'postgres')
    throw new TypeError("with Prisma 8, prismaFence only supports the dialect 'postgres'");
  return {
    ...settings,
    // Unlike `returnsRow`, this plan declares no columns, so `query` returns the driver's rows.
    query: (sql, tx = db) => tx.query(db.raw.sql([sql]).affectedCount().build()),
    transaction: (work, options) => db.transaction((tx) => work(tx), options),
  };
}
