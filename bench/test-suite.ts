/**
 * Compares the time of a whole test suite on redis-server, with `tidelock/register`, under `tidelock exec` and on
 * js-redis-server, in Jest and Vitest. Throws if any test fails. Needs Linux, the built
 * package and the npm registry.
 *
 * Run: npm run ts -- bench/test-suite.ts [--files 40] [--rounds 3] [--workers 2] [--tarball another-build.tgz]
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import {
  cpuSecondsOfChildren,
  readProcessUsage,
  type ServerProcess,
  startRedis,
  startServerProcess,
} from './part/server-process.ts';
import { type Grid, median, printGrid } from './part/table.ts';
import {
  configFile,
  install,
  RUNNERS,
  type Runner,
  TESTS_PER_FILE,
  writeTests,
} from './test-suite/project.ts';

const { values: options } = parseArgs({
  options: {
    files: { type: 'string', default: '40' },
    rounds: { type: 'string', default: '3' },
    workers: { type: 'string', default: '2' },
    tarball: { type: 'string' },
  },
});
const [files, rounds, workers] = [readCount('files'), readCount('rounds'), readCount('workers')];

function readCount(name: 'files' | 'rounds' | 'workers'): number {
  if (/^[1-9]\d*$/.test(options[name])) return Number(options[name]);
  throw new TypeError(`--${name} must be a positive integer, not '${options[name]}'`);
}

const TIMEOUT_MS = 300_000;

const directory = mkdtempSync(join(tmpdir(), 'tidelock-test-suite-'));
process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
/** The address for `register`. Nothing listens there, so the tests can only pass if their clients are redirected. */
const UNUSED_SOCKET_PATH = join(directory, 'no-server.sock');

interface RedisSetup {
  readonly name: string;
  readonly config: keyof Runner['configs'];
  /** Starts a server before the suite is timed. */
  readonly serve?: () => Promise<ServerProcess>;
  /** Node's arguments for a command that starts the runner. */
  readonly wrapper?: readonly string[];
}

/** js-redis-server has no option for its address, and would listen on every interface. */
const LOOPBACK_ONLY_PRELOAD = `import { Server } from 'node:net';
  const { listen } = Server.prototype;
  Server.prototype.listen = function (port) { return listen.call(this, port, '127.0.0.1'); };`;

const JS_REDIS_SERVER: RedisSetup = {
  name: 'js-redis-server, already running',
  config: 'plain',
  serve: () =>
    startServerProcess(process.execPath, (port) => [
      `--import=data:text/javascript,${encodeURIComponent(LOOPBACK_ONLY_PRELOAD)}`,
      join(directory, 'node_modules/js-redis-server/dist/cli.js'),
      '--port',
      String(port),
    ]),
};

/** The first is the baseline. */
const REDIS_SETUPS: readonly RedisSetup[] = [
  { name: 'redis-server, already running', config: 'plain', serve: () => startRedis('--bind', '127.0.0.1') },
  { name: '`tidelock/register`, through the plugin or `withTidelock`', config: 'register' },
  { name: '`tidelock/register` in `setupFiles`', config: 'setupFile' },
  {
    name: '`tidelock exec`',
    config: 'plain',
    wrapper: ['node_modules/tidelock/dist/cli.js', 'exec', '--', process.execPath],
  },
  JS_REDIS_SERVER,
];

interface Times {
  readonly wallSeconds: number;
  /** The CPU time of the runner, its workers and the server. */
  readonly cpuSeconds: number;
}

/** Runs all test files, or only the ones listed. */
async function runSuite(runner: Runner, setup: RedisSetup, only: readonly string[] = []): Promise<Times> {
  const server = await setup.serve?.();
  const report = join(directory, 'report.json');
  rmSync(report, { force: true });
  const args = [
    ...(setup.wrapper ?? []),
    ...runner.args,
    `--config=${configFile(runner, setup.config)}`,
    `--maxWorkers=${workers}`,
    `--outputFile=${report}`,
    ...only,
  ];
  const env = { ...process.env, REDIS_URL: server ? `redis://127.0.0.1:${server.port}` : UNUSED_SOCKET_PATH };
  const cpuSeconds = (): number =>
    cpuSecondsOfChildren() + (server ? readProcessUsage(server.pid).cpuSeconds : 0);
  const [cpuBefore, startedAtMs] = [cpuSeconds(), performance.now()];
  const run = spawnSync(process.execPath, args, {
    cwd: directory,
    env,
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
  });
  const times = {
    wallSeconds: (performance.now() - startedAtMs) / 1000,
    cpuSeconds: cpuSeconds() - cpuBefore,
  };
  server?.stop();

  const expected = (only.length || files) * TESTS_PER_FILE;
  const results = readReport(report);
  if (run.status === 0 && results.passed === expected) return times;
  throw new Error(
    `${runner.name} with ${setup.name} passed ${results.passed} of ${expected} tests, and exited with ` +
      `${run.error?.message ?? run.status ?? run.signal}.\n${run.stderr}\n${results.failures}`,
  );
}

/** Reads a runner's JSON report. Jest and Vitest use the same format. */
function readReport(path: string): { readonly passed: number; readonly failures: string } {
  if (!existsSync(path)) return { passed: 0, failures: 'The runner wrote no report.' };
  const { numPassedTests, testResults } = JSON.parse(readFileSync(path, 'utf8'));
  const failed = testResults.find(({ status }: { readonly status: string }) => status === 'failed');
  return { passed: numPassedTests, failures: JSON.stringify(failed, undefined, 2) ?? '' };
}

/** Returns the table's rows for one runner. */
async function measure(runner: Runner): Promise<Grid> {
  writeTests(directory, runner, files);
  const setups = REDIS_SETUPS.filter(({ config }) => config in runner.configs);
  // Warm up the caches. Jest has one for each configuration, so the first setup that uses it runs every file.
  for (const setup of setups) {
    const isFirst = setup === setups.find(({ config }) => config === setup.config);
    await runSuite(runner, setup, isFirst ? [] : ['shop-1.test']);
  }
  const results = setups.map((setup) => ({ setup, runs: [] as Times[] }));
  for (let round = 0; round < rounds; round++) {
    const first = round % results.length;
    for (const { setup, runs } of [...results.slice(first), ...results.slice(0, first)]) {
      const times = await runSuite(runner, setup);
      runs.push(times);
      console.error(`${runner.name}, ${setup.name}: ${times.wallSeconds.toFixed(1)} s`);
    }
  }
  const medianOf = (runs: readonly Times[], time: keyof Times): number =>
    median(runs.map((run) => run[time]));
  return results.map(({ setup, runs }) => {
    const cells = (['wallSeconds', 'cpuSeconds'] as const).flatMap((time) => [
      `${medianOf(runs, time).toFixed(1)} s`,
      (medianOf(runs, time) / medianOf(results[0]?.runs ?? [], time)).toFixed(2),
    ]);
    return [runner.name, setup.name, ...cells];
  });
}

install(directory, options.tarball && resolve(options.tarball));
const rows: (readonly string[])[] = [];
for (const runner of RUNNERS) rows.push(...(await measure(runner)));

printGrid(`${files} files, ${workers} workers, Node ${process.versions.node}, median of ${rounds} rounds`, [
  ['Runner', 'Server', 'Wall time', 'Ratio', 'CPU time', 'Ratio'],
  ...rows,
]);
