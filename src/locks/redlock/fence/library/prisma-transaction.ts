/**
 * Runs one interactive transaction of Prisma, with a client extension that sees each of its operations.
 *
 * An operation such as a nested write sends several statements. If Prisma rolls back in between, after an error or its `timeout`,
 * the rest commit by themselves (prisma/orm#29762). So the rollback waits for the running operations, and the adapter keeps the time.
 *
 * Prisma releases its connections by itself, so a MySQL session can't be sealed. Instead, operations run one at a time, and each
 * that may have ended the transaction is followed by a check.
 */
import type { Host } from '../../../../base/host/host.ts';
import type { World } from '../../../../base/world.ts';
import type { Scopes } from '../../scheduling/scopes.ts';
import { COMMON_SQL, MYSQL_SQL } from '../transaction/dialect.ts';
import type { LimitCallback } from '../transaction/option.ts';
import type { Work } from './shape.ts';
import { createEndedError, StatementGate } from './statement-gate.ts';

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

/** The sender of a statement that isn't the user's. A check bypasses the gate and the queue. */
export type Sender = 'fence' | 'check';

interface PrismaContext {
  readonly client: PrismaClient;
  readonly senders: Scopes<Sender>;
  readonly isMysql: boolean;
  readonly world: World;
  readonly host: Host;
}

/** The longest delay of a timer. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;
const TIMEOUT_CODE = 'P2028';

export class PrismaTransaction {
  readonly #context: PrismaContext;
  readonly #gate = new StatementGate();
  #tx: Queryable | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #hasEnded = false;
  #timeout: Error | undefined;

  constructor(context: PrismaContext) {
    this.#context = context;
  }

  run(work: Work<Queryable>, config: PrismaConfig | undefined): Promise<unknown> {
    const { client } = this.#context;
    const { adapter, transactionOptions } = client._engineConfig ?? {};
    // Without a driver adapter, the transaction runs in Prisma's engine or service, which limits the timeout.
    const timeoutMs = adapter && (config?.timeout ?? transactionOptions?.timeout);
    const limit: LimitCallback = (callback) => (timeoutMs ? this.#limit(callback, timeoutMs) : callback());
    const stop = () => this.#gate.stop({ $queryRawUnsafe: (sql: string) => this.#sendCheck(sql) });
    const body = async (tx: Queryable) => {
      this.#tx = tx;
      await this.#gate.closeAfter(() => work(tx, stop, limit));
      if (this.#hasEnded) throw createEndedError();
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
    const { isMysql, senders } = this.#context;
    const send = async () => operation.query(operation.args);
    const [sender] = senders.enclosing();
    if (sender === 'check') return send();
    if (!isMysql) return this.#gate.admit(send);
    return this.#gate.admit(() =>
      this.#enqueue(sender === 'fence' ? send : () => this.#sendAndCheck(operation)),
    );
  }

  #enqueue(send: () => Promise<unknown>): Promise<unknown> {
    const reply = this.#queue.then(send);
    this.#queue = Promise.allSettled([reply]);
    return reply;
  }

  /** Only a failure, such as a deadlock, or a raw statement, such as `TRUNCATE`, can end the transaction. */
  async #sendAndCheck({ model, args, query }: Operation): Promise<unknown> {
    if (this.#hasEnded) throw createEndedError();
    const [result] = await Promise.allSettled([query(args)]);
    if (model === undefined || result.status === 'rejected')
      this.#hasEnded = await this.#isOutsideTransaction();
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  }

  async #isOutsideTransaction(): Promise<boolean> {
    const [result] = await Promise.allSettled([
      this.#context.host.runCheck(() => this.#sendCheck(MYSQL_SQL.rejectTransaction)),
    ]);
    return result.status === 'fulfilled';
  }

  #sendCheck(sql: string): Promise<unknown> {
    return this.#context.senders.run('check', async () => this.#tx?.$queryRawUnsafe(sql));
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
