/**
 * Claim: the Lua VM is faster than the C interpreter that redis-server embeds. Twelve programs are run by Lua 5.1,
 * LuaJIT, stock fengari (5.3 with 32-bit integers, so some answers are wrong) and wasmoon (5.4), and their answers are
 * compared.
 *
 * Each time is the median of the runs after two warm-ups. For Lua 5.1 and tidelock, it is the best of three interleaved
 * rounds. tidelock runs all programs in one process, as a server would. `first` is a program's first run, including
 * compilation.
 *
 * Needs the built package (npm run build). Run: npx tsx bench/lua.ts [--runs 9] [--only sort]
 */
import { readdirSync, readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import {
  createTidelockTimer,
  LUA_EXECUTABLES,
  type Timing,
  timeFengari,
  timeNativeLua,
  timeWasmoon,
} from './part/lua-engine.ts';

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '9' }, only: { type: 'string', default: '' } },
});
const RUNS = Number(values.runs);
const DIRECTORY = new URL('./lua/', import.meta.url);
const programFilter = new RegExp(values.only);
const programs = readdirSync(DIRECTORY)
  .map((file) => ({ name: file.replace('.lua', ''), source: readFileSync(new URL(file, DIRECTORY), 'utf8') }))
  .filter(({ name }) => programFilter.test(name));

/** Every engine's ratio to Lua 5.1, for the geometric means. */
const ratiosByEngine = new Map<string, number[]>();

function formatCell(engine: string, timed: Timing | undefined, lua: Timing | undefined): string {
  if (timed === undefined || lua === undefined) return '-';
  const ratio = timed.ms / lua.ms;
  const isRight = timed.answer === lua.answer;
  if (isRight) ratiosByEngine.set(engine, [...(ratiosByEngine.get(engine) ?? []), ratio]);
  return `${ratio.toFixed(2)}${isRight ? '' : ' (wrong)'}`;
}

const ROUNDS = 3;

/** Picks the fastest round, because other load on the machine can only add time. */
function pickFastest<T extends Timing | undefined>(rounds: readonly T[]): T {
  return rounds.reduce((best, round) => ((round?.ms ?? 0) < (best?.ms ?? 0) ? round : best));
}

const ENGINES = ['tidelock', 'luajit', 'fengari', 'wasmoon'] as const;
const rows: string[][] = [];
const timeTidelock = await createTidelockTimer();
for (const { name, source } of programs) {
  const rounds = Array.from({ length: ROUNDS }, () => ({
    lua: timeNativeLua(LUA_EXECUTABLES.lua, source, RUNS),
    ours: timeTidelock(source, RUNS),
  }));
  const lua = pickFastest(rounds.map((round) => round.lua));
  const mine = pickFastest(rounds.map((round) => round.ours));
  const peers = {
    tidelock: mine,
    luajit: timeNativeLua(LUA_EXECUTABLES.luajit, source, RUNS),
    fengari: timeFengari(source, 3),
    wasmoon: await timeWasmoon(source, RUNS),
  };
  rows.push([
    name,
    lua?.ms.toFixed(1) ?? '-',
    mine.ms.toFixed(1),
    (rounds[0]?.ours ?? mine).firstMs.toFixed(1),
    ...ENGINES.map((engine) => formatCell(engine, peers[engine], lua)),
    lua === undefined ? '-' : mine.ms <= lua.ms ? 'yes' : 'NO',
  ]);
}

const formatMeanRatio = (engine: string): string => {
  const all = ratiosByEngine.get(engine);
  if (all === undefined) return '-';
  return Math.exp(all.reduce((sum, ratio) => sum + Math.log(ratio), 0) / all.length).toFixed(2);
};
const tidelockMeanRatio = Number(formatMeanRatio('tidelock'));
rows.push([
  'geometric mean',
  '',
  '',
  '',
  ...ENGINES.map(formatMeanRatio),
  tidelockMeanRatio <= 0.4 ? 'yes' : 'NO',
]);
const headers = [
  'program',
  'lua5.1 ms',
  'tidelock ms',
  'first ms',
  ...ENGINES.map((name) => `${name} ×`),
  '≤ 1 (mean ≤ 0.4)',
];
const widths = headers.map((label, i) => Math.max(label.length, ...rows.map((row) => row[i]!.length)));
const formatRow = (row: readonly string[]): string =>
  row.map((text, i) => text.padEnd(widths[i]!)).join('  ');
console.log(`\nLua programs, time relative to Lua 5.1 (lower is better)\n${formatRow(headers)}`);
console.log(widths.map((width) => '-'.repeat(width)).join('  '));
for (const row of rows) console.log(formatRow(row));
