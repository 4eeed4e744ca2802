/** HGETEX and HSETEX (Redis 8), which read or set fields and change their TTL in one step. */
import type { ByteString } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { EXPIRE_TIME_SYNTAX } from '../../core/command/expire-time.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { NO_FIELDS, purgeExpiredFields } from '../../core/key/expired-fields.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import type { HashValue } from '../../keyspace/value/hash.ts';
import { notifyAndPropagateExpiries, setExpiry } from './expire.ts';
import { lookUpAndParse } from './field-list.ts';
import { type Grammar, readOptions } from './field-option.ts';
import { getOrCreateHash, lookUpHashForWrite } from './write.ts';

const baseSpec = {
  since: '8.0.0',
  valkeySince: '9.0.0',
  group: 'hash',
  complexity: 'O(N) where N is the number of fields given.',
  acl: 'write hash fast',
} as const satisfies Partial<CommandSpec>;

const HGETEX_GRAMMAR: Grammar = { name: 'hgetex', ttlFlag: 'PERSIST', argsPerField: 1 };

export const hgetex = command(
  {
    ...baseSpec,
    name: 'hgetex',
    summary: 'Returns the values of hash fields, and sets or removes their expiry.',
    arity: -5,
    flags: 'write fast',
    keys: [keyAt(1, 'RW ACCESS UPDATE')],
    syntax: `key [expiration(${EXPIRE_TIME_SYNTAX}|PERSIST)] FIELDS fields(numfields<integer> field ...)`,
  },
  (ctx, argv) => {
    const { hash, request } = lookUpAndParse(
      ctx,
      () => lookUpHashForWrite(ctx, argv[1], argv),
      () => readOptions(ctx, argv, HGETEX_GRAMMAR),
    );
    const { fieldArgs: fields, atMs, ttlFlag } = request;
    if (hash === undefined) return fields.map(() => null);
    const values = valuesOf(hash, fields);
    if (atMs !== undefined) expireFields(ctx, argv[1], { hash, fields, atMs });
    else if (ttlFlag !== undefined) persistFields(ctx, argv[1], hash, fields);
    return values;
  },
);

function valuesOf(hash: HashValue, fields: readonly ByteString[]): readonly Reply[] {
  return fields.map((field) => hash.get(field) ?? null);
}

function expireFields(
  ctx: Context,
  key: ByteString,
  { hash, fields, atMs }: { hash: HashValue; fields: readonly ByteString[]; atMs: number },
): void {
  const updated: ByteString[] = [];
  const deleted: ByteString[] = [];
  for (const field of new Set(fields)) {
    if (!hash.has(field)) continue;
    setExpiry(ctx, hash, field, atMs);
    (hash.has(field) ? updated : deleted).push(field);
  }
  notifyAndPropagateExpiries(ctx, key, { hash, atMs, updated, deleted });
}

function persistFields(ctx: Context, key: ByteString, hash: HashValue, fields: readonly ByteString[]): void {
  const persisted = fields.filter((field) => hash.clearExpiry(field));
  if (persisted.length === 0) return;
  ctx.propagateArgv(['HPERSIST', key, 'FIELDS', String(persisted.length), ...persisted]);
  ctx.recordFieldWrite('hpersist', key, persisted);
}

const HSETEX_GRAMMAR: Grammar = { name: 'hsetex', ttlFlag: 'KEEPTTL', argsPerField: 2 };

export const hsetex = command(
  {
    ...baseSpec,
    name: 'hsetex',
    summary: 'Sets hash fields and their expiry, optionally only if they do or do not exist.',
    arity: -6,
    flags: 'write denyoom fast',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax: `key [key-condition(NX|XX) valkey+9.0.0] [condition(FNX|FXX)] [expiration(${EXPIRE_TIME_SYNTAX}|KEEPTTL)] FIELDS fields(numfields<integer> data(field value) ...)`,
  },
  (ctx, argv) => {
    const { fieldArgs, atMs, ttlFlag, fieldCondition, keyCondition } = readOptions(ctx, argv, HSETEX_GRAMMAR);
    const key = argv[1];
    const fields = fieldArgs.filter((_, i) => i % 2 === 0);
    const found = lookUpHashForWrite(ctx, key, NO_FIELDS);
    if (found !== undefined && (fieldCondition ?? ttlFlag) !== undefined)
      purgeExpiredFields(ctx.server, {
        db: ctx.db,
        key,
        hash: found,
        namedFields: fields,
        keepsEmptyHash: true,
      });
    if (keyCondition !== undefined && (found !== undefined) !== (keyCondition === 'XX')) return 0;
    if (fieldCondition !== undefined) {
      const wanted = fieldCondition === 'FXX';
      if (!fields.every((field) => (found?.has(field) ?? false) === wanted)) {
        if (found?.size === 0) ctx.deleteEmptiedKey(key);
        return 0;
      }
    }
    const hash = found ?? getOrCreateHash(ctx, key);
    hash.setPairs(fieldArgs, 0, ctx.keyspace);
    if (ttlFlag === undefined) for (const field of fields) hash.clearExpiry(field);
    // Propagate as HSET plus a separate expire command, because Redis 7.4 doesn't know HSETEX. KEEPTTL can't be
    // expressed that way, so it still uses HSETEX.
    if (ttlFlag === undefined) ctx.propagateArgv(['HSET', key, ...fieldArgs]);
    else ctx.propagateArgv(['HSETEX', key, ttlFlag, 'FIELDS', String(fields.length), ...fieldArgs]);
    ctx.recordFieldWrite('hset', key, fields);
    if (atMs !== undefined) {
      if (atMs <= ctx.nowMs() && ctx.compat.treatsFieldsAsValkey) ctx.notify('h', 'hexpire', key);
      expireFields(ctx, key, { hash, fields, atMs });
    }
    return 1;
  },
);
