import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { collectHotLines } from '../../../src/cli/profile/hot-line.ts';
import { buildCpuProfile, formatProfileTables } from '../../../src/cli/profile/report.ts';

const source = `local function read()
  return redis.call('GET', KEYS[1])
end
return read() .. ARGV[1]`;
const places = [
  { line: 2, functionLine: 1, samples: 30 },
  { line: 2, functionLine: 1, command: 'GET', samples: 50 },
  { line: 4, functionLine: 0, samples: 20 },
];
const profile = { runs: 10, ms: 1, scripts: [{ source, places }] };
const inFile = (_text: string, line: number) => ({ path: 'lua/read.lua', line: line + 1 });

it('the table lists the hottest lines and commands, summed over all processes', () => {
  expect(formatProfileTables(collectHotLines([profile, profile], inFile), 20)).toBe(`\
  time  in commands  line
80.0 %       50.0 %  lua/read.lua:3  return redis.call('GET', KEYS[1])
20.0 %        0.0 %  lua/read.lua:5  return read() .. ARGV[1]

  time  command
50.0 %  GET
`);
});

it("a script that isn't in any file is named after its first line", () => {
  const [line] = collectHotLines([profile], () => undefined);
  expect(line).toMatchObject({ path: '(local function read()…)', line: 2 });
});

it('the .cpuprofile nests Redis commands under Lua functions, with sample counts per line', () => {
  const lines = collectHotLines([profile], inFile);
  const { nodes, samples, timeDeltas, endTime } = JSON.parse(
    buildCpuProfile(lines, { root: '/home', ms: 1 }),
  );
  const url = pathToFileURL('/home/lua/read.lua').href;
  expect(nodes).toMatchObject([
    { id: 1, callFrame: { functionName: '(root)' }, children: [2, 4] },
    {
      id: 2,
      callFrame: { functionName: 'lua/read.lua:2', url, lineNumber: 1 },
      hitCount: 30,
      children: [3],
      positionTicks: [{ line: 3, ticks: 30 }],
    },
    { id: 3, callFrame: { functionName: 'GET', url, lineNumber: 2 }, hitCount: 50 },
    { id: 4, callFrame: { functionName: 'lua/read.lua', url, lineNumber: 0 }, hitCount: 20 },
  ]);
  expect([samples.length, timeDeltas.length, endTime]).toEqual([100, 100, 1000]);
});

it('the .cpuprofile keeps the path of a file that was given as an absolute path', () => {
  const lines = collectHotLines([profile], (_text, line) => ({ path: '/lua/read.lua', line }));
  const { nodes } = JSON.parse(buildCpuProfile(lines, { root: '/home', ms: 1 }));
  expect(nodes.at(-1).callFrame.url).toBe(pathToFileURL('/lua/read.lua').href);
});
