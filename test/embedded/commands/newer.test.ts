/** Tests of options and commands added after Redis 7.0, written from their public documentation. */
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';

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

describe('SET and DELEX', () => {
  it('SET with IFEQ or IFNE writes only if the current value meets the condition', () => {
    expect(
      replies(
        new Engine({ clock: 'manual' }),
        `SET k a IFEQ a | GET k | SET k a IFNE b | SET k b IFEQ x | GET k | SET k b IFEQ a GET | SET k c IFNE b GET
         SET k c IFEQ b EX 100 | TTL k | SET k d IFEQ c KEEPTTL | TTL k | SET k e IFNE c | TTL k | SET k x NX IFEQ e
         SET k x IFEQ | RPUSH l a | SET l x IFEQ a`,
      ),
    ).toEqual([
      ...[null, null, 'OK', null, 'a', 'a', 'b', 'OK', 100, 'OK', 100, 'OK', -1],
      ...['ERR syntax error', 'ERR syntax error', 1],
      'WRONGTYPE Operation against a key holding the wrong kind of value',
    ]);
  });

  it('DELEX deletes a key only if its value meets the condition', () => {
    expect(
      replies(
        new Engine(),
        `DELEX k | SET k a | DELEX k IFEQ b | DELEX k IFNE a | DELEX k IFEQ a | EXISTS k | SET k a | DELEX k IFNE b
         DELEX k IFNE b | RPUSH l a | DELEX l IFEQ a | DELEX l | DELEX l IFEQ | DELEX l IFGT 1
         SET k a | DELEX k IFGT 1`,
      ),
    ).toEqual([
      ...[0, 'OK', 0, 0, 1, 0, 'OK', 1, 0, 1],
      'ERR Key should be of string type if conditions are specified',
      ...[1, "ERR wrong number of arguments for 'delex' command", 0, 'OK'],
      'ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE',
    ]);
  });

  it('IFDEQ and IFDNE compare the digest of the current value', () => {
    const [digest, other] = ['b6acb9d84a38ff74', 'B6ACB9D84A38FF75'];
    const engine = new Engine();
    engine.call('SET', 'k', 'Hello world'); // The example from redis.io.
    expect(
      replies(
        engine,
        `DIGEST k | DIGEST x | SET k a IFDEQ ${other} | SET k a IFDNE ${digest} | SET k Hello IFDEQ ${digest.toUpperCase()}
         GET k | SET k a IFDNE 1 | SET x a IFDEQ 1 | SET x a IFDNE 1 | DELEX k IFDEQ ${digest} | DELEX k IFDEQ 1
         DELEX k ifdne ${digest} | RPUSH l a | DIGEST l | SET l a IFDEQ ${digest}`,
      ),
    ).toEqual([
      ...[
        digest,
        null,
        null,
        null,
        'OK',
        'Hello',
        'ERR must be exactly 16 hexadecimal characters',
        null,
        'OK',
        0,
      ],
      ...['ERR must be exactly 16 hexadecimal characters', 1, 1],
      'WRONGTYPE Operation against a key holding the wrong kind of value',
      'WRONGTYPE Operation against a key holding the wrong kind of value',
    ]);
  });

  it('propagate as plain SET and DEL, which every version can replay', () => {
    const engine = new Engine();
    const effects: string[] = [];
    engine.on('effect', (group) => effects.push(...group.map(({ argv }) => argv.join(' '))));
    replies(
      engine,
      'SET k a | SET k b IFEQ a | SET k c IFEQ b KEEPTTL GET | SET k d IFEQ x | DELEX k IFEQ c',
    );
    expect(effects).toEqual(['SET k a', 'SET k b', 'SET k c KEEPTTL', 'DEL k']);
  });
});

it('ZRANK and ZREVRANK with WITHSCORE return the rank and the score', () => {
  expect(
    replies(
      new Engine(),
      `ZADD z 1 a 2.5 b | ZRANK z b WITHSCORE | ZREVRANK z b WITHSCORE | ZRANK z x WITHSCORE | ZRANK x x WITHSCORE
       ZRANK z b | ZRANK z b FOO | ZRANK z b WITHSCORE x`,
    ),
  ).toEqual([
    ...[2, [1, 2.5], [0, 2.5], null, null, 1, 'ERR syntax error'],
    "ERR wrong number of arguments for 'zrank' command",
  ]);
});

it('SCRIPT SHOW returns the source of a cached script', () => {
  const engine = new Engine();
  const sha = String(engine.call('SCRIPT', 'LOAD', 'return 1'));
  expect(replies(engine, `SCRIPT SHOW ${sha.toUpperCase()} | SCRIPT SHOW ${'0'.repeat(40)}`)).toEqual([
    'return 1',
    'NOSCRIPT No matching script.',
  ]);
});

describe('BITOP operations added in Redis 8.2', () => {
  it.each([
    ['DIFF', [0b1000, 0xff]],
    ['DIFF1', [0b0011, 0]],
    ['ANDOR', [0b0100, 0]],
    ['ONE', [0b1001, 0xff]],
  ])('%s pads shorter sources with zeros', (operation, expected) => {
    const engine = new Engine();
    engine.call(
      'MSET',
      'x',
      Buffer.from([0b1100, 0xff]),
      'y',
      Buffer.from([0b0110]),
      'z',
      Buffer.from([0b0011]),
    );
    expect(engine.call('BITOP', operation, 'result', 'x', 'y', 'z', 'missing')).toBe(2);
    expect(engine.callBuffer('GET', 'result')).toEqual(Buffer.from(expected));
    expect(() => new Engine({ compat: 'redis-8.0' }).call('BITOP', operation, 'a', 'x', 'y')).toThrow(
      'syntax',
    );
  });
});

describe('XDELEX and XACKDEL', () => {
  it('respect references from consumer groups, and propagate as XACK and XDEL', () => {
    const engine = new Engine();
    replies(
      engine,
      `XADD s 1 a b | XADD s 2 a b | XADD s 3 a b | XADD s 4 a b | XGROUP CREATE s g 0 | XGROUP CREATE s h 0
       XREADGROUP GROUP g c COUNT 3 STREAMS s > | XREADGROUP GROUP h c COUNT 3 STREAMS s >`,
    );
    const effects: string[] = [];
    engine.on('effect', (group) => effects.push(group.map(({ argv }) => argv.join(' ')).join(', ')));
    expect(
      replies(
        engine,
        `XDELEX s ACKED IDS 2 1 4 | XACKDEL s g ACKED IDS 2 1 4 | XACKDEL s h ACKED IDS 1 1 | XDELEX s DELREF IDS 2 2 9
         XDELEX s IDS 1 3 | XDELEX none IDS 1 1 | XDELEX s IDS 2 4 | XDELEX s IDS 2 4 bad | XLEN s`,
      ),
    ).toEqual([
      ...[[2, 2], [2, -1], [1], [1, -1], [1], [-1]],
      'ERR The `numids` parameter must match the number of arguments',
      'ERR Invalid stream ID specified as stream command argument',
      1,
    ]);
    expect(effects).toEqual([
      'XACK s g 1-0',
      'XACK s h 1-0, XDEL s 1-0',
      'XACK s g 2-0, XACK s h 2-0, XDEL s 2-0',
      'XDEL s 3-0',
    ]);
  });
});
