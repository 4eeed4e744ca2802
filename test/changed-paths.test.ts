import { expect, it } from 'vitest';
import { selectTests } from './soak/changed-paths.ts';

const SOURCE_CHECKS = ['test/docs/reference.test.ts', 'test/tidy.test.ts'];

it.each<[string, string[], boolean]>([
  ['lua/locks/acquire.lua', ['test/locks'], false],
  [
    'src/embedded/json/path.ts',
    ['test/embedded/differential', 'test/embedded/json', ...SOURCE_CHECKS],
    false,
  ],
  ['src/test-tools/race/explore.ts', ['test/test-tools/race', ...SOURCE_CHECKS], false],
  ['src/base/world.ts', ['test/', ...SOURCE_CHECKS], false],
  ['src/redlock.ts', SOURCE_CHECKS, true],
  ['test/locks/long-ttl.test.ts', ['test/locks/long-ttl.test.ts'], false],
  ['README.md', ['test/docs'], false],
  ['bench/page.ts', [], false],
])('a change to %s selects %j', (file, filters, needsPackage) => {
  expect(selectTests([file])).toEqual({ filters: filters.toSorted(), needsPackage });
});
