/**
 * Measures what an engine with a directory and default settings costs, beside another build of this package. Each run
 * has its own process, and the builds alternate. Needs the built package.
 * Run: npm run ts -- bench/data-directory.ts ../release/dist [--runs 5]
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { median, printGrid } from './part/table.ts';

const { values, positionals } = parseArgs({
  options: { runs: { type: 'string', default: '5' }, keys: { type: 'string' } },
  allowPositionals: true,
});
const KEY_COUNTS = [10, 1_000_000];
const WRITE_COUNT = 20_000;
const CLIENT_CONCURRENCY = 50;

type Figures = Record<string, number>;

async function measureMs(work: () => unknown): Promise<number> {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

function measureKilobytes(dir: string): number {
  const entries = readdirSync(dir, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  return entries.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0) / 1000;
}

async function measure(build: string, keyCount: number, dir: string): Promise<Figures> {
  const { Engine } = (await import(
    pathToFileURL(resolve(build, 'index.js')).href
  )) as typeof import('tidelock');
  let engine = await Engine.open({ dir, appendonly: false });
  for (let i = 0; i < keyCount; i++) engine.call('SET', `key:${i}`, `value-${i * 31}`);
  await engine.close();
  const figures: Figures = {};
  const measureRate = async (work: () => unknown) => (1000 * WRITE_COUNT) / (await measureMs(work));
  figures['open, ms'] = await measureMs(async () => (engine = await Engine.open({ dir })));
  figures['first write, ms'] = await measureMs(() => engine.call('SET', 'key:0', 'first'));
  figures['engine.call, writes/s'] = await measureRate(() => {
    for (let i = 0; i < WRITE_COUNT; i++) engine.call('SET', `key:${i % keyCount}`, 'direct');
  });
  const redis = new Redis((await engine.listen(0)).port);
  const writeInTurn = async (): Promise<void> => {
    for (let i = 0; i < WRITE_COUNT / CLIENT_CONCURRENCY; i++)
      await redis.set(`key:${i % keyCount}`, 'socket');
  };
  figures[`ioredis, ${CLIENT_CONCURRENCY} at a time, writes/s`] = await measureRate(() =>
    Promise.all(Array.from({ length: CLIENT_CONCURRENCY }, writeInTurn)),
  );
  redis.disconnect();
  figures['disk after those writes, kB'] = measureKilobytes(dir);
  figures['close, ms'] = await measureMs(() => engine.close());
  figures['disk after close, kB'] = measureKilobytes(dir);
  return figures;
}

function measureInChildProcess(build: string, keyCount: number): Figures {
  const args = [...process.execArgv, process.argv[1]!, '--keys', String(keyCount), build];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
}

function compare(other: string, keyCount: number): void {
  const runs = Array.from({ length: Number(values.runs) }, () =>
    ['dist', other].map((build) => measureInChildProcess(build, keyCount)),
  );
  const format = (figure: number) => figure.toLocaleString('en', { maximumSignificantDigits: 3 });
  const rows = Object.keys(runs[0]![0]!).map((name) => {
    const [ours = 0, theirs = 0] = [0, 1].map((side) => median(runs.map((run) => run[side]![name]!)));
    return [name, format(ours), format(theirs), `${format(ours / theirs)}×`];
  });
  printGrid(`${format(keyCount)} keys`, [['what', 'this build', 'other build', 'ratio'], ...rows]);
}

const [build] = positionals;
if (build === undefined) throw new Error('pass the directory of the other build');
if (values.keys === undefined) for (const keyCount of KEY_COUNTS) compare(build, keyCount);
else {
  const dir = mkdtempSync(join(tmpdir(), 'tidelock-bench-'));
  try {
    console.log(JSON.stringify(await measure(build, Number(values.keys), dir)));
  } finally {
    rmSync(dir, { recursive: true });
  }
}
