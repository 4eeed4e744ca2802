/** A failing test's report shows what explains the violation: the commands, the clocks, or the file that didn't load. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { BasicLock, ClientAdapter } from '../../../src/lab.ts';
import { lockIn } from '../../support/lab/lock-in-type.ts';
import { runSuite } from '../../support/lab/suite-outcome.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

type Redis = { eval(...args: readonly unknown[]): Promise<unknown> };

/** Stores a deadline from the client's clock, and lets a client whose clock has passed it take over. */
const ACQUIRE = `-- ${'A long comment. '.repeat(20)}
if tonumber(redis.call('HGET', KEYS[1], 'deadline') or 0) > tonumber(ARGV[2]) then return 0 end
redis.call('HSET', KEYS[1], 'owner', ARGV[1], 'deadline', ARGV[2] + ARGV[3])
return redis.call('PEXPIRE', KEYS[1], ARGV[3])`;
const RELEASE = "if redis.call('HGET', KEYS[1], 'owner') == ARGV[1] then redis.call('DEL', KEYS[1]) end";

const trustsWallClocks: ClientAdapter<BasicLock> = {
  ...lockIn('hash value'),
  startOn: ({ clients, world }): BasicLock<readonly string[]> => {
    const [redis] = clients as readonly [Redis];
    return {
      async acquire({ resource, ttlMs }) {
        const held = [`lock:${resource}`, world.randomName(16)];
        return (await redis.eval(ACQUIRE, 1, ...held, Math.floor(world.nowMs()), ttlMs)) === 1 && held;
      },
      release: (held) => redis.eval(RELEASE, 1, ...held),
    };
  },
};
const WITHOUT_FAULTS = { seeds: 5, shrinkRuns: 1, space: { instances: [1], faults: [] } };

describe('the offsets of the wall clocks', () => {
  it('are shown if the violation needs them, and match the times that the clients send', async () => {
    const html = join(createTemporaryDirectory(), 'report.html');
    const { errors } = await runSuite(trustsWallClocks, { ...WITHOUT_FAULTS, html });
    const report = errors.exclusion?.message ?? '';
    const [, seconds, client, sentMs] =
      /([\d.]+) s {2}(client \d): eval .* 17(\d{11}) \d+ → 1/.exec(report) ?? [];
    const [, offsetMs] = new RegExp(`wall clocks differ.*${client} ([+-]\\d+) ms`).exec(report) ?? [];
    expect(Math.abs(Number(sentMs) - 1_000 * Number(seconds) - Number(offsetMs))).toBeLessThan(50);
    expect(readFileSync(html, 'utf8')).toContain('The wall clocks differ');
  });

  it('are left out otherwise', async () => {
    const { errors } = await runSuite(lockIn('string', { bug: 'acquires a taken lock' }), WITHOUT_FAULTS);
    expect(errors.exclusion?.message).not.toContain('wall clocks');
  });
});

it.each(['port', 'socket'] as const)(
  "shows a long script's keys and arguments at the %s level",
  async (level) => {
    const { errors } = await runSuite(trustsWallClocks, { ...WITHOUT_FAULTS, level });
    expect(errors.exclusion?.message).toMatch(
      /eval -- A long comment.{0,50} 1 lock:r\d \S+ \d{13} \d+ → 1$/im,
    );
  },
);

it.each([
  ['lock.cjs', 'const = 1;'],
  ['lock.json', '{'],
  ['lock.mjs', 'export const = 1;'],
  ['lock.ts', "throw new Error('no configuration');"],
])('names %s if it fails to load', async (name, source) => {
  const directory = createTemporaryDirectory();
  writeFileSync(join(directory, name), source);
  writeFileSync(join(directory, 'main.cjs'), `require('./${name}');`);
  const startOn: ClientAdapter<BasicLock>['startOn'] = ({ require }) => require('./main.cjs') as BasicLock;
  const { errors } = await runSuite({ ...lockIn('string'), startOn }, { directory, seeds: 1 });
  expect(errors.exclusion?.message).toContain(join(directory, name.replace('.mjs', '')));
});
