// checkout.ts
import { LockLost, LockUnavailable, type Redlock, StaleToken, type TransactionFence } from 'tidelock/redlock';

export const SCHEMA = `
  CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, seats INT[] NOT NULL, state TEXT NOT NULL DEFAULT 'pending',
    is_settled BOOLEAN NOT NULL DEFAULT false, created_at TIMESTAMPTZ NOT NULL DEFAULT now());
  CREATE INDEX IF NOT EXISTS unsettled_orders ON orders (created_at) WHERE NOT is_settled;
  CREATE TABLE IF NOT EXISTS seats (id INT PRIMARY KEY, price INT NOT NULL, order_id TEXT REFERENCES orders)`;

/** Your payment provider. Every method must be safe to repeat: derive its idempotency key from the order's ID. */
export interface Payments {
  /** Holds the amount on the card. Resolves to false if the card is declined. */
  authorize(
    orderId: string,
    payment: { card: string; amount: number },
    signal: AbortSignal,
  ): Promise<boolean>;
  /** Charges the amount that is held. */
  capture(orderId: string, signal: AbortSignal): Promise<unknown>;
  /** Releases the hold, if there is one. */
  cancel(orderId: string, signal: AbortSignal): Promise<unknown>;
}

type Database = { query(sql: string, values?: unknown[]): Promise<{ rows: unknown[] }> };
type Services<Tx> = { db: Database; fence: TransactionFence<Tx>; locks: Redlock; payments: Payments };
type Decision = keyof typeof STATUSES;
type Order = { id: string; seats: number[]; state: Decision | 'pending'; is_settled: boolean };

const STATUSES = { confirmed: 200, declined: 402, unavailable: 409, expired: 410 };

export function createShop<Tx extends Database>({ db, fence, locks, payments }: Services<Tx>) {
  const select = async <Row>(sql: string, ...values: unknown[]) =>
    (await db.query(sql, values)).rows as Row[];
  const readOrder = async (id: string) =>
    (await select<Order>('SELECT id, seats, state, is_settled FROM orders WHERE id = $1', id))[0] as Order;

  /** At most three calls at a time across all pods, for up to ten seconds each. */
  const callProvider = <T>(call: (signal: AbortSignal) => Promise<T>) =>
    locks.using('payments', { permits: 3, maxHoldMs: 10_000, skipGracePeriod: true }, ({ signal }) =>
      call(signal),
    );

  /** Decides an order once and for all. One transaction stores the decision and assigns the seats. */
  function decide({ id, seats }: Order, choose: () => Promise<Decision>): Promise<Decision> {
    const names = seats.map((seat) => `seat:${seat}`);
    return fence.using(locks, names, { skipGracePeriod: true }, async (entry) => {
      const { state } = await readOrder(id);
      if (state !== 'pending') return state;
      const decision = await choose();
      await entry.transaction(async (tx) => {
        await tx.query('UPDATE orders SET state = $2 WHERE id = $1', [id, decision]);
        if (decision === 'confirmed')
          await tx.query('UPDATE seats SET order_id = $1 WHERE id = ANY($2)', [id, seats]);
      });
      return decision;
    });
  }

  async function authorize({ id, seats }: Order, card: string): Promise<Decision> {
    const free = await select<{ price: number }>(
      'SELECT price FROM seats WHERE id = ANY($1) AND order_id IS NULL',
      seats,
    );
    if (free.length < seats.length) return 'unavailable';
    const amount = free.reduce((sum, { price }) => sum + price, 0);
    return (await callProvider((signal) => payments.authorize(id, { card, amount }, signal)))
      ? 'confirmed'
      : 'declined';
  }

  /** Money only moves after the decision has committed. */
  async function settle({ id }: Order, decision: Decision): Promise<void> {
    await callProvider((signal) =>
      decision === 'confirmed' ? payments.capture(id, signal) : payments.cancel(id, signal),
    );
    await db.query('UPDATE orders SET is_settled = true WHERE id = $1', [id]);
  }

  /** Resolves to an HTTP status. Repeating an order's ID continues that order, and never charges twice. */
  async function checkOut(id: string, wanted: readonly number[], card: string): Promise<number> {
    const seats = [...new Set(wanted)].sort((a, b) => a - b);
    const isSeat = (seat: number) => Number.isInteger(seat) && seat > 0 && seat < 2 ** 31;
    if (seats.length === 0 || seats.length > 10 || !seats.every(isSeat)) return 400;
    try {
      // Record the order first, so that the job can find it whatever happens next.
      await db.query('INSERT INTO orders (id, seats) VALUES ($1, $2) ON CONFLICT DO NOTHING', [id, seats]);
      const order = await readOrder(id);
      if (order.seats.join() !== seats.join()) return 422;
      const decision =
        order.state === 'pending' ? await decide(order, () => authorize(order, card)) : order.state;
      if (!order.is_settled) await settle(order, decision).catch(console.error); // the job tries again
      return STATUSES[decision];
    } catch (error) {
      const refusal = LockUnavailable.from(error);
      if (refusal?.isContention) return 429;
      console.error(error);
      return refusal || LockLost.from(error) || error instanceof StaleToken ? 503 : 500;
    }
  }

  /** Finishes the orders that were interrupted. Call it every minute, on every pod. */
  function settleOrders(minAge = '1 minute') {
    return locks.runOnce('settle-orders', { periodMs: 60_000, maxHoldMs: 50_000 }, async ({ signal }) => {
      const sql =
        'SELECT id, seats FROM orders WHERE NOT is_settled AND created_at <= now() - $1::interval ORDER BY created_at';
      for (const order of await select<Order>(sql, minAge)) {
        signal.throwIfAborted();
        await decide(order, async () => 'expired')
          .then((decision) => settle(order, decision))
          .catch(console.error);
      }
    });
  }

  return { checkOut, settleOrders };
}
