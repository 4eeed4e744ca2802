/** Runs a transaction on a connection of a pg or mysql2 pool, and only returns that connection if it is known to be clean. */
import { andThen } from '../transaction/maybe-async.ts';
import { INTACT } from '../transaction/option.ts';
import { guardPgClient } from './guard/pg-guard.ts';
import type { SessionSeal } from './guard/session-seal.ts';
import { createEndedError, StatementGate } from './guard/statement-gate.ts';
import type { Work } from './shape.ts';

type Send = (...args: unknown[]) => Promise<unknown>;

/** The part of a connection that a transaction's callback gets. */
export interface GatedClient {
  readonly query: Send;
}

interface PgClient extends GatedClient {
  on(event: 'error', listener: () => void): unknown;
  off(event: 'error', listener: () => void): unknown;
  release(shouldClose: boolean): void;
}

export interface PgPool extends GatedClient {
  readonly totalCount: number;
  connect(): Promise<PgClient>;
}

interface MysqlConnection extends GatedClient {
  readonly execute: Send;
  /** The same connection with mysql2's callback API. */
  readonly connection: unknown;
  release(): void;
  destroy(): void;
}

export interface MysqlPool extends GatedClient {
  readonly pool: object;
  getConnection(): Promise<MysqlConnection>;
}

export interface PooledConnection {
  readonly gate: StatementGate;
  readonly client: GatedClient;
  /** Sends a statement past the gate. */
  readonly send: Send;
  guard?<Tx>(work: Work<Tx>): Work<Tx>;
  /** Whether the replies so far show that the transaction is still open. */
  isIntact(): boolean;
  /** Sends `COMMIT` or `ROLLBACK` past the gate, and releases or closes the connection. */
  end(sql: 'COMMIT' | 'ROLLBACK'): Promise<void>;
}

/** A `Client` has the same methods as a `Pool`. */
export function isPgPool(value: unknown): value is PgPool {
  return typeof Object(value).totalCount === 'number';
}

/** Only the pool of mysql2/promise wraps another one. */
export function isMysqlPool(value: unknown): value is MysqlPool {
  const { pool, getConnection } = Object(value);
  return typeof getConnection === 'function' && typeof pool?.getConnection === 'function';
}

/** @param begin starts the transaction through the client, and returns the callback's `tx` */
export async function runPooledTransaction<Tx>(
  { gate, client, send, isIntact, guard = (each) => each, end }: PooledConnection,
  begin: (client: GatedClient) => Promise<Tx>,
  work: Work<Tx>,
): Promise<void> {
  // The fence calls `query` on a driver's `tx`, and `execute` on Drizzle's.
  const bypass = { query: send, execute: send } as Tx;
  const guarded = guard<Tx>((tx, stop, limit) =>
    work(tx, () => andThen(stop?.(), (own) => (isIntact() ? INTACT : own)), limit),
  );
  try {
    await gate.closeAfter(async () => guarded(await begin(client), () => gate.stop(bypass)));
  } catch (error) {
    // If the rollback fails, closing the connection has the same effect.
    await Promise.allSettled([end('ROLLBACK')]);
    throw error;
  }
  await end('COMMIT');
}

/** A library that wraps the driver's errors passes its own version of this. */
function sendCommit(client: GatedClient): unknown {
  return client.query('COMMIT');
}

export async function borrowFromPg(pool: PgPool, commit = sendCommit): Promise<PooledConnection> {
  const connection = await pool.connect();
  const gate = new StatementGate();
  const guard = guardPgClient(connection);
  let isConnected = true;
  const doubt = () => void (isConnected = false);
  // Without a listener, a lost connection would crash the process. The next statement reports it.
  connection.on('error', doubt);
  const send: Send = (...args) => connection.query(...args);
  return {
    gate,
    client: {
      query(...args) {
        const reply = gate.admit(() => send(...args));
        const callback = args.at(-1);
        // A caller that passes a callback ignores the result, so a refusal would be an unhandled rejection.
        return gate.isOpen || typeof callback !== 'function'
          ? reply
          : reply.catch((error) => callback(error));
      },
    },
    send,
    guard: guard.wrap,
    isIntact: () => isConnected && guard.isIntact(),
    async end(sql) {
      guard.remove();
      try {
        await (sql === 'COMMIT' ? commit({ query: send }) : send(sql));
      } catch (error) {
        // After a `query_timeout`, the transaction is still open, and the connection's next user would commit it.
        connection.release(true);
        throw error;
      }
      connection.off('error', doubt);
      connection.release(false);
    },
  };
}

export async function borrowFromMysql(
  pool: MysqlPool,
  seal: SessionSeal,
  commit = sendCommit,
): Promise<PooledConnection> {
  const connection = await pool.getConnection();
  const gate = new StatementGate();
  const client = {
    query: (...args: unknown[]) => gate.admit(() => connection.query(...args)),
    execute: (...args: unknown[]) => gate.admit(() => connection.execute(...args)),
    // Drizzle's iterator streams rows through this.
    get connection() {
      if (!gate.isOpen) throw createEndedError();
      return connection.connection;
    },
  };
  return {
    gate,
    client,
    send: (...args) => connection.query(...args),
    isIntact: () => false,
    async end(sql) {
      let isClean = false;
      const lift = () => seal.lift((text) => connection.query(text));
      // With `pipelining`, this takes one round trip.
      const sendAndLift: Send = async (...args) => {
        const [reply, isLifted] = await Promise.all([connection.query(...args), lift()]);
        isClean = isLifted;
        return reply;
      };
      try {
        if (sql === 'ROLLBACK') {
          // Lifting the seal after a failed rollback would commit.
          await connection.query(sql);
          isClean = await lift();
        } else await commit({ query: sendAndLift });
      } finally {
        if (isClean) connection.release();
        else connection.destroy();
      }
    },
  };
}
