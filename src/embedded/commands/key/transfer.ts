/** Key commands that move or copy a value to another key or database: RENAME, RENAMENX, MOVE, COPY. */
import type { ByteString } from '../../../base/bytes.ts';
import { DB_OUT_OF_RANGE, NO_SUCH_KEY, OUT_OF_MEMORY, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import { int32Arg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import type { Database } from '../../keyspace/database.ts';
import { cloneValue, elementCount, typeOf, type Value } from '../../keyspace/value/value.ts';

const COPY_UNSUPPORTED = new ErrorReply('ERR not supported for this module key');
const SAME_OBJECT = new ErrorReply('ERR source and destination objects are the same');

const baseSpec = { group: 'generic', complexity: 'O(1)' } as const satisfies Partial<CommandSpec>;

export const rename = command(
  {
    ...baseSpec,
    name: 'rename',
    summary: 'Renames a key, replacing any key that has the new name.',
    since: '1.0.0',
    cost: 'relink',
    arity: 3,
    flags: 'write',
    acl: 'keyspace write slow',
    keys: [keyAt(1, 'RW ACCESS DELETE'), keyAt(2, 'OW UPDATE')],
    syntax: 'key newkey@1',
    reply: 'OK',
  },
  (ctx, argv) => {
    const [, key, newKey] = argv;
    const value = ctx.db.lookUpForWrite(key);
    if (value === undefined) throw NO_SUCH_KEY;
    if (key !== newKey) renameTo(ctx, key, newKey, value);
    return OK;
  },
);

export const renamenx = command(
  {
    ...baseSpec,
    name: 'renamenx',
    summary: 'Renames a key, unless the new name already exists.',
    since: '1.0.0',
    cost: 'relink',
    arity: 3,
    flags: 'write fast',
    acl: 'keyspace write fast',
    keys: [keyAt(1, 'RW ACCESS DELETE'), keyAt(2, 'OW INSERT')],
    syntax: 'key newkey@1',
    reply: 'integer',
    history: ['3.2.0 The old and new names can be the same.'],
  },
  (ctx, argv) => {
    const [, key, newKey] = argv;
    const value = ctx.db.lookUpForWrite(key);
    if (value === undefined) throw NO_SUCH_KEY;
    if (key === newKey || ctx.db.lookUpForWrite(newKey) !== undefined) return 0;
    renameTo(ctx, key, newKey, value);
    return 1;
  },
);

function renameTo(ctx: Context, key: ByteString, newKey: ByteString, value: Value): void {
  const { db } = ctx;
  const atMs = db.expiryOf(key);
  const mark = ctx.compat.resetsAccessOfMovedKeys ? undefined : db.accessStampOf(key);
  const old = db.peek(newKey);
  db.delete(newKey);
  storeWithExpiry(db, newKey, value, atMs);
  if (mark !== undefined) db.setAccessStamp(newKey, mark);
  ctx.server.fieldExpiry.trackHash(db, newKey, value);
  db.delete(key);
  ctx.markModified(newKey);
  ctx.recordWrite('g', 'rename_from', key);
  ctx.notify('g', 'rename_to', newKey);
  ctx.notifyOverwritten(newKey, { old, value });
}

function storeWithExpiry(db: Database, key: ByteString, value: Value, atMs: number | undefined): void {
  db.put(key, value);
  if (atMs !== undefined) db.setExpiry(key, atMs);
}

export const move = command(
  {
    ...baseSpec,
    name: 'move',
    summary: 'Moves a key to another database, unless it already exists there.',
    since: '1.0.0',
    cost: 'relink',
    arity: 3,
    flags: 'write fast',
    acl: 'keyspace write fast',
    keys: [keyAt(1, 'RW ACCESS UPDATE')],
    syntax: 'key db',
    reply: 'integer',
  },
  (ctx, argv) => {
    const key = argv[1];
    const target = databaseArg(ctx, argv[2]);
    if (target === ctx.db) throw SAME_OBJECT;
    const value = ctx.db.lookUpForWrite(key);
    if (value === undefined || target.lookUpForWrite(key) !== undefined) return 0;
    storeWithExpiry(target, key, value, ctx.db.expiryOf(key));
    if (!ctx.compat.resetsAccessOfMovedKeys) target.setAccessStamp(key, ctx.db.accessStampOf(key) ?? 0);
    ctx.server.fieldExpiry.trackHash(target, key, value);
    ctx.db.delete(key);
    ctx.markModified(key, target);
    ctx.recordWrite('g', 'move_from', key);
    ctx.notify('g', 'move_to', key, target);
    return 1;
  },
);

/** Parses a database number and returns that database. @throws ErrorReply if it isn't an integer or is out of range */
function databaseArg(ctx: Context, text: ByteString): Database {
  const db = ctx.keyspace.databases[int32Arg(text)];
  if (db === undefined) throw DB_OUT_OF_RANGE;
  return db;
}

export const copy = command(
  {
    ...baseSpec,
    name: 'copy',
    summary: 'Copies the value of a key, with its expiry, to another key or database.',
    since: '6.2.0',
    complexity: 'O(N) where N is the number of elements; O(1) for strings',
    arity: -3,
    flags: 'write denyoom',
    acl: 'keyspace write slow',
    keys: [keyAt(1, 'RO ACCESS'), keyAt(2, 'OW UPDATE')],
    syntax: 'source destination@1 [DB destination-db] [REPLACE]',
    reply: 'integer',
  },
  (ctx, argv) => {
    const [, key, newKey] = argv;
    const { target, replaces } = parseCopyOptions(ctx, argv);
    if (target === ctx.db && key === newKey) throw SAME_OBJECT;
    const value = ctx.db.lookUpForRead(key);
    if (value === undefined) return 0;
    const atMs = ctx.db.expiryOf(key);
    if (typeof value === 'object' && !ctx.server.memory.tryReserveForCopy(elementCount(value)))
      throw OUT_OF_MEMORY;
    const old = target.lookUpForWrite(newKey);
    const isThere = old !== undefined;
    if (isThere && !replaces) return 0;
    if (typeOf(value) === 'vectorset' && ctx.compat.rejectsVectorSetCopy) throw COPY_UNSUPPORTED;
    if (isThere) target.delete(newKey);
    storeWithExpiry(target, newKey, cloneValue(value), atMs);
    ctx.server.fieldExpiry.trackHash(target, newKey, value);
    ctx.markModified(newKey, target);
    ctx.dirty++;
    ctx.notify('g', 'copy_to', newKey, target);
    ctx.notifyOverwritten(newKey, { old, value }, target);
    return 1;
  },
);

function parseCopyOptions(
  ctx: Context,
  argv: Argv,
): { readonly target: Database; readonly replaces: boolean } {
  let target = ctx.db;
  let replaces = false;
  for (let i = 3; i < argv.length; i++) {
    const argument = arg(argv, i);
    if (isKeyword(argument, 'REPLACE')) replaces = true;
    else if (isKeyword(argument, 'DB') && i + 1 < argv.length) target = databaseArg(ctx, arg(argv, ++i));
    else throw SYNTAX_ERROR;
  }
  return { target, replaces };
}
