/** Tests what each adapter assumes about its library, and the traps that only that library has. */
import { pipeline } from 'node:stream/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { OutcomeUnknown, type SqlDialect } from '../../../../../src/redlock.ts';
import { loadDriver } from '../../../../support/race/other-databases.ts';
import { createLocks } from './contract.ts';
import { FAILURE, ignore, readAmounts, runFenced, type Subject } from './outcome-contract.ts';
import { toSerializable, type Untyped } from './own-api.ts';
import type { Stack } from './stacks.ts';

export interface Library {
  readonly name: string;
  readonly dialect: SqlDialect;
  getSubject(): Subject;
  /** Opens the stack again, with more options for its driver, and the source of settings for its library. */
  reopen(config: object, settings?: string): Promise<Stack>;
}

const TRAPS: Readonly<Record<string, (library: Library) => void>> = {
  Prisma: testPrisma,
  TypeORM: testTypeorm,
  Sequelize: testSequelize,
  Knex: testKnex,
  Kysely: testKysely,
  pg: testPg,
  'postgres.js': testPostgresJs,
  mysql2: testMysql2,
};

export function testLibrary(library: Library): void {
  const { name, dialect, getSubject } = library;
  TRAPS[name]?.(library);
  if (dialect === 'postgres' && !name.endsWith('postgres.js') && name !== 'Prisma') testQueryTimeout(library);

  it('passes the isolation level on', async () => {
    const { select } = getSubject().server;
    // Only at this level does a plain read take a lock.
    const isReadLocked = async () =>
      dialect === 'postgres'
        ? (
            await select(
              "SELECT 1 FROM pg_locks WHERE mode = 'SIReadLock' AND relation = 'counters'::regclass",
            )
          ).length > 0
        : select('SELECT * FROM counters FOR UPDATE NOWAIT').then(
            () => false,
            () => true,
          );
    const seen: boolean[] = [];
    for (const options of [undefined, toSerializable(name)])
      await runFenced(
        getSubject(),
        async ({ send }) => {
          await send('SELECT n FROM counters');
          seen.push(await isReadLocked());
        },
        options,
      );
    expect(seen).toEqual([false, true]);
  });
}

async function reopenSubject({ getSubject, reopen }: Library, config: object): Promise<Subject> {
  const stack = await reopen(config);
  onTestFinished(async () => void (await stack.close()));
  return { server: getSubject().server, stack };
}

function testQueryTimeout(library: Library): void {
  it("doesn't let the connection's next user commit a transaction whose rollback has timed out", async () => {
    const subject = await reopenSubject(library, { query_timeout: 1_000 });
    const { select } = subject.server;
    await select('SELECT pg_advisory_lock(1)');
    const { error } = await runFenced(subject, async ({ write, send }) => {
      await write(1);
      await send('SELECT pg_advisory_xact_lock(1)');
    }).finally(() => select('SELECT pg_advisory_unlock(1)'));
    expect(error).toBeInstanceOf(Error);
    expect(await runFenced(subject, ({ write }) => write(2))).toEqual({ error: undefined, amounts: [2] });
  });
}

function testPrisma(library: Library): void {
  const { dialect, getSubject } = library;
  type Tx = {
    cart: { create(args: object): Promise<unknown> };
    $transaction(work: (tx: unknown) => unknown): Promise<unknown>;
  };

  it.each(['an error', 'its timeout'])(
    'commits no half of a nested write that is overtaken by %s',
    async (cause) => {
      const { select, hasWaiter } = getSubject().server;
      const isTimeout = cause === 'its timeout';
      let nestedWrite: Promise<unknown> | undefined;
      let unblocking: Promise<unknown> | undefined;
      const work = async ({ tx }: { tx: unknown }) => {
        // The nested write waits at its first statement until the transaction has failed.
        for (const sql of ['BEGIN', 'INSERT INTO carts VALUES (1)']) await select(sql);
        nestedWrite = (tx as Tx).cart.create({ data: { id: 1, items: { create: { id: 1 } } } }).catch(ignore);
        await expect.poll(hasWaiter ?? ignore).toBe(true);
        unblocking = select(
          `SELECT ${dialect === 'postgres' ? 'pg_sleep' : 'SLEEP'}(${isTimeout ? 1.2 : 0.1})`,
        ).then(() => select('ROLLBACK'));
        if (isTimeout) await nestedWrite;
        throw FAILURE;
      };
      const { error } = await runFenced(getSubject(), work, { timeout: isTimeout ? 1_000 : 60_000 });
      await Promise.all([nestedWrite, unblocking]);
      expect(error).toMatchObject(isTimeout ? { code: 'P2028' } : FAILURE);
      expect([await select('SELECT * FROM carts'), await select('SELECT * FROM items')]).toEqual([[], []]);
    },
  );

  it('rolls back only a nested transaction that fails', async () => {
    const { stack } = getSubject();
    const result = await runFenced(getSubject(), async ({ tx, write }) => {
      await write(1);
      await (tx as Tx)
        .$transaction((nested) => stack.write(nested, 2).then(() => Promise.reject(FAILURE)))
        .catch(ignore);
      await write(3);
    });
    expect(result).toEqual({ error: undefined, amounts: [1, 3] });
  });

  if (dialect === 'postgres')
    it.each([{ query_timeout: 1_000 }, { connectionString: 'postgres://127.0.0.1/app?query_timeout=1000' }])(
      'refuses a pool with %j',
      async (config) => {
        const { stack } = await reopenSubject(library, config);
        expect(() => stack.createFence()).toThrow('Set statement_timeout instead');
      },
    );
}

