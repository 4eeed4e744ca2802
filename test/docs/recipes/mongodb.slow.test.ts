/** Runs the MongoDB recipe as the manual prints it, and gives the lock to a successor before each of the holder's calls. */
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { type Lock, Redlock, StaleToken } from '../../../src/redlock.ts';
import { readProjectFile } from '../../support/project-files.ts';
import { isInstalled, loadDriver, startMongoReplicaSet } from '../../support/race/other-databases.ts';
import { until } from '../../support/until.ts';

const RECIPE = [...readProjectFile('docs/recipes/mongodb.md').matchAll(/^```js\n(.*?)^```$/gms)]
  .map(([, code]) => code)
  .join('')
  .replace(/^import .*|^export /gm, '');

describe.runIf(isInstalled('mongodb', 'mongod'))('the MongoDB recipe', () => {
  const engine = new Engine();
  let server: Awaited<ReturnType<typeof startMongoReplicaSet>>;
  let client: ReturnType<typeof loadDriver>;
  const collection = (name: string) => client.db().collection(name);

  beforeAll(async () => {
    server = await startMongoReplicaSet();
    client = await loadDriver('mongodb').MongoClient.connect(server.url);
    await client.db().createCollection('ledger');
  });
  afterAll(() => client.close().finally(server.stop));

  /** Runs the recipe's `deposit` as a process that doesn't notice the loss of its lock. */
  function deposit(code: string, amount: number, beforeCall: () => unknown = () => {}): Promise<void> {
    const watch = (name: string) =>
      new Proxy(collection(name), {
        get:
          (target, method) =>
          async (...args: unknown[]) => {
            await beforeCall();
            return target[method](...args);
          },
      });
    const using = async (name: string, work: (lock: Lock) => Promise<void>) => {
      await using locks = new Redlock([engine]);
      const lock = await locks.acquire(name, 120_000);
      await work(lock).finally(() => lock.release());
    };
    const names = {
      randomUUID,
      StaleToken,
      locks: { using },
      client: { db: () => ({ collection: watch }), withSession: client.withSession.bind(client) },
      wallets: watch('wallets'),
      ledger: watch('ledger'),
    };
    return new Function(...Object.keys(names), `${code}return deposit;`)(...Object.values(names))(amount);
  }

  async function isWriteBlocked(): Promise<boolean> {
    const { inprog } = await client.db('admin').command({ currentOp: 1, writeConflicts: { $gt: 0 } });
    return inprog.length > 0;
  }

  /** The successor enters and reads during the pause, and writes afterwards. Returns the balance and the ledger's length. */
  async function pauseBefore(code: string, pauseAt: number): Promise<number[]> {
    await collection('ledger').deleteMany();
    await collection('wallets').replaceOne({ _id: 7 }, { balance: 0 }, { upsert: true });
    let calls = 0;
    let successorCalls = 0;
    let successor: Promise<void> | undefined;
    const holder: Promise<unknown> = deposit(code, 1, async () => {
      if (calls++ !== pauseAt) return;
      engine.call('DEL', 'lock:{wallet:7}');
      successor = deposit(code, 10, () => ++successorCalls === 3 && holder);
      await until('the successor has read or is blocked', () => successorCalls === 3 || isWriteBlocked());
    }).catch((error) => error);
    const error = await holder;
    await successor;
    if (error instanceof StaleToken) await deposit(code, 1);
    return [(await collection('wallets').findOne()).balance, await collection('ledger').countDocuments()];
  }

  it.each([0, 1, 2, 3, 4])('keeps both deposits if the holder is paused before call %i', async (pauseAt) => {
    expect(await pauseBefore(RECIPE, pauseAt)).toEqual([11, 2]);
  });

  it.each([
    ['without the check', RECIPE.replace('matchedCount === 0', 'false'), 2],
    ["if the check doesn't change the document", RECIPE.replace('$inc: { uses: 1 }', '$set: { entry }'), 3],
  ])('loses a deposit %s', async (_, code, pauseAt) => {
    expect(await pauseBefore(code, pauseAt)).toEqual([10, 2]);
  });
});
