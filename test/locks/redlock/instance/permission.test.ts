/** Locks with a restricted user, on redis-server 7.0, whose errors name neither the command nor the key. */
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { listLockCommands, renderLockPermissions } from '../../../../docs/generator/lock-permissions.ts';
import DropIn from '../../../../src/node-redlock.ts';
import { Redlock, type RedlockOptions } from '../../../../src/redlock.ts';
import { readProjectFile } from '../../../support/project-files.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';

it('docs/reference/lock-permissions.md is up to date', () => {
  expect(readProjectFile('docs/reference/lock-permissions.md'), 'run: npm run docs').toBe(
    renderLockPermissions(),
  );
});

describe.skipIf(!oracleAvailable)('a restricted user (needs redis-server)', () => {
  const { required, optional } = listLockCommands();
  let server: RedisProcess;
  beforeAll(async () => {
    server = await RedisProcess.start();
  });
  afterAll(() => server.stop());

  async function connect(commands: readonly string[], keys = ['~lock:*', '&lock:*']) {
    await server.call('FLUSHALL');
    // Redis 7.0 doesn't know WAITAOF.
    const grants = commands.filter((name) => name !== 'waitaof').map((name) => `+${name}`);
    await server.call('ACL', 'SETUSER', 'app', 'reset', 'on', '>secret', ...keys, ...grants);
    const redis = new Redis({
      port: server.port,
      username: 'app',
      password: 'secret',
      enableReadyCheck: false,
    });
    onTestFinished(() => redis.disconnect());
    return redis;
  }

  const smallest = /smallest set.*?ACL SETUSER ([^\n]*)/s
    .exec(renderLockPermissions())![1]!
    .match(/(?<=\+)\S+/g)!;

  it.each<[string, readonly string[], RedlockOptions]>([
    ["the manual's smallest set", smallest, {}],
    ['only the required commands', required, { restart: 'nothing' }],
    ['the recommended commands too', [...required, ...optional], {}],
  ])('can use every kind of lock with %s', async (_, commands, options) => {
    const locks = new Redlock([await connect(commands)], options);
    onTestFinished(() => locks.close());
    for (const kind of [{}, { shared: true }, { fair: true }, { permits: 2 }])
      await locks.using('a', kind, (lock) => lock.extend());
    const lock = await locks.adopt(await (await locks.acquire(['a', 'b'])).transfer());
    expect(await locks.inspect('a')).toMatchObject({ token: lock.token });
    expect(await locks.forceRelease('a', { token: lock.token })).toBe(true);
    expect(await locks.runOnce('job', { periodMs: 1_000 }, () => 1)).toEqual({ ran: true, value: 1 });
  });

  it.each(['hmget', 'time', 'exists'])('is told that it lacks +%s', async (missing) => {
    const locks = new Redlock([await connect([...required, ...optional].filter((name) => name !== missing))]);
    await expect(locks.tryAcquire('a')).rejects.toThrow(`the Redis user needs the permission +${missing})`);
  });

  it("is told which keys the drop-in needs, and can move them below the user's own prefix", async () => {
    const redis = await connect([...required, ...optional], ['~app:*', '&app:*']);
    const error = await new DropIn([redis], { retryCount: 0 })
      .acquire(['app:a'], 5_000)
      .catch((thrown: Error) => thrown);
    expect((error as Error).cause).toMatchObject({ message: expect.stringContaining('~tidelock:*') });
    expect(
      await new DropIn([redis], { tidelockPrefix: 'app:locks:' }).using(['app:a'], 5_000, async () => 1),
    ).toBe(1);
  });
});
