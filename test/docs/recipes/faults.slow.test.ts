/**
 * Each recipe and example that takes a lock keeps its promise through a lost reply, a crash and a lost lock, as it is published.
 * With one planted mistake, it doesn't.
 */
import assert from 'node:assert/strict';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { Cron } from '@nestjs/schedule';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { MemoryFence, pgFence, Redlock } from '../../../src/redlock.ts';
import { IS_SOAK, quickOrFull, sampleCases } from '../../support/effort.ts';
import { isInstalled, loadDriver, startMongoReplicaSet } from '../../support/race/other-databases.ts';
import { hasPostgres, startPostgres } from '../../support/race/postgres.ts';
import {
  exploreRecipe,
  FAULTS,
  type Fault,
  isLockError,
  type Outcome,
  type Recipe,
  readSample,
} from './faults.ts';

const page = (name: string, start: string, end: string) => readSample(`docs/recipes/${name}.md`, start, end);
const example = (name: string, start: string, end: string) => readSample(`examples/${name}.ts`, start, end);

const countSuccesses = ({ results }: Outcome) =>
  results.filter((result) => result !== undefined && !(result instanceof Error)).length;

/** Only a lost lock lets two runs overlap, and a fault only stops the pod that it hits. */
function takesTurns(outcome: Outcome): void {
  if (outcome.fault !== 'lost lock') assert(!outcome.overlaps, 'two runs overlap');
  assert(countSuccesses(outcome) >= (outcome.fault === 'lost reply' ? 2 : 1), 'a healthy pod has failed');
  assert(outcome.finished >= countSuccesses(outcome), 'a pod has skipped its work');
}

/** Only a crash or a lost lock repeats the work. */
function worksOnce(outcome: Outcome): void {
  assert(outcome.finished >= 1, 'the work was never done');
  assert(outcome.started <= (outcome.fault === 'lost reply' ? 1 : 2), 'the work was repeated');
  assert(countSuccesses(outcome) >= 1, 'a healthy pod has failed');
}

/** An export is retried until it succeeds, and is then never repeated. */
async function exportsOnce(outcome: Outcome): Promise<void> {
  worksOnce(outcome);
  if (outcome.fault !== 'lost lock') assert(!outcome.overlaps, 'two exports overlap');
  const before = await outcome.redis.hlen('events');
  await outcome.callAgain();
  assert.equal(await outcome.redis.hlen('events'), before, 'a finished export was repeated');
}

/** A handler transfers its lock before its first step, so it has none to lose. */
const HANDLER_FAULTS = ['lost reply', 'crash'] as const;

/** One request is accepted, and it has a job. */
async function acceptsOnce({ fault, redis, results }: Outcome): Promise<void> {
  const accepted = results.filter((result) => String(result).startsWith('202')).length;
  assert(accepted <= 1, 'two requests were accepted');
  assert(accepted >= (fault === 'lost reply' ? 1 : 0), 'no request was accepted');
  assert(new Set(await redis.lrange('exports', 0, -1)).size >= accepted, 'an accepted request has no job');
}

const queueExport: Recipe['setup'] = async (redis) =>
  redis.set('ticket', await (await new Redlock([redis]).acquire('export:42')).transfer({ ttlMs: 600_000 }));

/** Two pods compete for a single permit, which needs far fewer schedules than four pods for three. */
const withOnePermit = (code: string) => code.replace(/permits: \w+/, 'permits: 1');
/** Replaces `work`, so that a leader can be stopped once it has done some. */
const UNTIL_WORKED = `const worked = Promise.withResolvers();
  const workOnce = (...args) => work(...args).then(worked.resolve);`;

const memory = {
  balance: { alice: 0, bob: 0 },
  database: { stock: 0 },
  sent: [] as number[],
  done: { migrations: 0, reports: 0, refreshes: 0 },
};

