/** The page on other libraries' bugs uses the IDs and the figures of `npm run lab -- defects`. */
import { expect, it } from 'vitest';
import { DEFECTS } from '../support/lab/defect.ts';
import { readProjectFile } from '../support/project-files.ts';

const rows = [...readProjectFile('docs/articles/lock-library-bugs.md').matchAll(/^\| (\w*) \|.*\((\d.*)$/gm)];
const runsById = new Map(
  rows.map(([row, id]) => [id, row.match(/\d+(?= to \d+ runs\)| runs?\))/g)?.map(Number)]),
);

it('gives a number of runs for exactly the bugs that the command finds', () => {
  expect([...runsById.keys()].toSorted()).toEqual(DEFECTS.map(({ name }) => name).toSorted());
});

it.each(DEFECTS)(
  '$name has the lowest and the highest number of runs that its libraries need',
  ({ name, knownSeed }) => {
    const range = (runs: readonly number[] = []) => [Math.min(...runs), Math.max(...runs)];
    expect(range(runsById.get(name))).toEqual(range(knownSeed));
  },
);
