/** Jest can only load CommonJS, and runs the package in a realm of its own. */
const { Redis } = require('ioredis');
const { explore } = require('tidelock/race');
const { servers } = require('tidelock/register');
const { LockUnavailable } = require('tidelock/redlock');
const { Redlock } = require('tidelock-redlock');

test('a lock excludes others on a redirected client', async () => {
  const redis = new Redis('redis://127.0.0.1:1');
  const [locks, others] = [new Redlock([redis]), new Redlock([servers.at('127.0.0.1:1')])];
  await locks.using('job', () =>
    expect(others.acquire('job', { waitMs: 0 })).rejects.toThrow(LockUnavailable),
  );
  await locks.close();
  redis.disconnect();
});

test.each(['tidelock/redlock', 'tidelock-redlock'])(
  'the race explorer takes away a lock of %s',
  async (name) => {
    const redis = new Redis('redis://127.0.0.1:2');
    const locks = new (require(name).Redlock)([redis]);
    const check = (work) =>
      explore({ clients: Array(2).fill(() => locks.using('total', work)), faults: ['lost lock'] });
    const count = async () => redis.set('total', Number(await redis.get('total')) + 1);
    await expect(check(count)).rejects.toThrow('lost its lock on total');
    expect((await check(() => redis.incr('total'))).summary).toMatch(/^all orders/);
    redis.disconnect();
  },
  120_000,
);
