/** The tests that a transaction fence must pass with every library, on every database. */
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../../../src/index.ts';
import { TransactionFence } from '../../../../../src/locks/redlock/fence/transaction/transaction-fence.ts';
import { type Lock, Redlock, StaleToken } from '../../../../../src/redlock.ts';
import { captureWarnings } from '../../../../support/warnings.ts';
import { LAST_RELEASE } from '../../released/index.ts';
import { type Database, type Glue, tryEveryPause } from './pauses.ts';
import { sampleAfter } from './stacks.ts';

const PRUNE = {
  postgres: sampleAfter('delete old rows'),
  mysql: sampleAfter('On MySQL and MariaDB, run'),
  sqlite: sampleAfter('delete old rows').replace('EXTRACT(EPOCH FROM now())', 'unixepoch()'),
};
/** The default of pg and mysql2. */
const POOL_SIZE = 10;
const MANY_NAMES = Array.from({ length: 256 }, (_, i) => `n${i}`);
export const WRITE = 'INSERT INTO ledger VALUES (1)';

export function createLocks(): Redlock {
  const locks = new Redlock([new Engine()], { ttlMs: 120_000 });
  onTestFinished(() => locks.close());
  return locks;
}

export function acquire(names: string | readonly string[] = 'a'): Promise<Lock> {
  return createLocks().acquire(names);
}

/** Runs a pruning script of the manual. */
export async function prune({ select }: Database, dialect: Glue['dialect']): Promise<void> {
  for (const sql of PRUNE[dialect].trim().split('\n')) await select(sql);
}

/** @param leadingStatements how many statements a MySQL transaction sends before it locks its marks */
export function testContract(getDatabase: () => Database, getGlue: () => Glue, leadingStatements = 0): void {
  const select = (sql: string) => getDatabase().select(sql);
  beforeEach(async () => {
    for (const table of ['tidelock_fences', 'ledger']) await select(`DELETE FROM ${table}`);
  });

  it('keeps the data correct wherever the holder is paused, unlike the lock alone', async () => {
    const expected = {
      postgres: { pauses: 16, rejected: 8 },
      mysql: { pauses: 20 + 2 * leadingStatements, rejected: 12 + 2 * leadingStatements },
      sqlite: { pauses: 18, rejected: 8 },
    }[getGlue().dialect];
    for (const protection of ['fence', 'one call'] as const)
      expect(await tryEveryPause(getDatabase(), getGlue(), protection)).toEqual({ ...expected, damaged: 0 });
    expect((await tryEveryPause(getDatabase(), getGlue(), 'none')).damaged).toBeGreaterThan(0);
  });

  it('keeps its entry when a lock enters again, and replaces a foreign token', async () => {
    captureWarnings('TIDELOCK_FENCE');
    const fence = new TransactionFence(getGlue());
    const lock = await acquire();
    const entry = await fence.enter(lock);
    await fence.enter(lock);
    expect(await entry.transaction(() => 7)).toBe(7);
    await select("UPDATE tidelock_fences SET token = token * 2, entry = 'foreign'");
    expect(await (await fence.enter(lock)).transaction(() => 8)).toBe(8);
    await expect(entry.transaction(() => 9)).rejects.toBeInstanceOf(StaleToken);
    expect(Number((await select('SELECT token FROM tidelock_fences'))[0]?.token)).toBe(lock.token);
  });

  it("prunes only unused names with the manual's statement", async () => {
    captureWarnings('TIDELOCK_FENCE');
    const fence = new TransactionFence(getGlue());
    for (const name of ['unused', 'used']) await fence.enter(await acquire(name));
    await select('UPDATE tidelock_fences SET entered = entered - 31 * 86400');
    const entry = await fence.enter(await acquire('used'));
    await prune(getDatabase(), getGlue().dialect);
    expect(await entry.transaction(() => 7)).toBe(7);
    expect(await select('SELECT name FROM tidelock_fences')).toHaveLength(1);
  });

  it('sends as many statements for 256 names as for one, and checks each name', async () => {
    captureWarnings('TIDELOCK_FENCE');
    const query = vi.fn(getGlue().query);
    const fence = new TransactionFence({ ...getGlue(), query });
    const locks = createLocks();
    const countStatements = async (names: readonly string[]) => {
      query.mockClear();
      await fence.using(locks, names, (entry) => entry.transaction(() => {}));
      return query.mock.calls.length;
    };
    await countStatements(['n7']);
    expect(await countStatements(MANY_NAMES)).toBe(await countStatements(['n7']));

    await select("UPDATE tidelock_fences SET token = token * 2, entry = name WHERE name < '8'");
    const entry = await locks.using(MANY_NAMES, (lock) => fence.enter(lock));
    expect(await entry.transaction(() => 7)).toBe(7);
    await locks.using('n77', (lock) => fence.enter(lock));
    await expect(entry.transaction(() => 8)).rejects.toMatchObject({ reason: 'stale', resource: 'n77' });
  });

  it('explains a wrong dialect', async () => {
    const others = (['postgres', 'mysql', 'sqlite'] as const).filter((each) => each !== getGlue().dialect);
    for (const dialect of others)
      await expect(new TransactionFence({ ...getGlue(), dialect }).enter(await acquire())).rejects.toThrow(
        `dialect is '${dialect}', but`,
      );
  });

  it('creates its table once, although several callers try at the same time', async () => {
    const table = getGlue().dialect === 'mysql' ? '`order line-größe`' : '"order line-größe"';
    onTestFinished(async () => void (await select(`DROP TABLE ${table}`)));
    const fence = new TransactionFence({ ...getGlue(), table });
    await Promise.all([fence.createTable(), fence.createTable(), fence.createTable()]);
    const entry = await fence.enter(await acquire());
    await fence.createTable();
    expect(await entry.transaction(() => 7)).toBe(7);
  });

  it("doesn't return what it has read after another holder has entered", async () => {
    const fence = new TransactionFence(getGlue());
    const locks = createLocks();
    expect(await fence.using(locks, 'a', () => 7)).toBe(7);
    const overtaken = fence.using(locks, 'a', () => select("UPDATE tidelock_fences SET entry = 'later'"));
    await expect(overtaken).rejects.toBeInstanceOf(StaleToken);
  });

  it('explains a missing table', async () => {
    await expect(
      new TransactionFence({ ...getGlue(), table: 'absent' }).enter(await acquire()),
    ).rejects.toThrow(sampleAfter('## The table').replace('tidelock_fences', 'absent').replace(';\n', ''));
  });
}

