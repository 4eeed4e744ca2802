/** Runs each production recipe, as the manual prints it, through each of an ordinary week's events. */

import * as nestCommon from '@nestjs/common';
import * as nestSchedule from '@nestjs/schedule';
import * as nestTesting from '@nestjs/testing';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { listPages } from '../../support/docs/page.ts';
import { openPglite } from '../../support/pglite.ts';
import { readProjectFile } from '../../support/project-files.ts';
import { type Call, Deployment, WORK_ERROR, type Workload } from './deployment.ts';
import { compileSample } from './pod.ts';

interface Recipe extends Omit<Workload, 'code'> {
  /** Returns the program of one pod, which defines `call`. It gets the page's samples. */
  readonly build: (samples: readonly string[]) => string;
  readonly permits?: number;
  /** Asserts what the page promises, after the event and a second wave of calls. */
  readonly check: (deployment: Deployment, event: string) => unknown;
}

function readSamples(path: string): readonly string[] {
  const text = readProjectFile(path.split('#')[0]!);
  return path.endsWith('.ts') ? [text] : [...text.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code!);
}

const SHUTDOWN = `const server = podServer;\n${readSamples('docs/recipes/shutdown.md')[0]}`;

/** Uses a page's first sample up to the line on which its demonstration starts, with the manual's SIGTERM handler. */
const upTo =
  (demo: string, call: string) =>
  ([sample = '']: readonly string[]) =>
    `${SHUTDOWN}${sample.split(`\n${demo}`)[0]}\nconst call = ${call};`;

const resultOf = ({ outcome }: Call) => outcome && ('value' in outcome ? outcome.value : outcome.error);
const lastResults = ({ calls }: Deployment) => calls.slice(-5).map(resultOf);
const countDone = ({ runs }: Deployment, name?: string) =>
  runs.filter((run) => run.state === 'done' && (name === undefined || run.name === name)).length;
const countResults = ({ calls }: Deployment, value: unknown) =>
  calls.filter((call) => call.outcome && resultOf(call) === value).length;

const db = await openPglite();
beforeEach(() => db.exec('DROP TABLE IF EXISTS orders, shipments, seats, tidelock_fences').then(() => {}));
afterAll(() => db.close());

/** All pods share one database, in which the first of them creates the table. */
class SharedDatabase {
  readonly query = db.query.bind(db);
  readonly transaction = db.transaction.bind(db);
  readonly exec = (sql: string) =>
    db.exec(sql).catch((error) => expect(error.message).toContain('already exists'));
}

