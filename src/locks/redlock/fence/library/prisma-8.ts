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
  runtime(): { connection(): Promise<Queryable & { release(): Promise<void> }> };
}

export function adaptPrisma8(prisma: unknown, settings: OrmFenceOptions): Adapter<Queryable, unknown> {
  const message = 'prismaFence needs a client of Prisma 7 or 8, not a transaction';
  const db = checkShape<Client>(prisma, ['query', 'transaction', 'runtime'], message);
  if (settings.dialect !== 'postgres')
    throw new TypeError("with Prisma 8, prismaFence only supports the dialect 'postgres'");
  // Unlike `returnsRow`, this plan declares no columns, so `query` returns the driver's rows.
  const send = (sql: string, through: Queryable) => through.query(db.raw.sql([sql]).affectedCount().build());
  return {
    ...settings,
    async query(sql, tx) {
      if (tx !== undefined) return send(sql, tx);
      // On a client with one connection, `db.query` would join whichever transaction is open. This waits for it to end.
      const connection = await db.runtime().connection();
      return Promise.try(send, sql, connection).finally(() => connection.release());
    },
    transaction: (work, options) => db.transaction((tx) => work(tx), options),
  };
}
