/** Computes the digest of a key or of the whole dataset. The order of keys doesn't affect the result. */
import type { ByteString } from '../../../../base/bytes.ts';
import type { Database } from '../../../keyspace/database.ts';
import { Digest } from './digest.ts';
import { type DigestCompat, digestValue } from './value.ts';

/**
 * Returns a digest that covers both a key's value and whether the key has a TTL. Returns forty zeros if the key doesn't
 * exist.
 */
export function valueDigest(db: Database, key: ByteString, compat: DigestCompat): ByteString {
  const digest = new Digest();
  addKey(digest, { db, key, compat });
  return digest.hex();
}

/** Computes the digest of all keys in all databases. */
export function datasetDigest(databases: readonly Database[], compat: DigestCompat): ByteString {
  const total = new Digest();
  for (const db of databases) {
    if (db.size === 0) continue;
    total.addOrdered(String.fromCharCode(0, 0, 0, db.index));
    for (const key of [...db.entries()].map(([each]) => each)) {
      const one = new Digest();
      one.addOrdered(key);
      addKey(one, { db, key, compat });
      total.addDigest(one);
    }
  }
  return total.hex();
}

interface DigestedKey {
  readonly db: Database;
  readonly key: ByteString;
  readonly compat: DigestCompat;
}

function addKey(digest: Digest, { db, key, compat }: DigestedKey): void {
  const found = db.peekIgnoringExpiry(key);
  if (found === undefined) return;
  digestValue(digest, found.value, compat);
  if (found.hasTtl) digest.addUnordered('!!expire!!');
}
