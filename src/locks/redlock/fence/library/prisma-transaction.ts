/**
 * Runs one interactive transaction of Prisma, with a client extension that sees each of its operations.
 *
 * An operation such as a nested write sends several statements. If Prisma rolls back in between, after an error or its `timeout`,
 * the rest commit by themselves (prisma/orm#29762). So the rollback waits for the running operations, and the adapter keeps the time.
 *
 * Prisma releases its connections by itself, so a MySQL session can't be sealed. An end guard protects it instead, as on PostgreSQL.
 */
import type { Host } from '../../../../base/host/host.ts';
import type { World } from '../../../../base/world.ts';
import { MAX_TIMEOUT_MS } from '../../../../base/world.ts';
import type { Scopes } from '../../scheduling/scopes.ts';
import { COMMON_SQL, MYSQL_SQL, type SqlDialect } from '../transaction/dialect.ts';
import type { LimitCallback } from '../transaction/option.ts';
import { EndGuard } from './guard/end-guard.ts';
import { StatementGate } from './guard/statement-gate.ts';
import type { Work } from './shape.ts';

export interface Queryable {
  $queryRawUnsafe(sql: string): PromiseLike<unknown>;
}

export interface PrismaConfig {
  readonly timeout?: number;
}

interface Operation {
  /** Undefined for a raw statement. */
  readonly model?: string;
  readonly args: unknown;
  readonly __internalParams?: { readonly transaction?: { readonly kind: 'itx' | 'batch' } };
  query(args: unknown): PromiseLike<unknown>;
}

export interface PrismaClient extends Queryable {
  /** Prisma's internal copy of the client's options. */
  readonly _engineConfig?: {
    readonly transactionOptions?: PrismaConfig;
    readonly adapter?: {
      readonly config?: { readonly query_timeout?: number; readonly connectionString?: string };
    };
  };
  readonly _extensions?: { getAllClientExtensions(): { readonly $transaction?: unknown } | undefined };
  $connect(): unknown;
  $extends(extension: { query: { $allOperations(operation: Operation): Promise<unknown> } }): PrismaClient;
  $transaction(work: Work<Queryable>, config: PrismaConfig | undefined): Promise<unknown>;
}

interface PrismaContext {
  readonly client: PrismaClient;
  /** A check runs in one of these scopes, and bypasses the gate and the guard. */
  readonly checks: Scopes<true>;
  readonly dialect: SqlDialect;
  readonly world: World;
  readonly host: Host;
}

const TIMEOUT_CODE = 'P2028';

export class PrismaTransaction {
  readonly #context: PrismaContext;
  readonly #gate = new StatementGate();
  readonly #guard = new EndGuard();
  #tx: Queryable | undefined;
  #timeout: Error | undefined;

  constructor(context: PrismaContext) {
    this.#context = context;
  }

  run(work: Work<Queryable>, config: PrismaConfig | undefined): Promise<unknown> {
    const { client, dialect } = this.#context;
    const { adapter, transactionOptions } = client._engineConfig ?? {};
    // Without a driver adapter, the transaction runs in Prisma's engine or service, which limits the timeout.
    const timeoutMs = adapter && (config?.timeout ?? transactionOptions?.timeout);
    const limit: LimitCallback = (callback) => (timeoutMs ? this.#limit(callback, timeoutMs) : callback());
    const stop = () => this.#gate.stop({ $queryRawUnsafe: (sql: string) => this.#sendCheck(sql) });
    const guarded = this.#guard.wrap(work, (isOpen) =>
      dialect === 'mysql' ? this.#rejectsTransaction() : isOpen((sql) => this.#sendCheck(sql)),
    );
    const body = (tx: Queryable) => {
      this.#tx = tx;
      return this.#gate.closeAfter(() => (dialect === 'sqlite' ? work : guarded)(tx, stop, limit));
    };
    return client
      .$extends({ query: { $allOperations: (operation) => this.#intercept(operation) } })
      .$transaction(body, timeoutMs ? { ...config, timeout: MAX_TIMEOUT_MS } : config)
      .catch((error: unknown) => this.#rethrow(error));
  }

  #limit<T>(callback: () => T | PromiseLike<T>, timeoutMs: number): Promise<T> {
    const { promise, reject } = Promise.withResolvers<never>();
    const timer = this.#context.world.setTimer(
      () => reject((this.#timeout = createTimeoutError(timeoutMs))),
      timeoutMs,
    );
    return Promise.race([Promise.try(callback), promise]).finally(() => timer.cancel());
  }

  /** Gives a timeout the class of Prisma's own, which Prisma also throws for any statement in a closed transaction. */
  async #rethrow(error: unknown): Promise<never> {
    const timeout = this.#timeout;
    if (timeout === undefined || error !== timeout) throw error;
    const closed = Object(await this.#sendCheck(COMMON_SQL.ping).catch((thrown: unknown) => thrown));
    throw closed.code === TIMEOUT_CODE ? Object.assign(closed, { message: timeout.message }) : timeout;
  }

  async #intercept(operation: Operation): Promise<unknown> {
    if (operation.__internalParams?.transaction?.kind === 'batch') throw createBatchError();
    const { dialect, checks } = this.#context;
    const send = async () => operation.query(operation.args);
    if (checks.enclosing().length > 0) return send();
    // Only a failure, such as a deadlock, or a raw statement can end the transaction. On PostgreSQL, none that has rows does.
    const isHarmless = (reply: unknown) =>
      operation.model !== undefined ||
      (dialect === 'postgres' && (Array.isArray(reply) ? reply.length : Number(reply)) > 0);
    return this.#gate.admit(() => this.#guard.send(send, isHarmless));
  }

  async #rejectsTransaction(): Promise<boolean> {
    const [result] = await Promise.allSettled([
      this.#context.host.runCheck(() => this.#sendCheck(MYSQL_SQL.rejectTransaction)),
    ]);
    return result.status === 'rejected';
  }

  #sendCheck(sql: string): Promise<unknown> {
    return this.#context.checks.run(true, async () => this.#tx?.$queryRawUnsafe(sql));
  }
}

function createTimeoutError(timeoutMs: number): Error {
  const message = `the transaction was rolled back after its timeout of ${timeoutMs} ms. Do less work in it, or pass a larger timeout to entry.transaction`;
  return Object.assign(new Error(message), { code: TIMEOUT_CODE });
}

/** Prisma would run the batch on another connection, outside the fence. Running only this query here would lose the tenant. */
function createBatchError(): TypeError {
  return new TypeError(
    "a client extension has moved this query into its own $transaction([…]), as Prisma's recipe for row-level security does, so the " +
      'fence cannot protect it. Give prismaFence a client without that extension, and call set_config through tx at the start of your callback',
  );
}
