/**
 * The sweep's Redis commands and their data, which resembles an application's: hashed IDs, fractional scores, timestamps
 * and bytes that don't compress. Each line is a row. ` ; ` separates its requests, and the peer runs those after ` | `
 * if it lacks the command. `$BLOB` is a string of ten bytes per element, and `$DUMP:KEY` is what DUMP returns for the key.
 */
import { createHash } from 'node:crypto';

export type Request = readonly (string | Buffer)[];

export interface CommandSuite {
  /** The peer's executable. */
  readonly server: string;
  readonly seed: (size: number) => readonly Request[];
  /** Requests that only tidelock understands. */
  readonly seedOurs?: (size: number) => readonly Request[];
  readonly rows: string;
}

const ELEMENTS_PER_REQUEST = 1000;
const START_MS = 1_790_000_000_000;

const digest = (seed: string, outputLength: number): Buffer =>
  createHash('shake128', { outputLength }).update(seed).digest();
const idOf = (i: number): string => `u-${(Math.imul(i, 0x9e3779b1) >>> 0).toString(16)}-${i % 97}`;
const range = (size: number): number[] => Array.from({ length: size }, (_, i) => i);
export const createBlob = (size: number, seed = 'blob'): Buffer => digest(seed, size * 10);

function fill(head: string, size: number, element: (i: number) => readonly (string | number)[]): Request[] {
  return range(size / ELEMENTS_PER_REQUEST).map((part) => [
    ...head.split(' '),
    ...range(ELEMENTS_PER_REQUEST).flatMap((i) => element(part * ELEMENTS_PER_REQUEST + i).map(String)),
  ]);
}

const createOrders = (size: number): string =>
  JSON.stringify(range(size / 10).map((i) => ({ id: idOf(i), total: i / 4, tags: ['new', 'paid'] })));
const createVector = (i: number): string[] => [...digest(`vector ${i}`, 32)].map((byte) => `${byte - 128}`);

const LIBRARY = `#!lua name=sweep
redis.register_function('top', function(keys) return redis.call('ZRANGE', keys[1], 0, 19, 'REV', 'WITHSCORES') end)`;
const [ID, OTHER_ID] = [idOf(4321), idOf(77)];