/** Defines the tests of row locks, which only depend on the server. */
export function testBlocking(getDatabase: () => Database, getGlue: () => Glue): void {
  it('keeps the pool usable behind a stuck transaction, however many callers give up', async () => {
    captureWarnings('TIDELOCK_FENCE');
    const locks = createLocks();
    const stuck = await locks.using('a', (lock) => new TransactionFence(getGlue()).enter(lock));
    const fence = new TransactionFence(getGlue());
    await stuck.transaction(async () => {
      const calls = Array.from({ length: POOL_SIZE + 1 }, async () => {
        const lock = await locks.acquire('a');
        await Promise.all([
          expect(fence.enter(lock)).rejects.toThrow('waiting for the database'),
          lock.release(),
        ]);
      });
      await Promise.all(calls);
      expect(await fence.using(locks, 'b', (entry) => entry.transaction(() => 7))).toBe(7);
    });
    expect(await fence.using(locks, 'a', (entry) => entry.transaction(() => 8))).toBe(8);
  });

  it.each(['enter', 'transaction'])(
    "locks many rows in the last release's order, and no others, in %s",
    async (step) => {
      const names = MANY_NAMES.slice(0, 8);
      const locks = createLocks();
      const fence = new TransactionFence(getGlue());
      const released = LAST_RELEASE.transactionFence(toOptions(getGlue()));
      await locks.using('other', (lock) => fence.enter(lock));
      const lock = await locks.acquire(names);
      const entry = await fence.enter(lock);
      await entry.transaction(() => locks.using(['other', 'new'], (other) => released.enter(other)));

      // The released holder stops after its first row, until the new one waits. Any other order would deadlock.
      let rival: Promise<unknown> | undefined;
      const query: Glue['query'] = async (sql, tx) => {
        const rows = await getGlue().query(sql, tx);
        // On MySQL, a savepoint comes first, and no row is locked yet when its reply arrives.
        if (!sql.startsWith('SAVEPOINT')) await afterQuery();
        return rows;
      };
      const afterQuery = vi.fn();
      const old = await LAST_RELEASE.transactionFence({ ...toOptions(getGlue()), query }).enter(lock);
      afterQuery.mockImplementationOnce(() => {
        rival = step === 'enter' ? fence.enter(lock) : entry.transaction(() => 8);
        return expect.poll(() => getDatabase().hasWaiter?.()).toBe(true);
      });
      expect(await old.transaction(() => 7)).toBe(7);
      expect(await rival).toBeDefined();
    },
  );
}

/** Leaves out what only an adapter has. */
function toOptions({ dialect, query, transaction }: Glue): Glue {
  return { dialect, query, transaction };
}