const RECIPES: Readonly<Record<string, Recipe>> = {
  'api-concurrency.md': {
    code: `${withOnePermit(page('api-concurrency', 'const request', 'console.log'))}const call = callApi;`,
    check: takesTurns,
    mistake: ["'partner-api'", "'partner-api' + pod", 'lost reply'],
  },
  'background-job.md, in the handler': {
    code: `${page('background-job', 'async function startExport', '// In the worker')}const call = startExport;`,
    faults: HANDLER_FAULTS,
    check: acceptsOnce,
    mistake: [/await lock\.transfer\(.*\)/, 'lock.value', 'lost reply'],
  },
  'background-job.md, in the worker': {
    code: `${page('background-job', 'const runExport', 'console.log')}
      const call = async () => processExport(await redis.get('ticket')).then(() => true);`,
    setup: queueExport,
    check: exportsOnce,
    mistake: [/return locks\.using.*/, '', 'crash'],
  },
  'cache-stampede.md': {
    code: `${page('cache-stampede', 'const fetchToken', 'await Promise.all')}const call = getAccessToken;`,
    async check(outcome) {
      worksOnce(outcome);
      assert(outcome.results.includes(await outcome.callAgain()) || outcome.fault !== 'lost reply');
    },
    mistake: ['if (cached !== null) return cached;', '', 'lost reply'],
  },
  'cron-job.md': {
    code: `${page('cron-job', 'const sendReport', 'console.log')}const call = hourlyReport;`,
    check({ fault, started, finished }) {
      assert(started <= 1, 'the job ran twice');
      if (fault === 'lost reply') assert.equal(finished, 1);
    },
    mistake: ["runOnce('hourly-report', options,", "tryUsing('hourly-report',", 'lost reply'],
  },
  'cron-job.md, with retries': {
    code: `${page('cron-job', 'const sendInvoices', 'cron.schedule')}const call = () => bill('due');`,
    check: worksOnce,
    mistake: ['retries: 3, when', '', 'crash'],
  },
  'leader-election.md': {
    code: `${UNTIL_WORKED}
      const dispatchDueJobs = (signal) => workOnce('', signal);
      ${page('leader-election', 'const election', 'while (!election')}
      const call = () => worked.promise.then(() => election.resign()).then(() => true);`,
    check: takesTurns,
    mistake: ["'scheduler'", "'scheduler' + pod", 'lost reply'],
  },
  'nestjs.md': {
    code: `const Locks = Redlock, setTimeout = () => work();
      ${page('nestjs', 'const LOCKS', '```')}${page('nestjs', '@Injectable()\nexport class Shop', '```')}
      const call = () => Object.assign(new Shop(locks), { [LOCKS]: locks }).buy('shoe');`,
    names: { Inject, Injectable, Logger, Cron, database: memory.database },
    setup: () => Object.assign(memory.database, { stock: 1 }),
    check: ({ fault }) =>
      assert(memory.database.stock >= (fault === 'lost lock' ? -1 : 0), 'the item was sold twice'),
    mistake: [/@Locked.*/, '', 'lost reply'],
  },
  'nextjs.md': {
    code: `${UNTIL_WORKED}
      const running = {};
      ${page('nextjs', 'function startScheduler', '```')}
      async function call() {
        await new Promise((resolve) => startScheduler(async () => resolve()));
        startScheduler((signal) => workOnce('', signal));
        await worked.promise;
        await locks.close();
        return true;
      }`,
    check: takesTurns,
    mistake: ["'scheduler'", "'scheduler' + pod", 'lost reply'],
  },
  'shutdown.md': {
    code: `const stopWorkers = async () => {}, process = { exit: () => {} };
      ${page('shutdown', 'async function shutDown', 'process.on')}
      async function call() {
        const started = Promise.withResolvers();
        const run = ({ signal }) => (started.resolve(), work('', signal));
        const job = locks.using('job', { waitMs: 60_000 }, run).catch((error) => error);
        await started.promise;
        await shutDown();
        return job;
      }`,
    check: takesTurns,
    mistake: ['drainMs: 15_000', 'drainMs: 0', 'lost reply'],
  },
  'startup-migration.md': {
    code: `async function call() {\n${page('startup-migration', 'const runPending', 'console.log')}return 'ready'; }`,
    check: takesTurns,
    mistake: ["using('migrate', { waitMs: 600_000 },", "tryUsing('migrate',", 'lost reply'],
  },
  '06-embedded-quorum.ts': {
    code: `const setImmediate = (resolve) => work().then(resolve);
      ${example('06-embedded-quorum', 'async function transfer', 'await Promise.all')}
      const call = () => (pod === 'a' ? transfer('alice', 'bob', 1) : transfer('bob', 'alice', 10)).then(() => true);`,
    names: { balance: memory.balance },
    setup: () => Object.assign(memory.balance, { alice: 100, bob: 100 }),
    check({ fault }) {
      assert.equal(memory.balance.alice + memory.balance.bob, 200);
      if (fault === 'lost reply') assert.equal(memory.balance.alice, 109);
    },
    mistake: [/\[`account.*\]\)/, '[from])', 'lost reply'],
  },
  '07-five-servers.ts': {
    code: `let running = 0, most = 0;
      const clients = [redis], given = [];
      ${example('07-five-servers', 'locks = new Redlock', 'console.log')}
      const setTimeout = (resolve) => work().then(resolve);
      ${example('07-five-servers', 'const worker', 'const work =')}const call = () => worker().then(() => true);`,
    check: takesTurns,
    mistake: ['await new Promise', 'new Promise', 'lost reply'],
  },
  '08-cron-leader.ts': {
    // The leader waits for Redis between its jobs, and resigns after two.
    code: `const engine = redis, { mailbox, sent } = memory, worked = Promise.withResolvers();
      let jobs = 0;
      const call = (() => {
        const sleep = () => work().then(() => ++jobs === 2 && worked.resolve());
        ${example('08-cron-leader', 'function startReplica', 'const elections')}
        const election = startReplica(pod);
        return () => worked.promise.then(() => election.resign());
      })();`.replace('sent.push(name)', 'sent.push(lock.token)'),
    names: { memory },
    setup: () => Object.assign(memory, { mailbox: new MemoryFence(), sent: [] }),
    check: () => assert.deepEqual(memory.sent, memory.sent.toSorted(), 'a replaced leader has sent a job'),
    mistake: [
      /while \(!lock.signal.aborted\) \{\s*mailbox.run\(lock, (.*)\);/,
      'while (!lock.signal.aborted) { await work(); ($1)();',
      'lost lock',
    ],
  },
  '10-api-permits.ts': {
    code: `const run = (call) => {\n${withOnePermit(example('10-api-permits', 'const work =', 'const used')).replace('i < 5', 'i < 1')}return work(locks); };
      const call = () => run(work);`,
    check: takesTurns,
    mistake: ['await call()', 'call()', 'lost reply'],
  },
  '21-lock-recipes.ts': {
    code: `const PERIOD_MS = 3_600_000, { done } = memory;
      async function startPod() {\n${example('21-lock-recipes', '// Every pod waits', 'const pods')}
      const call = async () => (await startPod()).onTick();`,
    names: { memory },
    setup: () => Object.assign(memory.done, { migrations: 0, reports: 0, refreshes: 0 }),
    check({ fault }) {
      const { migrations, reports, refreshes } = memory.done;
      assert(migrations >= 1 && refreshes >= 1 && reports <= 1);
      assert(migrations + refreshes <= (fault === 'lost reply' ? 2 : 3), 'work was repeated');
    },
    mistake: ['if (cached !== null) return cached;', '', 'lost reply'],
  },
  '22-bullmq-hand-over.ts, in the handler': {
    code: `const apiLocks = locks, queue = { addBulk: (jobs) => redis.rpush('exports', ...jobs.map(({ data }) => data.ticket)) };
      ${example('22-bullmq-hand-over', 'async function requestExport', 'console.log')}const call = requestExport;`,
    faults: HANDLER_FAULTS,
    check: acceptsOnce,
    mistake: [/await lock\.transfer\(.*\)/, 'lock.value', 'lost reply'],
  },
  '22-bullmq-hand-over.ts, in the worker': {
    code: `const workerLocks = locks, backend = redis;
      const [process] = [${example('22-bullmq-hand-over', '({ data: { ticket } }) =>', '{ connection: backend }').replace("'exported';", 'await work();')}];
      const call = async () => process({ data: { ticket: await redis.get('ticket') } });`,
    setup: queueExport,
    check: exportsOnce,
    mistake: [/return workerLocks\.using.*/, "return 'skipped';", 'crash'],
  },
  '25-mixed-quorum.ts': {
    code: `const console = { log: (line) => line.includes('holds') && work() };
      async function call() {\n${example('25-mixed-quorum', 'const { ran }', 'for (const client')}return ran; }`,
    check({ fault, overlaps, results, finished }) {
      assert(fault === 'lost lock' || !overlaps, 'two runs overlap');
      assert(finished >= results.filter((ran) => ran === true).length);
    },
    mistake: ["'report'", "'report', { shared: true }", 'lost reply'],
  },
};

