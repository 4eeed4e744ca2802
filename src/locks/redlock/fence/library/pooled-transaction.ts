/** Runs a transaction on a connection of a pg or mysql2 pool, and only returns that connection if it is known to be clean. */
import { isThenable } from '../../../../base/input/value-kind.ts';
import { INTACT } from '../transaction/option.ts';
import type { SessionSeal } from './session-seal.ts';
import type { Work } from './shape.ts';
import { createEndedError, StatementGate } from './statement-gate.ts';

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
  /** Whether the replies so far show that the transaction is still open. */
  isIntact(): boolean;
  /** Sends `COMMIT` or `ROLLBACK` past the gate, and releases or closes the connection. */
  end(sql: 'COMMIT' | 'ROLLBACK'): Promise<void>;
}

/** PostgreSQL's tags for the common commands that can't end a transaction, unless they fail. */
const HARMLESS_COMMANDS = ['BEGIN', 'SELECT', 'INSERT', 'UPDATE', 'DELETE', 'MERGE', 'SET'];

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
  { gate, client, send, isIntact, end }: PooledConnection,
  begin: (client: GatedClient) => Promise<Tx>,
  work: Work<Tx>,
): Promise<void> {
  // The fence calls `query` on a driver's `tx`, and `execute` on Drizzle's.
  const bypass = { query: send, execute: send } as Tx;
  const stop = async () => {
    const tx = await gate.stop(bypass);
    return isIntact() ? INTACT : tx;
  };
  try {
    await gate.closeAfter(async () => work(await begin(client), stop));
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
  let isIntact = true;
  const doubt = () => void (isIntact = false);
  // Without a listener, a lost connection would crash the process. The next statement reports it.
  connection.on('error', doubt);
  const send: Send = (...args) => watchReply(connection.query(...args), doubt);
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
    isIntact: () => isIntact,
    async end(sql) {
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

/** Calls `doubt` before the reply is passed on, unless it rules out the transaction's end. A cursor or a callback hides its reply. */
function watchReply(reply: Promise<unknown>, doubt: () => void): Promise<unknown> {
  const check = (results: unknown) => {
    if (![results].flat().every((result) => HARMLESS_COMMANDS.includes(Object(result).command))) doubt();
  };
  if (isThenable(reply as unknown)) reply.then(check, doubt);
  else doubt();
  return reply;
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
