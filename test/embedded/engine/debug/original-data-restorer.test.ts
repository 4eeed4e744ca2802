import { expect, it } from 'vitest';
import { OriginalDataRestorer } from '../../../../src/embedded/engine/debug/original-data-restorer.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';

const WRITES = [
  [
    'keys that it changed',
    "redis.call('INCR', 'n') redis.call('RPUSH', 'list', 1) redis.call('HSET', 'hash', 'f', 2)",
  ],
  ['keys that it removed', "redis.call('DEL', 'n', 'list') redis.call('HDEL', 'hash', 'f')"],
  ['keys that it added', "redis.call('SET', 'new', 1) redis.call('SELECT', 1) redis.call('SET', 'n', 1)"],
  [
    'times',
    "redis.call('PERSIST', 'n') redis.call('EXPIRE', 'list', 9) redis.call('HPERSIST', 'hash', 'FIELDS', 1, 'f')",
  ],
  ['everything', "redis.call('FLUSHALL') redis.call('SET', 'new', 1)"],
  ['databases', "redis.call('SWAPDB', 0, 1) redis.call('COPY', 'other', 'copy', 'DB', 2)"],
] as const;

it.each(WRITES)(
  "restoring the data from before a debugged script undoes the script's changes to %s",
  (_title, script) => {
    const engine = new Engine({ clock: 'manual' });
    engine.call('SET', 'n', 5, 'EX', 100);
    engine.call('RPUSH', 'list', 'a');
    engine.call('HSET', 'hash', 'f', 1, 'g', 1);
    engine.call('HEXPIRE', 'hash', 50, 'FIELDS', 1, 'f');
    engine.call('SELECT', 1);
    engine.call('SET', 'other', 'x');
    engine.call('SELECT', 0);
    const state = () =>
      [0, 1, 2].map((db) => {
        engine.call('SELECT', db);
        const keys = [...(engine.call('KEYS', '*') as string[])].sort();
        return keys.map((key) => [key, engine.call('DEBUG', 'DIGEST-VALUE', key), engine.call('PTTL', key)]);
      });
    const before = state();
    const fields = engine.call('SELECT', 0) && engine.call('HPTTL', 'hash', 'FIELDS', 2, 'f', 'g');
    const data = new OriginalDataRestorer(engine);
    for (let i = 0; i < 2; i++) {
      engine.call('SELECT', 0);
      engine.eval(script);
      data.restore();
      expect(state()).toEqual(before);
      engine.call('SELECT', 0);
      expect(engine.call('HPTTL', 'hash', 'FIELDS', 2, 'f', 'g')).toEqual(fields);
    }
  },
);
