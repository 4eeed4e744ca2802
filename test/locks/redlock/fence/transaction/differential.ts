/**
 * Runs the same callback in a library's own transaction and behind its fence. For a holder that keeps its lock, the stored rows,
 * the result, and the error's class and code must be equal. Otherwise the fence must refuse before it writes, with the true cause.
 */
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { walkCauseChain } from '../../../../../src/locks/redlock/failure/cause-chain.ts';
import { andThen } from '../../../../../src/locks/redlock/fence/transaction/maybe-async.ts';
import { type SqlDialect, transactionFence } from '../../../../../src/redlock.ts';
import { loadDriver } from '../../../../support/race/other-databases.ts';
import { acquire, createLocks } from './contract.ts';
import type { Library } from './library-contract.ts';
import { FAILURE, ignore, readAmounts, type Subject } from './outcome-contract.ts';
import { findOwnApi, toSerializable, type Untyped } from './own-api.ts';

interface Context {
  readonly tx: Untyped;
  /** Inserts into `ledger` with the library's query builder, if it has one. */
  write(amount: number): unknown;
  send(sql: string): unknown;
  /** Runs a statement on another connection. */
  select(sql: string): Promise<unknown>;
}

/** An amount to write, a statement to send, or any other code. Steps don't use `await`, so synchronous drivers can run them. */
type Step = number | string | ((context: Context) => unknown);

interface Scenario {
  readonly title: string;
  readonly dialects?: readonly SqlDialect[];
  readonly steps: readonly Step[];
  readonly isSerializable?: true;
  /** Whether the library's own transaction fails. This shows that the scenario does what its title says. */
  readonly fails: boolean | ((library: string) => boolean);
}

const READ = 'SELECT amount AS paid_amount FROM ledger ORDER BY amount';
const DUPLICATE = 'INSERT INTO wallets VALUES (1, 0)';
const COMMITS: Scenario = { title: 'writes and reads', steps: [1, 2, READ], fails: false };
const DEFERRED: Scenario = {
  title: 'violates a deferred constraint',
  dialects: ['postgres', 'sqlite'],
  steps: [1, 'INSERT INTO transfers VALUES (404)'],
  fails: true,
};
const fail = () => {
  throw FAILURE;
};

/** Runs a step, and ignores its error. */
function tolerate(step: string | number): Step {
  return ({ send, write }) => {
    try {
      const reply: Untyped = typeof step === 'number' ? write(step) : send(step);
      return reply.then(ignore, ignore);
    } catch {}
  };
}

const SCENARIOS: readonly Scenario[] = [
  COMMITS,
  DEFERRED,
  { title: 'throws', steps: [1, fail], fails: true },
  { title: 'violates a unique constraint', steps: [1, DUPLICATE], fails: true },
  {
    title: 'is serializable',
    dialects: ['postgres', 'mysql'],
    steps: [1, READ],
    isSerializable: true,
    fails: false,
  },
  {
    title: 'rolls back to a savepoint',
    dialects: ['postgres', 'sqlite'],
    steps: [1, 'SAVEPOINT own', 2, 'ROLLBACK TO own', 3, READ],
    fails: false,
  },
  {
    title: 'recovers from an error through a savepoint',
    dialects: ['postgres'],
    steps: [1, 'SAVEPOINT own', tolerate(DUPLICATE), 'ROLLBACK TO own', 3, READ],
    // postgres.js rethrows every error that wasn't raised inside its own `savepoint`.
    fails: (name) => name.endsWith('postgres.js'),
  },
  {
    title: 'has a write skew, which fails its commit',
    dialects: ['postgres'],
    steps: [
      READ,
      'UPDATE counters SET n = n + 1',
      async ({ select }) => {
        const rival = ['SELECT * FROM counters', 'INSERT INTO ledger VALUES (9)'];
        for (const sql of ['BEGIN ISOLATION LEVEL SERIALIZABLE', ...rival, 'COMMIT']) await select(sql);
      },
    ],
    isSerializable: true,
    fails: true,
  },
  {
    title: 'exceeds statement_timeout',
    dialects: ['postgres'],
    steps: [1, 'SET LOCAL statement_timeout = 100', "DO 'BEGIN PERFORM pg_sleep(60); END'"],
    fails: true,
  },
  { title: 'resets its settings', dialects: ['postgres'], steps: [1, 'RESET ALL', READ], fails: false },
  {
    title: 'takes a role with row-level security',
    dialects: ['postgres'],
    steps: [
      1,
      2,
      'SET LOCAL ROLE tenant',
      "SET LOCAL app.amount = '2'",
      'UPDATE ledger SET amount = 2',
      READ,
    ],
    fails: false,
  },
];

