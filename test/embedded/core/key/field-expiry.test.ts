/** Tests of hash field expiry, written from the public documentation of Redis 7.4 and 8. */

import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { HashValue } from '../../../../src/embedded/keyspace/value/hash.ts';
import { loadInto } from '../../../../src/embedded/persistence/load/load.ts';
import { writeRdbSync } from '../../../../src/embedded/persistence/snapshot/dataset-writer.ts';
import { Engine } from '../../../../src/index.ts';
import { quickRuns } from '../../../support/quick-sample.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const START_MS = 1_800_000_000_000;

function createEngine(): Engine {
  return new Engine({ clock: 'manual', startMs: START_MS });
}

/** Runs each request in `requests` and returns the replies, with errors as their messages. */
function replies(engine: Engine, requests: string): readonly unknown[] {
  return requests
    .split(/\s*(?: \| |\n)\s*/)
    .filter((request) => request !== '')
    .map((request) => {
      const [name = '', ...args] = request.split(' ');
      try {
        return engine.call(name, ...args);
      } catch (error) {
        return (error as Error).message;
      }
    });
}

describe('hash field expiry', () => {
  it('expires fields individually, and deletes the key with its last field', () => {
    const engine = createEngine();
    replies(engine, 'HSET h a 1 b 2 c 3 | HEXPIRE h 10 FIELDS 1 a | HPEXPIRE h 20500 FIELDS 2 b c');
    expect(
      replies(engine, 'HTTL h FIELDS 4 a b c x | HPTTL h FIELDS 1 b | HEXPIRETIME h FIELDS 1 a'),
    ).toEqual([[10, 21, 21, -2], [20_500], [START_MS / 1000 + 10]]);
    engine.clock.advance(10_001);
    expect(replies(engine, 'HGETALL h | HLEN h | HEXISTS h a | HTTL h FIELDS 1 a')).toEqual([
      { b: '2', c: '3' },
      2,
      0,
      [-2],
    ]);
    engine.clock.advance(20_000);
    expect(replies(engine, 'EXISTS h | HGET h b | HTTL h FIELDS 1 b')).toEqual([0, null, [-2]]);
  });

  it('HEXPIRE supports NX, XX, GT and LT', () => {
    expect(
      replies(
        createEngine(),
        `HSET h a 1 b 2 | HEXPIRE h 100 XX FIELDS 1 a | HEXPIRE h 100 GT FIELDS 1 a | HEXPIRE h 100 NX FIELDS 2 a x
         HEXPIRE h 100 NX FIELDS 1 a | HEXPIRE h 50 GT FIELDS 1 a | HEXPIRE h 50 LT FIELDS 2 a b | HTTL h FIELDS 2 a b
         HEXPIRE h 0 FIELDS 1 a | HEXPIREAT h 1 FIELDS 2 a b | EXISTS h | HEXPIRE h 1 FIELDS 1 a`,
      ),
    ).toEqual([2, [0], [0], [1, -2], [0], [0], [1, 1], [50, 50], [2], [-2, 2], 0, [-2]]);
  });

  it("HSET clears a field's TTL, and HINCRBY preserves it", () => {
    expect(
      replies(
        createEngine(),
        `HSET h a 1 b 2 c 3 d 4 | HEXPIRE h 100 FIELDS 4 a b c d | HSET h a 5 | HINCRBY h b 5 | HPERSIST h FIELDS 3 c a x
         HDEL h d | HSET h d 1 | HTTL h FIELDS 4 a b c d | HPERSIST x FIELDS 1 a`,
      ),
    ).toEqual([4, [1, 1, 1, 1], 0, 7, [1, -1, -2], 1, 1, [-1, 100, -1, -1], [-2]]);
  });

  it('HSETEX, HGETEX and HGETDEL set, read and delete fields together with their TTLs', () => {
    expect(
      replies(
        createEngine(),
        `HSETEX h EX 100 FIELDS 2 a 1 b 2 | HTTL h FIELDS 2 a b | HSETEX h FNX FIELDS 2 b 3 c 4 | HSETEX h FXX FIELDS 2 b 3 c 4
         HSETEX h FXX KEEPTTL FIELDS 1 b 3 | HTTL h FIELDS 1 b | HSETEX h FIELDS 1 b 4 | HTTL h FIELDS 1 b
         HGETEX h PX 5000 FIELDS 2 b x | HPTTL h FIELDS 1 b | HGETEX h FIELDS 1 b | HPTTL h FIELDS 1 b
         HGETEX h PERSIST FIELDS 1 b | HPTTL h FIELDS 1 b | HGETDEL h FIELDS 2 a x | HGETEX h EXAT 1 FIELDS 1 b | EXISTS h
         HGETEX h FIELDS 1 a | HGETDEL h FIELDS 1 a`,
      ),
    ).toEqual([
      ...[1, [100, 100], 0, 0, 1, [100], 1, [-1], ['4', null], [5000], ['4'], [5000], ['4'], [-1]],
      ...[['1', null], ['4'], 0, [null], [null]],
    ]);
  });

  it('rejects invalid arguments and keys of the wrong type', () => {
    expect(
      replies(
        createEngine(),
        `HSET h a 1 | HEXPIRE h x FIELDS 1 a | HEXPIRE h -1 FIELDS 1 a | HEXPIRE h 1 FIELD 1 a | HEXPIRE h 1 FIELDS 0 a
         HEXPIRE h 1 FIELDS 2 a | HEXPIRE h 99999999999999 FIELDS 1 a | HTTL h FIELDS x a | HGETEX h EX 1 PX 1 FIELDS 1 a
         HSETEX h FNX FXX FIELDS 1 a 1 | HSETEX h FOO FIELDS 1 a 1 | HSETEX h FIELDS 2 a 1 | HSETEX h EX 1 PX 2 a 1
         SET s 1 | HEXPIRE s 1 FIELDS 1 a | HGETDEL s FIELDS 1 a`,
      ),
    ).toEqual([
      1,
      'ERR value is not an integer or out of range',
      'ERR invalid expire time, must be >= 0',
      'ERR Mandatory argument FIELDS is missing or not at the right position',
      'ERR Parameter `numFields` should be greater than 0',
      'ERR The `numfields` parameter must match the number of arguments',
      "ERR invalid expire time in 'hexpire' command",
      'ERR Number of fields must be a positive integer',
      'ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified',
      'ERR Only one of FXX or FNX arguments can be specified',
      'ERR unknown argument: FOO',
      'ERR wrong number of arguments',
      'ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified',
      'OK',
      'WRONGTYPE Operation against a key holding the wrong kind of value',
      'WRONGTYPE Operation against a key holding the wrong kind of value',
    ]);
  });

  it('propagates commands and publishes keyspace events', () => {
    const engine = createEngine();
    const effects: string[] = [];
    engine.on('effect', (group) => effects.push(...group.map(({ argv }) => argv.join(' '))));
    const events: string[] = [];
    engine.core.pubsub.publish = (channel, key) =>
      events.push(`${channel.replace('__keyevent@0__:', '')} ${key}`);
    replies(
      engine,
      `CONFIG SET notify-keyspace-events Ehg | HSETEX h EX 10 FIELDS 2 a 1 b 2 | HPERSIST h FIELDS 1 b
       HEXPIRE h 0 FIELDS 1 b | HGETEX h EX 5 FIELDS 1 a | HINCRBYFLOAT h a 0.5`,
    );
    engine.clock.advance(6000);
    expect(effects).toEqual([
      'HSET h a 1 b 2',
      `HPEXPIREAT h ${START_MS + 10_000} FIELDS 2 a b`,
      'HPERSIST h FIELDS 1 b',
      'HDEL h b',
      `HPEXPIREAT h ${START_MS + 5000} FIELDS 1 a`,
      'HSETEX h KEEPTTL FIELDS 1 a 1.5',
      'HDEL h a',
    ]);
    expect(events).toEqual(
      'hset h,hexpire h,hpersist h,hdel h,hexpire h,hincrbyfloat h,hexpired h,del h'.split(','),
    );
  });

  it('a replica hides expired fields that its master has not deleted yet', () => {
    const engine = createEngine();
    replies(engine, 'HSETEX h EX 10 FIELDS 1 a 1 | HSET h b 2 | HSETEX all EX 10 FIELDS 1 a 1');
    engine.clock.advance(9999);
    vi.spyOn(engine.core.keyspace, 'expiredKeyPolicy', 'get').mockReturnValue('hidden');
    engine.clock.advance(2);
    expect(replies(engine, 'HGETALL h | HGET all a | HTTL h FIELDS 1 a')).toEqual([{ b: '2' }, null, [-2]]);
    expect(engine.call('DBSIZE')).toBe(2);
  });

  it('fields still expire after COPY, RENAME, MOVE, RESTORE and fork()', () => {
    const engine = createEngine();
    replies(engine, 'HSETEX h EX 10 FIELDS 1 a 1 | HSET h b 2 | COPY h copy | RENAME h moved | MOVE copy 1');
    engine.call('RESTORE', 'restored', 0, engine.callBuffer('DUMP', 'moved') as Buffer);
    const fork = engine.fork();
    engine.call('SWAPDB', 0, 1);
    const ofFork = 'HTTL moved FIELDS 1 a | HTTL restored FIELDS 1 a';
    expect([...replies(fork, ofFork), ...replies(engine, 'HTTL copy FIELDS 1 a')]).toEqual([
      [10],
      [10],
      [10],
    ]);
    for (const each of [fork, engine]) each.clock.advance(10_001);
    const digest = (each: Engine, db: number): unknown => {
      each.call('SELECT', db);
      return (each.call('KEYS', '*') as string[]).sort().map((key) => [key, each.call('HGETALL', key)]);
    };
    for (const [each, here, there] of [
      [fork, 0, 1],
      [engine, 1, 0],
    ] as const) {
      expect(digest(each, here)).toEqual([
        ['moved', { b: '2' }],
        ['restored', { b: '2' }],
      ]);
      expect(digest(each, there)).toEqual([['copy', { b: '2' }]]);
    }
  });

  it.each([false, true])('field TTLs survive a restart (appendonly: %s)', async (appendonly) => {
    const dir = createTemporaryDirectory();
    const open = () => Engine.open({ dir, appendonly });
    const first = await open();
    for (let i = 0; i < 2000; i++) first.call('HSET', 'large', `f${i}`, i);
    replies(first, 'HEXPIREAT large 9999999999 FIELDS 1 f7 | HSETEX h EX 1000 FIELDS 1 a 1 | HSET h b 2');
    await first.close();
    const second = await open();
    expect(replies(second, 'HLEN large | HEXPIRETIME large FIELDS 2 f7 f8 | HGETALL h')).toEqual([
      2000,
      [9_999_999_999, -1],
      { a: '1', b: '2' },
    ]);
    await second.close();
  });
});

