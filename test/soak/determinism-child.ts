/**
 * One process of the determinism check. It takes `levels first count order`, and prints `level seed hash` for each run.
 * A level is `port`, a client package (for tidelock's locks on sockets), or a library name (for that library on its own
 * client). A topology may follow a slash, as in `redis/cluster`.
 */
import * as fc from 'fast-check';
import { LIBRARIES, libraryOf } from '../../src/test-tools/lab/adapter/library.ts';
import { hashHistory } from '../../src/test-tools/lab/history/history.ts';
import type { Topology } from '../../src/test-tools/lab/instance/deployment.ts';
import { EnginePool } from '../../src/test-tools/lab/instance/engine-pool.ts';
import type { ClientName } from '../../src/test-tools/lab/network/redis-client.ts';
import { run } from '../../src/test-tools/lab/run/run.ts';
import { planner } from '../../src/test-tools/lab/search/plan-arbitrary.ts';
import type { CompiledFiles } from '../../src/test-tools/simulation/module-graph.ts';
import { createProjectWith } from '../support/linked-project.ts';

/** Loading node-redis is a single event, which can exceed the default limit on a busy machine and so change the run. */
const EVENT_LIMIT_MS = 300_000;

const [levels = '', first = 1, count = 1, order] = process.argv.slice(2);
const pool = new EnginePool();
const compiled: CompiledFiles = new Map();
const seeds = Array.from({ length: Number(count) }, (_, index) => Number(first) + index);
if (order === 'backwards') seeds.reverse();
const ioredis5 = createProjectWith('ioredis', 'ioredis5');
process.on('exit', ioredis5.remove);

for (const name of levels.split(',')) {
  const [level = '', topology = 'single'] = name.split('/');
  const planOf = planner(fc, { rounds: 6, topologies: [topology as Topology] });
  const isLibrary = LIBRARIES.some((library) => library.name === level);
  const adapter = libraryOf(isLibrary ? level : 'tidelock').open();
  const client = 'client' in adapter ? adapter.client : (level as ClientName);
  const source =
    level === 'ioredis5' ? ({ client: 'ioredis', directory: ioredis5.directory } as const) : { client };
  const sockets = level === 'port' ? undefined : { ...source, compiled };
  for (const seed of seeds) {
    const request = { seed, plan: planOf(seed), adapter, pool, messages: true, limitMs: EVENT_LIMIT_MS };
    const history = await run({ ...request, ...(sockets !== undefined && { sockets }) });
    console.log(`${name} ${seed} ${hashHistory(history)}`);
  }
}