const REDIS_7: CommandSuite = {
  server: 'redis-server',
  seed: (size) => [
    ...['blob', 'monday', 'tuesday'].map((key) => ['SET', key, createBlob(size, key)]),
    ['SET', 'page', createOrders(size * 2)],
    ['SET', 'orders-text', createOrders(size)],
    ...['left', 'right'].map((key) => ['SET', key, digest(key, Math.round(Math.sqrt(size))).toString('hex')]),
    ['SETBIT', 'sparse', String(size * 80 - 1), '1'],
    ...fill('HSET profiles', size, (i) => [idOf(i), `{"visits":${i % 1000}}`]),
    ...fill('RPUSH jobs', size, (i) => [idOf(i)]),
    ...fill('SADD online', size, (i) => [idOf(i)]),
    ...fill('SADD paying', size, (i) => [idOf(i * 3)]),
    ...fill('SADD numbers', size, (i) => [(i * 7919) % 1_000_003]),
    ...fill('ZADD scores', size, (i) => [((i * 7919) % 100_003) / 8, idOf(i)]),
    ...fill('ZADD due', size, (i) => [START_MS + i * 13, idOf(i * 3)]),
    ...fill('ZADD names', size, (i) => [0, idOf(i)]),
    ...fill('GEOADD shops', size, (i) => [13 + ((i * 613) % 9973) / 9973, 52 + (i % 1009) / 1009, idOf(i)]),
    ...fill('PFADD visitors', size, (i) => [idOf(i)]),
    ...fill('PFADD buyers', size, (i) => [idOf(i * 3)]),
    ...range(size).map((i) => ['XADD', 'events', `${START_MS + i * 13}-0`, 'user', idOf(i), 'kind', 'click']),
    ['XGROUP', 'CREATE', 'events', 'workers', '0'],
    ['XREADGROUP', 'GROUP', 'workers', 'first', 'COUNT', String(size / 2), 'STREAMS', 'events', '>'],
    ...range(size).map((i) => ['SET', `session:${idOf(i)}`, String(i), 'EX', '86400']),
    ['FUNCTION', 'LOAD', LIBRARY],
  ],
  seedOurs: (size) => [['JSON.SET', 'orders', '$', createOrders(size)]],
  rows: `
GET blob
SET copy $BLOB
GETRANGE blob 1000 50000
SETRANGE blob 5000 patch ; GET blob
SET log $BLOB ; APPEND log line ; STRLEN log
MGET session:${ID} session:${OTHER_ID} missing
INCRBYFLOAT balance 0.25
LCS left right
BITCOUNT monday
BITCOUNT monday 13 80001 BIT
BITPOS sparse 1
BITOP AND both monday tuesday
BITOP OR both monday tuesday sparse ; BITCOUNT both
BITOP NOT both monday
BITFIELD sparse INCRBY u4 #9 0 GET i64 4001
PFADD visitors ${ID} ${OTHER_ID}
PFCOUNT visitors buyers
PFMERGE everyone visitors buyers
HGETALL profiles
HKEYS profiles
HMGET profiles ${ID} ${OTHER_ID}
HRANDFIELD profiles 100 WITHVALUES
HSCAN profiles 0 MATCH *-7 COUNT 500
HSET profiles guest 1 ; HDEL profiles guest
LRANGE jobs 0 -1
LRANGE jobs 5000 5099
LPOS jobs ${ID} RANK -1
LREM jobs 1 missing
LINSERT jobs AFTER ${ID} urgent ; LREM jobs 1 urgent
LMOVE jobs jobs RIGHT LEFT ; BLMOVE jobs jobs LEFT RIGHT 0
SMEMBERS online
SINTER online paying
SINTERCARD 2 online paying
SUNIONSTORE result online paying
SDIFF online paying
SRANDMEMBER online 100
SSCAN online 0 COUNT 500
SADD online guest ; SREM online guest
ZRANGE scores 0 -1 WITHSCORES
ZRANGE scores 0 99 REV WITHSCORES
ZRANGE due ${START_MS} +inf BYSCORE LIMIT 5000 50
ZRANGE names [u-a (u-b BYLEX LIMIT 0 50
ZINCRBY scores 0.5 ${ID} ; ZREVRANK scores ${ID}
ZCOUNT scores 100 9000
ZRANDMEMBER scores 100 WITHSCORES
ZRANGESTORE result scores 0 -1
ZUNIONSTORE result 2 scores due
ZINTER 2 scores paying
ZDIFFSTORE result 2 scores due
ZSCAN scores 0 COUNT 500
ZADD due 1 guest ; ZPOPMIN due
GEOSEARCH shops FROMLONLAT 13.4 52.5 BYRADIUS 5 km ASC COUNT 20 WITHDIST
GEOSEARCHSTORE result shops FROMMEMBER ${ID} BYBOX 20 20 km
GEODIST shops ${ID} ${OTHER_ID}
XRANGE events - +
XREVRANGE events + - COUNT 1
XREAD COUNT 100 STREAMS events ${START_MS + 65_000}
XINFO STREAM events
XINFO STREAM events FULL
XINFO GROUPS events
XPENDING events workers
XPENDING events workers - + 100
XAUTOCLAIM events workers second 0 0 COUNT 100
XADD feed MAXLEN ~ 5000 * user ${ID}
SCAN 0 MATCH session:*-7 COUNT 500
KEYS session:u-ab*
RANDOMKEY
EXPIRE session:${ID} 86400 ; TTL session:${ID}
COPY profiles result REPLACE
COPY jobs result REPLACE
COPY scores result REPLACE
COPY events result REPLACE
DUMP blob
DUMP page
DUMP profiles
DUMP jobs
DUMP events
RESTORE result 0 $DUMP:page REPLACE
RESTORE result 0 $DUMP:online REPLACE
RESTORE result 0 $DUMP:jobs REPLACE
RESTORE result 0 $DUMP:scores REPLACE
RESTORE result 0 $DUMP:events REPLACE
SORT numbers DESC LIMIT 0 20
SORT online BY session:* LIMIT 0 20
MEMORY USAGE profiles
MEMORY USAGE events
OBJECT ENCODING scores
WATCH balance ; MULTI ; INCR visits ; EXPIRE visits 60 ; EXEC
PUBLISH news $BLOB
EVAL return#redis.call('LRANGE',KEYS[1],0,-1) 1 jobs
EVAL return#cjson.decode(redis.call('GET',KEYS[1])) 1 page
EVAL return(redis.sha1hex(ARGV[1])) 0 $BLOB
FCALL top 1 scores
JSON.GET orders | EVAL return(cjson.encode(cjson.decode(redis.call('GET',KEYS[1])))) 1 orders-text
JSON.NUMINCRBY orders $[500].total 1 | HINCRBYFLOAT totals 500 1
HELLO 2 ; CLIENT SETNAME sweep ; SELECT 0 ; PING
INFO
CLIENT LIST
CONFIG GET max*
COMMAND INFO get set
ACL GETUSER default
SLOWLOG GET 1`,
};

const REDIS_8: CommandSuite = {
  server: 'redis-server-8.8',
  seed: (size) => [
    ...fill('HSET profiles', size, (i) => [idOf(i), i]),
    ...fill(`HEXPIRE profiles 86400 FIELDS ${ELEMENTS_PER_REQUEST}`, size, (i) => [idOf(i)]),
    ...range(size / 20).map((i) => ['VADD', 'photos', 'VALUES', '32', ...createVector(i), `photo:${i}`]),
  ],
  rows: `
HEXPIRE profiles 86400 FIELDS 1 ${ID} ; HTTL profiles FIELDS 1 ${ID}
HSETEX profiles EX 600 FIELDS 1 guest 1 ; HGETDEL profiles FIELDS 1 guest
HVALS profiles
VSIM photos ELE photo:7 COUNT 10
VADD photos VALUES 32 ${createVector(-1).join(' ')} new ; VREM photos new`,
};

export const COMMAND_SUITES: readonly CommandSuite[] = [REDIS_7, REDIS_8];
