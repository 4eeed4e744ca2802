/**
 * Fits and checks the weights that turn counted work into an estimated time (src/script-tools/profiler/work.ts). It
 * fits them to our own small scripts, and checks the committed ones on the scripts of Bull, BullMQ and bee-queue, with
 * enlarged collections. A time is the least CPU time of redis-server in several runs.
 * Run: npm run ts -- bench/script-cost.ts [fit|check] [--verbose]
 */
import { Redis } from 'ioredis';
import { bytes, toBuffer } from '../src/base/bytes.ts';
import { Engine } from '../src/embedded/engine/engine.ts';
import { setScriptObserver } from '../src/embedded/engine/script/lua-script-runner.ts';
import { GrowthMeter, rankGrowths } from '../src/script-tools/fuzzer/growth.ts';
import { estimateMsAt } from '../src/script-tools/fuzzer/growth-curve.ts';
import { applyChange } from '../src/script-tools/fuzzer/replay/change.ts';
import { describeInputs } from '../src/script-tools/fuzzer/replay/growth-input.ts';
import { ScratchEngine } from '../src/script-tools/fuzzer/replay/scratch-engine.ts';
import { estimateMs, type LineWork, NS_PER_UNIT, WORK_UNITS } from '../src/script-tools/profiler/work.ts';
import {
  CallRecorder,
  type RecordedCall,
  type ReplayableCall,
} from '../src/script-tools/recorder/call-recorder.ts';
import { Random } from '../src/vm/stdlib/random.ts';
import { COST_SCRIPTS, COST_SETUP, KEYSPACE_SCRIPTS, KEYSPACE_SETUP } from './part/cost-script.ts';
import { QUEUE_WORKLOADS } from './part/queue-workload.ts';
import { startRedis } from './part/server-process.ts';

interface Measurement {
  readonly name: string;
  readonly work: readonly LineWork[];
  readonly realMs: number;
}

const RUNS = 5;
const CHECKED_SIZES = [2000, 7000, 50_000];
const MAX_CHECKED_MS = 1000;
const MAX_STEPS = 1e9;
const FITTING_ROUNDS = 2000;

const server = await startRedis('--bind', '127.0.0.1');
const redis = new Redis(server.port, '127.0.0.1');
const scratch = new ScratchEngine(undefined, 1, { countsWork: true });
const isVerbose = process.argv.includes('--verbose');

if (!process.argv.includes('check')) {
  const measurements = [
    ...(await measureOwnScripts(COST_SETUP, COST_SCRIPTS)),
    ...(await measureOwnScripts(KEYSPACE_SETUP, KEYSPACE_SCRIPTS)),
  ];
  report('our own scripts', measurements);
  printFittedWeights(measurements);
}
if (!process.argv.includes('fit')) report('the scripts of libraries', await measureLibraries());
redis.disconnect();
server.stop();
process.exit();

/** Runs a call on both servers, starting from the data on the scratch engine. */
async function measure(name: string, call: ReplayableCall): Promise<Measurement | undefined> {
  const data = scratch.copyAllKeys();
  const { work, outcome, writtenBytes } = scratch.run(call, MAX_STEPS);
  if (outcome.kind !== 'returned') return undefined;
  const sha1 = String(await redis.script('LOAD', toBuffer(call.source)));
  const operands = [...call.keys, ...call.args].map(toBuffer);
  let realMs = Infinity;
  for (let run = 0; run < RUNS; run++) {
    if (run === 0 || writtenBytes > 0)
      await redis
        .pipeline([
          ['flushall'],
          ...data.map((key) => ['restore', toBuffer(key.name), 0, toBuffer(key.payload)]),
        ])
        .exec();
    const replies = await redis
      .multi()
      .info('cpu')
      .evalsha(sha1, call.keys.length, ...operands)
      .info('cpu')
      .exec();
    const [before, result, after] = replies ?? [];
    if (result?.[0]) throw result[0];
    realMs = Math.min(realMs, cpuMsIn(after?.[1]) - cpuMsIn(before?.[1]));
  }
  return { name, work, realMs };
}

function cpuMsIn(info: unknown): number {
  return [...String(info).matchAll(/^used_cpu_(?:sys|user):(.*)/gm)].reduce(
    (ms, [, seconds]) => ms + 1000 * Number(seconds),
    0,
  );
}

