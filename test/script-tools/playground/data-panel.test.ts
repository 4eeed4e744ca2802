/** Compares the Data panel with the real difference that a script makes, as a second engine reports it. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import type { Key } from '../../../src/script-tools/playground/protocol.ts';
import { compareLists } from '../../../src/script-tools/playground/worker/list-difference.ts';
import { ScriptWorkbench } from '../../../src/script-tools/playground/worker/workbench.ts';
import { quickRuns } from '../../support/quick-sample.ts';

const toLua = (command: string): string => `redis.call('${command.split(' ').join("', '")}')`;
const fill = (size: number, command: string): string =>
  `for i = 1, ${size} do ${toLua(command).replaceAll('#', "' .. i .. '")} end`;

async function showKey(setup: string, script: string): Promise<Key | undefined> {
  const workbench = new ScriptWorkbench();
  const input = {
    script,
    data: `EVAL "${setup}" 0`,
    functionName: '',
    keys: '',
    args: '',
    server: '',
    nowMs: 1e12,
  };
  const run = await workbench.run(input, async () => true);
  expect(run).toMatchObject({ isError: false, setupErrors: [] });
  const [key] = workbench.goTo(run.stepCount).keys;
  expect(workbench.forkForConsole().listKeys().keys[0]).toEqual(key);
  return key;
}

const listChanges = (key: Key | undefined): readonly string[] =>
  (key?.rows ?? []).flatMap(({ change, name, text }) => (change ? `${change} ${name} ${text}`.trim() : []));

/** `#` in a command becomes a number. `read` returns each row as a name and a text. */
const TYPES = {
  list: {
    add: 'RPUSH k m#',
    writes: [
      'LPUSH k n#',
      'RPUSH k m#',
      'LPOP k',
      'RPOP k #',
      'LTRIM k 0 #',
      'LREM k 1 m#',
      'LINSERT k AFTER m# x',
    ],
    read: "for _, e in ipairs(redis.call('LRANGE', 'k', 0, -1)) do row('', '\"' .. e .. '\"') end",
  },
  set: {
    add: 'SADD k m#',
    writes: ['SADD k n#', 'SADD k m#', 'SREM k m#'],
    read: "for _, e in ipairs(redis.call('SMEMBERS', 'k')) do row('\"' .. e .. '\"', '') end",
  },
  hash: {
    add: 'HSET k m# #',
    writes: ['HSET k n# 1', 'HINCRBY k m# 1', 'HSET k m# #', 'HDEL k m#'],
    read: "for _, e in ipairs(redis.call('HKEYS', 'k')) do row('\"' .. e .. '\"', '\"' .. redis.call('HGET', 'k', e) .. '\"') end",
  },
  zset: {
    add: 'ZADD k # m#',
    writes: ['ZADD k 0 n#', 'ZINCRBY k 900 m#', 'ZREM k m#', 'ZPOPMIN k #'],
    read: "for _, e in ipairs(redis.call('ZRANGE', 'k', 0, -1)) do row('\"' .. e .. '\"', redis.call('ZSCORE', 'k', e)) end",
  },
  stream: {
    add: 'XADD k #-0 f v',
    writes: ['XADD k * f v', 'XDEL k #-0', 'XTRIM k MAXLEN #'],
    read: "for _, e in ipairs(redis.call('XRANGE', 'k', '-', '+')) do row(e[1], '\"f\" \"v\"') end",
  },
};

/** Returns the rows that `left` contains more often than `right`. */
function subtract(left: readonly string[], right: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const row of right) counts.set(row, (counts.get(row) ?? 0) + 1);
  return left.filter((row) => counts.set(row, (counts.get(row) ?? 0) - 1).get(row)! < 0);
}

