/** Each example runs on the built package in its own process, and must exit by itself. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify, stripVTControlCharacters } from 'node:util';
import { describe, expect, it } from 'vitest';
import { IS_SOAK, sampleCases } from '../support/effort.ts';
import { APP } from './run.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const run = promisify(execFile);

/** The output that each example must print. */
const EXPECTED: Readonly<Record<string, readonly RegExp[]>> = {
  '01-tour.ts': [
    /says of line 2: this comparison is always false/,
    /Redis would say: ERR user_script:3: attempt to perform arithmetic/,
    /returns\s+no such show\n/,
    /passed\s+100\n/,
    /reserved\s+120\n/,
    /60 and 0/,
    /replica has the lock\s+false\n/,
    /because the server is\s+quarantined\n/,
    /reclaimed its lock there\s+true\n/,
    /granted the lock \(3 needed\)\s+[345]\n/,
    /extending it with two servers down\s+\d+/,
    /is told\s+the lock on ledger has expired/,
    /token is larger\s+true/,
    /late write\s+StaleToken\n/,
  ],
  '02-bullmq.ts': [/no socket: 1000 jobs done, 77 retried/, /TCP: 1000 jobs done, 77 retried/],
  '03-rate-limiter.ts': [
    /first second: 5 of 10/,
    /then refused, for another 1000 ms/,
    /next second: 5 of 10/,
  ],
  '04-sessions.ts': [/"user":"alice"/, /lives for 60 seconds/, /logout: gone/],
  '05-clients.ts': [/Earth/, /apollo/, /a script: 2/],
  '06-embedded-quorum.ts': [
    /alice 110, bob 90/,
    /refused: 2 instances say held/,
    /larger token: true/,
    /1 of 3 engines killed: granted/,
    /2 of 3 engines killed: .*ECONNREFUSED/,
  ],
  '07-five-servers.ts': [/5 instances, 3 votes/, /10 workers, at most 1/, /still at most 1/],
  '08-cron-leader.ts': [
    /first leader.*true/,
    /second leader.*true/,
    /third leader.*true/,
    /all replicas are gone/,
  ],
  '09-guarded-row.ts': [/adds 7: 107/, /is rejected: the fencing token \d+ is stale/, /nothing is lost: 107/],
  '10-api-permits.ts': [
    /all at once: 37 of 40/,
    /with permits: 0 of 40 refused, 3 at a time, permits 0, 1, 2/,
  ],
  '11-bull.ts': [/200 jobs done, their sum is 19900/],
  '12-express-rate-limit.ts': [/first minute: 200 200 200 429 429/, /next minute: 200 200 200 429 429/],
  '13-fastify-rate-limit.ts': [/first minute: 200 200 200 429 429/, /next minute: 200 200 200 429 429/],
  '14-keyv.ts': [/found: \{ title: 'Welcome' \}/, /an hour later: undefined/],
  '15-socket-io.ts': [/hears from the east: the tide is in/, /the east counts: 1/],
  '16-bullmq-cluster.ts': [
    /the master of the queue is killed/,
    /moved to another node/,
    /300 jobs done, and the master is another one: true/,
  ],
  '17-check-a-script.ts': [
    /line 4, error: attempt to compare/,
    /the script: 0 findings/,
    /only one outcome: line 3, 4/,
  ],
  '18-typed-scripts.ts': [
    /engine: passed, 6 tokens left/,
    /nodeRedis: wait 2000 ms/,
    /ERR lua\/token-bucket\.lua:24: attempt to compare nil with number/,
  ],
  '19-races.ts': [
    /the calls returned \[true, true\]/,
    /a buy +b buy\n/,
    /with a script: no race in \d+ schedules/,
  ],
  '20-stale-cache.ts': [
    /^Race condition: price is 10/,
    /DEL price → 0 +examples\/20-stale-cache\.ts:\d+/,
    /with generations: no race in \d+ schedules, which cover all/,
  ],
  '21-lock-recipes.ts': [/3 pods: 1 migration, 1 token refresh, 2 reports in 2 ticks/],
  '22-bullmq-hand-over.ts': [
    /202 Accepted, second: 409 Conflict/,
    /jobs: exported, skipped; the lock is free again: true/,
  ],
  '23-fault-property.ts': [
    /without a fence: 3 deposits, but a balance of 2, after these steps:\n( {2}.*\n){2,3}with a fence: no update is lost/,
  ],
  '25-mixed-quorum.ts': [
    /coordinator: holds the lock\nworker: the lock is taken\ncoordinator: has released the lock\nworker: holds the lock/,
  ],
};

function runExample(name: string, env: Readonly<Record<string, string>> = {}) {
  return run(process.execPath, ['--import', 'tsx', `examples/${name}`], {
    cwd: ROOT,
    timeout: 100_000,
    // Omits the `paths` that map the package name to the sources.
    env: { ...process.env, ...env, TSX_TSCONFIG_PATH: join(ROOT, 'test/package/example.tsconfig.json') },
  });
}

describe('the examples', () => {
  it("each have an entry in this test's table of expected outputs", () => {
    expect(readdirSync(`${ROOT}/examples`).filter((name) => name.endsWith('.ts'))).toEqual(
      [...Object.keys(EXPECTED), '24-service.ts'].sort(),
    );
  });

  it('24-service.ts serves requests on its embedded server, and exits at SIGTERM', async () => {
    const exited = runExample('24-service.ts', { PORT: '0', REDIS_URL: '' });
    const [output] = await once(exited.child.stdout!, 'data');
    const url = `http://127.0.0.1:${/port: (\d+)/.exec(stripVTControlCharacters(output))?.[1]}/orders`;
    const buy = async (id: string, seats: string) =>
      (await fetch(`${url}/${id}/seats/${seats}`, { method: 'PUT' })).status;
    expect([await buy('a', '1,2'), await buy('a', '1,2'), await buy('b', '2,3')]).toEqual([200, 200, 409]);
    for (const signal of ['SIGTERM', 'SIGINT'] as const) exited.child.kill(signal);
    await exited;
  });

  if (IS_SOAK)
    it('23-fault-property.ts also works with the fast-check that a new project installs', async () => {
      const [name, copy] = ['23-fault-property.ts', join(APP, 'fault-property.mts')];
      copyFileSync(join(ROOT, 'examples', name), copy);
      const { stdout } = await run(process.execPath, ['--import', import.meta.resolve('tsx'), copy], {
        cwd: APP,
      });
      // Each version draws other runs from the same seed.
      expect(stdout).toMatch(
        /^without a fence: \d+ deposits, but .*\n( {2}.*\n)+with a fence: no update is lost/,
      );
    });

  it.each(sampleCases(Object.entries(EXPECTED), 3))(
    '%s prints its expected output',
    async (name, patterns) => {
      const { stdout } = await runExample(name);
      for (const pattern of patterns) expect(stdout).toMatch(pattern);
    },
  );
});
