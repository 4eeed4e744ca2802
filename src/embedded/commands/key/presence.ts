/** Key commands that check, touch or remove keys: DEL, UNLINK, EXISTS, TOUCH, TYPE. */
import { bytes } from '../../../base/bytes.ts';
import { type Reply, Status } from '../../../base/reply.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt, keyRange } from '../../core/command/key-spec.ts';
import { prefetchKeys } from '../../core/command/prefetch.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { type TypeName, typeOf } from '../../keyspace/value/value.ts';

const baseSpec = {
  group: 'generic',
  since: '1.0.0',
  arity: -2,
  tips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
  syntax: 'key ...',
} as const satisfies Partial<CommandSpec>;

export const del = command(
  {
    ...baseSpec,
    name: 'del',
    summary: 'Deletes keys and returns how many existed.',
    complexity: 'O(N) where N is the number of keys',
    flags: 'write',
    acl: 'keyspace write slow',
    keys: [keyRange(1, -1, 1, 'RM DELETE')],
    reply: 'integer',
  },
  deleteKeys,
);

export const unlink = command(
  {
    ...baseSpec,
    name: 'unlink',
    cost: 'relink',
    summary: 'Deletes keys like DEL, and frees their memory later.',
    since: '4.0.0',
    complexity: 'O(N) where N is the number of keys',
    flags: 'write fast',
    acl: 'keyspace write fast',
    keys: [keyRange(1, -1, 1, 'RM DELETE')],
    reply: 'integer',
  },
  deleteKeys,
);

/** DEL and UNLINK do the same here: the garbage collector frees the memory. */
function deleteKeys(ctx: Context, argv: Argv): Reply {
  let removed = 0;
  const ahead = prefetchKeys(ctx.db, argv);
  for (let i = 1; i < argv.length; i++) {
    const key = arg(argv, i);
    if (ctx.db.delete(key)) {
      ctx.recordWrite('g', 'del', key);
      removed++;
    }
    ahead.next();
  }
  return removed;
}

export const exists = command(
  {
    ...baseSpec,
    name: 'exists',
    summary: 'Returns how many of the keys exist. A key that is given twice counts twice.',
    complexity: 'O(N) where N is the number of keys',
    flags: 'readonly fast',
    acl: 'keyspace read fast',
    keys: [keyRange(1, -1, 1, 'RO')],
    reply: 'integer',
    history: ['3.0.3 Accepts multiple keys.'],
  },
  (ctx, argv) => {
    let found = 0;
    for (let i = 1; i < argv.length; i++) if (ctx.db.lookUpNoTouch(arg(argv, i)) !== undefined) found++;
    return found;
  },
);

export const touch = command(
  {
    ...baseSpec,
    name: 'touch',
    summary: 'Resets the idle time of keys and returns how many exist.',
    since: '3.2.1',
    complexity: 'O(N) where N is the number of keys',
    flags: 'readonly fast',
    acl: 'keyspace read fast',
    keys: [keyRange(1, -1, 1, 'RO')],
    reply: 'integer',
  },
  ({ db, keyspace }, argv) => {
    // TOUCH overrides CLIENT NO-TOUCH, also inside a script or transaction.
    const { stampPolicy } = keyspace;
    keyspace.stampPolicy = keyspace.evictionStampPolicy;
    let found = 0;
    for (let i = 1; i < argv.length; i++) if (db.lookUpForRead(arg(argv, i)) !== undefined) found++;
    keyspace.stampPolicy = stampPolicy;
    return found;
  },
);

const NONE_STATUS = new Status(bytes('none'));
const STATUS_BY_TYPE: Readonly<Record<TypeName, Status>> = {
  string: new Status(bytes('string')),
  list: new Status(bytes('list')),
  set: new Status(bytes('set')),
  zset: new Status(bytes('zset')),
  hash: new Status(bytes('hash')),
  stream: new Status(bytes('stream')),
  'ReJSON-RL': new Status(bytes('ReJSON-RL')),
  vectorset: new Status(bytes('vectorset')),
};

export const type = command(
  {
    name: 'type',
    summary: 'Returns the type of the value at a key.',
    since: '1.0.0',
    group: 'generic',
    complexity: 'O(1)',
    arity: 2,
    flags: 'readonly fast',
    acl: 'keyspace read fast',
    keys: [keyAt(1, 'RO')],
    syntax: 'key',
    reply: 'status(none|string|list|set|zset|hash|stream|vectorset|ReJSON-RL)',
  },
  (ctx, argv) => {
    const value = ctx.db.lookUpNoTouch(argv[1]);
    return value === undefined ? NONE_STATUS : STATUS_BY_TYPE[typeOf(value)];
  },
);
