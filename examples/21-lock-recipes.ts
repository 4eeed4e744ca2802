/**
 * Three pods share one Redis. They run a migration at start-up, run a scheduled job once per tick, and refresh an access
 * token, each without doing the work twice.
 * Run: npm run example -- examples/21-lock-recipes.ts
 */
import { Redis } from 'ioredis';
import { Engine } from 'tidelock';
import { Redlock } from 'tidelock/redlock';

const PERIOD_MS = 3_600_000;
const engine = new Engine({ clock: 'manual' }); // so that the example can skip an hour
const done = { migrations: 0, reports: 0, refreshes: 0 };

async function startPod() {
  const redis = new Redis(engine.ioredis());
  const locks = new Redlock([redis]);

  // Every pod waits for the migration. The later ones find nothing left to do.
  await locks.using('migrate', { waitMs: 600_000 }, async () => {
    if ((await redis.get('schema')) === '2') return;
    done.migrations++;
    await redis.set('schema', 2);
  });

  // The same pattern fills any cache once: look, take the lock, and look again. The callers in a pod share one refresh.
  let refreshing: Promise<string> | undefined;
  const refresh = () =>
    locks.using('access-token', { waitMs: 30_000, maxHoldMs: 20_000 }, async () => {
      const cached = await redis.get('access-token');
      if (cached !== null) return cached;
      const fresh = `token-${++done.refreshes}`;
      await redis.set('access-token', fresh, 'EX', 3_600);
      return fresh;
    });
  const accessToken = async () =>
    (await redis.get('access-token')) ?? (refreshing ??= refresh().finally(() => (refreshing = undefined)));
  await Promise.all([accessToken(), accessToken()]);

  return {
    onTick: () => locks.runOnce('report', { periodMs: PERIOD_MS, maxHoldMs: 30_000 }, () => done.reports++),
    stop: () => locks.close({ drainMs: 20_000 }).then(() => redis.quit()),
  };
}

const pods = await Promise.all([startPod(), startPod(), startPod()]);
// Stands in for node-cron or @Cron(). The pods' timers are apart, and the job is over before the next pod calls.
for (let tick = 0; tick < 2; tick++) {
  for (const pod of pods) await pod.onTick();
  engine.clock.advance(PERIOD_MS);
}
await Promise.all(pods.map((pod) => pod.stop()));
console.log(
  `3 pods: ${done.migrations} migration, ${done.refreshes} token refresh, ${done.reports} reports in 2 ticks`,
);
await engine.close();
