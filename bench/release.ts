/**
 * Claim: no command or Lua operation has become slower since another build of this package, such as a release. Both
 * builds alternate in one process, so that changes in the machine's speed affect both. V8's inlining varies between
 * processes by more than the tolerance, so the result is the median of several processes. Pass `dist` as the other
 * build to see the noise. Run: npm run ts -- bench/release.ts ../release/dist [--only '^Z'] [--runs 3] [--worst 30]
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { Engine as EngineType } from 'tidelock';
import { commandRows, createSeedRequests } from './part/command-row.ts';
import { OPERATIONS, type Operation } from './part/operation-row.ts';
import { median, printWorst, type Row } from './part/table.ts';

const { values, positionals } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    runs: { type: 'string', default: '3' },
    worst: { type: 'string', default: '30' },
    child: { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
const rowFilter = new RegExp(values.only, 'i');

/** Elements, or bytes, of the values that commands work on. */
const SIZE = 1000;
const ROUNDS = 15;
const ROUND_MS = 1;
/** The number of consecutive full warm-up rounds, during which our VM and V8 are still compiling. */
const WARM_ROUNDS = 30;

/** Repeats an operation `times` times. */
type Workload = (engine: EngineType, times: number) => void;
/** The values for the first and the second build. */
type Pair<Value> = readonly [Value, Value];

/** An error reply is thrown, and capturing its stack takes most of its time. */
function createCommandWorkload(row: string): Workload {
  const requests = row.split(' ; ').map((text) => text.split(' ') as [string, ...string[]]);
  return (engine, times) => {
    for (let i = 0; i < times; i++)
      for (const request of requests)
        try {
          engine.call(...request);
        } catch {}
  };
}

/**
 * Uses the same script source for any number of repetitions, because a new one would be compiled again and start in the
 * interpreter.
 */
function createScriptWorkload({ script }: Operation): Workload {
  const text = script('tonumber(ARGV[1])');
  return (engine, times) => engine.eval(text, [], [times]);
}

const workloadsByName = new Map<string, Workload>([
  ...OPERATIONS.map((row): [string, Workload] => [row.name, createScriptWorkload(row)]),
  ...commandRows(SIZE)
    .filter((row) => !row.includes('dump:'))
    .map((row): [string, Workload] => [row, createCommandWorkload(row)]),
]);
const names = [...workloadsByName.keys()].filter((name) => rowFilter.test(name));

async function loadEngine(directory: string): Promise<EngineType> {
  const { Engine } = (await import(
    pathToFileURL(join(directory, 'index.js')).href
  )) as typeof import('tidelock');
  const engine = new Engine({ compat: 'redis-7.0' });
  for (const [name, ...args] of createSeedRequests(SIZE)) engine.call(name as string, ...args);
  return engine;
}

function measureMs(work: Workload, engine: EngineType, times: number): number {
  const start = performance.now();
  work(engine, times);
  return performance.now() - start;
}

const ratioOf = ([first, second]: Pair<number>): number => first / second;

/** Returns the pair with the median ratio. */
function medianPair(pairs: readonly Pair<number>[]): Pair<number> {
  const ratio = median(pairs.map(ratioOf));
  return pairs.find((pair) => ratioOf(pair) === ratio) as Pair<number>;
}

/** Returns how many repetitions fill a round, once the work has stopped getting faster. */
function warmUp(work: Workload, engines: Pair<EngineType>): number {
  let times = 1;
  for (let full = 0; full < WARM_ROUNDS && times < 1e7; full++)
    if (Math.max(...engines.map((engine) => measureMs(work, engine, times))) < ROUND_MS) {
      times *= 2;
      full = 0;
    }
  return times;
}

/** Returns the µs per repetition. */
function measure(work: Workload, engines: Pair<EngineType>): Pair<number> {
  const times = warmUp(work, engines);
  const micros = (side: 0 | 1): number => (measureMs(work, engines[side], times) / times) * 1000;
  // Runs in both orders, because the second build finds a warmer CPU.
  const round = (): Pair<number> => {
    const before = micros(0);
    const second = micros(1) + micros(1);
    return [(before + micros(0)) / 2, second / 2];
  };
  return medianPair(Array.from({ length: ROUNDS }, round));
}

async function measureAll([first, second]: Pair<string>): Promise<Pair<number>[]> {
  const engines = [await loadEngine(first), await loadEngine(second)] as const;
  return names.map((name) => measure(workloadsByName.get(name) as Workload, engines));
}

function measureInChildProcess(directories: Pair<string>): Pair<number>[] {
  const args = [...process.execArgv, process.argv[1]!, '--child', '--only', values.only, ...directories];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
}

/**
 * Uses two processes, each of which loads a different build first, because some rows depend on where their data is in
 * memory.
 */
function measureInBothOrders([ours, other]: Pair<string>): Pair<number>[] {
  const swapped = measureInChildProcess([other, ours]);
  return measureInChildProcess([ours, other]).map(([oursFirst, otherSecond], i) => {
    const [otherFirst, oursSecond] = swapped[i]!;
    return [Math.sqrt(oursFirst * oursSecond), Math.sqrt(otherFirst * otherSecond)];
  });
}

function compare(released: string): void {
  // Node treats a copy as a separate module, even if it is a copy of `dist`.
  const other = mkdtempSync(join(tmpdir(), 'tidelock-build-'));
  try {
    cpSync(released, other, { recursive: true });
    writeFileSync(join(other, 'package.json'), '{ "type": "module" }');
    const runs = Array.from({ length: Number(values.runs) }, () => measureInBothOrders(['dist', other]));
    const rows = names.map((label, i): Row => {
      const [ours, peer] = medianPair(runs.map((run) => run[i]!));
      return { label, ours, peer, unit: 'µs', peerName: 'other build', better: 'lower', targetRatio: 1.03 };
    });
    printWorst(`Both builds in each of ${2 * runs.length} processes: the worst`, rows, Number(values.worst));
  } finally {
    rmSync(other, { recursive: true });
  }
}

const [first, second] = positionals;
if (first === undefined) throw new Error('pass the directory of the other build');
if (values.child) console.log(JSON.stringify(await measureAll([first, second as string])));
else compare(first);
