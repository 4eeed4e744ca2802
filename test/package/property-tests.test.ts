/** Our own property tests for clock drift and failover must work for users, who only have the published package. */
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { APP, run, tool } from './run.ts';

it('the property tests of the locks pass when they are copied into a project', async () => {
  const directory = join(APP, 'properties');
  mkdirSync(directory);
  for (const file of ['clock-drift.test.ts', 'failover.test.ts', 'deployment.ts'])
    copyFileSync(new URL(`../locks/${file}`, import.meta.url), join(directory, file));
  const args = ['run', '--root', directory, '--testTimeout', '120000'];
  expect(await run(directory, process.execPath, tool('vitest/vitest.mjs'), ...args)).toMatch(
    /Tests +38 passed \(38\)/,
  );
});
