/** test/package checks the reports of the real runners. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RunnerCoverage } from '../../src/test-runners/runner-coverage.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';

it("shares the directory of tidelock coverage, and doesn't empty it between two runs", () => {
  const directory = createTemporaryDirectory();
  writeFileSync(join(directory, 'counts.json'), '{}');
  const environment = { TIDELOCK_COVERAGE: directory };
  new RunnerCoverage(environment).reset();
  expect(environment).toEqual({ TIDELOCK_COVERAGE: directory });
  expect(readdirSync(directory)).toEqual(['counts.json']);
});
