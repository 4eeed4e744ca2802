/** Values that the manual states in tables and prose are read from its pages, and checked against the product. */
import { expect, it } from 'vitest';
import { Engine } from '../../src/index.ts';
import { Redlock } from '../../src/redlock.ts';
import { readProjectFile } from '../support/project-files.ts';

const DAY_MS = 24 * 60 * 60 * 1_000;

/** Returns the numbers that the groups of a pattern capture in a page about locks. */
function readLockNumbers(pattern: RegExp, page = 'docs/locks/limits.md'): number[] {
  const match = pattern.exec(readProjectFile(page));
  if (match === null) throw new Error(`${page} no longer matches ${pattern}`);
  return match.slice(1).map((text) => Number(text.replaceAll(',', '')));
}

const createLocks = (engine = new Engine({ clock: 'manual' })) => new Redlock([engine]);

it('each sample in the Lua-to-Redis conversion table of the guide returns the documented reply', () => {
  const rows = [
    ...readProjectFile('docs/script-tools/guide.md').matchAll(/^\| `(return .+?)` \| `(.+?)` \|/gm),
  ];
  expect(rows).not.toEqual([]);
  const engine = new Engine();
  engine.call('HSET', 'user:1', 'name', 'Ada');
  for (const [, script = '', reply = ''] of rows)
    expect(engine.eval(script), script).toEqual(JSON.parse(reply));
});

it('a lock has the documented default TTL', async () => {
  const engine = new Engine({ clock: 'manual' });
  await createLocks(engine).acquire('job');
  expect([engine.call('PTTL', 'lock:{job}')]).toEqual(
    readLockNumbers(/^\| `ttlMs` \| ([\d,]+) /m, 'docs/locks/guide.md'),
  );
});

it('a TTL must be within the documented range', async () => {
  const [minMs = 0, maxDays = 0] = readLockNumbers(/from (\d+) ms to (\d+) days/);
  for (const ttlMs of [minMs, maxDays * DAY_MS])
    expect((await createLocks().acquire('job', ttlMs)).isHeld).toBe(true);
  for (const ttlMs of [minMs - 1, maxDays * DAY_MS + 1])
    await expect(createLocks().acquire('job', ttlMs)).rejects.toThrow(RangeError);
});

it('one lock covers at most the documented number of resources', async () => {
  const [max = 0] = readLockNumbers(/up to (\d+) names/);
  const names = Array.from({ length: max + 1 }, (_, index) => `name-${index}`);
  expect((await createLocks().acquire(names.slice(1))).isHeld).toBe(true);
  await expect(createLocks().acquire(names)).rejects.toThrow(RangeError);
});
