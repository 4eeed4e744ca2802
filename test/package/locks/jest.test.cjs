/** Jest can only load CommonJS, and runs the package in a realm of its own. */
const { Redis } = require('ioredis');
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
