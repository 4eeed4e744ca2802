/** Runs in Bun, and prints the outcomes of callbacks in Bun's own transactions and behind its fence. stacks.slow.test.ts checks them. */
const [dist, host] = process.argv.slice(2);
const { Engine } = await import(`${dist}/index.js`);
const { bunSqlFence, Redlock } = await import(`${dist}/redlock.js`);

const sql = new Bun.SQL({
  adapter: 'postgres',
  path: `${host}/.s.PGSQL.5432`,
  username: 'postgres',
  database: 'postgres',
});
const locks = new Redlock([new Engine()], { ttlMs: 120_000 });
const fence = bunSqlFence(sql, { table: 'bun_fences' });

const ignore = () => {};
const write = (tx, amount) => tx`INSERT INTO ledger VALUES (${amount})`;
const fail = () => Promise.reject(new RangeError('insufficient funds'));
const violate = (tx) => tx`INSERT INTO wallets VALUES (1, 0)`;
const afterWrite = (step) => (tx) => write(tx, 1).then(() => step(tx));
let branch;

const CALLBACKS = {
  commits: afterWrite((tx) => tx`SELECT amount FROM ledger`),
  'returns queries': (tx) => [write(tx, 1), write(tx, 2)],
  'uses a savepoint': afterWrite(async (tx) => {
    await tx.savepoint((nested) => write(nested, 2).then(fail)).catch(ignore);
    await write(tx, 3);
  }),
  'is serializable': (tx) => tx`SHOW transaction_isolation`,
  throws: afterWrite(fail),
  'violates a unique constraint': afterWrite(violate),
  'violates a deferred constraint': afterWrite((tx) => tx`INSERT INTO bun_seats VALUES (1), (1)`),
  'writes after throwing': (tx) => {
    const queries = [write(tx, 1), tx.unsafe('INSERT INTO ledger VALUES (2)'), write(tx, 3), write(tx, 4)];
    branch = (async () => {
      for (const query of queries) await query.catch(ignore);
    })();
    return fail();
  },
};

const UNSAFE_CALLBACKS = {
  'catches a failure': afterWrite((tx) => violate(tx).catch(ignore)),
  'is overtaken by a failure': afterWrite((tx) => {
    branch = tx`SELECT 1`.then(() => violate(tx)).catch(ignore);
  }),
  'sends COMMIT': afterWrite((tx) => tx`COMMIT`.then(() => write(tx, 2))),
  'loses its connection': afterWrite(async (tx) => {
    await tx`SELECT pg_terminate_backend(pg_backend_pid())`.catch(ignore);
    await write(tx, 2).catch(ignore);
  }),
};

async function observe(run) {
  await sql`DELETE FROM ledger`;
  const outcome = await run().then(
    (value) => ({ value }),
    ({ name, code, errno }) => ({ error: name, code, errno }),
  );
  await branch;
  return {
    ...outcome,
    amounts: (await sql`SELECT amount FROM ledger ORDER BY amount`).map((row) => row.amount),
  };
}

async function observeAll(callbacks, transact) {
  const outcomes = {};
  for (const [title, work] of Object.entries(callbacks))
    outcomes[title] = await observe(() =>
      transact(work, title === 'is serializable' ? 'serializable' : undefined),
    );
  return outcomes;
}

const runOwn = (work, level) => (level ? sql.begin(`isolation level ${level}`, work) : sql.begin(work));
const runFenced = (work, isolationLevel) =>
  fence.using(locks, 'a', (entry) => entry.transaction(work, { isolationLevel }));
const runStale = () =>
  fence.using(locks, 'stale', async (entry) => {
    await sql`UPDATE bun_fences SET entry = 'later'`;
    await entry.transaction((tx) => write(tx, 1));
  });

async function listRefusedClients() {
  using reserved = await sql.reserve();
  const clients = {
    transaction: (await sql.begin(async (tx) => ({ tx }))).tx,
    reserved,
    sqlite: new Bun.SQL(':memory:'),
    default: Bun.sql,
  };
  return Object.keys(clients).filter((name) => {
    try {
      return !bunSqlFence(clients[name]);
    } catch (error) {
      return error.message.startsWith('bunSqlFence needs');
    }
  });
}

async function report() {
  await sql`CREATE TABLE IF NOT EXISTS bun_seats (id INT UNIQUE DEFERRABLE INITIALLY DEFERRED)`;
  await fence.createTable();
  const refusal = await runFenced(ignore).catch(String);
  if (refusal !== undefined) return { refusal };
  return {
    own: await observeAll(CALLBACKS, runOwn),
    fenced: await observeAll(CALLBACKS, runFenced),
    unsafe: { ...(await observeAll(UNSAFE_CALLBACKS, runFenced)), 'is stale': await observe(runStale) },
    refusedClients: await listRefusedClients(),
  };
}

console.log(JSON.stringify(await report()));
await sql`DELETE FROM ledger`;
await Promise.all([locks.close(), sql.close()]);
