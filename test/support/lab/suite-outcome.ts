/** Runs `lockSafetySuite` inside a test, and collects what it reports. */
import { vi } from 'vitest';
import { type BasicLock, type LabAdapter, lockSafetySuite, type SuiteOptions } from '../../../src/lab.ts';

/** Returns the error of each test that failed, by guarantee, the warnings and the summary. No time limit applies. */
export async function runSuite(adapter: LabAdapter<BasicLock>, options: SuiteOptions) {
  using emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  using info = vi.spyOn(console, 'info').mockImplementation(() => {});
  const tests = new Map<string, () => Promise<void>>();
  lockSafetySuite(adapter, {
    seconds: Number.POSITIVE_INFINITY,
    shrinkRuns: 0,
    space: { instances: [1] },
    ...options,
    runner: { describe: (_, body) => body(), it: (title, body) => tests.set(title.split(':')[0]!, body) },
  });
  const errors: Record<string, Error> = {};
  for (const [guarantee, test] of tests) await test().catch((error: Error) => (errors[guarantee] = error));
  return {
    errors,
    warnings: emitWarning.mock.calls.map(([text]) => String(text)),
    summary: info.mock.lastCall?.[0],
  };
}
