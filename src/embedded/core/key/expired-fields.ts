/** Deletes the expired fields of one hash, for a command that looks it up or for the cron (see field-expiry.ts). */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import type { Differences } from '../../compat/difference.ts';
import type { Database } from '../../keyspace/database.ts';
import type { HashValue } from '../../keyspace/value/hash.ts';
import type { EffectStream } from '../command/effect.ts';
import type { Keyspace } from './keyspace.ts';

/** The parts of the engine that deleting expired fields depends on. */
export interface FieldExpiryHost {
  readonly compat: Pick<Differences, 'expiresFieldsOnAccess'>;
  readonly keyspace: Keyspace;
  readonly effects: EffectStream;
  readonly fieldExpiry: { expiredFields: number };
}

/** The field or fields that a command names. Undefined stands for all fields. */
export type RequestedFields = ByteString | readonly ByteString[] | undefined;

export interface FieldPurgeRequest {
  readonly db: Database;
  readonly key: ByteString;
  readonly hash: HashValue;
  readonly namedFields?: RequestedFields;
  /** Set if the command is about to add fields, so that an emptied hash must not be deleted. */
  readonly keepsEmptyHash?: boolean;
}

/** Deletes expired fields. Returns false if that emptied the hash, in which case the key is deleted too. */
export function purgeExpiredFields(
  host: FieldExpiryHost,
  { db, key, hash, namedFields, keepsEmptyHash = false }: FieldPurgeRequest,
): boolean {
  const { keyspace, effects, compat } = host;
  if (keyspace.expiredKeyPolicy !== 'removed' || hash.earliestExpiryAtMs >= keyspace.nowMs()) return true;
  db.beforeValueChange(key);
  const only = compat.expiresFieldsOnAccess ? namedFields : undefined;
  const fields =
    only === undefined
      ? hash.takeExpired(keyspace.nowMs())
      : removeExpiredNamedFields(hash, only, keyspace.nowMs());
  if (fields.length === 0) return true;
  host.fieldExpiry.expiredFields += fields.length;
  effects.recordExpiry(db.index, [bytes('HDEL'), key, ...fields]);
  const isLeft = hash.size > 0 || keepsEmptyHash;
  if (!isLeft) db.delete(key);
  keyspace.keyModified(db, key, false);
  // If a command for a single field empties the hash, Redis only publishes `del`.
  if (isLeft || typeof only !== 'string') {
    keyspace.notify('h', 'hexpired', key, db);
    keyspace.notifyFields(db, { event: 'hexpired', key, fields });
  }
  if (!isLeft) keyspace.notify('g', 'del', key, db);
  return isLeft;
}

function removeExpiredNamedFields(
  hash: HashValue,
  named: NonNullable<RequestedFields>,
  nowMs: number,
): readonly ByteString[] {
  return [named].flat().filter((field) => (hash.expiryOf(field) ?? nowMs) < nowMs && hash.delete(field));
}

/**
 * Returns a hash without its expired fields, or undefined if no fields remain. On a master, the expired fields are
 * deleted. A replica must wait for its master to delete them, so there the function returns a filtered copy.
 */
export function withoutExpiredFields(
  { db, server }: { readonly db: Database; readonly server: FieldExpiryHost },
  key: ByteString,
  hash: HashValue | undefined,
  namedFields?: RequestedFields,
): HashValue | undefined {
  const { keyspace } = server;
  if (hash === undefined || !hash.hasFieldTtls || hash.earliestExpiryAtMs >= keyspace.nowMs()) return hash;
  if (keyspace.expiredKeyPolicy !== 'hidden')
    return purgeExpiredFields(server, { db, key, hash, namedFields }) ? hash : undefined;
  const shown = hash.clone();
  shown.takeExpired(keyspace.nowMs());
  return shown.size > 0 ? shown : undefined;
}

/** For commands that don't look at expiry times at all. */
export const NO_FIELDS: RequestedFields = [];