describe('the index of hashes with field TTLs', () => {
  /** `$` and `%` stand for two keys. */
  const STEPS = `
    HSET $ a 1 | HSET $ b 1 | HSETEX $ PX 500 FIELDS 1 a 1 | HSETEX $ PX 9000 FIELDS 1 b 1 | HSETEX $ KEEPTTL FIELDS 1 a 2
    HPEXPIRE $ 700 FIELDS 2 a b | HPEXPIRE $ 0 FIELDS 1 a | HPERSIST $ FIELDS 1 a | HGETEX $ PERSIST FIELDS 1 b
    HGETEX $ PX 300 FIELDS 1 a | HINCRBYFLOAT $ a 1 | HDEL $ a | HGETDEL $ FIELDS 1 b | HGETALL $ | DEL $ | UNLINK $
    SET $ 1 | MSET $ 1 % 2 | SUNIONSTORE $ none | SORT none STORE $ | PEXPIRE $ 400 | PEXPIRE $ -1 | RENAME $ %
    COPY $ % REPLACE | COPY $ % DB 1 REPLACE | MOVE $ 1 | SWAPDB 0 1 | FLUSHDB | wait | wait | save | load | restore
  `
    .trim()
    .split(/\s*(?: \| |\n)\s*/);
  const COPY_BY_DUMP = `
    local payload = redis.call('DUMP', KEYS[1])
    if payload then redis.call('RESTORE', KEYS[2], 0, payload, 'REPLACE') end`;
  const key = fc.constantFrom('x', 'y', 'z');

  function countByScan(engine: Engine, index: number): number {
    const db = engine.core.keyspace.databases[index]!;
    const values = Array.from({ length: db.size }, (_, slot) => db.keyInSlot(slot).value);
    return values.filter((value) => value instanceof HashValue && value.hasFieldTtls).length;
  }

  it("includes a hash that a replica's own clock has expired during the full sync", async () => {
    await using master = createEngine();
    await using replica = createEngine();
    replies(master, 'HSET h kept 1 | HSETEX h PX 5000 FIELDS 1 a 1 | PEXPIRE h 1000');
    replica.clock.advance(1500);
    const { port } = await master.listen(0);
    master.call('CONFIG', 'SET', 'repl-diskless-sync-delay', 0);
    replica.call('REPLICAOF', '127.0.0.1', port);
    await vi.waitFor(() => expect(replica.call('DBSIZE')).toBe(1), 10_000);
    master.call('PERSIST', 'h');
    await vi.waitFor(() => expect(replica.call('EXISTS', 'h')).toBe(1), 10_000);
    replica.call('REPLICAOF', 'NO', 'ONE');
    expect(writeRdbSync(replica.core).toString('latin1', 0, 9)).toBe('REDIS0012');
    replica.clock.advance(10_000);
    expect(replica.core.fieldExpiry.activelyExpiredFields).toBe(1);
  });

  it('gives INFO the number that a scan finds, after any commands', async () => {
    const seen = new Set<number>();
    const steps = fc.array(fc.tuple(fc.constantFrom(...STEPS), key, key), { minLength: 60, maxLength: 60 });
    const property = fc.asyncProperty(steps, async (walk) => {
      await using engine = new Engine({ clock: 'manual', startMs: START_MS, compat: 'redis-8.8' });
      let snapshot = writeRdbSync(engine.core);
      for (const [step, first, second] of walk) {
        if (step === 'wait') engine.clock.advance(300);
        else if (step === 'save') snapshot = writeRdbSync(engine.core);
        else if (step === 'load') await loadInto(engine.core, snapshot);
        else if (step === 'restore') engine.eval(COPY_BY_DUMP, [first, second]);
        else replies(engine, step.replace('$', first).replace('%', second));
        const info = String(engine.call('INFO', 'keyspace'));
        for (const index of [0, 1]) {
          const reported = Number(new RegExp(`db${index}:.*subexpiry=(\\d+)`).exec(info)?.[1] ?? 0);
          const { fieldExpiry, keyspace } = engine.core;
          const expected = countByScan(engine, index);
          expect([reported, fieldExpiry.countIn(keyspace.databases[index]!)]).toEqual([expected, expected]);
          seen.add(expected);
        }
      }
    });
    await fc.assert(property, { seed: 1, numRuns: quickRuns(150) });
    expect([...seen].sort()).toEqual([0, 1, 2, 3]);
  });
});
