/** Written for the third release: members that later left the types, a project's lint settings, and the race explorer. */
import { type ClusterNode, Engine, type SentinelNode } from 'tidelock';
import { lintScript } from 'tidelock/lint';
import { type ExploreOptions, explore, RaceFound } from 'tidelock/race';
import { type EmbeddedEngine, Redlock } from 'tidelock/redlock';

const engine = new Engine();
console.log(engine.core.config.maxmemory); // 0
export const inner = (node: ClusterNode, sentinel: SentinelNode) => [node.local?.state, sentinel.monitor];

const wrapped: EmbeddedEngine = {
  core: engine.core,
  eval: engine.eval.bind(engine),
  evalsha: engine.evalsha.bind(engine),
};
const locks = new Redlock([wrapped]);
console.log(await locks.using('report', () => 'held')); // held
await locks.close();

const found = lintScript("return redis.call('HGET', KEYS[1], 'n') + 1", {
  rules: { 'missing-key': 'error' },
});
console.log(found.map(({ severity, rule }) => `${severity} ${rule}`).join()); // error missing-key

const addOne = async (redis: {
  get(key: string): Promise<string | null>;
  set(key: string, value: number): Promise<unknown>;
}) => {
  await redis.set('total', Number(await redis.get('total')) + 1);
};
const race = await explore({ clients: [addOne, addOne] }).catch((error: unknown) => error);
console.log(race instanceof RaceFound); // true
const again = await explore({ clients: [addOne, addOne], order: 'abba' }).catch((error: unknown) => error);
console.log(again instanceof RaceFound); // true

const lua = "return redis.call('DECR', KEYS[1])";
const take: ExploreOptions['clients'][number] = (redis) => {
  redis.defineCommand('take', { lua, numberOfKeys: 1 });
  return redis.take('seats');
};
console.log((await explore({ clients: [take, take] })).isComplete); // true
export const inline = () => explore({ clients: [(redis) => redis.take('seats')] });
