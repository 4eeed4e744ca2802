/** Handles an expire time that is already in the past when it is set. */
import type { ByteString } from '../../../base/bytes.ts';
import { deletionCommand } from '../command/effect.ts';
import type { Context } from './context.ts';

/** Deletes the key immediately. Valkey publishes an `expired` event for this, and Redis a `del` event. */
export function deleteExpiredKey(
  ctx: Context,
  key: ByteString,
  lazySetting: 'lazyfree-lazy-expire' | 'lazyfree-lazy-server-del' = 'lazyfree-lazy-expire',
): void {
  const { compat, config } = ctx;
  ctx.db.delete(key);
  if (compat.countsPastAsExpired) ctx.server.stats.expiredKeys++;
  if (compat.expiresAtOnce) ctx.wrote('x', 'expired', key);
  else ctx.wrote('g', 'del', key);
  ctx.effect(deletionCommand(config[lazySetting]), key);
}