describe("the playground's Data panel", () => {
  it.each(Object.entries(TYPES))(
    'shows exactly what random writes change in a %s',
    async (type, { add, writes, read }) => {
      const write = fc
        .tuple(
          fc.constantFrom(...writes),
          fc.oneof(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: 1300 })),
        )
        .map(([command, number]) => toLua(command.replaceAll('#', `${number}`)));
      const property = fc.property(
        fc.constantFrom(3, 100, 1300),
        fc.array(write, { maxLength: 4 }),
        async (size, calls) => {
          const engine = new Engine({ clock: 'manual', startMs: 1e12 });
          const readRows = () =>
            engine.eval(
              `local r = {} local function row(n, t) r[#r + 1] = n .. ' ' .. t end ${read} return r`,
            ) as string[];
          engine.eval(fill(size, add));
          const before = readRows();
          engine.eval(calls.join('\n'));
          const now = readRows();
          const key = (await showKey(fill(size, add), calls.join('\n')))!;
          const shown = (field: 'text' | 'previousText', ...changes: readonly string[]) =>
            key.rows
              .filter(({ change = '' }) => changes.includes(change))
              .map((row) => `${type === 'list' ? '' : row.name} ${row[field]}`);
          const added = shown('text', 'new', 'changed');
          const removed = [...shown('text', 'gone'), ...shown('previousText', 'changed')];
          const isSame =
            type === 'list' ? `${before}` === `${now}` : `${before.toSorted()}` === `${now.toSorted()}`;
          expect(key.change === undefined).toBe(isSame);
          expect(subtract([...added, ...shown('text', '')], now)).toEqual([]);
          expect(subtract(removed, before)).toEqual([]);
          if (key.hiddenChangeCount === 0)
            expect(subtract([...before, ...added], removed).toSorted()).toEqual(now.toSorted());
          // Only a list element that has moved is both removed and added.
          if (type !== 'list') expect(subtract(removed, subtract(before, now))).toEqual([]);
        },
      );
      await fc.assert(property, { numRuns: quickRuns(15) });
    },
  );

  it.each([
    [100, 'RPUSH k m#', ['LPUSH k newest', 'LTRIM k 0 99'], ['new 0 "newest"', 'gone 99 "m100"']],
    [1500, 'RPUSH k m#', ['LPOP k'], ['gone 0 "m1"']],
    [1500, 'RPUSH k m#', ['LSET k 1200 X'], ['gone 1200 "m1201"', 'new 1200 "X"']],
    [1500, 'ZADD k # m#', ['ZREM k m1'], ['gone "m1" 1']],
    [1500, 'APPEND k x', ['SETRANGE k 1499 y'], [`changed  …${'x'.repeat(40)}y"`]],
    [
      1,
      'HSET k f v',
      ['HPEXPIRE k 1000 FIELDS 1 f'],
      ['changed "f" "v" (expires at 2001-09-09T01:46:41.000Z)'],
    ],
    [
      1,
      'XADD k 1 f v',
      ['XGROUP CREATE k g 0'],
      ['new group "g" 0 consumers, 0 pending, last delivered 0-0'],
    ],
  ])('after %i times %s, shows the change of %j', async (size, add, commands, expected) => {
    expect(listChanges(await showKey(fill(size, add), commands.map(toLua).join('\n')))).toEqual(expected);
  });

  it('marks a changed key whose type has no rows', async () => {
    const key = await showKey(toLua('VADD k VALUES 2 1 1 a'), toLua('VADD k VALUES 2 1 2 b'));
    expect(key?.change).toBe('changed');
  });

  it('marks as few list elements as possible, and its rows spell out both versions', async () => {
    const list = fc.array(fc.constantFrom(...'abcde'), { maxLength: 9 });
    const countCommon = ([a, ...left]: readonly string[], [b, ...right]: readonly string[]): number => {
      if (a === undefined || b === undefined) return 0;
      return a === b
        ? 1 + countCommon(left, right)
        : Math.max(countCommon(left, [b, ...right]), countCommon([a, ...left], right));
    };
    await fc.assert(
      fc.property(list, list, (before, now) => {
        const rows = compareLists(before, now);
        const without = (change: string) =>
          rows.filter((row) => row.change !== change).map(({ text }) => text);
        expect([without('new'), without('gone')]).toEqual([before, now]);
        expect(rows.filter(({ change }) => change === undefined)).toHaveLength(countCommon(before, now));
      }),
    );
  });

  it('shows no element as deleted when a long list is only reordered', async () => {
    const key = await showKey(fill(1500, 'RPUSH k #'), toLua('SORT k DESC STORE k'));
    expect(key?.change).toBe('changed');
    expect(listChanges(key)).toEqual([]);
  });
});
