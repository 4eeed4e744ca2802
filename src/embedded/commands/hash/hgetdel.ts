/** HGETDEL (Redis 8): returns fields of a hash and deletes them. */
import { keyAt } from '../../core/command/key-spec.ts';
import { command } from '../../core/run/handler.ts';
import { fieldsArg, lookUpAndParse } from './field-list.ts';
import { lookUpHashForWrite } from './write.ts';

export const hgetdel = command(
  {
    name: 'hgetdel',
    group: 'hash',
    since: '8.0.0',
    valkeySince: '9.1.0',
    summary: 'Returns the values of hash fields and deletes the fields.',
    arity: -5,
    complexity: 'O(N) where N is the number of fields given.',
    flags: 'write fast',
    acl: 'write hash fast',
    keys: [keyAt(1, 'RW ACCESS DELETE')],
    syntax: 'key FIELDS fields(numfields<integer> field ...)',
  },
  (ctx, argv) => {
    const { hash, request: fields } = lookUpAndParse(
      ctx,
      () => lookUpHashForWrite(ctx, argv[1], argv),
      () => fieldsArg(ctx, argv, 2),
    );
    if (hash === undefined) return fields.map(() => null);
    const values = fields.map((field) => {
      const value = hash.get(field) ?? null;
      hash.delete(field);
      return value;
    });
    const deleted = fields.filter((_, i) => values[i] !== null);
    if (deleted.length === 0) return values;
    ctx.propagateArgv(['HDEL', argv[1], ...(ctx.compat.propagatesFieldWritesAsGiven ? fields : deleted)]);
    ctx.recordFieldWrite('hdel', argv[1], deleted);
    if (hash.size === 0) ctx.deleteEmptiedKey(argv[1]);
    return values;
  },
);
