/** The input from which each release has written its data files and its bundle. Existing records depend on it. */
const FAR = '4102444800000';

export const WRITES: readonly (readonly [string, ...string[]])[] = [
  ['SET', 'string', 'é', 'PXAT', FAR],
  ['RPUSH', 'list', 'a', '1'],
  ['SADD', 'set', '1', '2'],
  ['HSET', 'hash', 'field', 'value'],
  ['ZADD', 'zset', '1.5', 'member'],
  ['XADD', 'stream', '1-1', 'field', 'value'],
  ['XGROUP', 'CREATE', 'stream', 'group', '0'],
  ['XREADGROUP', 'GROUP', 'group', 'consumer', 'STREAMS', 'stream', '>'],
  ['EVAL', "redis.call('INCR', KEYS[1]) return redis.call('PFADD', KEYS[2], 'a')", '2', 'count', 'sketch'],
  ['SELECT', '3'],
  ['SETBIT', 'bits', '100', '1'],
];

export const SCRIPTS: Readonly<Record<string, string>> = {
  'lock.ts':
    "export const DROP_LOCK = `local MAX_AGE = tonumber(ARGV[1]) return redis.call('EXPIRE', KEYS[1], MAX_AGE)`;\n",
  'take-token.lua':
    "-- Takes tokens.\nlocal bucket, count = KEYS[1], tonumber(ARGV[1])\nreturn redis.call('DECRBY', bucket, count)\n",
};
