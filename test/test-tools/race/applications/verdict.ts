/** Runs the sample applications, and sums up what the explorer says about each version. */
import { Redis } from 'ioredis';
import pg from 'pg';
import type { explore, RaceFound } from '../../../../src/race.ts';
import { startPostgres } from '../../../support/race/postgres.ts';
import { type Form, runInForm } from '../../../support/race/rewrites.ts';
import { type Application, type Applications, SCHEMA, type Services } from './application.ts';
import { CACHES } from './caches.ts';
import { HANDLERS } from './handlers.ts';
import { PAYMENTS } from './payments.ts';
import { TIMING } from './timing.ts';
import { WORKERS } from './workers.ts';

export const APPLICATIONS: Applications = { ...HANDLERS, ...WORKERS, ...CACHES, ...PAYMENTS, ...TIMING };

export interface Verdict {
  /** `warning` is a test that passes, but isn't complete. */
  readonly kind: 'race' | 'no verdict' | 'error' | 'warning' | 'complete';
  readonly text: string;
  readonly tried: number;
}

/**
 * The versions that fail with `NoVerdict`. Each has an outcome that is a race in one application and harmless in another, until
 * the test says which it is.
 */
const WITHOUT_VERDICT: ReadonlySet<string> = new Set([
  'racy: find-or-create throws a unique violation instead of its own error',
  'racy: a flush loses the views that arrive meanwhile',
  'racy: a block list is empty while it is rebuilt',
  'racy: EXISTS, then GET, meets an invalidation',
  'racy: checkout drops an item that is added meanwhile',
  'racy: a request looks for a result, then subscribes to it',
  'fixed: a lock that is released too early lets a report run twice',
  'fixed: cache-aside stores an old price',
  'fixed: stale-while-revalidate refreshes twice in the background',
]);

const TOO_LARGE_FOR_THE_BUDGET = 'fixed: a background worker totals the scores';

/** The racy versions whose only symptom is a repeated call to a mock. There is no verdict if the call is named like a read. */
const REPEATED_CALLS: ReadonlySet<string> = new Set([
  'two workers peek at a list, then pop',
  'a daily job runs on two instances after a random delay',
  'the last of two subtasks should finish the batch',
  'a stampede renders a page twice',
  'an access token is requested twice in one process',
  'stale-while-revalidate refreshes twice in the background',
  'an idempotency key is stored after the charge',
]);

/**
 * The fixed versions that only sleep, or sleep more often, under contention, as do all that use `withLock`. If they sleep
 * in a mock, its calls differ from those of a serial execution, which leaves no verdict.
 */
const CONTENDED_SLEEPS: ReadonlySet<string> = new Set([
  'a deposit uses a version column and retries',
  'a request sleeps long enough for another to finish',
  'a poller gives up just as the result arrives',
  'a job that has slept is marked as done before its result is stored',
  'a request looks for a result, then subscribes to it',
]);

/** Whether a form makes a difference to an application's code, and leaves its meaning alone. */
export function changesProgram(name: string, form: Form): boolean {
  const source = String(APPLICATIONS[name]);
  if (form.hasReadNames) return source.includes('steps:');
  if (form.sleep !== undefined) return /sleep\(|withLock\(/.test(source);
  return /\{ redis\b/.test(source) && !(form.hasOwnClients && /\.(watch|subscribe)\(/.test(source));
}

/** The oracle can't stop workers, or give its server's address to an application that creates its own client. */
export function runsOnOracle(name: string): boolean {
  return !/background:|createClient\(/.test(String(APPLICATIONS[name]));
}

export function getVerdictInForm(
  run: typeof explore,
  { name, version, form }: { name: string; version: 'racy' | 'fixed'; form: Form },
  { db }: Services,
): Promise<Verdict> {
  const write = (redis: Redis) => APPLICATIONS[name]!(version === 'fixed', { redis, db });
  return runInForm(form, write, (options) => getVerdict(run, options));
}

export function expectVerdict(name: string, version: 'racy' | 'fixed', form: Form = {}): Verdict['kind'] {
  // No serial execution fires an unreferenced timeout, so nothing excuses the lost message.
  if (version === 'racy' && name.includes('then subscribes') && /unrefed|ref: false/.test(form.sleep ?? ''))
    return 'race';
  if (form.hasReadNames && version === 'racy' && REPEATED_CALLS.has(name)) return 'no verdict';
  if (form.sleep === 'a mock' && version === 'fixed') {
    // A serial execution waits for a call that a caller leaves behind, but not always for a timer.
    if (name.startsWith('stale-while-revalidate')) return 'race';
    if (CONTENDED_SLEEPS.has(name) || String(APPLICATIONS[name]).includes('withLock(')) return 'no verdict';
  }
  if (WITHOUT_VERDICT.has(`${version}: ${name}`)) return 'no verdict';
  if (`${version}: ${name}` === TOO_LARGE_FOR_THE_BUDGET) return 'warning';
  return version === 'racy' ? 'race' : 'complete';
}

export async function startServices(): Promise<Services & { stop(): Promise<void> }> {
  const server = await startPostgres();
  const db = new pg.Pool({
    host: server.host,
    user: 'postgres',
    database: 'postgres',
    idleTimeoutMillis: 0,
  }).on('error', () => {});
  await db.query(SCHEMA);
  const redis = new Redis({ lazyConnect: true });
  const stop = async () => {
    redis.disconnect();
    await db.end();
    await server.stop();
  };
  return { redis, db, stop };
}

const KIND_BY_ERROR_NAME: Readonly<Record<string, Verdict['kind']>> = {
  RaceFound: 'race',
  NoVerdict: 'no verdict',
};

export function getVerdict(run: typeof explore, options: ReturnType<Application>): Promise<Verdict> {
  return run(options).then(
    ({ isComplete, summary, tried }) => ({ kind: isComplete ? 'complete' : 'warning', text: summary, tried }),
    (error: RaceFound) => ({
      kind: KIND_BY_ERROR_NAME[error.name] ?? 'error',
      text: error.message,
      tried: error.tried ?? 0,
    }),
  );
}
