/** The GitHub workflows agree with the scripts in .ci that they call. */
import { expect, it } from 'vitest';
import { readProjectFile } from '../support/project-files.ts';

function extract(file: string, pattern: RegExp): string {
  const text = readProjectFile(file);
  expect(text).toMatch(pattern);
  return pattern.exec(text)?.[1] ?? '';
}

it.each([
  ['ci.yml', '.ci/run'],
  ['soak.yml', '.ci/soak'],
])('%s has a job for each group of %s', (workflow, script) => {
  const jobs = extract(`.github/workflows/${workflow}`, /group: \[(.+)\]/).split(', ');
  expect(jobs).toEqual(extract(script, /select_groups '(.+)'/).split(' '));
});

it("the soak's container has the same capabilities as CI's", () => {
  const [soak, ci] = ['soak', 'ci'].map((name) => extract(`.github/workflows/${name}.yml`, /options: (.+)/));
  expect(soak).toBe(ci);
});