const RECIPES: Readonly<Record<string, Recipe>> = {
  'docs/recipes/api-concurrency.md': {
    build: upTo('console.log', 'callApi'),
    workMs: 8_000,
    isRequest: true,
    permits: 3,
    check: (deployment) => expect(lastResults(deployment)).toEqual([5, 5, 5, 5, 5]),
  },
  'docs/recipes/background-job.md': {
    // The first wave requests exports. Each wave delivers every job in the queue, as often as there are callers.
    build: upTo(
      'console.log',
      `async () => {
        const status = (await redis.llen('exports')) === 0 ? await startExport() : undefined;
        for (const ticket of await redis.lrange('exports', 0, -1)) await processExport(ticket);
        return status;
      }`,
    ),
    workMs: 15_000,
    isRequest: false,
    keys: 'export*',
    check: (deployment) =>
      expect([deployment.engine.call('LLEN', 'exports'), countDone(deployment)]).toEqual([1, 1]),
  },
  'docs/recipes/cache-stampede.md': {
    build: upTo('await Promise.all', 'getAccessToken'),
    workMs: 12_000,
    isRequest: true,
    keys: 'access-token',
    check: (deployment, event) => {
      expect([countDone(deployment), ...lastResults(deployment).map(Number)]).toEqual([1, 5, 5, 5, 5, 5]);
      // The other pod's callers outlast the lock of a holder that has died.
      if (event === 'a pod is killed')
        expect(deployment.calls.map(resultOf)).not.toContainEqual(expect.any(Error));
    },
  },
  'docs/recipes/cron-job.md': {
    build: upTo('console.log', 'hourlyReport'),
    workMs: 15_000,
    isRequest: false,
    check: (deployment) =>
      expect([deployment.runs.length, countResults(deployment, true)]).toEqual([1, countDone(deployment)]),
  },
  'docs/recipes/cron-job.md#retry-a-job-that-fails-or-dies': {
    build: ([first = '', second = '']) =>
      `${SHUTDOWN}${first.split('\nconst sendReport')[0]}${second.replace(/^cron\..*$/m, '')}
      const call = () => bill('due').catch((error) => error.isClosing || Promise.reject(error));`,
    workMs: 15_000,
    isRequest: false,
    check: (deployment) => expect(countDone(deployment)).toBe(1),
  },
  'docs/recipes/leader-election.md': {
    build: upTo('while (!election', 'async () => election.isLeader'),
    workMs: 3_000,
    isRequest: false,
    check: (deployment) => expect(lastResults(deployment).slice(0, 2).sort()).toEqual([false, true]),
  },
  'docs/recipes/nestjs.md': {
    build: (samples) => `${samples
      .filter((code) => code.startsWith('// '))
      .join('')
      .replace('setTimeout(20)', "work('pay')")}
      database.stock = 100;
      const app = await modules['@nestjs/testing'].Test.createTestingModule({ imports: [LocksModule], providers: [Shop] }).compile();
      process.once('SIGTERM', () => app.close().then(process.exit));
      const call = () => app.get(Shop).buy('shoe');`,
    workMs: 2_000,
    isRequest: false,
    modules: {
      '@nestjs/common': nestCommon,
      '@nestjs/schedule': nestSchedule,
      '@nestjs/testing': nestTesting,
    },
    check: (deployment) => expect(lastResults(deployment)).toEqual([true, true, true, true, true]),
  },
  'docs/recipes/nextjs.md': {
    // Each call stands for a copy of the module. test/soak/hosts runs the whole page on Next.js.
    build: ([sample = '']) => `${SHUTDOWN}
      function load() {\n${sample}return locks; }
      const locks = load();
      const call = () => load().using('report', { waitMs: 20_000 }, ({ signal }) => work('report', signal));`,
    workMs: 2_000,
    isRequest: false,
    check: (deployment) => expect(lastResults(deployment)).toEqual([5, 5, 5, 5, 5]),
  },
  'docs/recipes/sql-row.md': {
    build: upTo('await addShipping', 'addShipping'),
    workMs: 2_000,
    isRequest: true,
    modules: { '@electric-sql/pglite': { PGlite: SharedDatabase } },
    check: async (deployment) => {
      expect(lastResults(deployment)).toEqual(Array(5).fill(undefined));
      expect((await db.query('SELECT total FROM orders')).rows).toEqual([
        { total: 100 + 5 * countDone(deployment) },
      ]);
    },
  },
  'docs/recipes/startup-migration.md': {
    build: upTo('console.log', 'async () => {}'),
    workMs: 15_000,
    isRequest: false,
    check: ({ pods, runs }) =>
      expect(pods.map((pod) => runs.find((run) => run.pod === pod)?.state)).toEqual(['done', 'done']),
  },
  'docs/locks/guide.md#handle-errors': {
    build: (samples) =>
      upTo('console.log', "() => checkOut('42')")(samples.filter((sample) => sample.includes('checkOut'))),
    workMs: 15_000,
    isRequest: true,
    check: (deployment, event) => {
      expect(lastResults(deployment).sort()).toEqual([200, 409, 409, 409, 409]);
      expect(countResults(deployment, 500)).toBe(event === 'Redis dies during the work' ? 1 : 0);
    },
  },
  'examples/24-service.ts': {
    // The second wave retries the IDs of the first.
    build: ([source]) =>
      `${readSamples('docs/recipes/checkout.md')[0]}${source}
      const call = (id) => put('/orders/' + id + '/seats/' + (id + 1));`,
    workMs: 1_000,
    isRequest: true,
    permits: 3,
    modules: { '@electric-sql/pglite': { PGlite: SharedDatabase } },
    check: async (deployment) => {
      expect(lastResults(deployment)).toEqual([200, 200, 200, 200, 200]);
      const sold = await db.query('SELECT 1 FROM seats JOIN orders ON orders.id = order_id WHERE is_settled');
      expect(sold.rows).toHaveLength(5);
    },
  },
};

/** Asserts that an outage has been reported, to a caller or in the log, and not as contention. */
function expectReported({ printed, calls }: Deployment, cause: RegExp): void {
  const results = calls.filter(({ isDuringOutage }) => isDuringOutage).map(resultOf);
  expect(results).not.toContain(409);
  expect(results).not.toContainEqual(expect.objectContaining({ isContention: true }));
  if (!results.includes(503)) expect([...printed, ...results].join('\n')).toMatch(cause);
}

function expectNoFailure({ printed, calls }: Deployment): void {
  const failures = calls.filter(
    ({ outcome }) => outcome === undefined || 'error' in outcome || Number(outcome.value) >= 500,
  );
  expect([printed, failures.map(resultOf)]).toEqual([[], []]);
}

