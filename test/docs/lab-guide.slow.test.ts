/** The lock in docs/test-tools/lab.md fails and passes the suite exactly as the page says. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { GuaranteeViolation, lockSafetySuite } from '../../src/lab.ts';
import { CHECKERS } from '../../src/test-tools/lab/check/check-run.ts';
import { LINEARIZABILITY_DESCRIPTION } from '../../src/test-tools/lab/check/linear/linearizable.ts';
import { lockIn } from '../support/lab/lock-in-type.ts';
import { runSuite } from '../support/lab/suite-outcome.ts';
import { readProjectFile } from '../support/project-files.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';

const PAGE = readProjectFile('docs/test-tools/lab.md');
const [LOCK = '', TEST = '', FIX = '', HASH_ADAPTER = ''] = [...PAGE.matchAll(/^```js\n(.*?)^```/gms)].map(
  ([, code]) => code,
);

/** Runs the page's test file against a lock, and returns the guarantees that it violates. */
async function violationsOf(lock: string): Promise<readonly string[]> {
  const directory = createTemporaryDirectory();
  writeFileSync(join(directory, 'my-lock.mjs'), lock);
  using emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const suite: typeof lockSafetySuite = (adapter, options) =>
    lockSafetySuite(adapter, { ...options, directory, seeds: 5, seconds: 100, shrinkRuns: 0 });
  const tests: (() => Promise<void>)[] = [];
  new Function('lockSafetySuite', 'describe', 'it', TEST.replace(/^import .*/gm, ''))(
    suite,
    (_: string, body: () => void) => body(),
    (_: string, body: () => Promise<void>) => tests.push(body),
  );
  expect(tests).toHaveLength(CHECKERS.length + 1);
  const violated: string[] = [];
  for (const test of tests)
    await test().catch((error: unknown) => {
      if (!(error instanceof GuaranteeViolation)) throw error;
      violated.push(error.promise);
    });
  expect(emitWarning).toHaveBeenCalledExactlyOnceWith(
    expect.stringContaining('only a TTL'),
    'TidelockWarning',
  );
  return violated;
}

it('the lock tester finds the bug in the first sample lock of its guide', async () => {
  expect(await violationsOf(LOCK)).toEqual(['exclusion', 'deadline', 'linearizable']);
});

it("the guide's sample lock passes the lock tester once the guide's fix is applied", async () => {
  expect(await violationsOf(LOCK.replace(/^.*redis\.get.*\n/m, () => FIX))).toEqual([]);
});

it("the guide's adapter for a hash finds a late heartbeat", async () => {
  const { readEntry: _, ...adapter } = lockIn('hash field', { heartbeatTtls: 1.2 });
  const { errors } = await runSuite(new Function('adapter', `${HASH_ADAPTER} return hashAdapter;`)(adapter), {
    seeds: 8,
  });
  expect(errors.exclusion).toBeInstanceOf(GuaranteeViolation);
});

it('the manual describes every guarantee with the same wording as the reports', () => {
  for (const { guarantee, description } of [
    ...CHECKERS,
    { guarantee: 'linearizable', description: LINEARIZABILITY_DESCRIPTION },
  ])
    expect(readProjectFile('docs/reference/lab-details.md')).toContain(
      `| \`${guarantee}\` | ${description} |`,
    );
});