const DEFERRED_TABLE =
  'CREATE TABLE IF NOT EXISTS transfers (wallet INT REFERENCES wallets (id) DEFERRABLE INITIALLY DEFERRED)';
const SCHEMAS: Readonly<Record<SqlDialect, readonly string[]>> = {
  postgres: [
    DEFERRED_TABLE,
    `DO $$ BEGIN
      CREATE ROLE tenant LOGIN;
      GRANT ALL ON ledger TO tenant;
      ALTER TABLE ledger ENABLE ROW LEVEL SECURITY;
      CREATE POLICY own_rows ON ledger USING (CAST(amount AS TEXT) = current_setting('app.amount', true));
    EXCEPTION WHEN duplicate_object THEN END $$`,
  ],
  mysql: [],
  sqlite: [DEFERRED_TABLE],
};

/** A global setting or a published recipe. */
interface Variant {
  readonly title: string;
  appliesTo(library: Library): boolean;
  /** Options for the driver. */
  readonly config?: object;
  /** Returns the source of options for the library. */
  settings?(config: object): string;
  derive?(db: Untyped): unknown;
}

const named =
  (...names: readonly string[]) =>
  ({ name }: Library) =>
    names.includes(name);
/** Prisma has another driver, and TypeORM can't start with these options. */
const usesMysql2 = ({ name, dialect }: Library) =>
  dialect === 'mysql' && !['Prisma', 'TypeORM'].includes(name);
const TO_PASCAL = '(name) => name[0].toUpperCase() + name.slice(1)';

const VARIANTS: readonly Variant[] = [
  {
    title: 'renamed columns',
    appliesTo: named('postgres.js', 'Drizzle with postgres.js'),
    settings: () => `{ transform: { column: { from: ${TO_PASCAL} } } }`,
  },
  {
    title: 'transformed values and rows',
    appliesTo: named('postgres.js'),
    settings: () =>
      '{ transform: { value: { from: (value) => [value] }, row: { from: (row) => new Map(Object.entries(row)) } } }',
  },
  {
    title: 'postProcessResponse',
    appliesTo: named('Knex'),
    settings: () => '{ postProcessResponse: (result) => JSON.stringify(result?.rows ?? result?.[0]) }',
  },
  {
    title: 'CamelCasePlugin',
    appliesTo: named('Kysely'),
    derive: (db) => db.withPlugin(new (loadDriver('kysely').CamelCasePlugin)()),
  },
  {
    title: 'a plugin that transforms results',
    appliesTo: named('Kysely'),
    derive: (db) =>
      db.withPlugin({
        transformQuery: ({ node }: Untyped) => node,
        transformResult: ({ result }: Untyped) => ({
          rows: result.rows.map((row: object) => JSON.stringify(row)),
        }),
      }),
  },
  { title: 'nested results', appliesTo: named('Sequelize'), settings: () => '{ query: { nest: true } }' },
  { title: 'plain results', appliesTo: named('Sequelize'), settings: () => '{ query: { plain: true } }' },
  { title: 'rowsAsArray', appliesTo: usesMysql2, config: { rowsAsArray: true } },
  { title: 'nestTables', appliesTo: usesMysql2, config: { nestTables: true } },
  {
    title: 'typeCast: false',
    appliesTo: (library) => usesMysql2(library) && library.name !== 'Sequelize',
    config: { typeCast: false },
  },
  {
    title: 'a read replica',
    appliesTo: ({ name, dialect }) => name === 'Sequelize' && dialect === 'postgres',
    settings: () => "{ query: { nest: true }, replication: { write: {}, read: [{ database: 'absent' }] } }",
  },
  {
    title: 'a read replica',
    appliesTo: ({ name, dialect }) => name === 'TypeORM' && dialect === 'postgres',
    settings(config) {
      const master = { ...config, username: 'postgres' };
      const slaves = [{ ...master, database: 'template1' }];
      return JSON.stringify({ extra: {}, replication: { master, slaves } });
    },
  },
  {
    title: 'a read replica',
    appliesTo: ({ name, dialect }) => name.startsWith('Drizzle') && dialect === 'postgres',
    derive: (db) => loadDriver('drizzle-orm/pg-core').withReplicas(db, [{}]),
  },
  {
    title: 'an extension that changes arguments',
    appliesTo: named('Prisma'),
    derive: (db) =>
      db.$extends({
        query: {
          ledger: {
            createMany: ({ args, query }: Untyped) => query({ data: { amount: args.data[0].amount * 10 } }),
          },
        },
      }),
  },
];