describe.each(sampleCases(Object.entries(RECIPES), 7))('%s', (_, recipe) => testRecipe(recipe));

describe.runIf(hasPostgres)('on PostgreSQL', async () => {
  const server = hasPostgres ? await startPostgres() : undefined;
  const db = new pg.Pool({ host: server?.host, user: 'postgres' });
  const fence = pgFence(db);
  beforeAll(async () => {
    await db.query(page('sql-row', 'CREATE TABLE', '`'));
    await fence.createTable();
    await fence.using(new Redlock([new Engine()]), 'first', () => {});
  });
  afterAll(() => db.end().finally(server?.stop));
  const readTotal = async () => (await db.query('SELECT total FROM orders')).rows[0].total;
  const shared = {
    names: { db, fence },
    setup: () =>
      db.query('UPDATE orders SET total = 100; DELETE FROM shipments; DELETE FROM tidelock_fences'),
  } as const;

  describe('sql-row.md', () =>
    testRecipe({
      ...shared,
      code: `const quoteShipping = async () => 5;
        ${page('sql-row', 'const readTotal', 'const redis')}${page('sql-row', 'function addShipping', 'await addShipping')}
        const call = () => addShipping().then(() => true);`,
      mistake: ['entry.transaction(', '((work) => work(db))(', 'lost lock'],
      async check(outcome) {
        const shipments = (await db.query('SELECT 1 FROM shipments')).rows.length;
        assert.equal(await readTotal(), 100 + 5 * shipments);
        assert(shipments >= countSuccesses(outcome), 'a confirmed shipment is missing');
        assert(shipments <= 2 - outcome.results.filter(isLockError).length, 'a refused call has written');
      },
    }));

  describe('09-guarded-row.ts', () =>
    testRecipe({
      ...shared,
      code: `${example('09-guarded-row', 'const readTotal', 'const fence')}
        async function call() {\n${example('09-guarded-row', 'await fence.using', 'console.log')}return true; }`,
      mistake: [/(await fence\.using.*\n)(.*\n)/, '$2$1', 'lost lock'],
      check: async (outcome) =>
        assert((await readTotal()) >= 100 + 7 * countSuccesses(outcome), 'an update was lost'),
    }));
});

