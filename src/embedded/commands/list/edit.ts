/** List commands that change elements anywhere in the list: LSET, LINSERT, LREM, LTRIM. */
import { NO_SUCH_KEY, OUT_OF_RANGE, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { OK } from '../../../base/reply.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpListForWrite } from './pop.ts';

export const lset = command(
  {
    name: 'lset',
    summary: 'Replaces the list element at an index.',
    since: '1.0.0',
    group: 'list',
    complexity: 'O(1)',
    cost: 'list-index',
    arity: 4,
    flags: 'write denyoom',
    acl: 'write list slow',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax: 'key index element',
    reply: 'OK',
  },
  (ctx, argv) => {
    const list = lookUpListForWrite(ctx, argv[1]);
    if (list === undefined) throw NO_SUCH_KEY;
    const index = integerArg(argv[2]);
    if (!list.items.set(index < 0 ? list.length + index : index, argv[3])) throw OUT_OF_RANGE;
    ctx.recordWrite('l', 'lset', argv[1]);
    return OK;
  },
);

export const linsert = command(
  {
    name: 'linsert',
    summary: 'Inserts a list element before or after another one.',
    since: '2.2.0',
    group: 'list',
    complexity: 'O(N) where N is the length of the list.',
    cost: 'list-insert',
    arity: 5,
    flags: 'write denyoom',
    acl: 'write list slow',
    keys: [keyAt(1, 'RW INSERT')],
    syntax: 'key where(BEFORE|AFTER) pivot element',
    reply: 'integer',
  },
  (ctx, argv) => {
    const [, key, where, pivot, element] = argv;
    const after = isKeyword(where, 'AFTER');
    if (!after && !isKeyword(where, 'BEFORE')) throw SYNTAX_ERROR;
    const list = lookUpListForWrite(ctx, key);
    if (list === undefined) return 0;
    if (!list.insert(after ? 'after' : 'before', pivot, element)) return -1;
    ctx.recordWrite('l', 'linsert', key);
    return list.length;
  },
);

export const lrem = command(
  {
    name: 'lrem',
    summary: 'Removes matching elements from a list, and deletes the key if it becomes empty.',
    since: '1.0.0',
    group: 'list',
    complexity: 'O(N) where N is the length of the list.',
    cost: 'list-remove',
    arity: 4,
    flags: 'write',
    acl: 'write list slow',
    keys: [keyAt(1, 'RW DELETE')],
    syntax: 'key count element',
    reply: 'integer',
  },
  (ctx, argv) => {
    const count = integerArg(argv[2]);
    const list = lookUpListForWrite(ctx, argv[1]);
    if (list === undefined) return 0;
    const removed = list.remove(argv[3], count);
    if (removed === 0) return 0;
    ctx.recordWrite('l', 'lrem', argv[1], removed);
    if (list.length === 0) ctx.deleteEmptiedKey(argv[1]);
    return removed;
  },
);

export const ltrim = command(
  {
    name: 'ltrim',
    summary: 'Trims a list to an inclusive range of indexes.',
    since: '1.0.0',
    group: 'list',
    complexity: 'O(N) where N is the number of elements removed.',
    arity: 4,
    flags: 'write',
    acl: 'write list slow',
    keys: [keyAt(1, 'RW DELETE')],
    syntax: 'key start stop',
    reply: 'OK',
  },
  (ctx, argv) => {
    const start = integerArg(argv[2]);
    const stop = integerArg(argv[3]);
    const list = lookUpListForWrite(ctx, argv[1]);
    if (list === undefined) return OK;
    const before = list.length;
    list.items.trim(start < 0 ? before + start : start, (stop < 0 ? before + stop : stop) + 1);
    if (before === list.length && ctx.compat.ignoresNoOpTrim) {
      ctx.notify('l', 'ltrim', argv[1]);
      return OK;
    }
    // Redis counts this as a change for WATCH and publishes an event, even if nothing was removed.
    ctx.recordWrite('l', 'ltrim', argv[1], before - list.length);
    if (list.length === 0) ctx.deleteEmptiedKey(argv[1]);
    return OK;
  },
);