/** One library, with the object that both its own transactions and its fence use. */
class Comparison {
  readonly #library: Library;
  readonly #subject: Subject;
  readonly #db: Untyped;

  constructor(library: Library, subject = library.getSubject(), db: unknown = subject.stack.db) {
    this.#library = library;
    this.#subject = subject;
    this.#db = db;
  }

  runOwn(steps: readonly Step[], options?: object) {
    const { transact } = findOwnApi(this.#library.name, this.#library.dialect);
    return this.#observe(async () => transact(this.#db, (tx) => this.#runSteps(tx, steps), options));
  }

  runFenced(steps: readonly Step[], options?: object) {
    const fence = this.#subject.stack.createFence({}, this.#db);
    return this.#observe(() =>
      fence.using(createLocks(), 'a', (entry) =>
        entry.transaction((tx) => this.#runSteps(tx, steps), options),
      ),
    );
  }

  /** Returns the outcome that both transactions have in common. */
  async expectEqual(steps: readonly Step[], options?: object) {
    const own = await this.runOwn(steps, options);
    const fenced = await this.runFenced(steps, options);
    const comparable = ({ error, ...rest }: typeof own) => ({ ...rest, errors: describeError(error) });
    expect(comparable(fenced), `${own.error}, but ${fenced.error}`).toEqual(comparable(own));
    return own;
  }

  #runSteps(tx: unknown, steps: readonly Step[]): unknown {
    const { send } = findOwnApi(this.#library.name, this.#library.dialect);
    const context: Context = {
      tx,
      write: (amount) => this.#subject.stack.write(tx, amount),
      send: (sql) => send(tx, sql, this.#db),
      select: this.#subject.server.select,
    };
    const run = (step: Step) => {
      if (typeof step === 'function') return step(context);
      return typeof step === 'number' ? context.write(step) : context.send(step);
    };
    return steps.reduce<unknown>((previous, step) => andThen(previous, () => run(step)), undefined);
  }

  async #observe(run: () => Promise<unknown>) {
    const { server } = this.#subject;
    for (const table of ['tidelock_fences', 'ledger']) await server.select(`DELETE FROM ${table}`);
    const [result] = await Promise.allSettled([run()]);
    return {
      value: result.status === 'fulfilled' ? dropMetadata(result.value) : undefined,
      error: result.status === 'rejected' ? result.reason : undefined,
      amounts: await readAmounts(server),
    };
  }
}

/** A driver's metadata describes the connection and the packets, which differ between any two runs. */
function dropMetadata(result: Untyped): unknown {
  const rows = result?.rows ?? (Array.isArray(result?.[0]) ? result[0] : result);
  return Array.isArray(rows) ? [...rows] : rows;
}

function describeError(error: unknown): readonly object[] {
  return [...walkCauseChain(error)].map((cause: Untyped) => ({
    type: cause.constructor,
    code: cause.code ?? cause.parent?.code,
  }));
}

/** SQLite keeps a transaction open if its commit fails, and these libraries send no rollback. */
function leavesFailedCommitOpen({ name, dialect }: Library): boolean {
  return dialect === 'sqlite' && ['Prisma', 'Knex'].includes(name);
}

export function testDifferences(library: Library): void {
  const { name, dialect, getSubject } = library;
  const fits = (scenario: Scenario) =>
    (scenario.dialects?.includes(dialect) ?? true) &&
    !(scenario === DEFERRED && leavesFailedCommitOpen(library));

  describe('compared with its own transaction', () => {
    beforeAll(async () => {
      for (const sql of SCHEMAS[dialect]) await getSubject().server.select(sql);
    });

    it.each(SCENARIOS.filter(fits))('has the same outcome if the callback $title', async (scenario) => {
      const options = scenario.isSerializable && toSerializable(name);
      const { error } = await new Comparison(library).expectEqual(scenario.steps, options);
      expect(error !== undefined, String(error)).toBe(
        typeof scenario.fails === 'boolean' ? scenario.fails : scenario.fails(name),
      );
    });

    for (const variant of VARIANTS.filter((each) => each.appliesTo(library)))
      it(`has the same outcomes with ${variant.title}`, async () => {
        const subject = await openVariant(library, variant);
        const comparison = new Comparison(library, subject, variant.derive?.(subject.stack.db));
        for (const { steps, fails } of [COMMITS, DEFERRED].filter(fits)) {
          const { error } = await comparison.expectEqual(steps);
          expect(error !== undefined, String(error)).toBe(fails);
        }
      });

    if (dialect === 'postgres') testIgnoredFailures(library);
    if (dialect !== 'mysql') testEarlyEnds(library);
    if (name === 'Prisma 8') testOneConnection(library);
    if (dialect === 'mysql') testRefusedCommits(library);
    if (dialect === 'sqlite') testSqlite(library);
    if (name.startsWith('Prisma')) testTimeouts(library);
    if (name === 'Prisma') testPrisma(library);
  });
}

async function openVariant(library: Library, { config, settings }: Partial<Variant>): Promise<Subject> {
  const { server, stack } = library.getSubject();
  if (config === undefined && settings === undefined) return { server, stack };
  const reopened = await library.reopen(config ?? {}, settings?.(server.config));
  onTestFinished(async () => void (await reopened.close()));
  return { server, stack: reopened };
}

/** Most libraries resolve here, although PostgreSQL has rolled back. The fence must not. */
function testIgnoredFailures(library: Library): void {
  const start = ({ send }: Context) => Promise.resolve(send(DUPLICATE)).catch(ignore);
  const startLater = (context: Context) => void setImmediate(() => start(context));

  it.each<[string, Step]>([
    ['catches', start],
    ["doesn't await", (context) => void start(context)],
    ['overtakes', startLater],
  ])('knows its outcome if the callback %s a failure', async (_, step) => {
    const { error, amounts } = await new Comparison(library).runFenced([1, step]);
    expect(Object(error).name).not.toBe('OutcomeUnknown');
    expect(amounts).toEqual(error === undefined ? [1] : []);
  });
}

/** Whether the adapter can see that a statement has ended the transaction, and stop the next one. */
function showsEnd({ name, dialect }: Library): boolean {
  return dialect === 'sqlite' ? ['better-sqlite3', 'Drizzle'].includes(name) : name !== 'Prisma 8';
}

/** The library's own transaction lets the later statements commit by themselves, when a stale holder could send them. */
function testEarlyEnds(library: Library): void {
  const { name, dialect } = library;
  // On SQLite, some libraries never recover from a failed rollback.
  const open = async () =>
    new Comparison(library, await openVariant(library, dialect === 'sqlite' ? { config: {} } : {}));
  const expectUnknown = async (steps: readonly Step[], expected: readonly number[]) => {
    const { error, amounts } = await (await open()).runFenced(steps);
    expect([Object(error).name, amounts], String(error)).toEqual(['OutcomeUnknown', expected]);
  };

  it('reports an unknown outcome if the callback commits and then throws', () =>
    expectUnknown([1, 'COMMIT', fail], [1]));

  if (dialect === 'postgres')
    it.each([
      ['throws', DUPLICATE],
      ['catches', tolerate(DUPLICATE)],
    ])("reports an unknown outcome if the callback commits, and %s its next transaction's error", (_, last) =>
      expectUnknown([1, 'COMMIT', tolerate('BEGIN'), last], [1]),
    );

  if (name === 'pg')
    it('reports an unknown outcome if one query commits, and then fails in its next transaction', () =>
      expectUnknown([1, `COMMIT; BEGIN; ${DUPLICATE}`], [1]));

  if (!showsEnd(library)) return;

  it.each([['COMMIT', [1]], ...(dialect === 'postgres' ? [['ROLLBACK', []] as [string, number[]]] : [])])(
    'refuses the writes that follow %s',
    async (sql, committed) => {
      expect((await (await open()).runOwn([1, sql, 2])).amounts).toEqual([...committed, 2]);
      await expectUnknown([1, sql, tolerate(2), 3], committed);
    },
  );

  if (dialect !== 'postgres') return;

  it('refuses the writes that follow ROLLBACK AND CHAIN, whose reply is that of a savepoint', () =>
    expectUnknown([1, 'ROLLBACK AND CHAIN', tolerate(2), 'COMMIT'], []));

  if (name.endsWith('postgres.js')) return;

  it('refuses the writes that follow a failed COMMIT', () =>
    expectUnknown([...DEFERRED.steps, tolerate('COMMIT'), 2], []));

  it('refuses the writes that are queued behind ROLLBACK', async () => {
    const start = async (query: unknown) => query;
    const queue: Step = async ({ send, write }) => {
      const rollback = start(send('ROLLBACK'));
      // Libraries take different numbers of microtasks to build a query.
      await new Promise(setImmediate);
      await Promise.all([rollback, ...[2, 3, 4].map((amount) => start(write(amount)))]);
    };
    await expectUnknown([1, queue], []);
  });
}

function testOneConnection(library: Library): void {
  it("doesn't enter inside another name's transaction on a client with one connection", async () => {
    const { server, stack } = library.getSubject();
    const client = new (loadDriver('pg').Client)(server.config);
    await client.connect();
    onTestFinished(() => client.end());
    const fence = stack.createFence({}, stack.connectTo?.(client));
    const [first, second] = [await fence.enter(await acquire('a')), await acquire('b')];
    await server.select('DELETE FROM ledger');
    const begun = Promise.withResolvers<void>();
    const entering = begun.promise.then(() => fence.enter(second));
    const failing = first.transaction(async (tx) => {
      begun.resolve();
      for (const amount of [1, 2, 3, 4, 5]) await stack.write(tx, amount);
      fail();
    });
    await expect(failing).rejects.toBe(FAILURE);
    await (await entering).transaction((tx) => stack.write(tx, 6));
    expect(await readAmounts(server)).toEqual([6]);
  });
}

/** Each pair makes the server refuse a `COMMIT`, and ends that again. MariaDB has no way to stop root from writing. */
const BACKUP = ['FLUSH TABLES WITH READ LOCK', 'UNLOCK TABLES'] as const;
const READ_ONLY = ['SET GLOBAL super_read_only = 1', 'SET GLOBAL read_only = 0'] as const;

function testRefusedCommits(library: Library): void {
  const { name } = library;
  const reopen = () => openVariant(library, { config: {} });

  it('has the same outcome if the server refuses the commit', async () => {
    const subject = await reopen();
    const { select } = subject.server;
    const isMysql = (await select("SHOW VARIABLES LIKE 'super_read_only'")).length > 0;
    const [start, stop] = isMysql ? READ_ONLY : BACKUP;
    const comparison = new Comparison(library, subject);
    const steps: Step[] = ['SET lock_wait_timeout = 0', 1, () => select(start)];
    const own = await comparison.runOwn(steps).finally(() => select(stop));
    const fenced = await comparison.runFenced(steps).finally(() => select(stop));
    expect(own.error).toBeDefined();
    expect([describeError(fenced.error), fenced.amounts]).toEqual([describeError(own.error), []]);
  });

  const throwDeadlock = () => Promise.reject(Object.assign(new Error('deadlock'), { errno: 1_213 }));
  if (name === 'Sequelize' || name === 'TypeORM')
    it("reports an unknown outcome if a hook throws a server's error after the commit", async () => {
      const subject = await reopen();
      const addHook: Step = ({ tx }) =>
        name === 'Sequelize'
          ? tx.afterCommit(throwDeadlock)
          : Object(subject.stack.db).subscribers.push({ afterTransactionCommit: throwDeadlock });
      const { error, amounts } = await new Comparison(library, subject).runFenced([1, addHook]);
      expect([Object(error).name, amounts]).toEqual(['OutcomeUnknown', [1]]);
    });
}

function testSqlite(library: Library): void {
  const { name, getSubject } = library;

  it("keeps the writes of other requests on the fence's first use", async () => {
    const { server, stack } = getSubject();
    await server.select('DELETE FROM ledger');
    const written: number[] = [];
    let isDone = false;
    const call = stack
      .createFence()
      .enter(await acquire('first use'))
      .then((entry) => entry.transaction(ignore))
      .finally(() => (isDone = true));
    while (!isDone) {
      await stack.write(stack.db, written.length);
      written.push(written.length);
      // Lets the event loop run now and then, and stays between the fence's statements otherwise.
      if (written.length % 200 === 0) await new Promise(setImmediate);
    }
    await call;
    expect(await readAmounts(server)).toEqual(written);
  });

  // Some libraries never recover from these failures, so each run gets its own connection.
  const reopen = async () => new Comparison(library, await openVariant(library, { config: {} }));
  const CONFLICT = DUPLICATE.replace('INSERT', 'INSERT OR ROLLBACK');

  it('has the same outcome if a conflict rolls back', async () => {
    const own = await (await reopen()).runOwn([1, CONFLICT]);
    const fenced = await (await reopen()).runFenced([1, CONFLICT]);
    expect([describeError(fenced.error), fenced.amounts]).toEqual([describeError(own.error), []]);
  });

  it('refuses a write that follows the rollback of a conflict, or reports an unknown outcome', async () => {
    const { error, amounts } = await (await reopen()).runFenced([1, tolerate(CONFLICT), 2]);
    const refusal = name === 'Kysely' ? 'AbortedTransactionError' : 'Error';
    expect([Object(error).name, amounts]).toEqual(
      name === 'Kysely' || showsEnd(library) ? [refusal, []] : ['OutcomeUnknown', [2]],
    );
  });

  if (leavesFailedCommitOpen(library))
    it('reports an unknown outcome if a failed commit leaves the transaction open', async () => {
      const { error, amounts } = await (await reopen()).runFenced(DEFERRED.steps);
      expect([Object(error).name, amounts]).toEqual(['OutcomeUnknown', []]);
    });
}

function testTimeouts(library: Library): void {
  const { name, dialect } = library;
  const TIMEOUT_MS = 500;
  const SLEEP = { postgres: "DO 'BEGIN PERFORM pg_sleep(0.6); END'", mysql: 'SELECT SLEEP(0.6)' };
  const pause = () => new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS + 100));

  it.each<[string, readonly Step[]]>([
    ...(dialect === 'sqlite' ? [] : [['in its last statement', [1, SLEEP[dialect]]] as [string, Step[]]]),
    ['between two statements', [1, pause, 2]],
  ])('has the same outcome after a timeout %s', async (_, steps) => {
    const outcome = await new Comparison(library).expectEqual(steps, { timeout: TIMEOUT_MS });
    const code = name === 'Prisma' ? 'P2028' : 'RUNTIME.TRANSACTION_TIMEOUT';
    expect(outcome).toMatchObject({ error: { code }, amounts: [] });
  });
}

