import { createHash } from 'node:crypto';
import { differential, sameShape, splitRequests } from '../../support/commands/differential.ts';
import { freePort } from '../../support/redis/guarded-server.ts';

/** Nothing listens on this port. */
const port = await freePort();
const replicaOfDownMaster = `REPLICAOF 127.0.0.1 ${port}`;
const write = "return redis.call('set',KEYS[1],1)";

differential('replication', [
  ['WAIT without replicas', ...splitRequests('SET k v | WAIT 0 0 | WAIT -1 0 | MULTI | WAIT 1 0 | EXEC')],
  ['WAIT validates its arguments', ...splitRequests('WAIT | WAIT a b | WAIT 1 b | WAIT 1 -1 | WAIT 1')],
  ['ROLE of a master without replicas', 'ROLE', 'ROLE x'],
  [
    'a replica rejects writes',
    'SET k v',
    replicaOfDownMaster,
    replicaOfDownMaster,
    ...splitRequests(`SET k w | GET k | DEL k | PUBLISH ch m | MULTI | GET k | SET k w | EXEC | WAIT 0 0 | FAILOVER | PING | DBSIZE
      BLPOP l 1 | SORT k STORE l | GETEX k | PFCOUNT k | FLUSHALL | REPLICAOF no one | SET k w | GET k`),
  ],
  [
    'a script cannot write on a replica',
    'SET k v',
    replicaOfDownMaster,
    { argv: ['EVAL', write, 1, 'k'] },
    { argv: ['EVAL', "return redis.pcall('set',KEYS[1],1)", 1, 'k'] },
    { argv: ['EVAL', "return redis.call('get',KEYS[1])", 1, 'k'] },
    { argv: ['EVAL', "#!lua\nreturn redis.call('get',KEYS[1])", 1, 'k'] },
    { argv: ['EVAL', "#!lua flags=no-writes\nreturn redis.call('get',KEYS[1])", 1, 'k'] },
    'REPLICAOF NO ONE',
  ],
  [
    'a disconnected replica rejects data commands with replica-serve-stale-data no',
    'SET k v',
    replicaOfDownMaster,
    'CONFIG SET replica-serve-stale-data no',
    ...splitRequests(
      'GET k | PING | ECHO x | SET k w | MULTI | GET k | EXEC | SELECT 0 | SUBSCRIBE ch | UNSUBSCRIBE ch',
    ),
    sameShape('INFO replication'),
    { argv: ['EVAL', "return redis.call('get',KEYS[1])", 1, 'k'] },
    { argv: ['EVAL', 'return 1', 0] },
    { argv: ['EVAL', '#!lua flags=no-writes\nreturn 1', 0] },
    { argv: ['EVAL', '#!lua flags=no-writes,allow-stale\nreturn 1', 0] },
    { argv: ['EVAL', "#!lua flags=no-writes,allow-stale\nreturn redis.call('get',KEYS[1])", 1, 'k'] },
    'CONFIG SET replica-serve-stale-data yes',
    'REPLICAOF NO ONE',
  ],
  [
    'a writable replica accepts writes',
    replicaOfDownMaster,
    ...splitRequests(
      'CONFIG SET replica-read-only no | SET k v | GET k | CONFIG SET replica-read-only yes | REPLICAOF NO ONE',
    ),
  ],
  [
    'a writable replica deletes an expired key when a client writes to it',
    replicaOfDownMaster,
    'CONFIG SET replica-read-only no',
    ...['a', 'b', 'c', 'd'].flatMap((key) => [`SET ${key} 5`, `PEXPIREAT ${key} 1`, `GET ${key}`]),
    ...splitRequests(
      'INCR a | GET a | TTL a | SET b 7 NX | GET b | APPEND c x | GET c | EXISTS d | SETRANGE d 1 x | STRLEN d',
    ),
    ...splitRequests(
      'SET e 5 EX 100 | TTL e | CONFIG SET replica-read-only yes | REPLICAOF NO ONE | GET a | KEYS nosuch',
    ),
  ],
  [
    'min-replicas-to-write rejects writes when there are too few replicas',
    ...splitRequests(
      'SET k v | CONFIG SET min-replicas-to-write 1 | SET k w | GET k | MULTI | SET k w | EXEC | EVAL return{} 0',
    ),
    { argv: ['EVAL', write, 1, 'k'] },
    { argv: ['EVAL', '#!lua\nreturn 1', 0] },
    'CONFIG SET min-replicas-to-write 0',
  ],
  [
    'a script is refused at queueing time if its flags allow writes, and is not cached',
    'CONFIG SET min-replicas-to-write 1',
    ...['#!lua\n', '#!lua flags=no-writes\n', '#!lua flags=nosuch\n', ''].flatMap((head) => [
      'MULTI',
      { argv: ['EVAL', `${head}return 'queued'`, 0] },
      'EXEC',
      `SCRIPT EXISTS ${createHash('sha1').update(`${head}return 'queued'`).digest('hex')}`,
    ]),
    'CONFIG SET min-replicas-to-write 0',
  ],
  [
    'a transaction that changes the state refuses its later script, but not its later commands',
    ...splitRequests('MULTI | SET k v | CONFIG SET min-replicas-to-write 1 | SET k w'),
    { argv: ['EVAL', write, 1, 'k'] },
    ...splitRequests('EXEC | GET k | CONFIG SET min-replicas-to-write 0'),
  ],
  [
    'REPLICAOF validates its arguments',
    ...splitRequests('REPLICAOF a b | REPLICAOF no two | REPLICAOF x 99999 | REPLICAOF x -1 | REPLICAOF no'),
  ],
  [
    'REPLCONF and PSYNC validate their arguments',
    ...splitRequests(
      'REPLCONF | REPLCONF a | REPLCONF a b | REPLCONF listening-port a | REPLCONF rdb-filter-only keys | PSYNC a | PSYNC a b FAILOVER | PSYNC a 1 FAILOVER',
    ),
  ],
  [
    'FAILOVER without replicas',
    ...splitRequests(`FAILOVER | FAILOVER ABORT | FAILOVER TIMEOUT 0 | FAILOVER TIMEOUT 10 | FAILOVER TO a 1 | FAILOVER TO a b
      FAILOVER TO a 1 FORCE | FAILOVER x`),
  ],
]);
