/** A script in a string must not count as covered merely because JavaScript evaluated the string. */
import { expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { type IstanbulFile, mergeLuaCoverage } from '../../../src/script-tools/coverage/istanbul.ts';
import { coverageOfFiles } from '../../../src/script-tools/coverage/project-coverage.ts';
import { Project } from '../../../src/script-tools/project/project.ts';

const BUY = `
if redis.call('EXISTS', KEYS[1]) == 1 then
  return 'sold'
end
return 'none'
`;
const SOURCE = `export const BUY = \`${BUY}\`;\nexport const PING = "return redis.call('PING')";\n`;

/** Returns the hits of each line as Istanbul computes them, after only BUY has run. */
function lineHits(statementLines: readonly number[]): Record<number, number> {
  const engine = new Engine({ coverage: true });
  engine.eval(BUY, ['a']);
  const project = new Project(new Map([['a.js', SOURCE]]), '/');
  const entries = <Value>(value: (line: number) => Value) =>
    Object.fromEntries(statementLines.map((line, i) => [i, value(line)]));
  const statementMap = entries((line) => ({ start: { line, column: 0 }, end: { line, column: 9 } }));
  const own: IstanbulFile = {
    path: '/a.js',
    statementMap,
    s: entries(() => 1),
    fnMap: {},
    f: {},
    branchMap: {},
    b: {},
  };
  const { files } = coverageOfFiles(engine.coverage, project);
  const merged = mergeLuaCoverage({ '/a.js': own }, files, { root: '/', scripts: project.scripts })['/a.js']!;
  const hits: Record<number, number> = {};
  for (const [key, { start }] of Object.entries(merged.statementMap))
    hits[start.line] = Math.max(hits[start.line] ?? 0, merged.s[key] ?? 0);
  return hits;
}

it("replaces c8's hit counts for Lua inside a JavaScript string, all of whose lines c8 counts as covered", () => {
  expect(lineHits([1, 2, 3, 4, 5, 6, 7])).toEqual({ 1: 1, 2: 1, 3: 0, 5: 1, 6: 1, 7: 0 });
});

it("adds Lua lines to Istanbul's statements, and reports a one-line script that never ran as uncovered", () => {
  expect(lineHits([1, 7])).toEqual({ 1: 1, 2: 1, 3: 0, 5: 1, 7: 0 });
});