function testTypeorm({ dialect, getSubject }: Library): void {
  type Manager = { transaction(work: (tx: unknown) => Promise<unknown>): Promise<unknown> };

  it('lets subscribers write before and after the commit', async () => {
    const { stack } = getSubject();
    const { subscribers } = stack.db as { subscribers: object[] };
    subscribers.push({
      beforeTransactionCommit: ({ manager }: { manager: unknown }) => stack.write(manager, 2),
      afterTransactionCommit: ({ manager }: { manager: unknown }) => stack.write(manager, 3),
    });
    onTestFinished(() => void subscribers.pop());
    expect(await runFenced(getSubject(), ({ write }) => write(1))).toEqual({
      error: undefined,
      amounts: [1, 2, 3],
    });
  });

  it('reports an unknown outcome if a subscriber fails after the commit', async () => {
    const { subscribers } = getSubject().stack.db as { subscribers: object[] };
    type Event = { readonly manager: { query(sql: string): unknown } };
    subscribers.push({
      afterTransactionCommit: ({ manager }: Event) => manager.query('INSERT INTO wallets VALUES (1, 0)'),
    });
    onTestFinished(() => void subscribers.pop());
    expect(await runFenced(getSubject(), ({ write }) => write(1))).toEqual({
      error: expect.any(OutcomeUnknown),
      amounts: [1],
    });
  });

  it.each(['throws', 'returns'])(
    'rolls back everything if the callback %s during a nested transaction',
    async (ending) => {
      const { error } = await runFenced(getSubject(), async ({ tx, write }) => {
        await write(1);
        await new Promise((resolve) => (tx as Manager).transaction(() => new Promise(resolve)));
        if (ending === 'throws') throw FAILURE;
      });
      // Only PostgreSQL can confirm the rollback.
      const returned = dialect === 'postgres' ? Error : OutcomeUnknown;
      expect(Object(error).constructor).toBe(ending === 'throws' ? RangeError : returned);
      expect(await runFenced(getSubject(), ({ write }) => write(2))).toEqual({
        error: undefined,
        amounts: [2],
      });
    },
  );
}

function testSequelize({ getSubject }: Library): void {
  it("doesn't refuse the connection's next user after the callback has called tx.commit()", async () => {
    const { stack } = getSubject();
    const result = await runFenced(getSubject(), async ({ tx, write }) => {
      await write(1);
      await (tx as { commit(): Promise<void> }).commit();
      await Promise.all([2, 3, 4, 5, 6].map((amount) => stack.write(undefined, amount)));
    });
    expect(result).toEqual({ error: expect.any(OutcomeUnknown), amounts: [1, 2, 3, 4, 5, 6] });
  });

  it('commits although an unawaited branch asks for a savepoint, as findOrCreate does', async () => {
    const db = getSubject().stack.db as { transaction(options: object): Promise<unknown> };
    let branch: Promise<unknown> | undefined;
    const result = await runFenced(getSubject(), async ({ tx, write, send }) => {
      await write(1);
      branch = send('SELECT 1')
        .then(() => db.transaction({ transaction: tx }))
        .catch(String);
    });
    expect(result).toEqual({ error: undefined, amounts: [1] });
    expect(await branch).toContain("wasn't sent");
  });

  it("refuses a savepoint's late statement", async () => {
    const { server, stack } = getSubject();
    const db = stack.db as { transaction(options: object): Promise<unknown> };
    let savepoint: unknown;
    await runFenced(getSubject(), async ({ tx }) => {
      savepoint = await db.transaction({ transaction: tx });
      throw FAILURE;
    });
    await expect(stack.write(savepoint, 1)).rejects.toThrow('you can no longer use it');
    expect(await readAmounts(server)).toEqual([]);
  });
}

function testKysely({ getSubject }: Library): void {
  it('refuses returned builders that were never executed', async () => {
    type Tx = { insertInto(table: string): { values(row: object): unknown } };
    const result = await runFenced(getSubject(), async ({ tx, write }) => {
      await write(1);
      return [(tx as Tx).insertInto('ledger').values({ amount: 2 })];
    });
    expect(result).toEqual({ error: expect.any(TypeError), amounts: [] });
  });
}

