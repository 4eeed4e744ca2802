/** The scenarios of timers.test.ts. Each gets a runner's fake timers through the same few methods. */
const assert = require('node:assert');
const Redis = require('ioredis');
const { servers } = require('tidelock/register');

const HOUR_MS = 3_600_000;
/** Bun 1.3 hangs if its fake timers are advanced by more than the machine's uptime. */
const ADVANCE_MS = 20_000;
const realSetTimeout = setTimeout;

async function timesOut({ redis, other }, timers, flush, seconds = 10) {
  timers.install();
  const popped = redis.blpop('jobs', seconds);
  await other.ping();
  await flush();
  assert.equal(await popped, null);
}

/** Each row has a title, the methods that it needs, and the test. */
const SCENARIOS = [
  ...['advance', 'runAll', 'runPending'].map((method) => [
    `${method} times out a blocked command`,
    [method],
    (clients, timers) =>
      timesOut(clients, timers, () => {
        timers[method](ADVANCE_MS);
        return clients.other.rpush('jobs', 'too late');
      }),
  ]),
  [
    'a blocked command times out in real time once they are removed',
    [],
    (clients, timers) => timesOut(clients, timers, timers.restore, 0.01),
  ],
  [
    'a blocked command waits for its whole timeout',
    [],
    async ({ redis, other }, timers) => {
      timers.install();
      const popped = redis.blpop('jobs', 21);
      await other.ping();
      timers.advance(ADVANCE_MS);
      await other.rpush('jobs', 'first');
      assert.equal((await popped)[1], 'first');
    },
  ],
  [
    'advancing expires a key and sends its event',
    ['fakesDate'],
    async ({ redis, other }, timers) => {
      await redis.config('SET', 'notify-keyspace-events', 'Ex');
      await other.subscribe('__keyevent@0__:expired');
      const expired = new Promise((resolve) => other.once('message', (_, key) => resolve(key)));
      timers.install();
      await redis.set('session', 'alice', 'PX', ADVANCE_MS / 2);
      timers.advance(ADVANCE_MS);
      assert.equal(await redis.dbsize(), 0);
      assert.equal(await expired, 'session');
      await other.unsubscribe();
    },
  ],
  [
    'running all timers keeps a key with a TTL',
    ['runAll'],
    async ({ redis }, timers) => {
      timers.install();
      await redis.set('session', 'alice', 'PX', HOUR_MS);
      setTimeout(() => {}, 500);
      timers.runAll();
      assert.equal(await redis.get('session'), 'alice');
    },
  ],
  [
    'a TTL is not counted as a timer',
    ['count'],
    async ({ redis }, timers) => {
      timers.install();
      await redis.set('session', 'alice', 'PX', HOUR_MS);
      assert.equal(timers.count(), 0);
    },
  ],
  [
    'a command sees a later date',
    [],
    async ({ redis }, timers) => {
      await redis.set('session', 'alice', 'PX', HOUR_MS);
      timers.setDate(Date.now() + 2 * HOUR_MS);
      assert.equal(await redis.get('session'), null);
    },
  ],
  [
    'a later date without a command deletes nothing',
    [],
    async ({ redis }, timers) => {
      await redis.set('session', 'alice', 'PX', HOUR_MS);
      timers.setDate(Date.now() + 2 * HOUR_MS);
      // Timers fire in order, so the servers' own timer of 100 ms comes first.
      await new Promise((resolve) => realSetTimeout(resolve, 150));
      timers.restore();
      assert.equal(await redis.get('session'), 'alice');
    },
  ],
];

module.exports = (test, timers) => {
  for (const [index, [title, needs, run]] of SCENARIOS.entries()) {
    if (!needs.every((name) => name in timers)) continue;
    test(title, async () => {
      const host = `timers-${index}.invalid`;
      const clients = { redis: new Redis({ host }), other: new Redis({ host }) };
      await Promise.all([clients.redis.ping(), clients.other.ping()]);
      try {
        await run(clients, timers);
        process.stdout.write('scenario passed\n');
      } finally {
        timers.restore();
        for (const client of Object.values(clients)) client.disconnect();
        servers.reset();
      }
    });
  }
};
