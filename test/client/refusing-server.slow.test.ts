/**
 * Servers that can't grant locks, and the errors that say why: with the default `restart` option, and with `'run-id'`.
 */
import { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { Redlock, type RedlockOptions } from '../../src/redlock.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../support/redis/oracle.ts';

describe.skipIf(!oracleAvailable)('over redis-server (needs redis-server)', () => {
  let oracle: Oracle;
  let admin: RawConnection;
  beforeAll(async () => {
    oracle = await requireOracle();
    admin = await RawConnection.connect(oracle.port);
  });
  beforeEach(() => admin.call('FLUSHALL'));
  afterEach(async () => {
    await admin.call('REPLICAOF', 'NO', 'ONE');
    await admin.call('CONFIG', 'SET', 'maxmemory', '0');
  });
  afterAll(async () => {
    admin.close();
    await oracle.stop();
  });

  async function attempt(options: RedlockOptions, user: object = {}, shared = false): Promise<unknown> {
    const client = new Redis({ port: oracle.port, ...user });
    const locks = new Redlock([client], { waitMs: 2_000, instanceTimeoutMs: 10_000, ...options });
    try {
      return (await locks.acquire('a', { shared })).isHeld;
    } catch (error) {
      return (error as Error).message;
    } finally {
      await locks.close();
      client.disconnect();
    }
  }

  it.each([false, true])(
    'acquiring a first lock on a read-only replica fails with READONLY (shared lock: %s)',
    async (shared) => {
      await admin.call('REPLICAOF', '127.0.0.1', '1');
      expect(await attempt({ waitMs: 0 }, {}, shared)).toContain("down: READONLY You can't write");
    },
  );

  it.each([false, true])(
    'acquiring a lock on a server that is out of memory fails with OOM (shared lock: %s)',
    async (shared) => {
      await admin.call('CONFIG', 'SET', 'maxmemory', '1');
      expect(await attempt({ waitMs: 0 }, {}, shared)).toContain('down: OOM');
    },
  );

  it("a user without @dangerous can lock by default, but restart: 'run-id' reports that INFO is denied", async () => {
    await admin.call('ACL', 'SETUSER', 'modest', 'on', '>secret', '~*', '&*', '+@all', '-@dangerous');
    const restrictedUser = { username: 'modest', password: 'secret', enableReadyCheck: false };
    expect(await attempt({}, restrictedUser)).toBe(true);
    await admin.call('FLUSHALL');
    expect(await attempt({ restart: 'run-id' }, restrictedUser)).toContain('may not call INFO in scripts');
  });
});
