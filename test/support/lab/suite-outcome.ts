/** Runs `lockSafetySuite` inside a test, and collects what it reports. */
import { vi } from 'vitest';
import { type BasicLock, type LabAdapter, lockSafetySuite, type SuiteOptions } from '../../../src/lab.ts';

type Test = (context: { skip(note: string): void }) => Promise<void>;

/**
 * Returns the error of each test that failed and the note of each skipped one, by guarantee, and the suite's output. No time
 * limit applies.
 */
export async function runSuite(
  adapter: LabAdapter<BasicLock>,
  options: SuiteOptions,
  { GITHUB_ACTIONS = '' } = {},
) {
  vi.stubEnv('CI', '').stubEnv('GITHUB_ACTIONS', GITHUB_ACTIONS);
  using _ = { [Symbol.dispose]: () => void vi.unstubAllEnvs() };
  using emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  using info = vi.spyOn(console, 'info').mockImplementation(() => {});
  const tests = new Map<string, Test>();
  lockSafetySuite(adapter, {
    seconds: Number.POSITIVE_INFINITY,
    shrinkRuns: 0,
    space: { instances: [1] },
    ...options,
    runner: { describe: (_, body) => body(), it: (title, body) => tests.set(title.split(':')[0]!, body) },
  });
  const errors: Record<string, Error> = {};
  const skipped: Record<string, string> = {};
  for (const [guarantee, test] of tests)
    await test({ skip: (note) => (skipped[guarantee] = note) }).catch(
      (error: Error) => (errors[guarantee] = error),
    );
  return {
    errors,
    skipped,
    printed: info.mock.calls.join('\n'),
    warnings: emitWarning.mock.calls.map(([text]) => String(text)),
    summary: info.mock.lastCall?.[0],
  };
}
