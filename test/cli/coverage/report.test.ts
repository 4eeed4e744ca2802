import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { formatLcov } from '../../../src/cli/coverage/lcov.ts';
import { formatTable } from '../../../src/cli/coverage/table.ts';
import { Engine } from '../../../src/index.ts';
import { FileCoverage } from '../../../src/script-tools/coverage/file-coverage.ts';
import { mergeLuaCoverage } from '../../../src/script-tools/coverage/istanbul.ts';
import { coverageOfFiles, fromEmbeddedScript } from '../../../src/script-tools/coverage/project-coverage.ts';
import { Project } from '../../../src/script-tools/project/project.ts';

function example(): readonly FileCoverage[] {
  const half = new FileCoverage('lua/half.lua');
  half.add({
    lines: [1, 2, 3, 5, 6, 9].map((line) => ({ line, hits: line < 3 || line === 6 ? 2 : 0 })),
    functions: [
      { name: 'f', line: 1, hits: 0 },
      { name: 'f', line: 4, hits: 1 },
    ],
    branches: [{ line: 2, hits: [2, 0] }],
  });
  const whole = new FileCoverage('lua/whole.lua');
  const once = {
    lines: [{ line: 1, hits: 1 }],
    functions: [],
    branches: [{ line: 1, hits: [1, 0] as const }],
  };
  whole.add(once);
  whole.add(once, new Map([[1, 1]]));
  return [half, whole];
}

it('the table lists uncovered lines, or the lines of uncovered branches if every line ran', () => {
  expect(formatTable(example(), { isColoured: false })).toBe(`\
---------------|---------|----------|---------|-------------------
File           | % Lines | % Branch | % Funcs | Uncovered Line #s
---------------|---------|----------|---------|-------------------
All files      |   57.14 |       50 |      50 |
 lua/half.lua  |      50 |       50 |      50 | 3-5,9
 lua/whole.lua |     100 |       50 |     100 | 1
---------------|---------|----------|---------|-------------------
`);
});

it('lcov has a record for each file', () => {
  expect(formatLcov(example().slice(0, 1)).split('\n')).toEqual([
    'TN:',
    'SF:lua/half.lua',
    'FN:1,f',
    'FN:4,f_1',
    'FNF:2',
    'FNH:1',
    'FNDA:0,f',
    'FNDA:1,f_1',
    // A function needs a line, or genhtml refuses the file.
    ...['DA:1,2', 'DA:2,2', 'DA:3,0', 'DA:4,1', 'DA:5,0', 'DA:6,2', 'DA:9,0', 'LF:7', 'LH:4'],
    ...['BRDA:2,0,0,2', 'BRDA:2,0,1,0', 'BRF:2', 'BRH:1'],
    'end_of_record',
    '',
  ]);
});

it('lcov marks a branch as reached if its line ran', () => {
  const file = new FileCoverage('lua/a.lua');
  const lines = [1, 2, 3].map((line) => ({ line, hits: 1 }));
  file.add({
    lines,
    functions: [],
    branches: [
      { line: 1, hits: [0, 1] },
      { line: 2, hits: [0, 0] },
    ],
  });
  expect(formatLcov([file]).match(/^BRDA.*/gm)).toEqual([
    'BRDA:1,0,0,0',
    'BRDA:1,0,1,1',
    'BRDA:1,1,0,0',
    'BRDA:1,1,1,0',
  ]);
});

it("Istanbul's JSON gives items on one line distinct locations, so that merging keeps them apart", () => {
  const file = new FileCoverage('a.lua');
  const functions = ['f', 'g'].map((name) => ({ name, line: 4, hits: 1 }));
  file.add({
    lines: [{ line: 4, hits: 1 }],
    functions,
    branches: [
      { line: 4, hits: [1, 0] },
      { line: 4, hits: [0, 1] },
    ],
  });
  const { fnMap = {}, branchMap = {} } =
    mergeLuaCoverage({}, [file], { root: '/', scripts: [] })[resolve('/a.lua')] ?? {};
  for (const map of [fnMap, branchMap]) {
    const places = Object.values(map).map((item) => JSON.stringify(Reflect.get(item, 'loc')));
    expect(new Set(places).size).toBe(2);
  }
});

it("Istanbul's JSON contains the hit counts", () => {
  const { s, f, b, path } =
    mergeLuaCoverage({}, example(), { root: '/home', scripts: [] })[resolve('/home/lua/half.lua')] ?? {};
  expect({ s, f, b, path }).toEqual({
    s: { 0: 2, 1: 2, 2: 0, 3: 0, 4: 2, 5: 0 },
    f: { 0: 0, 1: 1 },
    b: { 0: [2, 0] },
    path: resolve('/home/lua/half.lua'),
  });
});

it('a script line that consists of a JavaScript template placeholder does not count as uncovered', () => {
  const source = `run(\`redis.call('PING')\n  \${more}\n  \${isSlow ? 'wait()' : ''}\nreturn 1\`);`;
  const { scripts } = new Project(new Map([['a.ts', source]]), '.');
  expect(
    scripts.map((script) => [...(fromEmbeddedScript(script).lineMapsByFile.get('a.ts')?.values() ?? [])]),
  ).toEqual([[1, 4]]);
});

it.each([
  ['misses all its known lines if it never ran', false, [2, 4, 5]],
  ['misses no line if all of it ran', true, []],
])('a script that only compiles with its run-time text %s', (_, hasRun, missed) => {
  const textWith = (test: string) =>
    `\nlocal n = redis.call('INCR', KEYS[1])\n${test}\n  redis.call('DEL', KEYS[1])\nend`;
  const project = new Project(new Map([['a.ts', `redis.eval(\`${textWith(`\${test}`)}\`, 1, 'k');`]]), '.');
  const engine = new Engine({ coverage: true });
  if (hasRun) engine.call('EVAL', textWith('if n > 0 then'), 1, 'k');
  const [file] = coverageOfFiles(engine.coverage, project).files;
  expect(file?.lines.flatMap(([line, hits]) => (hits === 0 ? line : []))).toEqual(missed);
});
