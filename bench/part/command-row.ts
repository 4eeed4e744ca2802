/**
 * The rows of the command benchmark, and their data. Each row is one line: a request, or several separated by ` ; ` if
 * one alone would use up the data. `dump:KEY` is a placeholder for what DUMP returns for the key.
 */

/**
 * Commands that aren't benchmarked, because they need another server, another kind of session or files, or they end the
 * process.
 */
export const UNBENCHMARKED_COMMANDS = new Set(
  `asking auth bgrewriteaof bgsave cluster failover migrate module monitor pfselftest psubscribe psync punsubscribe quit readonly
  readwrite replconf replicaof reset restore-asking save shutdown slaveof ssubscribe subscribe sunsubscribe sync
  unsubscribe`.split(/\s+/),
);

/**
 * The number of arguments in one request that fills a key. It is divisible by the element sizes of one, two and three
 * arguments.
 */
const ARGUMENTS_PER_REQUEST = 6000;

const LIBRARY = `#!lua name=lib
redis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}`;

/**
 * Returns requests that create a value of each type with `size` elements or bytes, a second one to combine it with, and
 * `size` keys.
 */
export function createSeedRequests(size: number): string[][] {
  const numbers = Array.from({ length: size }, (_, i) => i);
  const filled = (
    command: string,
    key: string,
    element: (i: number) => readonly (string | number)[],
  ): string[][] => {
    const args = numbers.flatMap(element).map(String);
    const requests: string[][] = [];
    for (let i = 0; i < args.length; i += ARGUMENTS_PER_REQUEST)
      requests.push([command, key, ...args.slice(i, i + ARGUMENTS_PER_REQUEST)]);
    return requests;
  };
  const digits = String(size).length;
  return [
    ...filled('HSET', 'hash', (i) => [`field:${i}`, `value ${i}`]),
    ...filled('RPUSH', 'list', (i) => [`item ${i}`]),
    ...filled('SADD', 'set', (i) => [`m${i}`]),
    ...filled('SADD', 'set2', (i) => [`m${i * 2}`]),
    ...filled('SADD', 'integers', (i) => [i * 3]),
    ...filled('ZADD', 'zset', (i) => [(i * 7919) % size, `m${i}`]),
    ...filled('ZADD', 'zset2', (i) => [i, `m${i * 2}`]),
    ...filled('ZADD', 'words', (i) => [0, `m${String(i).padStart(digits, '0')}`]),
    ...filled('GEOADD', 'geo', (i) => [
      ((i * 37) % 3600) / 10 - 180,
      ((i * 17) % 1600) / 10 - 80,
      `place:${i}`,
    ]),
    ...filled('PFADD', 'hll', (i) => [`e${i}`]),
    ...filled('PFADD', 'hll2', (i) => [`e${i * 2}`]),
    ...numbers.map((i) => ['XADD', 'stream', `${i + 1}-0`, 'sensor', String(i), 'temperature', '21.5']),
    ['XGROUP', 'CREATE', 'stream', 'group', '0'],
    ['XREADGROUP', 'GROUP', 'group', 'one', 'COUNT', String(size), 'STREAMS', 'stream', '>'],
    ['SET', 'string', 'x'.repeat(size)],
    ['SET', 'string2', 'xy'.repeat(size / 2)],
    ['SETBIT', 'bits', String(size * 8 - 1), '1'],
    ...numbers.map((i) => ['SET', `key:${i}`, String(i), 'EX', '100000']),
    ['FUNCTION', 'LOAD', LIBRARY],
  ];
}

