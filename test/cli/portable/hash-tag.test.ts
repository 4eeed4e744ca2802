import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { hashTagOf } from '../../../src/base/cluster/hash-slot.ts';
import { planHashTags } from '../../../src/cli/portable/hash-tag.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { setScriptObserver } from '../../../src/embedded/engine/script/lua-script-runner.ts';
import { observeUsage } from '../../../src/script-tools/portable/usage-observer.ts';
import { MAX_GROUPED_KEYS, UsageRecorder } from '../../../src/script-tools/portable/usage-recorder.ts';

/** Spaces separate keys, commas calls, and semicolons scripts. A call with `@` is made for ann and for bob. */
function plan(text: string, declaredCount = Infinity) {
  const engine = new Engine();
  const recorder = new UsageRecorder();
  setScriptObserver(engine.core, observeUsage(engine.core, recorder));
  for (const [i, calls] of text.split('; ').entries())
    for (const call of calls.split(', '))
      for (const user of ['ann', 'bob']) {
        const keys = call.replaceAll('@', user).split(' ');
        engine.eval(
          `for _, key in ipairs(ARGV) do redis.call('GET', key) end return ${i}`,
          keys.slice(0, declaredCount),
          keys,
        );
      }
  return planHashTags(recorder.takeUpdatedScripts().map(([, script]) => script));
}

it.each([
  ['limit:@:tokens limit:@:stamp', '{limit:ann}:tokens {limit:ann}:stamp'],
  ['limit:tokens:@ limit:stamp:@', 'limit:tokens:{ann} limit:stamp:{ann}'],
  ['limit:@:1208 limit:@:1207, limit:@:1300 limit:@:1299', '{limit:ann}:1208 {limit:ann}:1207'],
  ['hits:@:2027-01-05 hits:@:2027-01-04', '{hits:ann}:2027-01-05 {hits:ann}:2027-01-04'],
  ['a:10.0.0.1 b:10.0.0.1, a:10.0.0.2 b:10.0.0.2', 'a:{10.0.0.1} b:{10.0.0.1}'],
  ['b_@_settings b_@_running', '{b_ann}_settings {b_ann}_running'],
  ['q:@:job:1 q:@:job:1:log; q:@:wait q:@:job:1', '{q:ann}:job:1 {q:ann}:job:1:log {q:ann}:wait'],
  ['user:1 user:1:since', '{user:1} {user:1}:since'],
])('renames %s to %s, whether or not the keys are in KEYS', (calls, expected) => {
  const keys = expected.replace(/[{}]/g, '').split(' ');
  for (const names of [0, 1, 2].map((count) => plan(calls, count)))
    expect(keys.map((key) => names.get(bytes(key))?.name).join(' ')).toBe(expected);
});

it.each([
  ['nothing is shared', 'a b'],
  ['the keys have tags', '{a}:@ {b}:@'],
  ['there is one user', 'limit:tokens:ann limit:stamp:ann'],
  ['all users share a key', 'limit:@ limit:global'],
  ['all users share their prefix as a key', 'app:users app:users:@'],
  ['another script joins the users', 'a:@:x a:@:y; a:ann:x a:bob:x'],
  ['each call has two users', 'account:1 account:2, account:3 account:4'],
  ["only the test's prefix varies", '@:account:x @:account:y'],
  ['only the window varies', 'l:ann:a:1208 l:ann:b:1208, l:ann:a:1209 l:ann:b:1209'],
  ['two parts vary', 'ann:a:minute ann:b:minute, bob:a:hour bob:b:hour'],
  ['the tag would end inside a time', 'hits:@:10:15 hits:@:10:14'],
  ['one call has no tag', 'a:@:x a:@:y, left right'],
])('suggests no names if %s', (_, calls) => {
  expect([...plan(calls)]).toEqual([]);
});

it('says if there were too many keys to check them all', () => {
  const calls = Array.from({ length: MAX_GROUPED_KEYS / 2 }, (_, i) => `a:@${i} b:@${i}`);
  expect(plan(calls.join(', ')).get(bytes('a:ann0'))).toEqual({ name: 'a:{ann0}', isPartlyChecked: true });
});

it('gives all keys of a call one tag, which consists of whole segments and contains the user', async () => {
  const words = fc.array(fc.constantFrom('app', 'apps', 'job', '1207', '1208'), { maxLength: 2 });
  const key = fc.tuple(words, words).map(([before, after]) => [...before, '@', ...after].join(':'));
  const scripts = fc.array(fc.uniqueArray(key, { minLength: 2, maxLength: 3 }), {
    minLength: 1,
    maxLength: 3,
  });
  let renamedCount = 0;
  await fc.assert(
    fc.property(scripts, (templates) => {
      const names = plan(templates.map((keys) => keys.join(' ')).join('; '));
      for (const keys of templates) {
        const renamed = keys.map((each) => names.get(bytes(each.replace('@', 'bob')))?.name ?? '');
        expect(new Set(renamed.map(hashTagOf)).size).toBe(1);
        if (renamed[0] === '') continue;
        renamedCount++;
        for (const name of renamed) expect(name).toMatch(/^(\w+:)*\{(\w+:)*bob(:\w+)*\}(:\w+)*$/);
      }
    }),
  );
  expect(renamedCount).toBeGreaterThan(50);
});