/** Each event includes the first wave of calls, and takes about 30 seconds. */
const EVENTS: Readonly<Record<string, (deployment: Deployment, path: string) => Promise<void>>> = {
  "it runs with the guide's ACL": async (deployment) => {
    deployment.useGuideAcl();
    await deployment.serve();
    await deployment.clock.advanceAsync(30_000);
    expectNoFailure(deployment);
    expect(deployment.engine.call('ACL', 'LOG', 99)).not.toContainEqual(
      expect.arrayContaining([expect.stringMatching(/^(key|channel)$/)]),
    );
  },
  'Redis is down at the start': async (deployment, path) => {
    const { engine } = deployment;
    await deployment.serveDuringOutage(
      () => engine.kill(),
      () => engine.restart(),
    );
    // A recipe that reads its own keys first waits in ioredis, before it reaches a lock.
    if (RECIPES[path]?.keys !== undefined) deployment.printed.push(...deployment.connectionErrors);
    expectReported(deployment, /ECONNREFUSED/);
  },
  'Redis is full': async (deployment) => {
    const limit = (bytes: number) => () => deployment.engine.call('CONFIG', 'SET', 'maxmemory', bytes);
    await deployment.serveDuringOutage(limit(1), limit(0));
    expectReported(deployment, /OOM/);
  },
  'a permission is missing': async (deployment) => {
    const allow = (rule: string) => () => deployment.engine.call('ACL', 'SETUSER', 'default', rule);
    await deployment.serveDuringOutage(allow('-@scripting'), allow('+@scripting'));
    expectReported(deployment, /NOPERM/);
  },
  'Redis restarts': async (deployment) => {
    await deployment.serve();
    await deployment.engine.restart();
    await deployment.clock.advanceAsync(30_000);
    expect(deployment.runs[0]?.state).toBe('done');
  },
  'Redis dies during the work': async (deployment) => {
    await deployment.serve();
    await deployment.engine.kill();
    await deployment.clock.advanceAsync(30_000);
    await deployment.engine.restart();
    expect([...deployment.printed, ...deployment.calls.map(resultOf)].join('\n')).toMatch(
      /AbortError|ECONNREFUSED|500/,
    );
  },
  'a pod gets SIGTERM': async (deployment, path) => {
    await deployment.serve();
    deployment.busyPod.terminate();
    await deployment.clock.advanceAsync(29_000);
    expect([deployment.busyPod.state, deployment.runs[0]?.state]).toEqual([
      'exited',
      path.includes('leader') ? 'aborted' : 'done',
    ]);
    expectNoFailure(deployment);
  },
  'a pod is killed': async (deployment) => {
    await deployment.serve();
    deployment.busyPod.kill();
    await deployment.clock.advanceAsync(30_000);
  },
  'the work throws': async (deployment) => {
    deployment.failNextRun();
    await deployment.serve();
    await deployment.clock.advanceAsync(30_000);
    expect([...deployment.printed, ...deployment.calls.map(resultOf)].join('\n')).toContain(
      WORK_ERROR.message,
    );
  },
};

describe.each(Object.entries(RECIPES))('%s', (path, { build, check, permits = 1, ...workload }) => {
  const code = compileSample(build(readSamples(path)));

  it.each(Object.entries(EVENTS))('keeps its promise if %s', async (event, play) => {
    const deployment = new Deployment({ ...workload, code });
    await play(deployment, path);
    await deployment.clock.advanceAsync(50_000);
    await deployment.serve();
    await deployment.clock.advanceAsync(50_000);

    const { runs, calls, pods } = deployment;
    expect(Math.max(...runs.map(({ concurrency }) => concurrency))).toBe(permits);
    expect(calls.filter(({ outcome, pod }) => outcome === undefined && pod.state !== 'exited')).toEqual([]);
    expect(pods.map(({ state }) => state)).toEqual(['ready', 'ready']);
    await check(deployment, event);
  });
});

it('has a row for every recipe that uses locks', () => {
  const pages = listPages().filter((path) => path.startsWith('docs/recipes/'));
  const withLocks = pages.filter((path) =>
    readSamples(path).some((code) => code.includes("'tidelock/redlock'")),
  );
  // The example service runs the checkout.
  expect([...Object.keys(RECIPES), 'docs/recipes/checkout.md']).toEqual(expect.arrayContaining(withLocks));
});

it('prints the same shutdown handler in the manual and in the complete service', () => {
  expect(readProjectFile('examples/24-service.ts')).toContain(
    SHUTDOWN.slice(SHUTDOWN.indexOf('gracefulShutdown(')),
  );
});