/** All rows, by family. The last ones delete the data. */
export function commandRows(size: number): string[] {
  const middle = size >> 1;
  const rows = `
GET string
GET key:1
SET k v
SET k v EX 100
SETEX k 100 v
PSETEX k 100000 v
SETNX k v
GETSET k v
GETEX k EX 100
SET taken v ; GETDEL taken
INCR counter
DECR counter
INCRBY counter 5
DECRBY counter 5
INCRBYFLOAT float 0.1
APPEND appended x
STRLEN string
GETRANGE string 5 20
SUBSTR string 5 20
SETRANGE string 5 hello
MGET key:1 key:2 key:3 key:4 key:5
MSET a 1 b 2 c 3
MSETNX a 1 b 2 new 3
LCS key:1 key:22
SETBIT bits 100 1
GETBIT bits 100
BITCOUNT string
BITCOUNT bits
BITPOS bits 1 50
BITPOS string 0
BITOP AND combined string string2
BITOP XOR combined string string2
BITOP NOT combined string
BITFIELD bits GET u8 0
BITFIELD bits SET u8 0 5 INCRBY i16 100 1
BITFIELD_RO bits GET u8 0
PFADD hll e5
PFCOUNT hll
PFCOUNT hll hll2
PFMERGE merged hll hll2
PFDEBUG ENCODING hll

DEL missing
UNLINK missing
EXISTS key:1 key:2
TOUCH key:1 key:2
EXPIRE k 100
PEXPIRE k 100000
EXPIREAT k 4102444800
PEXPIREAT k 4102444800000
TTL k
PTTL k
EXPIRETIME k
PEXPIRETIME k
PERSIST k
TYPE hash
RENAME k k
RENAMENX key:1 key:2
MOVE missing 1
COPY key:1 copied REPLACE
COPY hash copied REPLACE ; DEL copied
COPY zset copied REPLACE ; DEL copied
COPY list copied REPLACE ; UNLINK copied
OBJECT ENCODING hash
OBJECT IDLETIME hash
OBJECT REFCOUNT hash
DUMP key:1
DUMP string
DUMP hash
DUMP list
DUMP set
DUMP zset
DUMP stream
RESTORE restored 0 dump:key:1 REPLACE
RESTORE restored 0 dump:string REPLACE
RESTORE restored 0 dump:hash REPLACE
RESTORE restored 0 dump:list REPLACE
RESTORE restored 0 dump:set REPLACE
RESTORE restored 0 dump:zset REPLACE
RESTORE restored 0 dump:stream REPLACE
RANDOMKEY
DBSIZE
KEYS key:12*
SCAN 0
SCAN 0 COUNT 100
SCAN 0 MATCH key:1* COUNT 1000
SORT list ALPHA LIMIT 0 10
SORT integers LIMIT 0 10
SORT integers BY key:* GET key:* LIMIT 0 10
SORT_RO integers DESC LIMIT 0 10
SORT list ALPHA STORE sorted

HGET hash field:5
HSET hash field:5 v
HMSET hash field:5 v field:6 v
HSETNX hash field:5 v
HMGET hash field:1 field:2 field:3 field:4
HGETALL hash
HKEYS hash
HVALS hash
HLEN hash
HEXISTS hash field:5
HSTRLEN hash field:5
HINCRBY counters a 1
HINCRBYFLOAT counters b 0.5
HRANDFIELD hash
HRANDFIELD hash 10
HRANDFIELD hash -10 WITHVALUES
HSCAN hash 0
HSCAN hash 0 MATCH field:1* COUNT 1000
HSET hash new v ; HDEL hash new

SADD set new ; SREM set new
SADD few a ; SPOP few
SADD few a b c ; SPOP few 3
SISMEMBER set m5
SMISMEMBER set m1 m2 m3
SMEMBERS set
SMEMBERS integers
SCARD set
SRANDMEMBER set
SRANDMEMBER set 10
SRANDMEMBER set -10
SINTER set set2
SUNION set set2
SDIFF set set2
SINTER integers integers
SINTERCARD 2 set set2
SINTERCARD 2 set set2 LIMIT 10
SINTERSTORE combined set set2
SUNIONSTORE combined set set2
SDIFFSTORE combined set set2
SSCAN set 0
SSCAN integers 0 COUNT 100
SMOVE set set2 missing

ZADD zset 5 m${middle}
ZADD zset GT 5 m${middle}
ZINCRBY zset 1 m${middle}
ZSCORE zset m${middle}
ZMSCORE zset m1 m2 m3
ZRANK zset m${middle}
ZREVRANK zset m${middle}
ZCARD zset
ZCOUNT zset 10 ${middle}
ZLEXCOUNT words - +
ZRANGE zset 0 9
ZRANGE zset 0 9 WITHSCORES
ZRANGE zset 0 -1
ZRANGE zset ${middle} +inf BYSCORE LIMIT 0 10
ZREVRANGE zset 0 9
ZRANGEBYSCORE zset ${middle} +inf LIMIT 0 10
ZRANGEBYSCORE zset -inf +inf WITHSCORES
ZREVRANGEBYSCORE zset +inf -inf LIMIT 0 10
ZRANGEBYLEX words - + LIMIT 0 10
ZREVRANGEBYLEX words + - LIMIT 10 10
ZRANDMEMBER zset
ZRANDMEMBER zset 10
ZRANDMEMBER zset -10 WITHSCORES
ZRANGESTORE combined zset 0 9
ZRANGESTORE combined zset 0 -1
ZUNION 2 zset zset2
ZINTER 2 zset zset2
ZINTERCARD 2 zset zset2
ZDIFF 2 zset zset2
ZUNIONSTORE combined 2 zset zset2 WEIGHTS 1 2
ZINTERSTORE combined 2 zset zset2 AGGREGATE MAX
ZDIFFSTORE combined 2 zset zset2
ZSCAN zset 0
ZADD zset 5 new ; ZREM zset new
ZADD zset -1 new ; ZPOPMIN zset
ZADD zset ${size * 2} new ; ZPOPMAX zset
ZADD zset -1 new ; ZMPOP 1 zset MIN
ZADD zset -1 new ; BZPOPMIN zset 0
ZADD zset ${size * 2} new ; BZPOPMAX zset 0
ZADD zset -1 new ; BZMPOP 0 1 zset MIN
ZADD zset -7 new ; ZREMRANGEBYSCORE zset -10 -5
ZADD zset -1 new ; ZREMRANGEBYRANK zset 0 0
ZADD words 0 z ; ZREMRANGEBYLEX words (y +

LINDEX list 5
LINDEX list ${middle}
LRANGE list 0 9
LRANGE list 0 -1
LRANGE list ${middle} ${middle + 9}
LLEN list
LSET list 5 x
LSET list ${middle} x
LPOS list missing
LREM list 0 missing
RPUSH list x ; RPOP list
LPUSH list x ; LPOP list
RPUSHX list x ; LMPOP 1 list RIGHT
LPUSHX list x ; BLMPOP 0 1 list LEFT
LPUSH list x ; BLPOP list 0
RPUSH list x ; BRPOP list 0
RPOPLPUSH list list
BRPOPLPUSH list list 0
LMOVE list list LEFT RIGHT
BLMOVE list list LEFT RIGHT 0
LTRIM list 0 -1
LINSERT list BEFORE missing x

XLEN stream
XRANGE stream - + COUNT 10
XRANGE stream ${middle} + COUNT 10
XRANGE stream - +
XREVRANGE stream + - COUNT 10
XREAD COUNT 10 STREAMS stream 0
XREAD COUNT 10 STREAMS stream ${middle}
XINFO STREAM stream
XINFO STREAM stream FULL
XINFO GROUPS stream
XINFO CONSUMERS stream group
XPENDING stream group
XPENDING stream group - + 10
XPENDING stream group IDLE 1 - + 10 one
XCLAIM stream group two 0 5-0
XCLAIM stream group two 0 ${middle}-0 JUSTID
XAUTOCLAIM stream group two 0 0 COUNT 10
XREADGROUP GROUP group one COUNT 10 STREAMS stream 0
XREADGROUP GROUP group one COUNT 10 STREAMS stream >
XACK stream group ${size * 2}-0
XDEL stream ${size * 2}-0
XTRIM stream MAXLEN ${size}
XTRIM stream MINID 1
XADD events MAXLEN ~ 1000 * a 1
XADD events MAXLEN 1000 * a 1
XGROUP CREATE stream new 0 ; XGROUP DESTROY stream new
XSETID stream ${size + 5}-0

GEOADD geo 15 37 place:1
GEOPOS geo place:1 place:2
GEODIST geo place:1 place:2 km
GEOHASH geo place:1
GEOSEARCH geo FROMLONLAT 15 37 BYRADIUS 500 km ASC COUNT 10
GEOSEARCH geo FROMMEMBER place:1 BYBOX 2000 2000 km WITHDIST WITHCOORD
GEOSEARCHSTORE combined geo FROMLONLAT 15 37 BYRADIUS 500 km
GEORADIUS geo 15 37 5000 km
GEORADIUS_RO geo 15 37 500 km
GEORADIUSBYMEMBER geo place:1 500 km
GEORADIUSBYMEMBER_RO geo place:1 500 km

PUBLISH channel hello
SPUBLISH channel hello
PUBSUB CHANNELS
PUBSUB NUMSUB a
PING
ECHO hello
TIME
SELECT 0
HELLO
MULTI ; SET a 1 ; EXEC
MULTI ; DISCARD
WATCH a ; UNWATCH
EVAL return(1) 0
EVAL_RO return(1) 0
EVALSHA 930269f31393d0be681588b6ab08dccee7d6bb67 0
EVALSHA_RO 930269f31393d0be681588b6ab08dccee7d6bb67 0
FCALL one 0
FCALL_RO one 0
SCRIPT EXISTS x
FUNCTION LIST
FUNCTION STATS
FUNCTION DUMP
INFO
INFO server
INFO memory
INFO commandstats
CONFIG GET maxmemory
CONFIG GET *
CONFIG SET maxmemory-samples 5
CLIENT LIST
CLIENT INFO
CLIENT ID
CLIENT GETNAME
CLIENT SETNAME x
COMMAND
COMMAND COUNT
COMMAND INFO get
COMMAND DOCS get
COMMAND DOCS
COMMAND LIST
COMMAND LIST FILTERBY ACLCAT read
COMMAND GETKEYS MSET a 1 b 2
ACL WHOAMI
ACL LIST
ACL GETUSER default
ACL CAT
ACL CAT read
ACL USERS
ACL SETUSER reader on >secret ~a* +@read
ACL DRYRUN default get k
SLOWLOG GET
SLOWLOG LEN
LATENCY LATEST
LATENCY HISTOGRAM
MEMORY STATS
MEMORY DOCTOR
MEMORY USAGE hash
MEMORY USAGE zset SAMPLES 0
LOLWUT
ROLE
LASTSAVE
WAIT 0 0
DEBUG DIGEST-VALUE hash
DEBUG OBJECT zset
DEBUG DIGEST

GET
GET list
SET k v EX x
LPUSH string x
SWAPDB 0 0
SELECT 1 ; SET a 1 ; FLUSHDB ; SELECT 0
FLUSHALL`;
  return rows.split('\n').filter((row) => row !== '');
}
