/** Tests the `like` option, which makes scripts fail as they would on hosted services and other servers. */
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import type { TargetName } from '../../../../src/embedded/portable/target/target-types.ts';
import { TARGETS } from '../../../../src/embedded/portable/target/targets.ts';

const OWN_KEY = "return redis.call('GET', KEYS[1] .. 'x')";
const NON_LOCAL = 'ERR Script attempted to access a non local key in a cluster node script: ';
const CROSS_SLOT = "CROSSSLOT Keys in request don't hash to the same slot";

const ROWS: readonly (readonly [TargetName, script: string, keys: number, error: string])[] = [
  ['cluster', OWN_KEY, 1, NON_LOCAL],
  ['cluster', 'return 1', 2, CROSS_SLOT],
  [
    'cluster',
    '#!lua flags=no-cluster\nreturn 1',
    1,
    "ERR Can not run script on cluster, 'no-cluster' flag is set.",
  ],
  ['memorydb', OWN_KEY, 1, NON_LOCAL],
  ['azure-managed-redis', 'return 1', 2, CROSS_SLOT],
  ['elasticache-serverless', 'return 1', 0, 'ERR Lua scripts without any input keys are not supported.'],
  [
    'elasticache',
    "redis.call('MIGRATE', '', 1, 'a', 0, 1)",
    1,
    'ElastiCache does not let scripts call MIGRATE',
  ],
  ['memorystore', "redis.call('LASTSAVE')", 1, 'Memorystore for Redis does not let scripts call LASTSAVE'],
  ['redis-cloud', "redis.call('info')", 1, 'Redis Cloud does not let scripts call INFO'],
  [
    'redis-enterprise',
    'return 1',
    2,
    'Redis Cloud refuses this: the keys in KEYS are in different hash slots',
  ],
  ['upstash', "redis.call('SELECT', 1)", 1, 'Upstash refuses this: some servers only have database 0'],
  ['dragonfly', OWN_KEY, 1, 'ERR script tried accessing undeclared key, key: ax script: '],
  ['dragonfly', 'if not redis.set_repl then error("none") end', 1, 'none'],
  ['keydb', "redis.call('LCS', KEYS[1], KEYS[1])", 1, 'KeyDB does not let scripts call LCS'],
  ['garnet', "redis.call('SORT', KEYS[1])", 1, 'Garnet does not let scripts call SORT'],
  ['kvrocks', 'redis.set_repl(redis.REPL_ALL)', 1, "attempt to call field 'set_repl' (a nil value)"],
  ['tair', OWN_KEY, 1, 'ERR bad lua script for redis cluster, all the keys that the script uses'],
  ['envoy', 'return 1', 0, 'Envoy refuses this: the script is called without keys'],
];

it.each(ROWS)(
  "an engine with like: %s, which imitates that server's restrictions, rejects the script %s with %i keys",
  (like, script, keys, error) => {
    const given = ['a', 'b'].slice(0, keys);
    expect(() => new Engine({ like }).eval(script, given, [])).toThrow(error);
    expect(() => new Engine().eval(script, given, [])).not.toThrow(error);
  },
);

it('the test cases cover every server that the like option can imitate', () => {
  expect(new Set(ROWS.map(([name]) => name))).toEqual(
    new Set(TARGETS.flatMap(({ name, aliases = [] }) => [name, ...aliases])),
  );
});

it("with like: 'dragonfly', pcall catches the undeclared-key error, and permitted scripts still run", () => {
  const engine = new Engine({ like: 'dragonfly' });
  const key = "local reply = redis.pcall('GET', 'x') return reply and reply.err or 'none'";
  expect(engine.eval(key, ['a'])).toBe('ERR script tried accessing undeclared key, key: x');
  expect(engine.eval(`--!df flags=allow-undeclared-keys\n${key}`, ['a'])).toBe('none');
  expect(engine.eval("return redis.call('SET', KEYS[1], 1)", ['a'])).toBe('OK');
  expect(engine.call('GET', 'a')).toBe('1');
});

it('the like option also applies to functions and to forks', () => {
  const engine = new Engine({ like: 'keydb' });
  engine.call('FUNCTION', 'LOAD', "#!lua name=lib\nredis.register_function('f', function() return 1 end)");
  expect(() => engine.call('FCALL', 'f', 1, 'a')).toThrow(
    'KeyDB refuses this: some servers do not support Redis functions',
  );
  expect(() => engine.fork().call('FCALL', 'f', 1, 'a')).toThrow('KeyDB');
});

it('an unknown value of the like option throws at once, with a list of the valid ones', () => {
  expect(() => new Engine({ like: 'dragonfy' as TargetName })).toThrow(
    "unknown target 'dragonfy'; did you mean dragonfly? The targets are cluster, ",
  );
});
