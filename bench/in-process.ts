/**
 * Claim: after a switch from ioredis-mock, scripts run many times as fast. Plain commands are slower, because they go through
 * the real ioredis. Both sides run the same awaited calls. The synchronous API is listed separately.
 * Needs the built package. Run: npm run ts -- bench/in-process.ts
 */
import { createRequire } from 'node:module';
import { Redis } from 'ioredis';
import {
  type Client,
  COMMANDS_PER_RUN,
  measureInterleavedRates,
  VALUE,
  WORKLOADS,
} from './part/client-workload.ts';
import { COMPARE_AND_DELETE, RETURN_ONE, TOKEN_BUCKET } from './part/script-source.ts';
import { measureRate, printTable, type Row } from './part/table.ts';

interface ScriptClient extends Client {
  eval(script: string, keys: number, ...args: (string | number)[]): Promise<unknown>;
}

const { Engine } = (await import(
  new URL('../dist/index.js', import.meta.url).href
)) as typeof import('tidelock');
const Mock = createRequire(import.meta.url)('ioredis-mock') as new () => ScriptClient;
const mock = new Mock();
const engine = new Engine();
const tidelockClient: ScriptClient = new Redis(engine.ioredis());

const SCRIPTS: Readonly<Record<string, (client: ScriptClient, index: number) => Promise<unknown>>> = {
  'return 1': (client) => client.eval(RETURN_ONE, 0),
  'compare-and-delete': (client) => client.eval(COMPARE_AND_DELETE, 1, 'lock', 'mine'),
  'token bucket': (client, index) => client.eval(TOKEN_BUCKET, 1, 'bucket', 100, 10, index, 1),
};
/** The mock builds a Lua state for each EVAL, so it needs far fewer calls to fill a round. */
const SCRIPT_CALLS = { ours: 2_000, mock: 100 };

const rows: Row[] = [];
function addRow(label: string, [ourRate = 0, peer = 0]: readonly number[], targetRatio: number): void {
  rows.push({
    label,
    ours: ourRate,
    peer,
    peerName: 'ioredis-mock',
    unit: '/s',
    better: 'higher',
    targetRatio,
  });
}

for (const [name, call] of Object.entries(SCRIPTS)) {
  const repeat = (client: ScriptClient, calls: number) => async () => {
    for (let index = 0; index < calls; index++) await call(client, index);
  };
  const rates = await measureInterleavedRates([
    [SCRIPT_CALLS.ours, repeat(tidelockClient, SCRIPT_CALLS.ours)],
    [SCRIPT_CALLS.mock, repeat(mock, SCRIPT_CALLS.mock)],
  ]);
  addRow(`EVAL ${name}`, rates, 50);
}
for (const { what, run } of WORKLOADS) {
  const rates = await measureInterleavedRates([
    [COMMANDS_PER_RUN, () => run(tidelockClient)],
    [COMMANDS_PER_RUN, () => run(mock)],
  ]);
  addRow(what, rates, 0.2);
}
printTable('An ioredis client on tidelock, per second of CPU time', rows);

const keys = engine.call('KEYS', 'user:*') as string[];
const tokenBucketSha = String(engine.call('SCRIPT', 'LOAD', TOKEN_BUCKET));
console.log('\nThe synchronous API, which has no counterpart in ioredis-mock, per second');
for (const [what, call] of Object.entries<(index: number) => unknown>({
  GET: (index) => engine.call('GET', keys[index % keys.length]!),
  SET: (index) => engine.call('SET', keys[index % keys.length]!, VALUE),
  'EVALSHA token bucket': (index) => engine.evalsha(tokenBucketSha, ['bucket'], [100, 10, index, 1]),
})) {
  const perSecond = measureRate(500_000, (count) => {
    for (let index = 0; index < count; index++) call(index);
  });
  console.log(`${what.padEnd(22)}${Math.round(perSecond).toLocaleString('en')}`);
}
process.exit(0);
