/** Compares the CPU time that a server spends on a function library of 3,700 lines with redis-server's. Linux only. */
import { readdirSync, readFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import { type ServerProcess, startRedis, startTidelock } from './part/server-process.ts';
import { median, printTable } from './part/table.ts';

const ROUNDS = 5;
const RELOADS = 50;
const FUNCTION_COUNT = 45;
const STEPS_PER_FUNCTION = 16;

const writeStep = (step: number): string => `  local value${step} = read(keys[1], 'field${step}')
  if value${step} > tonumber(args[1]) then
    redis.call('HSET', keys[1], 'field${step}', value${step} - 1)
    redis.call('XADD', keys[2], '*', 'event', 'step:' .. args[2])
  end`;
const writeFunction = (index: number): string => `redis.register_function('job${index}', function(keys, args)
${Array.from({ length: STEPS_PER_FUNCTION }, (_, step) => writeStep(step)).join('\n')}
end)`;
const LIBRARY = `#!lua name=jobs
local function read(key, field) return tonumber(redis.call('HGET', key, field)) or 0 end
${Array.from({ length: FUNCTION_COUNT }, (_, index) => writeFunction(index)).join('\n')}`;

/** Sums the scheduler's nanoseconds over all threads, because one load is shorter than a clock tick. */
function readCpuMs(pid: number): number {
  return readdirSync(`/proc/${pid}/task`)
    .map((thread) => Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10))
    .reduce((sum, nanoseconds) => sum + nanoseconds / 1e6, 0);
}

async function measure({ port, pid, stop }: ServerProcess) {
  const redis = new Redis(port);
  const measureLoads = async (count: number): Promise<number> => {
    const startMs = readCpuMs(pid);
    for (let i = 0; i < count; i++) await redis.function('LOAD', 'REPLACE', LIBRARY);
    return (readCpuMs(pid) - startMs) / count;
  };
  try {
    await redis.eval('return 1', 0);
    return { 'first load': await measureLoads(1), 'unchanged reload': await measureLoads(RELOADS) };
  } finally {
    redis.disconnect();
    stop();
  }
}

const rounds: Record<'ours' | 'peer', Awaited<ReturnType<typeof measure>>>[] = [];
for (let round = 0; round < ROUNDS; round++)
  rounds.push({ ours: await measure(await startTidelock()), peer: await measure(await startRedis()) });

printTable(
  'FUNCTION LOAD of 3,700 lines',
  (
    [
      ['first load', 30],
      ['unchanged reload', 1.5],
    ] as const
  ).map(([label, targetRatio]) => ({
    label,
    ours: median(rounds.map(({ ours }) => ours[label])),
    peer: median(rounds.map(({ peer }) => peer[label])),
    peerName: 'redis-server',
    unit: 'ms of CPU',
    better: 'lower',
    targetRatio,
  })),
);
