/** Written for the second release: tools for scripts, clients without a server, and what the lab has got. */
import fc from 'fast-check';
import { Engine } from 'tidelock';
import { Redis, servers } from 'tidelock/ioredis';
import { type Plan, planner, planOf, SPACE, type SpaceChanges } from 'tidelock/lab';
import { type Finding, type LintOptions, lintScript, RULES, type RuleName } from 'tidelock/lint';
import { createClient } from 'tidelock/redis';
import { type ClientScript, defineScript, type ScriptDefinition } from 'tidelock/scripts';

const options: LintOptions = { target: 'redis7.2', globals: ['config'] };
const findings: readonly Finding[] = lintScript('x = 1', options);
const rule: RuleName | undefined = findings[0]?.rule;
console.log(rule, rule !== undefined && RULES[rule].severity); // global-write error

const definition: ScriptDefinition = {
  name: 'take',
  keys: 1,
  source: "return redis.call('DECRBY', KEYS[1], ARGV[1])",
};
const take: ClientScript<[stock: string, count: number], number> = defineScript(definition);
const engine = new Engine();
const redis = new Redis(engine.ioredis());
const pipeline = redis.pipeline();
take.addTo(pipeline, 'stock', 3);
console.log(await pipeline.exec(), await take(engine, 'stock', 2)); // [ [ null, -3 ] ] -5

const client = await createClient({ url: 'redis://cache:6380' }).connect();
await client.set('greeting', 'hello');
console.log(await new Redis('redis://cache:6380').get('greeting')); // hello
console.log(servers.at('redis://cache:6380').call('DBSIZE')); // 1
servers.reset();

const plan: Plan = planOf({ topology: 'sentinel', workload: { callers: 2, nests: 0.3 } });
const callers: number = planOf().workload.callers;
const changes: SpaceChanges = { topologies: ['single', 'sentinel'], callers: [callers, 3] };
const drawn = planner(fc, changes)(1).workload;
console.log(plan.topology, callers, drawn.callers + drawn.joins > 0, SPACE.callers); // sentinel 1 true [ 1 ]
process.exit();
