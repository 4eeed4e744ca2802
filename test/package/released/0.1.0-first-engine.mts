/** Written for the first release: the embedded engine. */
import { Redis } from 'ioredis';
import {
  type CallReply,
  type Clock,
  CommandError,
  type CommandName,
  type Compat,
  type Effect,
  Engine,
  type EngineOptions,
  type ListenOptions,
  type Plain,
  type Replies,
  type ScriptLimits,
  type ScriptOptions,
  type Server,
  type Snapshot,
  type SocketlessOptions,
  type Word,
} from 'tidelock';

const compat: Partial<Compat> = { keptEvalScripts: 100 };
const options: EngineOptions = { clock: 'manual', startMs: 1_000, databases: 2, compat };
const engine = new Engine(options);
const clock: Clock = engine.clock;

const groups: (readonly Effect[])[] = [];
const forget: () => void = engine.on('effect', (group) => void groups.push(group));
engine.call('SET', 'stock', 5);
forget();
console.log(groups.flat().map(({ argv }) => argv.join(' '))); // [ 'SET stock 5' ]

const source = `if tonumber(redis.call('GET', KEYS[1])) >= tonumber(ARGV[1]) then
  return redis.call('DECRBY', KEYS[1], ARGV[1])
end
return redis.error_reply('SOLD_OUT only ' .. redis.call('GET', KEYS[1]) .. ' left')`;
const limits: ScriptLimits = { timeoutMs: 5_000 };
const words: readonly Word[] = [3];
console.log(engine.eval(source, ['stock'], words, limits)); // 2
const sha1 = engine.call('SCRIPT', 'LOAD', source) as string;
try {
  engine.evalsha(sha1, ['stock'], words);
} catch (error) {
  console.log(error instanceof CommandError && [error.code, error.message]); // [ 'SOLD_OUT', 'SOLD_OUT only 2 left' ]
}
const later: ScriptOptions = { signal: AbortSignal.timeout(60_000) };
const reply: Plain<string> = await engine.evalAsync("return {1, 'two', false}", [], [], later);
console.log(reply); // [ 1, 'two', null ]

engine.call('HSET', 'user', 'name', 'alice');
const user: Replies['HGETALL'] = engine.call('HGETALL', 'user');
const name: CommandName = 'HLEN';
const length: CallReply<'HLEN'> = engine.call(name as 'HLEN', 'user');
console.log(user.name, length, engine.callBuffer('HGET', 'user', 'name')); // alice 1 <Buffer 61 6c 69 63 65>

const snapshot: Snapshot = engine.snapshot();
const copy: Engine = engine.fork();
engine.call('PEXPIRE', 'user', 100);
clock.advance(101);
console.log(clock.nowMs(), engine.call('EXISTS', 'user'), copy.call('EXISTS', 'user')); // 1101 0 1
engine.restore(snapshot);
console.log(engine.call('HGET', 'user', 'name')); // alice

const inProcess: SocketlessOptions = engine.ioredis();
const redis = new Redis(inProcess);
const place: ListenOptions = { port: 0, host: '127.0.0.1' };
const server: Server = await engine.listen(place);
const other = new Redis(`redis://${server.address}`);
const popped = other.blpop('jobs', 1);
await redis.duplicate().lpush('jobs', 'first');
console.log(await popped); // [ 'jobs', 'first' ]
await server.close();
await engine.close();
process.exit();