function testPg({ getSubject }: Library): void {
  type Client = { query(sql: string, callback?: () => void): unknown };

  it.each([
    ['INSERT INTO ledger VALUES (1)', 4],
    ['INSERT INTO ledger VALUES (1); SAVEPOINT own; ROLLBACK TO own', 5],
  ])('sends %s in %i round trips, including enter', async (sql, count) => {
    const fence = getSubject().stack.createFence();
    const call = () =>
      fence.using(createLocks(), 'a', (entry) => entry.transaction((tx) => (tx as Client).query(sql)));
    await call();
    await getSubject().server.select('DELETE FROM tidelock_fences');
    const query = vi.spyOn(loadDriver('pg').Client.prototype, 'query');
    onTestFinished(() => query.mockRestore());
    await call();
    expect(query).toHaveBeenCalledTimes(count);
  });

  it.each<[string, (tx: Client) => unknown]>([
    ['among other statements', (tx) => tx.query('SELECT 1; COMMIT; BEGIN; SELECT 1')],
    ['with a callback', (tx) => new Promise<void>((resolve) => tx.query('COMMIT AND CHAIN', resolve))],
  ])('notices a COMMIT %s', async (_, commit) => {
    const result = await runFenced(getSubject(), async ({ tx, write }) => {
      await write(1);
      await commit(tx as Client);
      await write(2);
    });
    expect(result).toEqual({ error: expect.any(OutcomeUnknown), amounts: [1] });
  });

  it('runs a cursor, and refuses one that follows a COMMIT', async () => {
    const submit = (tx: unknown, amount: number) =>
      Object(tx)
        .query(new (loadDriver('pg-cursor'))(`INSERT INTO ledger VALUES (${amount})`))
        .read(10);
    const { error, amounts } = await runFenced(getSubject(), async ({ tx, send }) => {
      await submit(tx, 1);
      await send('COMMIT');
      await submit(tx, 2);
    });
    expect([String(Object(error).cause), amounts]).toEqual([expect.stringContaining("wasn't sent"), [1]]);
  });

  it('goes on after cursors that were closed without being read', async () => {
    const result = await runFenced(getSubject(), async ({ tx, write }) => {
      for (const amount of [1, 2])
        await Object(tx)
          .query(new (loadDriver('pg-cursor'))(`SELECT ${amount}`))
          .close();
      await write(1);
    });
    expect(result).toMatchObject({ amounts: [1] });
  });

  it('sends the arguments as they were when you called query', async () => {
    const result = await runFenced(getSubject(), async ({ tx }) => {
      const row = { amount: 1 };
      const first = Object(tx).query("INSERT INTO ledger VALUES (($1::json ->> 'amount')::int)", [row]);
      row.amount = 9;
      const config = { text: 'INSERT INTO ledger VALUES ($1)', values: [0] };
      const others = [2, 3].map((amount) => Object(tx).query(Object.assign(config, { values: [amount] })));
      await Promise.all([first, ...others]);
    });
    expect(result).toMatchObject({ amounts: [1, 2, 3] });
  });

  it('refuses a late statement through its callback', async () => {
    let late: Promise<unknown> | undefined;
    const result = await runFenced(getSubject(), async ({ tx, write }) => {
      const { query } = tx as { query(sql: string, callback: (error: unknown) => void): void };
      await write(1);
      late = new Promise((resolve) => query('SELECT 1', () => query('SELECT 1 / 0', resolve)));
    });
    expect(result).toEqual({ error: undefined, amounts: [1] });
    expect(String(await late)).toContain("wasn't sent");
  });
}

function testPostgresJs({ getSubject }: Library): void {
  it('copies rows in, also right behind another statement', async () => {
    const result = await runFenced(getSubject(), async ({ tx }) => {
      const sql: Untyped = tx;
      const [, stream] = await Promise.all([
        sql`LOCK TABLE ledger`.execute(),
        sql`COPY ledger FROM STDIN`.writable(),
      ]);
      await pipeline(['1\n', '2\n'], stream);
    });
    expect(result).toMatchObject({ amounts: [1, 2] });
  });

  it('recovers from an error in a savepoint, and refuses the writes that follow a COMMIT in one', async () => {
    const { stack } = getSubject();
    const result = await runFenced(getSubject(), async ({ tx }) => {
      const { savepoint } = Object(tx);
      await savepoint((sql: Untyped) => [sql`LOCK TABLE ledger`, sql`SELECT 1 / 0`]).catch(ignore);
      await stack.write(tx, 1);
      await savepoint((sql: Untyped) => sql`COMMIT`.then(() => stack.write(sql, 2)));
    });
    expect(result).toEqual({ error: expect.any(OutcomeUnknown), amounts: [1] });
  });
}

function testKnex({ getSubject }: Library): void {
  it.each([
    ['commit', [1]],
    ['rollback', []],
  ] as const)('reports an unknown outcome if the callback calls tx.%s()', async (method, amounts) => {
    const result = await runFenced(getSubject(), async ({ tx, write }) => {
      await write(1);
      await (tx as Record<typeof method, () => Promise<void>>)[method]();
    });
    expect(result).toEqual({ error: expect.any(OutcomeUnknown), amounts });
  });
}

function testMysql2(library: Library): void {
  it.each([{ pipelining: true }, { connectionLimit: 1 }])('works on a pool with %j', async (config) => {
    const subject = await reopenSubject(library, config);
    expect(await runFenced(subject, ({ write }) => write(1))).toEqual({ error: undefined, amounts: [1] });
  });
}
