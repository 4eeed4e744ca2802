/** Our own property tests for clock drift and failover must work for users, who only have the published package. */

import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { quickOrFull } from '../support/effort.ts';
import { APP, run, tool } from './run.ts';

it('the property tests of the locks pass when they are copied into a project', async () => {
  const directory = join(APP, 'properties');
  mkdirSync(directory);
  for (const file of ['clock-drift.test.ts', 'failover.test.ts', 'deployment.ts'])
    copyFileSync(new URL(`../locks/${file}`, import.meta.url), join(directory, file));
  const args = ['run', '--root', directory, '--testTimeout', '120000'];
  // `npm test` has run them all on the sources.
  const [filter, count] = quickOrFull([['-t', 'on 1 server.*(any calls|after its TTL)'], 2], [[], 38]);
  expect(await run(directory, process.execPath, tool('vitest/vitest.mjs'), ...args, ...filter)).toMatch(
    new RegExp(`Tests +${count} passed`),
  );
});
