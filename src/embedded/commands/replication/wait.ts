/** WAIT and WAITAOF: block until a connection's writes have reached replicas or the AOF. */
import {
  NOT_POSITIVE,
  TIMEOUT_NEGATIVE,
  TIMEOUT_NOT_INTEGER,
  TIMEOUT_TOO_LARGE,
} from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { rewordForProduct } from '../../compat/valkey-messages.ts';
import { integerArg } from '../../core/command/argument.ts';
import { AOF_DISABLED } from '../../core/port/aof-sync.ts';
import { command } from '../../core/run/handler.ts';

const WAIT_ON_REPLICA = new ErrorReply(
  'ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated.',
);

export const wait = command(
  {
    name: 'wait',
    summary:
      'Blocks until replicas have acknowledged the writes of this connection, and returns how many did.',
    since: '3.0.0',
    group: 'generic',
    complexity: 'O(1)',
    arity: 3,
    flags: 'noscript',
    acl: 'slow connection',
    tips: ['request_policy:all_shards', 'response_policy:agg_min'],
    syntax: 'numreplicas timeout<integer>',
  },
  ({ server, session }, argv) => {
    if (server.replication.ifCreated?.isReplica === true)
      throw rewordForProduct(server.compat, WAIT_ON_REPLICA);
    const replicas = integerArg(argv[1]);
    const timeoutMs = integerArg(argv[2], TIMEOUT_NOT_INTEGER);
    if (timeoutMs < 0) throw TIMEOUT_NEGATIVE;
    if (server.compat.limitsTimeouts && timeoutMs + server.keyspace.nowMs() >= 2 ** 63)
      throw TIMEOUT_TOO_LARGE;
    return server.replication.get()?.replicas.wait(session, { replicas, timeoutMs }) ?? 0;
  },
);

const WAITAOF_ON_REPLICA = new ErrorReply(
  'ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just local and are not propagated.',
);
const NOT_0_OR_1 = new ErrorReply('ERR value is out of range, value must between 0 and 1');

export const waitaof = command(
  {
    name: 'waitaof',
    summary: 'Blocks until the writes of this connection are fsynced to the AOF, locally or on replicas.',
    since: '7.2.0',
    group: 'generic',
    complexity: 'O(1)',
    arity: 4,
    flags: 'blocking',
    acl: 'slow blocking connection',
    tips: ['request_policy:all_shards', 'response_policy:agg_min'],
    syntax: 'numlocal<integer> numreplicas timeout<integer>',
  },
  ({ server, session }, argv) => {
    const local = integerArg(argv[1]);
    if (local !== 0 && local !== 1) throw NOT_0_OR_1;
    const replicas = integerArg(argv[2], NOT_POSITIVE);
    if (replicas < 0) throw NOT_POSITIVE;
    const timeoutMs = integerArg(argv[3], TIMEOUT_NOT_INTEGER);
    if (timeoutMs < 0) throw TIMEOUT_NEGATIVE;
    if (timeoutMs + server.keyspace.nowMs() >= 2 ** 63) throw TIMEOUT_TOO_LARGE;
    if (server.replication.ifCreated?.isReplica === true) throw WAITAOF_ON_REPLICA;
    const isLocal = local === 1;
    if (isLocal && !server.config.appendonly) throw AOF_DISABLED;
    return server.replication.get()?.replicas.waitForAof(session, { isLocal, replicas, timeoutMs }) ?? [0, 0];
  },
);