// MongoDB can't say whether a write is blocked, so these searches spend most of their time waiting.
if (IS_SOAK)
  describe.runIf(isInstalled('mongodb', 'mongod'))('mongodb.md', () => {
    const names: Record<string, ReturnType<typeof loadDriver>> = { randomUUID: () => crypto.randomUUID() };
    beforeAll(async () => {
      const server = await startMongoReplicaSet();
      const client = await loadDriver('mongodb').MongoClient.connect(server.url);
      for (const name of ['wallets', 'ledger', 'tidelock_fences'])
        names[name] = await client.db().createCollection(name);
      names.client = client;
      return () => client.close().finally(server.stop);
    });
    testRecipe({
      code: `${page('mongodb', 'const DUPLICATE_KEY', '```')}${page('mongodb', 'function deposit', '```')}
        const call = () => deposit(1).then(() => true);`,
      names,
      // test/test-tools/race/lost-lock/recipes.soak.test.ts takes its lock away.
      faults: ['lost reply', 'crash'],
      async setup() {
        await Promise.all([names.ledger.deleteMany(), names.tidelock_fences.deleteMany()]);
        await names.wallets.replaceOne({ _id: 7 }, { balance: 0 }, { upsert: true });
      },
      check: async () =>
        assert.equal((await names.wallets.findOne()).balance, await names.ledger.countDocuments()),
      mistake: ['amount }, { session }', 'amount }', 'crash'],
    });
  });

function testRecipe(recipe: Recipe): void {
  // CI tries the fault that exposes the mistake, and the soak tries all.
  it.each(quickOrFull<readonly Fault[]>([recipe.mistake[2]], recipe.faults ?? FAULTS))(
    'keeps its promise after a %s',
    (fault) => exploreRecipe(recipe, fault),
  );

  it('breaks its promise with a planted mistake', async () => {
    const [right, wrong, fault] = recipe.mistake;
    const code = recipe.code.replace(right, wrong);
    await expect(exploreRecipe({ ...recipe, code }, fault)).rejects.toThrow(
      /^Race condition|`finally` check failed/,
    );
  });
}
