import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { buildCpuProfile } from '../../../src/cli/profile/cpu-profile.ts';
import { formatProfile, type LocatedCost } from '../../../src/cli/profile/report.ts';

const COST: LocatedCost = {
  name: 'lua/read.lua',
  source: bytes("local function read()\n  return redis.call('GET', KEYS[1])\nend\nreturn read() .. ARGV[1]"),
  functionName: undefined,
  callCount: 10,
  maxMs: 0.02,
  lines: [
    { line: 2, functionLine: 1, command: '', ms: 0.03 },
    { line: 2, functionLine: 1, command: 'GET', ms: 0.05 },
    { line: 4, functionLine: 0, command: '', ms: 0.02 },
  ],
  growths: [],
  gaps: [],
  originOf: (line) => ({ file: 'lua/read.lua', line: line + 1 }),
};

it('lists each script, and sums the lines and commands that scripts share', () => {
  expect(formatProfile([COST, { ...COST, name: 'lua/other.lua', gaps: [{ kind: 'no-time' }] }], 20)).toBe(`\
20 calls, an estimated 200 µs on redis-server. All times are estimates from counted work.

script         calls  as tested  growth         1,000  100,000  1,000,000  heaviest line
lua/other.lua     10      20 µs  unknown            -        -          -  lua/read.lua:3
lua/read.lua      10      20 µs  no collection      -        -          -  lua/read.lua:3

lua/other.lua: growth unknown. Time ran out before it was measured completely. Raise --seconds.

 total  in commands  line
160 µs       100 µs  lua/read.lua:3  return redis.call('GET', KEYS[1])
 40 µs            -  lua/read.lua:5  return read() .. ARGV[1]

 total  command
100 µs  GET
`);
});

it('the .cpuprofile nests Redis commands under Lua functions, with sample counts per line', () => {
  const { nodes, samples, timeDeltas, endTime } = JSON.parse(buildCpuProfile([COST], '/home'));
  const url = pathToFileURL('/home/lua/read.lua').href;
  expect(nodes).toMatchObject([
    { id: 1, callFrame: { functionName: '(root)' }, children: [2, 4] },
    {
      id: 2,
      callFrame: { functionName: 'lua/read.lua:2', url, lineNumber: 1 },
      hitCount: 3000,
      children: [3],
      positionTicks: [{ line: 3, ticks: 3000 }],
    },
    { id: 3, callFrame: { functionName: 'GET', url, lineNumber: 2 }, hitCount: 5000 },
    { id: 4, callFrame: { functionName: 'lua/read.lua', url, lineNumber: 0 }, hitCount: 2000 },
  ]);
  // The calls take 100 µs, so the file shows 1,000 repetitions.
  expect([samples.length, timeDeltas.length, endTime]).toEqual([10_000, 10_000, 100_000]);
});

it('the .cpuprofile keeps the path of a file that was given as an absolute path', () => {
  const cost = { ...COST, originOf: (line: number) => ({ file: '/lua/read.lua', line }) };
  const { nodes } = JSON.parse(buildCpuProfile([cost], '/home'));
  expect(nodes.at(-1).callFrame.url).toBe(pathToFileURL('/lua/read.lua').href);
});

const SWEEP = 'local function sweep(ids)\n  for _, id in ipairs(ids) do\n    while id do end\n  end\nend\n';
const LIBRARY = `#!lua name=a\n${SWEEP}redis.register_function('a', function(keys)\n  if keys[2] then sweep(keys) end\nend)
redis.register_function('b', function()\n  return 1\nend)`;

it.each<[title: string, source: string, linesRun: number[], place: string | undefined]>([
  [
    'names a loop in a branch that no call took',
    'if ARGV[1] then\n  repeat\n  until ARGV[2] end',
    [1, 3],
    'a.lua:2',
  ],
  ["names a helper's outer loop", `${SWEEP}if KEYS[2] then sweep(KEYS) end`, [5, 6], 'a.lua:2'],
  ["names a loop in a library function's helper", LIBRARY, [8, 9], 'a.lua:3'],
  ["doesn't name the loop of another function", LIBRARY, [11], undefined],
  ["doesn't name the loop of an unused helper", `${SWEEP}return 1`, [5, 6], undefined],
  ["doesn't name a loop that has run", 'for i = 1, 3 do\nend', [1, 2], undefined],
])('for a script that shows no growth, the report %s', (_, source, linesRun, place) => {
  const lines = linesRun.map((line) => ({ line, functionLine: 0, command: '', ms: 0.01 }));
  const report = formatProfile(
    [{ ...COST, source: bytes(source), lines, originOf: (line) => ({ file: 'a.lua', line }) }],
    20,
  );
  expect(/no call reached the loops? at (.*), so/.exec(report)?.[1]).toBe(place);
});

it("the note for a loop that didn't grow names the likely causes and the fix", () => {
  expect(formatProfile([{ ...COST, gaps: [{ kind: 'short-loop', line: 2 }] }], 20)).toMatch(
    /growth unknown\. .* the loop at lua\/read\.lua:3 .* a stored number, an argument or the time.* add a test/,
  );
});