function testPrisma(library: Library): void {
  const { dialect, getSubject } = library;

  it('refuses two functions of transactionFence, which can commit half of a nested write', async () => {
    const db: Untyped = getSubject().stack.db;
    const fence = transactionFence<Untyped>({
      dialect,
      query: (sql, tx = db) => tx.$queryRawUnsafe(sql),
      transaction: (work) => db.$transaction(work),
    });
    await expect(fence.using(createLocks(), 'a', ignore)).rejects.toThrow('Use prismaFence');
  });

  if (dialect !== 'postgres') return;

  it('has the same outcome with an extension that writes through the base client, which escapes both rollbacks', async () => {
    const base: Untyped = getSubject().stack.db;
    const deleteMany = () => base.ledger.createMany({ data: [{ amount: -1 }] });
    const db = base.$extends({ query: { ledger: { deleteMany } } });
    const steps: Step[] = [1, ({ tx }) => tx.ledger.deleteMany(), fail];
    expect((await new Comparison(library, getSubject(), db).expectEqual(steps)).amounts).toEqual([-1]);
  });

  it.each(['$allModels', 'raw statements too'])(
    'refuses the recipe for row-level security, whose batches leave the transaction: %s',
    async (scope) => {
      const base: Untyped = getSubject().stack.db;
      const $allOperations = async ({ args, query }: Untyped) =>
        (
          await base.$transaction([base.$executeRaw`SELECT set_config('app.amount', '1', true)`, query(args)])
        )[1];
      const query = scope === '$allModels' ? { $allModels: { $allOperations } } : { $allOperations };
      const comparison = new Comparison(library, getSubject(), base.$extends({ query }));
      expect((await comparison.runOwn([1, fail])).amounts).toEqual([1]);
      const { error, amounts } = await comparison.runFenced([1]);
      expect([String(error), amounts]).toEqual([expect.stringContaining('row-level security'), []]);
    },
  );
}
