/**
 * Measures everything in docs/performance.md and bench/README.md, and rewrites their tables. Run it on an idle machine,
 * with `npm run bench -- page`.
 * To repeat some tables only, pass their names: `npm run ts -- bench/page.ts locks restart`.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Grid } from './part/table.ts';

const PAGES = ['docs/performance.md', 'bench/README.md'];
const LOCK_LIBRARIES = '^(tidelock(, `using|/)|redlock 5|redis-semaphore)';
const AUTO_PIPELINING = ', auto-pipelining';
const RATE_TITLES = ['One at a time', '64 at once'];

interface Table {
  /** A file in bench/, and its arguments. */
  readonly command: readonly string[];
  /** Builds the table from the grids that the benchmark has printed. By default, it is the last one. */
  readonly build?: (grids: readonly Grid[]) => Grid;
}

const TABLES: Readonly<Record<string, Table>> = {
  service: { command: ['lock/service.ts'] },
  locks: { command: ['lock/single.ts', '3', LOCK_LIBRARIES, '1', 'warm|busy'], build: bestLockRates },
  saturation: { command: ['lock/saturation.ts'] },
  minority: { command: ['lock/minority.ts'] },
  restart: { command: ['lock/restart.ts'] },
  fence: { command: ['lock/fence.ts'] },
  failover: { command: ['lock/failover/wallets.ts'] },
  suite: { command: ['test-suite.ts'] },
  scripts: {
    command: ['everyday.ts', '--only', 'one line|bucket|BullMQ|JSON|struct'],
    build: (grids) =>
      columns(
        ['Warm, tidelock', 1, 1],
        ['Warm, redis-server', 1, 2],
        ['First run, tidelock', 0, 1],
        ['First run, redis-server', 0, 2],
      )(grids).map((row, index) => row.map((cell, column) => (index * column === 0 ? cell : asTime(cell)))),
  },
  mock: { command: ['in-process.ts'], build: comparison(/compare|bucket|GET|SET/) },
  server: {
    command: ['server.ts', '--only', '[16] SET$|LRANGE|ZPOPMIN|small|bucket'],
    build: (grids) => {
      const cpu = comparison(/CPU$/)(grids);
      return comparison(/(?<!CPU)$/)(grids).map((row, index) => [
        ...row,
        index === 0 ? 'CPU per request' : cpu[index]!.at(-1)!,
      ]);
    },
  },
  memory: { command: ['memory.ts'], build: comparison(/./) },
};

/** Joins columns of grids that have the same rows. */
function columns(...wanted: readonly (readonly [title: string, grid: number, column: number])[]) {
  return (grids: readonly Grid[]): Grid => [
    ['', ...wanted.map(([title]) => title)],
    ...grids[0]!
      .slice(1)
      .map(([label], row) => [label!, ...wanted.map(([, grid, column]) => grids[grid]![row + 1]![column]!)]),
  ];
}

/** Returns a row for each workload. Each peer gets the better of its rates with and without auto-pipelining. */
function bestLockRates(grids: readonly Grid[]): Grid {
  const grid = columns(...grids.map((_, at) => [RATE_TITLES[at]!, at, 1] as const))(grids);
  const parseRate = (cell: string) => Number(cell.replaceAll(',', ''));
  const best = grid
    .filter(([label]) => !label!.endsWith(AUTO_PIPELINING))
    .map(([label, ...rates]) => {
      const others = grid.find(([other]) => other === label + AUTO_PIPELINING)?.slice(1) ?? rates;
      return [
        label!,
        ...rates.map((rate, at) => (parseRate(others[at]!) > parseRate(rate) ? others[at]! : rate)),
      ];
    });
  return best[0]!.map((_, column) => best.map((row) => row[column]!));
}

/** Gives a printed number of microseconds, such as `54 k`, its own unit. */
function asTime(figure: string): string {
  const micros = Number.parseFloat(figure.replace(',', '')) * (figure.endsWith('k') ? 1_000 : 1);
  const [value, unit] = micros < 1_000 ? [micros, 'µs'] : [micros / 1_000, 'ms'];
  return `${Number(value.toPrecision(2))} ${unit}`;
}

/** Selects the rows of `printTable` whose label or peer matches. */
function comparison(pattern: RegExp) {
  return (grids: readonly Grid[]): Grid => {
    const rows = grids.at(-1)!.slice(1);
    const wanted = rows.filter(([label, , , , peer]) => pattern.test(`${peer} ${label}`));
    return [
      ['', 'tidelock', wanted[0]![4]!, 'Ratio'],
      ...wanted.map(([label, ours, peer, unit, , ratio]) => [
        label!,
        `${ours} ${unit}`,
        `${peer} ${unit}`,
        ratio!,
      ]),
    ];
  };
}

function measure({ command: [file, ...args], build = (grids) => grids.at(-1)! }: Table): Grid {
  const directory = mkdtempSync(join(tmpdir(), 'tidelock-bench-'));
  const env = { ...process.env, BENCH_GRIDS: join(directory, 'grids.jsonl') };
  try {
    execFileSync(process.execPath, [...process.execArgv, `bench/${file}`, ...args], {
      env,
      stdio: 'inherit',
    });
    const lines = readFileSync(env.BENCH_GRIDS, 'utf8').trimEnd().split('\n');
    return build(lines.map((line) => JSON.parse(line)));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function writeTable(name: string, [head = [], ...rows]: Grid): void {
  const lines = [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |\n`);
  const place = new RegExp(`(<!-- table: ${name} -->\\n\\n)(\\|.*\\n)+`);
  const page = PAGES.find((path) => place.test(readFileSync(path, 'utf8')));
  if (page === undefined) throw new Error(`No page has a table named ${name}`);
  writeFileSync(
    page,
    readFileSync(page, 'utf8').replace(place, (_, marker) => marker + lines.join('')),
  );
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(TABLES);
for (const name of names) {
  const table = TABLES[name];
  if (table === undefined)
    throw new Error(`There is no table ${name}. Use ${Object.keys(TABLES).join(', ')}.`);
  writeTable(name, measure(table));
}