async function measureOwnScripts(
  setupSource: string,
  scripts: typeof COST_SCRIPTS,
): Promise<readonly Measurement[]> {
  const empty = { keys: [], args: [], data: [], nowMs: Date.now(), random: new Random().state };
  const setup = { ...empty, source: bytes(setupSource) };
  scratch.load(setup);
  scratch.run(setup, MAX_STEPS);
  const data = scratch.copyAllKeys();
  const measurements: Measurement[] = [];
  for (const [name, source] of Object.entries(scripts)) {
    const call = { ...empty, source: bytes(source), data };
    scratch.load(call);
    const measurement = await measure(name, call);
    if (measurement === undefined) throw new Error(`the script "${name}" failed`);
    measurements.push(measurement);
  }
  return measurements;
}

async function measureLibraries(): Promise<readonly Measurement[]> {
  const measurements: Measurement[] = [];
  const meter = new GrowthMeter();
  for (const [library, workload] of Object.entries(QUEUE_WORKLOADS)) {
    const growths = meter
      .planTrials(await recordCalls(workload))
      .flatMap((trial) => meter.measure(trial) ?? []);
    for (const { call, inputs, variant, curve } of rankGrowths(growths))
      for (const size of CHECKED_SIZES) {
        // Measure from well below 1 ms, so that a call whose estimate is too low is still checked.
        const ms = estimateMsAt(curve, size);
        if (ms < 0.1 || ms > MAX_CHECKED_MS) continue;
        const enlarged = applyChange(scratch, call, { kind: 'grown', inputs, variant, size });
        const title = /\w.{0,30}/.exec(call.source)?.[0];
        const measurement = await measure(
          `${library}, ${title}, ${describeInputs(inputs)} at ${size}`,
          enlarged,
        );
        if (measurement !== undefined && measurement.realMs > 1) measurements.push(measurement);
      }
  }
  return measurements;
}

async function recordCalls(workload: (port: number) => Promise<void>): Promise<readonly RecordedCall[]> {
  const calls: RecordedCall[] = [];
  const engine = new Engine();
  setScriptObserver(engine.core, new CallRecorder((call) => calls.push(call)).observe(engine.core));
  await workload((await engine.listen({ port: 0 })).port);
  await engine.close();
  return calls;
}

/** Prints how far the committed weights are off, after one correction for the machine's speed: the median ratio. */
function report(title: string, measurements: readonly Measurement[]): void {
  const ratioOf = ({ work, realMs }: Measurement): number =>
    realMs / work.reduce((ms, line) => ms + estimateMs(line.work), 0);
  const sorted = measurements.toSorted((a, b) => ratioOf(a) - ratioOf(b));
  const correction = ratioOf(sorted[sorted.length >> 1]!);
  const isClose = (each: Measurement): boolean => Math.abs(Math.log2(ratioOf(each) / correction)) <= 1;
  console.log(
    `${title}: ${sorted.filter(isClose).length} of ${sorted.length} calls are within a factor of two, after multiplying the estimates by ${correction.toFixed(2)}`,
  );
  for (const each of sorted.filter((each) => isVerbose || !isClose(each)))
    console.log(
      `  ${(ratioOf(each) / correction).toFixed(2)} times the estimate, ${each.realMs.toFixed(1)} ms: ${each.name}`,
    );
}

/** Minimises the squared logarithm of each ratio by gradient descent, on the logarithms of the weights. */
function printFittedWeights(measurements: readonly Measurement[]): void {
  const weights: number[] = WORK_UNITS.map((unit) => NS_PER_UNIT[unit]);
  const rows = measurements.map(({ work, realMs }) =>
    WORK_UNITS.map((unit) => work.reduce((count, line) => count + line.work[unit], 0) / (realMs * 1e6)),
  );
  for (let round = 0; round < FITTING_ROUNDS; round++)
    for (const i of weights.keys()) {
      let gradient = 0;
      for (const row of rows) {
        const ratio = row.reduce((sum, count, j) => sum + count * weights[j]!, 0);
        gradient += (Math.log(ratio) * row[i]! * weights[i]!) / ratio;
      }
      weights[i]! *= Math.exp(-gradient / rows.length);
    }
  console.log('nanoseconds for each unit: committed, and fitted on this machine');
  for (const [i, unit] of WORK_UNITS.entries())
    console.log(
      `  ${unit.padEnd(18)} ${String(NS_PER_UNIT[unit]).padStart(5)} ${weights[i]!.toPrecision(3).padStart(8)}`,
    );
}
