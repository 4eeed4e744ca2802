/**
 * Claim: our runtime executes fengari's bytecode much faster than fengari's own VM. The same programs run on an engine, on
 * unmodified fengari and on redis-server, taking turns. Needs the built package. Run: npm run bench -- vm
 */
import { createRequire } from 'node:module';
import { Redis } from 'ioredis';
import { isInstalled, startRedis } from './part/server-process.ts';
import { median, printGrid } from './part/table.ts';

const require = createRequire(import.meta.url);
const { Engine } = require('../dist/index.cjs') as typeof import('../src/index.ts');
const { lua, lauxlib, lualib, to_luastring } = require('fengari');

/** Each returns the same integer in Lua 5.1 and 5.3, and calls no command, because fengari alone has no `redis.call`. */
const PROGRAMS: Readonly<Record<string, string>> = {
  'function calls':
    'local function fib(n) if n < 2 then return n end return fib(n - 1) + fib(n - 2) end return fib(22)',
  'an array of 100,000':
    'local t, sum = {}, 0 for i = 1, 100000 do t[i] = i % 7 end for _, n in ipairs(t) do sum = sum + n end return sum',
  'string keys':
    "local t, count = {}, 0 for i = 1, 20000 do t['user:' .. i] = i end for _ in pairs(t) do count = count + 1 end return count",
  'string patterns':
    "local count = 0 for _, n in string.gmatch(string.rep('field=12,', 10000), '(%a+)=(%d+)') do count = count + #n end return count",
};

const WARM_UP_ROUNDS = 10;
const ROUNDS = 15;

/** Runs a program once, and returns its result and the milliseconds that it took. */
type Runner = () => Promise<readonly [result: unknown, ms: number]>;

function timed(run: () => unknown): Runner {
  return async () => {
    const startMs = performance.now();
    return [run(), performance.now() - startMs];
  };
}

function onFengari(source: string): Runner {
  const state = lauxlib.luaL_newstate();
  lualib.luaL_openlibs(state);
  lauxlib.luaL_loadstring(state, to_luastring(source));
  return timed(() => {
    lua.lua_settop(state, 1);
    lua.lua_pushvalue(state, 1);
    lua.lua_call(state, 0, 1);
    return lua.lua_tonumber(state, -1);
  });
}

/** Uses the time that the server reports, which excludes the round trip. */
function onRedis(client: Redis, source: string): Runner {
  return async () => {
    await client.config('RESETSTAT');
    const result = await client.eval(source, 0);
    return [
      result,
      Number(/cmdstat_eval:.*?usec=(\d+)/.exec(await client.info('commandstats'))?.[1]) / 1_000,
    ];
  };
}

async function measure(runners: readonly Runner[]): Promise<readonly number[]> {
  const times = runners.map((): number[] => []);
  const results = new Set<unknown>();
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++)
    for (const [index, run] of runners.entries()) {
      const [result, ms] = await run();
      results.add(result);
      if (round >= 0) times[index]?.push(ms);
    }
  if (results.size !== 1) throw new Error(`the results differ: ${[...results].join(', ')}`);
  return times.map(median);
}

if (isInstalled('redis-server')) {
  const server = await startRedis();
  const [client, engine] = [new Redis(server.port), new Engine()];
  const grid = [['', 'tidelock', "fengari's VM", 'redis-server', 'fengari ÷ tidelock']];
  for (const [name, source] of Object.entries(PROGRAMS)) {
    const times = await measure([
      timed(() => engine.eval(source)),
      onFengari(source),
      onRedis(client, source),
    ]);
    const ratio = times[1]! / times[0]!;
    grid.push([name, ...times.map((ms) => `${Number(ms.toPrecision(2))} ms`), `${ratio.toFixed(0)}×`]);
  }
  printGrid('One run of a warm program', grid);
  client.disconnect();
  server.stop();
} else console.log('skipped: redis-server is not installed');
