import { expect, it, onTestFinished, vi } from 'vitest';
import { warnInCi } from '../../src/test-tools/ci-warning.ts';

it.each([
  [
    'is an annotation on GitHub',
    { CI: 'true', GITHUB_ACTIONS: 'true' },
    ['::warning title=Title::50%25%0Adone\n'],
  ],
  ['goes to standard error in any other CI', { CI: 'true', GITHUB_ACTIONS: '' }, ['50%\ndone\n']],
  ['is left out elsewhere', { CI: '', GITHUB_ACTIONS: '' }, []],
])('a warning for CI %s', (_, environment, expected) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  using write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  warnInCi('50%\ndone', 'Title');
  expect(write.mock.calls.flat()).toEqual(expected);
});
